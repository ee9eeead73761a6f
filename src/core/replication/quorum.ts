// Completes writes once enough members hold them. The packet of an awaited write asks its first receivers
// for an acknowledgement (write-tree.ts). The receipts of neighbours and all comparisons carry one, too.
// Members that have not acknowledged a write in time are asked: first for an acknowledgement alone, then
// by a full comparison. Calls of `sync` (catching-up.ts) end by the same rules.
//
// A wait ends once: with enough members, or at its time limit with the number so far. After half a
// second, the newer half counts as a majority. Invariant: only members that are living now count. A
// failed member and its replacement would otherwise both count.

import { askAgainMs } from '../base/waits.ts'
import type { CommandId, Millis, Outcome, Quorum } from '../contract/io.ts'
import { done } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import { majorityOf } from '../majority/majority.ts'
import { OwnFeed } from '../state/own-feed.ts'
import type { GroupKey, Progress, QuorumGroup, QuorumWait, Waits } from '../state/waits.ts'
import { askForAcknowledgement, compareWith } from './anti-entropy.ts'
import { refusedProblem } from './clock-ahead.ts'
import { isMajority, recounted } from './counted-members.ts'
import {
  findPartner,
  partnerNames,
  reachableCount,
  reachablePartners,
  usualRttMs,
} from './partners.ts'
import type { Group } from './replication-state.ts'
import type { LocalParts, PacketParts, StateFacts } from './state-parts.ts'
import { expectTask, hurrySpread } from './tasks.ts'
import { asksAll, firstReceivers } from './write-tree.ts'

type Uses = Exclude<Group, 'ring'>

/** A write spreads for this long before members are asked. */
const FIRST_ASK_MS = 12
/** A write for a second member waits so long for a receipt instead. That covers its pace, and a repair by the ring. */
const RECEIPT_MS = 250
/** The pause between two questions is half of the time that a write has waited, within these limits. */
const ASK_EVERY_MS = 60
const ASK_SLOWLY_MS = 500
/** After so many questions without success, the member is compared with. */
const QUESTIONS = 2
/** A command waits this long for more than half of the members. Then the newer half is enough. */
const HALF_AFTER_MS = 500
/** More members are asked than needed, in case some are slow. */
export const SPARE = 1.25
/** The most members that a failed wait names. */
const NAMES_MAX = 5
const ALL = Number.POSITIVE_INFINITY

/** Completes the command of a write: at once, or when as many members hold it as it asks for. */
export function finishWrite(
  parts: LocalParts<Uses>,
  id: CommandId,
  owned?: OwnFeed,
  acks?: Quorum,
) {
  if (acks === undefined) return done(parts, id, { kind: 'ok' })
  const needed = membersNeeded(parts, acks.needed)
  const rule = acks.needed === 'second' || acks.needed === 'majority' ? acks.needed : 'count'
  const finished = (acked: number, quorum = countOf(parts, needed)) => {
    const refusal = acked < quorum ? refusedProblem(parts, owned, true) : undefined
    if (refusal !== undefined) return done(parts, id, refusal)
    const lacking = acked < quorum && owned ? lackingNames(parts, owned, version) : undefined
    done(parts, id, { kind: 'acknowledged', acked, needed: quorum, ...(lacking && { lacking }) })
  }
  const version = owned?.feed.replica.base ?? 0
  // This node has written nothing, so all members hold all of it.
  if (owned === undefined) {
    const members = Math.min(countOf(parts, needed), rule === 'second' ? countOf(parts, ALL) : ALL)
    return finished(members, members)
  }
  // A write that needs only a second member keeps its pace, so that a hot key costs no more packets.
  if (rule !== 'second') hurrySpread(parts, owned)
  const [sinceMs, untilMs] = [parts.now, parts.now + acks.timeoutMs]
  const wait = { version, sinceMs, untilMs, finished }
  const { waits, asksByName } = parts.state
  if (waits.groups.size === 0) asksByName.clear()
  if (!waitForQuorum(parts, waits, { progress: owned, needed, rule }, wait)) return
  const askMs = rule === 'second' ? RECEIPT_MS : firstAskMs(parts)
  expectTask(parts, 'quorum', Math.min(parts.now + askMs, untilMs))
}

/** Asking all members before their answers can be here would cost the writer what its relays save. */
function firstAskMs(parts: StateFacts<'waits' | 'count'>): Millis {
  const isRelayed =
    asksAll(parts) && firstReceivers(parts).length < parts.state.counted.living.size - 1
  return FIRST_ASK_MS + (isRelayed ? 2 * usualRttMs(parts) : 0)
}

function lackingNames(parts: StateFacts, owned: OwnFeed, version: number): readonly string[] {
  const lacking = reachablePartners(parts).filter(({ name }) => owned.heldBy(name) < version)
  return lacking.slice(0, NAMES_MAX).map(({ name }) => name)
}

/** Adds a wait, or finishes it at once. Returns whether it was added. */
export function waitForQuorum(
  parts: StateFacts,
  waits: Waits,
  key: GroupKey,
  wait: QuorumWait,
): boolean {
  const group = waits.find(key)
  // It cannot be met before the earlier waits of its group.
  if (group !== undefined) return group.waits.push(wait) > 0
  const held = heldVersions(parts, key.progress)
  const isMet = heldByEnough(held, key) >= wait.version
  if (isMet) finish(wait, held, key)
  else waits.groups.add({ ...key, waits: [wait] })
  return !isMet
}

/** Completes the command of a write that was not possible. */
export function refuseWrite(parts: LocalParts, id: CommandId, outcome: Outcome): void {
  parts.counters.add('state_writes_refused_total')
  done(parts, id, outcome)
}

function finish({ version, finished }: QuorumWait, held: readonly number[], { rule }: GroupKey) {
  const lacking = held.findIndex((one) => one < version)
  const acked = lacking < 0 ? held.length : lacking
  if (rule === 'second') finished(Math.min(2, acked), Math.min(2, held.length))
  else finished(acked)
}

/** How many members must hold a write, this node included. */
export function membersNeeded(
  parts: LocalParts<'held' | 'count'>,
  needed: Quorum['needed'],
): number {
  if (needed === 'all') return ALL
  if (needed === 'second') return 2
  return needed === 'majority' ? majorityOf(recounted(parts).size) : needed
}

/** A number for `needed`. That of all members changes while a write waits. */
export function countOf(parts: StateFacts, needed: number): number {
  return needed === ALL ? reachableCount(parts) + 1 : needed
}

/** The highest version that the needed members hold, given `heldVersions`. */
function heldByEnough(held: readonly number[], { needed, rule }: GroupKey): number {
  const isAll = needed === ALL || (rule === 'second' && held.length === 1)
  return (isAll ? held.at(-1) : held[needed - 1]) ?? 0
}

// ---- completing -----------------------------------------------------------------------------

/** Completes the waits that have enough acknowledgements. */
export function settleQuorums(parts: StateFacts, waits: Waits): void {
  for (const group of waits.groups) {
    const held = heldVersions(parts, group.progress)
    const met = waits.takeHeld(group, heldByEnough(held, group))
    if (met.length > 0) group.metMs = parts.now
    for (const wait of met) finish(wait, held, group)
  }
}

/** Completes the long waits for a majority that the newer half holds, or a majority of a smaller cluster. */
function settleHalf(parts: LocalParts<'held' | 'count'>, waits: Waits, group: QuorumGroup): void {
  const due = group.waits.findLast(({ sinceMs }) => parts.now >= sinceMs + HALF_AFTER_MS)
  if (due === undefined) return
  const heldBy = (name: string) => group.progress.heldBy(name)
  const others = partnerNames(parts).sort((one, other) => heldBy(other) - heldBy(one))
  const half = others.slice(0, Math.min(group.needed - 1, membersNeeded(parts, 'majority')) - 1)
  if (!isMajority(parts, [parts.config.name, ...half])) return
  const version = Math.min(due.version, ...half.map(heldBy))
  const acked = half.length + 1
  for (const wait of waits.takeHeld(group, version)) wait.finished(acked, acked)
}

/** Ends the waits for which fewer members are enough now, or whose time is over. Returns the next timeout. */
export function endDueWaits(parts: LocalParts<'held' | 'count'>, waits: Waits): Millis {
  let untilMs = Number.POSITIVE_INFINITY
  settleQuorums(parts, waits)
  for (const group of waits.groups) {
    if (group.rule === 'majority') settleHalf(parts, waits, group)
    const late = waits.takeLate(
      group,
      isRefused(parts, group) ? Number.POSITIVE_INFINITY : parts.now,
    )
    const held = late.length === 0 ? [] : heldVersions(parts, group.progress)
    for (const wait of late) finish(wait, held, group)
    for (const wait of group.waits) untilMs = Math.min(untilMs, wait.untilMs)
  }
  return untilMs
}

/** Whether most members refuse the feed because of our clock, so that waiting would not help. */
function isRefused(parts: StateFacts, { progress }: QuorumGroup): boolean {
  return progress instanceof OwnFeed && refusedProblem(parts, progress, true) !== undefined
}

/**
 * The version that each member has reached, this node included, the highest first. Only living members count:
 * another one may have replaced a failed one, and two majorities that each counted one of these
 * need not have a member in common.
 */
function heldVersions(parts: StateFacts, progress: Progress): readonly number[] {
  const held = [Number.POSITIVE_INFINITY]
  for (const name of progress.holders()) {
    const member = findPartner(parts, name)
    if (member !== undefined && parts.members.canReach(member)) held.push(progress.heldBy(name))
  }
  held.sort((one, other) => other - one)
  for (let rest = reachableCount(parts) + 1 - held.length; rest > 0; rest--) held.push(0)
  return held
}

// ---- asking ---------------------------------------------------------------------------------

/** Asks members that have not acknowledged the writes. */
export function quorumTick(parts: PacketParts<Uses>): void {
  const { waits } = parts.state
  const untilMs = endDueWaits(parts, waits)
  if (waits.groups.size === 0) return
  const due = [...waits.groups].filter((group) => isDue(parts, group))
  const lacking = new Set(due.flatMap((group) => toAsk(parts, group)))
  for (const member of lacking) ask(parts, member)
  const everyMs = due.length === 0 ? ASK_EVERY_MS : pauseAfterAsking(parts, due)
  expectTask(parts, 'quorum', Math.min(parts.now + everyMs, untilMs))
}

function pauseAfterAsking({ awareness, now }: StateFacts, due: readonly QuorumGroup[]): Millis {
  const waitedMs = Math.min(...due.map(({ waits }) => now - (waits[0]?.sinceMs ?? now)))
  const usualMs = Math.min(ASK_SLOWLY_MS, Math.max(ASK_EVERY_MS, waitedMs / 2))
  return askAgainMs({ graceMs: awareness.graceMs(now) }, usualMs)
}

/** While receipts end the waits for a second member, questions would only add packets. */
function isDue(parts: StateFacts, { rule, waits, metMs = 0 }: QuorumGroup): boolean {
  if (rule !== 'second') return true
  const patienceMs = RECEIPT_MS + usualRttMs(parts) + parts.awareness.graceMs(parts.now)
  return parts.now >= Math.max(metMs, waits[0]?.sinceMs ?? 0) + patienceMs
}

/** The missing number of members, and a few more. */
function toAsk(
  parts: LocalParts<'waits'>,
  { progress, needed, waits }: QuorumGroup,
): readonly Member[] {
  // A member that holds the newest write holds all of them.
  const version = waits.at(-1)?.version ?? 0
  const lacks = (name: string) => progress.heldBy(name) < version
  const silent = reachablePartners(parts).filter(({ name }) => lacks(name))
  parts.random.shuffle(silent)
  // The first question must not overtake a relay.
  const first = new Set(parts.state.asksByName.size === 0 ? firstReceivers(parts) : [])
  silent.sort((one, other) => Number(first.has(other)) - Number(first.has(one)))
  const acked = heldVersions(parts, progress).filter((held) => held >= version).length
  return silent.slice(0, Math.ceil((needed - acked) * SPARE) + 1)
}

function ask(parts: PacketParts<Uses>, member: Member): void {
  const { owned, shared, asksByName } = parts.state
  const held = (owned?.heldBy(member.name) ?? 0) + (shared?.heldBy(member.name) ?? 0)
  const before = asksByName.get(member.name)
  const tries = before?.held === held ? before.tries + 1 : 1
  asksByName.set(member.name, { held, tries })
  if (tries <= QUESTIONS) askForAcknowledgement(parts, member)
  else compareWith(parts, member)
}
