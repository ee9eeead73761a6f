// Spreads a flood of joins in batches. Gossip would cost every member several packets for each join.
// Instead, a member exchanges digests with one random member after another, until its table stops
// growing. Slow rounds lengthen the pauses, so an overloaded cluster does less.
//
// A node gossips joins, or runs rounds while it holds some. Invariant: the join of an alive member
// leaves the list only after a successful exchange that began after it arrived, or as a rumor. So a
// join that arrives during a round is not lost with that round.

import { encodeMessage } from '../../wire/messages.ts'
import { log, type Parts, tellServices } from '../port/parts.ts'
import { scheduleEager } from '../port/rumors.ts'
import { aliveMessage } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import { scheduleComparison } from './table-comparison.ts'
import { reconcileWith, usesTableMessages } from './table-digests.ts'

/** Up to this size gossip is faster than batches, and takes less processor time. */
const GOSSIP_ROWS_MAX = 128
/** Rounds after the last join. The comparison with the ring neighbour finds what they have missed. */
const ROUNDS = 2
/** The pause grows with the size of a digest, so that the work in each second stays the same. */
const PAUSE_MS_PER_MEMBER = 1
/** The pause also has this multiple of the time that the last round took. */
const BACK_OFF = 3
/**
 * A busy node rests for its usual delay once for so many members. Node.js accepts one connection in each
 * iteration of its event loop, so rounds that fill the cores hold up the seed, and cause further rounds.
 */
const MEMBERS_PER_LAG = 12
const PAUSE_MS_MAX = 10_000
/** After this many failed rounds in a row, the held joins are gossiped. */
const FAILURES_MAX = 3

/** Whether the join of a new member is part of a flood, and can travel in a batch. */
export function isBatched(
  parts: Parts,
  { quiet, coming = 0 }: { readonly quiet?: boolean; readonly coming?: number },
): boolean {
  const { joinFlood, config, members, now } = parts
  if (!usesTableMessages(parts) || config.pushPullIntervalMs === 0) return false
  if (!joinFlood.count(now, coming) || quiet === true || members.size + coming <= GOSSIP_ROWS_MAX)
    return false
  if (!joinFlood.needsGossip(members)) return joinFlood.held.length < config.membersMax
  const text = 'many members join; their joins travel in batches only if all run hearsay'
  log(parts, 'info', 'join-flood', text)
  return false
}

/** Keeps a join for the next round, and starts the rounds if none run. */
export function holdJoin(parts: Parts, member: Member): void {
  const { joinFlood } = parts
  if (joinFlood.roundsLeft === 0) scheduleRound(parts, 0)
  joinFlood.roundsLeft = ROUNDS
  joinFlood.held.push(member)
  tellServices(parts, { kind: 'join-flood' })
}

/** Exchanges digests with a random member. The next round is scheduled when this one has ended. */
export function runBatchRound(parts: Parts): void {
  const { joinFlood, members, membership, now: startMs } = parts
  const [partner] = members.pick(1, (row) => row.status === 'alive' && row !== members.self)
  if (partner === undefined || membership.leaving) return gossipHeld(parts)
  const sent = joinFlood.held.length
  parts.counters.add('join_batches_total')
  reconcileWith(parts, partner, (outcome) => {
    if (!('nodes' in outcome)) {
      return ++joinFlood.failures < FAILURES_MAX ? scheduleRound(parts, 0) : gossipHeld(parts)
    }
    joinFlood.failures = 0
    joinFlood.held = joinFlood.held.slice(sent)
    if (joinFlood.held.length === 0) joinFlood.roundsLeft--
    if (joinFlood.roundsLeft > 0) scheduleRound(parts, parts.now - startMs)
    else scheduleComparison(parts)
  })
}

/** The time that a busy node leaves between two rounds, or two probes, during a flood. */
export function restMs({ awareness, joinFlood, members, now }: Parts): number {
  if (!awareness.isBusy || !joinFlood.isUnderWay(now) || members.size <= GOSSIP_ROWS_MAX) return 0
  return Math.min(PAUSE_MS_MAX, (awareness.usualLagMs * members.size) / MEMBERS_PER_LAG)
}

function scheduleRound(parts: Parts, tookMs: number): void {
  const { timers, members, random, now } = parts
  const busyMs = Math.max(BACK_OFF * tookMs, restMs(parts))
  const pauseMs = Math.min(PAUSE_MS_MAX, members.size * PAUSE_MS_PER_MEMBER + busyMs)
  timers.set('join-batch', now + pauseMs * (0.5 + random.fraction()), { kind: 'join-batch' })
}

/** Ends the rounds and leaves the held joins to gossip, for example because a firewall drops TCP. */
function gossipHeld(parts: Parts): void {
  const { joinFlood, outbox } = parts
  for (const member of joinFlood.held.splice(0)) {
    if (member.status !== 'alive') continue
    outbox.membership.add(encodeMessage(aliveMessage(member)), {
      name: member.name,
      repaired: true,
    })
  }
  joinFlood.roundsLeft = joinFlood.failures = 0
  scheduleEager(parts, 'calm')
  scheduleComparison(parts)
}
