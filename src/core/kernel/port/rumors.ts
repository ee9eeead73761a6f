// Decides when rumors are sent: new ones at once (eager), the rest at the gossip ticks (SWIM §4.1,
// memberlist `gossip`). Eager sends use the copies that a rumor has anyway, only sooner. Two of them
// go to fixed neighbours on a ring, so that no member is missed by chance (hybrid dissemination,
// Voulgaris & van Steen 2007). Under load, budgets leave rumors to the ticks, where packets are
// fuller.
//
// A rumor is new, then partly sent, and ends at its limit of copies or after enough echoes. Invariant:
// unless ticks are turned off, one is scheduled while a rumor waits and a member could receive it. A
// short loss could take all eager copies at once, so the rest follows a whole interval later.

import { encodeMessage } from '../../wire/messages.ts'
import type { Member } from '../swim/member.ts'
import type { Members } from '../swim/members.ts'
import type { OwnOptions } from '../tables/own-broadcasts.ts'
import type { Rumor } from '../tables/transmit-queue.ts'
import { drop, factOf, type Port } from './parts.ts'

/** The share of a rumor's copies that is sent at once. The rest covers losses at the ticks. */
const EAGER_SHARE = 0.7
/** Members that receive a `calm` rumor at once. */
const CALM_COPIES = 3
/** A rumor that other members have sent us this often needs no more copies from us. */
const ECHOES_ENOUGH = 3
const ECHOES_SPARE = 4

/**
 * `urgent`: news that users or an accused member wait for. `calm`: joins and updates. They come in
 * floods, and anti-entropy repairs lost ones.
 */
export type Urgency = 'urgent' | 'calm'

const EAGER_KEY = { urgent: 'eager:urgent', calm: 'eager:calm' } as const

/** Schedules the sending of a new rumor, now or as soon as the budget allows. */
export function scheduleEager(parts: Port, urgency: Urgency): void {
  if (!parts.started) return
  const { timers, budgets, rules, now } = parts
  const key = EAGER_KEY[urgency]
  // A leaving member keeps the rest of its copies for the ticks, when it knows which others have
  // left.
  const isEager = rules.gossipsEagerly && !parts.membership.leaving
  if (isEager && !timers.has(key)) {
    timers.set(key, budgets[urgency].nextAt(now), { kind: 'eager', urgency })
  }
  scheduleTick(parts)
}

/** How news about a member travels beyond its budget: with the ticks, or at once to a few members. */
export type Fallback = 'tick' | 'calm'

/** Schedules news about a member. It costs nothing if it can join an eager send that is due anyway. */
export function scheduleNews(parts: Port, urgency: Urgency, fallback: Fallback): void {
  if (!parts.started) return
  const isDue = parts.timers.has(EAGER_KEY[urgency])
  if (isDue || spendOnNews(parts, eagerCopies(parts, urgency))) scheduleEager(parts, urgency)
  else if (fallback === 'calm') scheduleEager(parts, 'calm')
  else scheduleTick(parts)
}

/** Sends new rumors at once: urgent ones to many members, calm ones to a few. */
export function sendEagerly(parts: Port, urgency: Urgency): void {
  const { outbox, members } = parts
  parts.timers.clear(EAGER_KEY.calm)
  dropWellKnown(parts)
  refill(parts)
  if (outbox.isEmpty) return
  parts.budgets[urgency].spend(parts.now)
  const qualifies = receiverTest(parts)
  const copies = eagerCopies(parts, urgency)
  const sides = urgency === 'urgent' ? 2 : 1
  const isOnRing = (member: Member) => !member.isLeaf && qualifies(member)
  const receivers = ringReceivers(members, isOnRing, { sides, copies })
  const more = members.pick(
    Math.max(0, copies - receivers.length),
    (member) => !receivers.includes(member) && qualifies(member),
  )
  for (const member of [...receivers, ...more]) outbox.gossip(member)
  // The remaining copies go out a whole interval later, when the cause of a loss may be over.
  if (parts.timers.has('gossip')) {
    const waitMs = parts.config.gossipIntervalMs + tickRestMs(parts)
    parts.timers.set('gossip', parts.now + waitMs, { kind: 'gossip' })
  }
}

/**
 * Returns the neighbours on the ring that get a rumor. One alive member on each of the `sides` gets
 * it however few the copies are, because members behind a partition would break the ring. Nearer
 * suspect or dead members get the copies that are left, so that they can refute.
 */
function ringReceivers(
  members: Members,
  qualifies: (member: Member) => boolean,
  { sides, copies }: { readonly sides: number; readonly copies: number },
): readonly Member[] {
  const nearest = members.neighbours(qualifies).slice(0, sides)
  if (nearest.every(isAlive)) return nearest
  const alive = members.neighbours((member) => isAlive(member) && qualifies(member))
  return [...new Set([...alive.slice(0, sides), ...nearest])].slice(0, Math.max(sides, copies))
}

function isAlive({ status }: Member): boolean {
  return status === 'alive'
}

/**
 * Sends rumors to the member that we heard from last and to the one that answered us last, before
 * all others. A member that is partly cut off would spend its few copies on members that it cannot
 * reach. Its accusations could then not be refuted, and its own refutations would not arrive.
 */
export function gossipToLastContacts(parts: Port): void {
  const { rules, members, outbox } = parts
  if (!rules.prefersRecentContacts) return
  const qualifies = receiverTest(parts)
  const { lastReached } = members.detours
  const receivers = new Set([members.heardLast(qualifies), lastReached])
  for (const member of receivers) if (member && qualifies(member)) outbox.gossip(member)
}

/** Runs a gossip round, and schedules the next one while rumors are left. */
export function gossipRound(parts: Port): void {
  const { outbox, members, config, rules } = parts
  if (rules.skipsKnownRumors) dropWellKnown(parts)
  refill(parts)
  const qualifies = receiverTest(parts)
  const receivers = outbox.isEmpty ? [] : members.pick(config.gossipNodes, qualifies)
  for (const member of receivers) if (!outbox.gossip(member) && !rules.favoursLivingReceivers) break
  // Without possible receivers no tick is needed, since a new member causes one. If nearly all
  // members are dead, a random pick may miss the living one, so all rows are checked.
  const hasReceivers = receivers.length > 0 || [...members.rows].some(qualifies)
  if (hasReceivers || !rules.ticksOnDemand) scheduleTick(parts)
}

/**
 * Schedules the next tick. Each member keeps its own phase, so that they do not all send at once.
 */
function scheduleTick(parts: Port): void {
  const { timers, config, rules, outbox, now } = parts
  const every = config.gossipIntervalMs
  if (every === 0 || timers.has('gossip') || (outbox.isEmpty && rules.ticksOnDemand)) return
  const phase = parts.gossipPhase
  const next = (Math.floor((now - phase) / every) + 1) * every + phase
  timers.set('gossip', (next > now ? next : now + every) + tickRestMs(parts), { kind: 'gossip' })
}

/**
 * Returns the test for members that may receive rumors: not those that left, and dead ones only for
 * a while.
 */
function receiverTest(parts: Port): (member: Member) => boolean {
  const { members, config, rules, now } = parts
  const exclusive = parts.outbox.isExclusive
  // A leaving member sends its last rumors to living members only.
  const deadForMs =
    parts.membership.leaving && rules.favoursLivingReceivers ? -1 : config.gossipToTheDeadMs
  return (member) => {
    if (member === members.self || member.status === 'left') return false
    if (exclusive && !member.hearsay) return false
    if (member.status !== 'dead') return true
    return now - member.sinceMs <= deadForMs && (!rules.favoursLivingReceivers || !member.isUnseen)
  }
}

/** Moves our own waiting messages to the transmit queue, as far as it has room. */
function refill(parts: Port): void {
  const { backlog } = parts.outbox
  if (backlog.size > 0) backlog.refill(parts.now, factOf(parts, 'backlogLimits'))
}

function eagerCopies(parts: Port, urgency: Urgency): number {
  return urgency === 'urgent' ? Math.round(parts.outbox.limit * EAGER_SHARE) : CALM_COPIES
}

/** Removes rumors that we have sent, and that other members have sent us often enough. */
function dropWellKnown({ outbox }: Port): void {
  const { limit, membership, user } = outbox
  const isOver = (rumor: Rumor) => isWellKnown(rumor, limit)
  membership.removeWhere(isOver)
  user.removeWhere(isOver)
}

/**
 * Whether a rumor needs no more copies from us. If anti-entropy does not repair it, each received
 * copy saves just one of ours, and only beyond the number that arrives with a quarter of all
 * packets lost.
 */
function isWellKnown({ transmissions, echoes, repaired }: Rumor, limit: number): boolean {
  if (transmissions === 0 || echoes < ECHOES_ENOUGH) return false
  return repaired || transmissions + echoes >= limit + ECHOES_SPARE
}

/** Sends all members `payload`; false if too many messages wait already. */
export function queueUserRumor(parts: Port, payload: Uint8Array, options: OwnOptions): boolean {
  const { outbox, members, now } = parts
  const message = encodeMessage({ kind: 'user', payload })
  if (!members.hasPeers) outbox.backlog.makeRoom()
  const isQueued =
    options.own === true
      ? outbox.backlog.add(message, options, now)
      : outbox.queueUserRumor(message, options) !== undefined
  if (!isQueued) {
    drop(parts, 'queue_full')
    return false
  }
  refill(parts)
  scheduleEager(parts, 'urgent')
  return true
}

// ---- the budget for news about members --------------------------------------------------

// Every member repeats each rumor, so eager sends of all
// suspicions, confirmations and verdicts would overload a large cluster, and cause further
// suspicions. Rare news fits the budget. The rest shares the packets of the gossip ticks.

/** So few members have little news, and their stated times of detection rest on eager sends. */
const UNLIMITED_MEMBERS_MAX = 20
/** A busy node adds this multiple of its usual delay to the gossip interval. */
const REST_LAGS = 4
const REST_INTERVALS_MAX = 5

/** Whether this node limits the traffic that news about members causes. That needs ticks. */
export function limitsNews({ config, members, rules }: Port): boolean {
  if (!rules.limitsMemberNews || config.gossipIntervalMs === 0) return false
  return members.livingCount > UNLIMITED_MEMBERS_MAX
}

/** Takes packets from the budget; false if it has too few. A busy node has none. */
export function spendOnNews(parts: Port, packets: number): boolean {
  if (!limitsNews(parts)) return true
  return !parts.awareness.isBusy && parts.budgets.memberNews.spend(parts.now, packets)
}

/** The time that a busy node adds before a tick that carries only news about other members. */
function tickRestMs(parts: Port): number {
  const { awareness, config, outbox } = parts
  if (!awareness.isBusy || outbox.queuedUser > 0 || !limitsNews(parts)) return 0
  if (outbox.membership.find(config.name) !== undefined) return 0
  return Math.min(REST_LAGS * awareness.usualLagMs, REST_INTERVALS_MAX * config.gossipIntervalMs)
}
