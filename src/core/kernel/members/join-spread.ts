// Decides how the join of an unknown member spreads. In a large cluster it takes the tree (join-sending.ts), so
// that each member receives each row once. Gossip would cost every member several packets for each join.
//
// Invariant: only the two sides of a join give a row to the tree. Otherwise each repair of a lost packet
// would cost the whole cluster that row again. Repairs are gossiped, or in a flood left to comparisons of tables.

import type { Address } from '../../base/address.ts'
import type { PushPull } from '../../wire/messages.ts'
import { log, type Parts, tellServices } from '../port/parts.ts'
import type { Member } from '../swim/member.ts'
import { BURST_JOINS, CROWD_ROWS } from '../tables/join-flood.ts'
import { COMPARE_QUIET_MS } from './table-comparison.ts'
import { usesTableMessages } from './table-digests.ts'

/** Up to this size, joins are gossiped, which loses fewer of them. */
const GOSSIP_ROWS_MAX = 32
/** After a batch, the root waits for a full packet. The wait grows with the cluster, since each packet goes to all. */
const PAUSE_MS_PER_MEMBER = 2
/** A further batch is expected within twice the last gap between two, if that was shorter than this. */
const GAP_MS_MAX = 1500

/** The part of a row's `Origin` that decides how its join spreads. */
export interface JoinOrigin {
  /** Where the packet came from. */
  readonly from?: Address | undefined
  /** All other members know it already, so it is not passed on. */
  readonly quiet?: boolean
  /** Its table has this many members that are new here. */
  readonly coming?: number
  /** Its table belongs to a join, so this node may be the only one that has it. */
  readonly isJoin?: boolean
}

/** Takes the join of an unknown member. Returns false if it is left to gossip. */
export function spreadsWithoutGossip(parts: Parts, member: Member, origin: JoinOrigin): boolean {
  const { joinFlood, members, now } = parts
  const { coming = 0, quiet, isJoin, from } = origin
  if (!mayUseTree(parts)) return false
  const isFlood = joinFlood.count(now, coming)
  if (members.size + coming <= GOSSIP_ROWS_MAX) return false
  if (members.plainCount > 0) {
    const text = 'many members join; their joins travel in batches only if all run hearsay'
    if (isFlood && quiet !== true && members.size > CROWD_ROWS)
      log(parts, 'info', 'join-flood', text)
    return false
  }
  const isCrowded = isFlood && members.size > CROWD_ROWS
  if (isCrowded) tellServices(parts, { kind: 'join-flood' })
  // A newcomer that introduces itself is ahead of the tree.
  if (quiet === true || from?.equals(member.address) === true) expectBatches(parts)
  // A table with many new members joins two clusters, and each of them has its own rows already.
  else if (isJoin === true && coming <= BURST_JOINS) holdJoins(parts, [member])
  else if (isCrowded || coming > BURST_JOINS) joinFlood.noteUntold()
  else return false
  return true
}

function mayUseTree(parts: Parts): boolean {
  return usesTableMessages(parts) && parts.config.pushPullIntervalMs !== 0
}

/** A seed with this table gives our row to the tree, so this node need not gossip it. */
export function leaveOwnJoinToSeed(parts: Parts, { nodes }: PushPull): void {
  const { membership: queue } = parts.outbox
  const rumor = queue.find(parts.members.self.name)
  if (rumor !== undefined && mayUseTree(parts) && nodes.length > GOSSIP_ROWS_MAX)
    queue.remove(rumor)
}

/** Delays the comparison of tables until further batches have had time to arrive. */
export function expectBatches(parts: Parts): void {
  const { awareness, joinFlood, now } = parts
  const gapMs = now - joinFlood.lastBatchMs
  const waitMs = (gapMs < GAP_MS_MAX ? 2 * gapMs : 0) + pauseMs(parts) + awareness.recentLagMs(now)
  joinFlood.lastBatchMs = now
  joinFlood.treeUntilMs = Math.max(joinFlood.treeUntilMs, now + COMPARE_QUIET_MS + waitMs)
}

export function pauseMs({ members }: Parts): number {
  return Math.max(0, members.size - GOSSIP_ROWS_MAX) * PAUSE_MS_PER_MEMBER
}

/** Keeps joins for the next batch. With `isRoot`, another member has chosen this node as the root. */
export function holdJoins(parts: Parts, joins: readonly Member[], { isRoot = false } = {}): void {
  const { joinFlood, timers, now } = parts
  const fresh = joins.filter((member) => !joinFlood.passedOn.has(member))
  expectBatches(parts)
  if (fresh.length === 0) return
  for (const member of fresh) joinFlood.held.add(member)
  joinFlood.isRoot ||= isRoot
  timers.set('join-batch', now, { kind: 'join-batch' })
}
