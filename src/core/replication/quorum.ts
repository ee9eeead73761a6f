// Completes writes once enough members hold them. Members acknowledge our feeds in every comparison.
// Those that have not acknowledged a write in time are asked: first for an acknowledgement alone, then
// by a full comparison. Calls of `sync` (catching-up.ts) end by the same rules.
//
// A wait ends once: with enough members, or at its time limit with the number so far. After half a
// second, the newer half counts as a majority. Invariant: only members that are living now count. A
// failed member and its replacement would otherwise both count.

import type { CommandId, Millis, Outcome, Quorum } from '../contract/io.ts'
import { done, log } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import { majorityOf } from '../majority/majority.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import type { Progress, QuorumGroup, QuorumWait, Waits } from '../state/waits.ts'
import { askForAcknowledgement, compareWith } from './anti-entropy.ts'
import { isMajority, recounted } from './counted-members.ts'
import { partnerNames, reachablePartners, usualRttMs } from './partners.ts'
import type { Group } from './replication-state.ts'
import type { LocalParts, PacketParts, StateFacts } from './state-parts.ts'
import { expectTask, hurrySpread } from './tasks.ts'
import { asksAll, firstReceivers } from './write-tree.ts'

type Uses = Exclude<Group, 'ring'>

/** A write spreads for this long before members are asked. */
const FIRST_ASK_MS = 12
const ASK_EVERY_MS = 60
/** After so many questions without success, the member is compared with. */
const QUESTIONS = 2
/** After so many tries, members are asked less often. */
const TRIES_FAST = 5
const ASK_SLOWLY_MS = 500
/** A command waits this long for more than half of the members. Then the newer half is enough. */
const HALF_AFTER_MS = 500
/** More members are asked than needed, in case some are slow. */
export const SPARE = 1.25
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
  const version = owned?.feed.replica.base ?? 0
  const finished = (acked: number, quorum = countOf(parts, needed)) => {
    if (needed === ALL && acked < quorum && owned) warnOfLacking(parts, owned, version)
    done(parts, id, { kind: 'acknowledged', acked, needed: quorum })
  }
  // This node has written nothing, so all members hold all of it.
  if (owned === undefined) {
    const members = countOf(parts, needed)
    return finished(members, members)
  }
  hurrySpread(parts, owned)
  const [sinceMs, untilMs] = [parts.now, parts.now + acks.timeoutMs]
  const wait = { version, sinceMs, untilMs, finished }
  const { waits, asksByName } = parts.state
  if (waits.groups.size === 0) asksByName.clear()
  const group = { progress: owned, needed, isMajority: acks.needed === 'majority' }
  if (!waitForQuorum(parts, waits, group, wait)) return
  expectTask(parts, 'quorum', Math.min(parts.now + firstAskMs(parts), untilMs))
}

/** Asking all members before their answers can be here would cost the writer what its relays save. */
function firstAskMs(parts: StateFacts<'waits' | 'count'>): Millis {
  const isRelayed =
    asksAll(parts) && firstReceivers(parts).length < parts.state.counted.living.size - 1
  return FIRST_ASK_MS + (isRelayed ? 2 * usualRttMs(parts) : 0)
}

/** Callers of `acks: 'all'` seldom read the result. */
function warnOfLacking(parts: LocalParts, owned: OwnFeed, version: number): void {
  const lacking = reachablePartners(parts).filter(({ name }) => owned.heldBy(name) < version)
  const members = lacking
    .slice(0, 10)
    .map(({ name }) => name)
    .join(', ')
  const text =
    "a write with acks: 'all' has timed out, so these members may read the old value: check them with hearsay why"
  log(parts, 'warn', 'state-acks', text, { members })
}

/** Adds a wait, or finishes it at once. Returns whether it was added. */
export function waitForQuorum(
  parts: StateFacts,
  waits: Waits,
  group: Omit<QuorumGroup, 'waits'>,
  wait: QuorumWait,
): boolean {
  const held = heldVersions(parts, group.progress)
  const isMet = heldByEnough(held, group) >= wait.version
  if (isMet) finish(wait, held)
  else waits.add(group, wait)
  return !isMet
}

/** Completes the command of a write that was not possible. */
export function refuseWrite(parts: LocalParts, id: CommandId, outcome: Outcome): void {
  parts.counters.add('state_writes_refused_total')
  done(parts, id, outcome)
}

function finish({ version, finished }: QuorumWait, held: readonly number[]): void {
  finished(held.filter((one) => one >= version).length)
}

/** How many members must hold a write, this node included. */
export function membersNeeded(
  parts: LocalParts<'held' | 'count'>,
  needed: Quorum['needed'],
): number {
  if (needed === 'all') return ALL
  return needed === 'majority' ? majorityOf(recounted(parts).size) : needed
}

/** A number for `needed`. That of all members changes while a write waits. */
export function countOf(parts: StateFacts, needed: number): number {
  return needed === ALL ? reachablePartners(parts).length + 1 : needed
}

/** The highest version that the needed members hold, given `heldVersions`. */
function heldByEnough(held: readonly number[], { needed }: Pick<QuorumGroup, 'needed'>): number {
  return (needed === ALL ? held.at(-1) : held[needed - 1]) ?? 0
}

// ---- completing -----------------------------------------------------------------------------

/** Completes the waits that have enough acknowledgements. */
export function settleQuorums(parts: StateFacts, waits: Waits): void {
  for (const group of waits.groups) {
    const held = heldVersions(parts, group.progress)
    for (const wait of waits.takeHeld(group, heldByEnough(held, group))) finish(wait, held)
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
    if (group.isMajority) settleHalf(parts, waits, group)
    const late = waits.takeLate(group, parts.now)
    const held = late.length === 0 ? [] : heldVersions(parts, group.progress)
    for (const wait of late) finish(wait, held)
    for (const wait of group.waits) untilMs = Math.min(untilMs, wait.untilMs)
  }
  return untilMs
}

/**
 * The version that each member has reached, this node included, the highest first. Only living members count:
 * another one may have replaced a failed one, and two majorities that each counted one of these
 * need not have a member in common.
 */
function heldVersions(parts: StateFacts, progress: Progress): readonly number[] {
  const held = reachablePartners(parts).map(({ name }) => progress.heldBy(name))
  return [Number.POSITIVE_INFINITY, ...held.sort((one, other) => other - one)]
}

// ---- asking ---------------------------------------------------------------------------------

/** Asks members that have not acknowledged the writes. */
export function quorumTick(parts: PacketParts<Uses>): void {
  const { waits } = parts.state
  const untilMs = endDueWaits(parts, waits)
  if (waits.groups.size === 0) return
  const lacking = new Set([...waits.groups].flatMap((group) => toAsk(parts, group)))
  let tries = Number.POSITIVE_INFINITY
  for (const member of lacking) tries = Math.min(tries, ask(parts, member))
  const every = tries <= TRIES_FAST ? ASK_EVERY_MS : ASK_SLOWLY_MS
  expectTask(parts, 'quorum', Math.min(parts.now + every, untilMs))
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

/** Asks a member. Returns the number of questions since its last progress. */
function ask(parts: PacketParts<Uses>, member: Member): number {
  const { owned, shared, asksByName } = parts.state
  const held = (owned?.heldBy(member.name) ?? 0) + (shared?.heldBy(member.name) ?? 0)
  const before = asksByName.get(member.name)
  const tries = before?.held === held ? before.tries + 1 : 1
  asksByName.set(member.name, { held, tries })
  if (tries <= QUESTIONS) askForAcknowledgement(parts, member)
  else compareWith(parts, member)
  return tries
}
