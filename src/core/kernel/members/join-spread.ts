// Spreads the joins of a large cluster along the tree (port/tree.ts), so that each member receives each row
// once. Gossip would cost every member several packets for each join.
//
// A seed sends the row of a newcomer to the root, which is the first member on the ring. The root collects
// the rows of all seeds into full packets, and drops those that a second seed repeats. Members need not
// agree on the root. The comparison of tables after the last join repairs what the tree has lost.
//
// Invariant: only the two sides of a join give a row to the tree. Otherwise each repair of a lost packet
// would cost the whole cluster that row again.

import type { Address } from '../../base/address.ts'
import { COMPOUND_PART_OVERHEAD_BYTES } from '../../wire/compound.ts'
import { BATCH_HEAD_BYTES, encodeBatch } from '../../wire/event-messages.ts'
import { encodeMessage, type PushPull } from '../../wire/messages.ts'
import { log, type Parts, tellServices } from '../port/parts.ts'
import { type Child, childrenOf, WHOLE_RING } from '../port/tree.ts'
import { aliveMessage } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import { BURST_JOINS, CROWD_ROWS } from '../tables/join-flood.ts'
import { usesTableMessages } from './table-digests.ts'

/** Up to this size, joins are gossiped, which loses fewer of them. */
const GOSSIP_ROWS_MAX = 32
/** After a batch, the root waits for a full packet. The wait grows with the cluster, since each packet goes to all. */
const PAUSE_MS_PER_MEMBER = 2
/** The packets of one batch must fit into the receive buffer of a socket. */
const BATCH_PACKETS_MAX = 24
const BATCH_GAP_MS = 50
/** Below the 255 parts of a compound packet. */
const PACKET_ROWS_MAX = 250
/** The time after a pause in which a further batch is expected. */
const EXPECTED_MS = 1000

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
  if (joinFlood.needsGossip(members)) {
    const text = 'many members join; their joins travel in batches only if all run hearsay'
    if (isFlood && quiet !== true && members.size > CROWD_ROWS)
      log(parts, 'info', 'join-flood', text)
    return false
  }
  if (isFlood && members.size > CROWD_ROWS) tellServices(parts, { kind: 'join-flood' })
  // A newcomer that introduces itself is ahead of the tree.
  if (quiet === true || from?.equals(member.address) === true) expectBatches(parts)
  // A table with many new members joins two clusters, and each of them has its own rows already.
  else if (isJoin === true && coming <= BURST_JOINS) holdJoins(parts, [member])
  else if (isFlood) joinFlood.noteUntold()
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
  const waitMs = EXPECTED_MS + pauseMs(parts) + 2 * awareness.recentLagMs(now)
  joinFlood.treeUntilMs = Math.max(joinFlood.treeUntilMs, now + waitMs)
}

function pauseMs({ members }: Parts): number {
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

/** Sends the waiting joins to the root, or to our children if this node is the root. */
export function sendHeldJoins(parts: Parts): void {
  const { joinFlood, members, timers, now } = parts
  const { held } = joinFlood
  const root = joinFlood.isRoot ? members.self : rootOf(parts)
  const pausedUntilMs = root === members.self ? joinFlood.sentMs + pauseMs(parts) : now
  for (const member of held) if (member.status !== 'alive') held.delete(member)
  const all = inPackets(parts, held)
  // Only the last packet may have room for further joins.
  const packets = all.slice(
    0,
    Math.min(BATCH_PACKETS_MAX, all.length - Number(now < pausedUntilMs)),
  )
  for (const member of packets.flatMap(({ joins }) => joins)) held.delete(member)
  if (root !== members.self) send(parts, packets, [{ member: root, span: WHOLE_RING }])
  else if (packets.length > 0) {
    joinFlood.sentMs = now
    parts.counters.add('join_batches_total')
    sendToSubtree(parts, packets, WHOLE_RING)
  }
  joinFlood.isRoot &&= held.size > 0
  if (held.size === 0) return
  const isCut = packets.length === BATCH_PACKETS_MAX
  const atMs = isCut ? now + BATCH_GAP_MS : joinFlood.sentMs + pauseMs(parts)
  timers.set('join-batch', atMs, { kind: 'join-batch' })
}

/** The first member on the ring that has a table already. */
function rootOf({ joinFlood, members }: Parts): Member {
  let root: Member | undefined
  for (const row of members.rows) {
    if (row.status !== 'alive' || !row.hearsay || row.isLeaf) continue
    if (row.ringPosition < (root?.ringPosition ?? Infinity) && !joinFlood.held.has(row)) root = row
  }
  return root ?? members.self
}

/** Sends joins to our children in the tree. Each goes once, so a repeated packet causes no further ones. */
export function passJoinsOn(parts: Parts, joins: readonly Member[], span: number): void {
  const fresh = joins.filter((one) => one.status === 'alive' && !parts.joinFlood.passedOn.has(one))
  if (fresh.length > 0) sendToSubtree(parts, inPackets(parts, fresh), span)
}

function sendToSubtree(parts: Parts, packets: readonly Packet[], span: number): void {
  for (const { joins } of packets) for (const one of joins) parts.joinFlood.passedOn.add(one)
  send(parts, packets, childrenOf(parts.members, span))
}

/** Members, and their rows as memberlist's alive messages. */
interface Packet {
  readonly joins: Member[]
  readonly rows: Uint8Array[]
}

/** Each packet begins with an empty batch of events, which has the span. */
function send({ outbox }: Parts, packets: readonly Packet[], receivers: readonly Child[]): void {
  // Receivers without a subtree get the same objects, so that their packet is encoded once.
  const headBySpan = new Map<number, Uint8Array>()
  const headOf = (span: number) => encodeMessage({ kind: 'user', payload: encodeBatch(span, []) })
  for (const { rows } of packets) {
    for (const { member, span } of receivers)
      outbox.sendAlone(member, [headBySpan.getOrInsertComputed(span, headOf), ...rows])
  }
}

/** Our own row comes first in each packet, since a member takes no joins from a sender that it does not know. */
function inPackets({ members, outbox }: Parts, joins: Iterable<Member>): readonly Packet[] {
  const own = encodeMessage(aliveMessage(members.self))
  const room = outbox.payloadRoom - BATCH_HEAD_BYTES - sizeOf(own)
  const packets: Packet[] = []
  let left = 0
  for (const member of joins) {
    const row = encodeMessage(aliveMessage(member))
    if (sizeOf(row) > left || packets.at(-1)?.joins.length === PACKET_ROWS_MAX) {
      packets.push({ joins: [], rows: [own] })
      left = room
    }
    packets.at(-1)?.joins.push(member)
    packets.at(-1)?.rows.push(row)
    left -= sizeOf(row)
  }
  return packets
}

function sizeOf(message: Uint8Array): number {
  return message.length + COMPOUND_PART_OVERHEAD_BYTES
}
