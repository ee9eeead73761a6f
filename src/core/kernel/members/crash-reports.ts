// Takes the reports of crashes that other members have proved; crash-lists.ts passes them on.
//
// Usually this node pings the member once, and fails it if no ack comes. In a flood, that would cost a packet
// for each pair of survivor and victim. So only some members ping each victim, and the others give it
// time to refute.
//
// Invariant: a report alone fails no member. After one report of a flood has proved false, all are pinged.

import type { Dead } from '../../wire/messages.ts'
import type { ListedCrash } from '../../wire/witness-messages.ts'
import type { Parts } from '../port/parts.ts'
import { CrashCheck, mayCrash } from '../swim/crash-check.ts'
import type { Member } from '../swim/member.ts'
import { detectsCrashes } from '../swim/rules.ts'
import type { CrashReport } from '../swim/suspicion.ts'
import { checkProven, checkReported, declareCrash } from './crash-checks.ts'
import { isFlood, refutationMs, spreadReport } from './crash-lists.ts'
import { applyVerdict } from './verdicts.ts'

/** In a flood, about this many members ping each victim. */
const PINGERS = 32
/** So does each member that has heard from it within this many probe intervals, since it may work with it. */
const HEARD_INTERVALS = 10

/** Takes a dead message with a witness. False if the usual rules must judge it. */
export function takeCrashReport(parts: Parts, dead: Dead): boolean {
  const { from, incarnation, node, witness } = dead
  const { members, outbox } = parts
  const member = members.find(node)
  if (witness === undefined || from === node || member?.incarnation !== incarnation) return false
  if (!takesReportOf(parts, member)) return false
  if (isReported(parts, member)) {
    outbox.echo(outbox.membership, node)
    return true
  }
  const check = new CrashCheck(member, parts.now, parts.config)
  for (const name of [from, witness]) check.addRefused(members.find(name))
  check.prove(members)
  if (check.report === undefined) checkReported(parts, member, [from, witness])
  else take(parts, member, check.report, isFlood(parts))
  return true
}

/** Takes a list of crashes. One that has all of ours counts as an echo. */
export function takeCrashList(parts: Parts, crashes: readonly ListedCrash[]): void {
  const { crashFlood, membership, now } = parts
  let known = 0
  for (const { position, incarnation, accuser } of crashes) {
    if (crashFlood.listed.get(position)?.incarnation === incarnation) {
      known++
      continue
    }
    const member = onlyAt(parts, position)
    if (member === undefined || member.isGone || incarnation < member.incarnation) continue
    const from = onlyAt(parts, accuser)?.name
    if (from === undefined || from === member.name || isReported(parts, member)) continue
    const report = { node: member.name, incarnation, from, witness: from }
    crashFlood.count(now)
    if (incarnation === member.incarnation && takesReportOf(parts, member))
      take(parts, member, report, true)
    else applyVerdict(parts, membership.dead(report, now), member.name, { how: 'packet' })
  }
  if (crashFlood.rumor !== undefined && known === crashFlood.listed.size) crashFlood.rumor.echoes++
}

/** If two members share a position, a comparison of tables brings the news. */
function onlyAt({ members }: Parts, position: number): Member | undefined {
  const [member, other] = members.at(position)
  return other === undefined ? member : undefined
}

function takesReportOf({ config, members }: Parts, member: Member): boolean {
  return detectsCrashes(config) && mayCrash(member) && !member.isGone && member !== members.self
}

function isReported({ pendingPings }: Parts, member: Member): boolean {
  return (member.suspicion?.report ?? pendingPings.crashCheckOf(member)?.report) !== undefined
}

function take(parts: Parts, member: Member, report: CrashReport, inList: boolean): void {
  spreadReport(parts, member, report, inList)
  if (!inList || isPinger(parts, member)) return checkProven(parts, member, report)
  const verdict = parts.membership.awaitRefutation(member, report, parts.now, refutationMs(parts))
  applyVerdict(parts, verdict, member.name, { how: 'check', isSpread: true })
}

function isPinger({ config, crashFlood, members, now, random }: Parts, member: Member): boolean {
  const isHeard = now - (member.seenMs ?? -Infinity) < HEARD_INTERVALS * config.probeIntervalMs
  return isHeard || crashFlood.isDoubted(now) || random.chance(PINGERS / members.size)
}

/** Judges a reported member whose time to refute is over. */
export function endTimeToRefute(parts: Parts, member: Member, report: CrashReport): void {
  const { crashFlood, membership, now } = parts
  const origin = { how: 'check', isSpread: true } as const
  if (!crashFlood.isDoubted(now)) return declareCrash(parts, member, report, origin)
  applyVerdict(parts, membership.doubtReport(member, report, now), member.name, origin)
  checkProven(parts, member, report)
}
