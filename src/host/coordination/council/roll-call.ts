// One roll call, by which members found a term without a quorum of the last one. It must account for each process that
// could vote in another term. This file collects the facts, and roll-call-rule.ts judges them.
//
//   1. look up   the addresses that the seeds list now (listing.ts)
//   2. dial      those without a member, and those of the missing processes (dials.ts)
//   3. poll      all members, and dial the missing processes that their answers reveal
//
// A process is *missing* if it has a seat and has not answered, or if it fell silent and may have got a seat since.
// A silent one is *excused* if the council has gone on without it, since it can then have got no seat (attendance.ts).

import { isLiving, type Reads } from '../../../core/index.ts'
import { invariant } from '../../base/invariant.ts'
import type { CoordinationHost } from '../base/host.ts'
import { LEASE_MS, SETTLE_MS } from '../base/times.ts'
import { openTerms } from './acceptor.ts'
import type { Attendance } from './attendance.ts'
import { DIALS_MAX, type DialParts, Dials } from './dials.ts'
import { type Answers, isIn } from './envoy.ts'
import { DELISTED_MS, type Listed, type Listing } from './listing.ts'
import type { Absentee, Answer } from './messages.ts'
import type { ReleaseCheck } from './release-check.ts'
import { judgeRollCall, type Obstacle, type SeedFacts } from './roll-call-rule.ts'
import type { Seat } from './term.ts'

export interface RollCallParts extends DialParts {
  readonly host: CoordinationHost
  readonly attendance: Attendance
  readonly listing: Listing
  readonly machine: Reads
  readonly releases: Pick<ReleaseCheck, 'others'>
  readonly allowsSplit: boolean
  /** Whether `aloneAfterMs` is over: silent seeds then hold up no cold start. */
  readonly mayStartAlone: () => boolean
}

export type RollCallResult =
  | { readonly obstacle: Obstacle }
  | {
      readonly obstacle?: undefined
      readonly answers: Answers
      readonly listed: Listed | undefined
    }

/** What a roll call has found so far. */
interface Roll extends RollCallParts {
  readonly answers: Answers
  readonly dials: Dials
  /** Undefined if a name or function gives no answer. */
  readonly listed: Listed | undefined
}

/** `known` has the answers of the seats. */
export async function callRoll(parts: RollCallParts, known: Answers): Promise<RollCallResult> {
  const { envoy, host, listing } = parts
  const { roster, selfName } = host
  if (isColdStart(known) && hasAny(known, ({ isSought }) => isSought))
    return { obstacle: { kind: 'starting' } }
  const listed = await listing.lookUp()
  const first = { ...parts, listed, dials: new Dials(parts, listed), answers: known }
  await dial(first)
  noteStrangers(first)
  // Among many, a roll call that the seats show to be in vain asks no further member.
  const early = judge(first, [])
  const isInVain = early?.kind === 'outdated' || (!isColdStart(known) && !roster.isFew)
  if (early !== undefined && isInVain) return { obstacle: early }

  const asked = new Set([selfName, ...roster.names, ...roster.leaves])
  if (!roster.isFew) for (const name of asked) if (name !== selfName) host.borrowLink(name)
  const answers = await envoy.poll(asked)
  const roll = { ...first, answers }
  const hasDialled = await dial(roll)
  // A cold start would never end while members keep joining. One that has come by itself, and that the
  // seeds do not list, is like one that joins just after the roll call.
  const skipsNewcomers = !hasDialled && isColdStart(answers)
  const isSkipped = (name: string) =>
    skipsNewcomers && !asked.has(name) && !isListed(roll, roster.addressOf(name))
  const unheard = [...roster.names].filter((name) => !answers.has(name) && !isSkipped(name))
  const obstacle = judge(roll, unheard)
  return obstacle ? { obstacle } : { answers, listed }
}

/** Resolves with whether there was an address to dial. */
function dial(roll: Roll): Promise<boolean> {
  const { attendance, dials, listed } = roll
  // An excuse only makes the silence of an address harmless. It may have been given a seat, and answer again.
  const processes = [...missingOf(roll), ...attendance.silent.slice(-DIALS_MAX / 2)]
  const seeds = [...(listed?.targetByAddress.keys() ?? [])].filter((one) => !isStale(roll, one))
  const addresses = [...processes.map(({ address }) => address), ...seeds]
  const present = presentOf(roll)
  return dials.run(addresses.filter((address) => !present.has(address)))
}

/** A listed instance that gives no answer may have been given a seat. It gets the time of a seat to fence itself. */
function noteStrangers(roll: Roll): void {
  const { answers, attendance, dials, listing } = roll
  if (listing.source === '' || isColdStart(answers)) return
  for (const address of seedFactsOf(roll, true)?.silent ?? [])
    if (dials.findingByAddress.has(address)) attendance.noteSilence({ name: address, address })
}

/** `unheard` has the members that owe an answer. Undefined if the roll call passes. */
function judge(roll: Roll, unheard: readonly string[]): Obstacle | undefined {
  const { allowsSplit, answers, attendance, dials, host, releases } = roll
  const [hasTerm, present] = [knowsTerm(answers), presentOf(roll)]
  const missing = missingOf(roll).filter((one) => !hasGone(roll, one))
  // These live, and only owe an answer.
  const isLate = ({ name }: Absentee) => host.roster.names.has(name) && !answers.has(name)
  const isReturning = ({ address }: Absentee) =>
    dials.findingByAddress.get(address) === 'reached' && !present.has(address)
  const awaited = [...missing.filter(isLate), ...attendance.silent.filter(isReturning)]
  const absent = missing.filter((one) => !isLate(one))
  const obstacle = judgeRollCall({
    allowsSplit,
    hasTerm,
    unheard: [...new Set([...unheard, ...awaited.map(({ name }) => name)])],
    outdated: [...releases.others],
    absent: absent.map((one) => ({ ...one, hasSuccessor: answers.has(one.name) })),
    seeds: seedFactsOf(roll, hasTerm),
    isSought: hasAny(answers, ({ isSought }) => isSought) || mayMeetOthers(roll),
    mayLackLeases: hasTerm && mayLackLeases(roll),
  })
  invariant(
    obstacle !== undefined || allowsSplit || missing.length + unheard.length === 0,
    'a roll call passes only if each process that could vote has answered or ended',
  )
  return obstacle
}

// ---- missing processes --------------------------------------------------------------------

function missingOf({ answers, attendance }: Roll): readonly (Seat | Absentee)[] {
  const seats = openTerms(answers.values())
    .flatMap((term) => term.seats)
    .filter((seat) => !isIn(answers)(seat) && !attendance.hasEnded(seat))
  const hasTerm = knowsTerm(answers)
  // Without a term, or after the store has overruled it, only the members know who else may grant keys.
  const reports = [...answers.values()].filter(({ hasLostTie }) => !hasTerm || hasLostTie)
  const silent = [
    ...attendance.silent.filter((one) => !attendance.isExcused(one)),
    ...reports.flatMap(({ absent }) => absent),
  ]
  const hasSeat = ({ address }: Absentee) => seats.some((seat) => seat.address === address)
  return [...seats, ...silent.filter((one) => !hasSeat(one))]
}

/** Whether evidence other than its silence shows that a missing process votes no more. */
function hasGone(roll: Roll, missing: Seat | Absentee): boolean {
  const { answers, dials, host } = roll
  const { address } = missing
  const isReplaced = [...answers.keys()].some((name) => host.roster.addressOf(name) === address)
  const hasRefused = dials.findingByAddress.get(address) === 'refused'
  return isReplaced || hasRefused || isDelisted(roll, missing)
}

/** A seat fences itself only if these seeds have listed it. Both sides may be dropped, so they must list one of ours. */
function isDelisted(roll: Roll, missing: Seat | Absentee): boolean {
  const { listing } = roll
  if ('process' in missing && missing.listedBy !== listing.source) return false
  const listsOurs = () => [...presentOf(roll)].some((address) => isListed(roll, address))
  return listing.isDelisted(missing.address) && listsOurs()
}

/** The missing seats are a quorum, so a lease may be known only to its holder. */
function mayLackLeases({ answers, attendance, dials, host }: Roll): boolean {
  const mayRun = ({ address }: Absentee) => dials.findingByAddress.get(address) !== 'refused'
  const silent = attendance.silent.filter(mayRun)
  const lacksLeaf = [...host.roster.leaves].some((name) => !answers.has(name))
  const sinceMs = [attendance.leafSilentMs, ...silent.map((one) => one.sinceMs)]
  if (lacksLeaf && Number.isFinite(attendance.quorumLostMs)) sinceMs.push(attendance.quorumLostMs)
  return sinceMs.some((atMs) => host.clock.now() < atMs + LEASE_MS)
}

// ---- seeds --------------------------------------------------------------------------------

function seedFactsOf(roll: Roll, hasTerm: boolean): SeedFacts | undefined {
  const { dials, listed, listing, mayStartAlone } = roll
  if (listed === undefined) return undefined
  const [present, excused] = [presentOf(roll), excusedOf(roll)]
  const findingOf = (address: string) => {
    if (present.has(address)) return 'reached'
    if (excused.has(address) || isStale(roll, address)) return 'vacant'
    return dials.findingByAddress.get(address) ?? 'silent'
  }
  const { reached = [], silent = [] } = Object.groupBy(listed.targetByAddress.keys(), findingOf)
  return {
    isComplete: listing.source !== '',
    reached: reached.length,
    silent: !hasTerm && mayStartAlone() ? [] : [...silent, ...listed.unresolved],
  }
}

/** The addresses of the excused processes. There are none if others may have taken over from this side. */
function excusedOf(roll: Roll): ReadonlySet<string> {
  const { answers, attendance } = roll
  const isFenced = hasAny(answers, (answer) => answer.isFenced)
  if (isFenced || missingOf(roll).some((one) => isDelisted(roll, one))) return new Set()
  const excused = attendance.silent.filter((one) => attendance.isExcused(one))
  return new Set(excused.map(({ address }) => address))
}

/** Whether a cache may list this address for a process that has ended. */
function isStale({ attendance, host }: Roll, address: string): boolean {
  return attendance.hasEndedAt(address, host.clock.now() - DELISTED_MS)
}

/** A seed of another program, or a load balancer, passes no roll call on. Members that join together meet by gossip. */
function mayMeetOthers(roll: Roll): boolean {
  const { clock, roster } = roll.host
  const hasJustMet = clock.now() < roster.metMs + SETTLE_MS
  if (!hasJustMet || !roll.listed?.targetByAddress.size) return false
  return ![...roster.names].some((name) => isListed(roll, roster.addressOf(name)))
}

const isListed = ({ listed }: Roll, address: string) =>
  listed?.targetByAddress.has(address) === true

/** The addresses of the living members, also of other programs. */
function presentOf({ machine }: Roll): ReadonlySet<string> {
  const living = machine.memberViews().filter(isLiving)
  return new Set(living.map(({ address }) => String(address)))
}

const hasAny = (answers: Answers, is: (answer: Answer) => boolean) => answers.values().some(is)
const knowsTerm = (answers: Answers) => hasAny(answers, ({ term }) => term !== undefined)
/** No member knows a term, or even an attempt at one. */
const isColdStart = (answers: Answers) => openTerms(answers.values()).length === 0
