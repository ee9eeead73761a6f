// Sends joins along the tree (port/tree.ts); join-packets.ts receives them.
//
// A seed sends the row of a newcomer to the root, which is the first member on the ring. The root collects
// the rows of all seeds into full packets, and drops those that a second seed repeats. Members need not
// agree on the root. The comparison of tables after the last join repairs what the tree has lost.

import { COMPOUND_PART_OVERHEAD_BYTES } from '../../wire/compound.ts'
import { encodeMessage } from '../../wire/messages.ts'
import { encodeJoinsHead, JOINS_HEAD_BYTES } from '../../wire/table-messages.ts'
import type { Parts } from '../port/parts.ts'
import { type Child, childrenOf, WHOLE_RING } from '../port/tree.ts'
import { aliveMessage } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import { pauseMs } from './join-spread.ts'

/** The packets of one batch must fit into the receive buffer of a socket. */
const BATCH_PACKETS_MAX = 24
const BATCH_GAP_MS = 50
/** Below the 255 parts of a compound packet. */
const PACKET_ROWS_MAX = 250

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

function send({ outbox }: Parts, packets: readonly Packet[], receivers: readonly Child[]): void {
  // Receivers without a subtree get the same objects, so that their packet is encoded once.
  const headBySpan = new Map<number, Uint8Array>()
  const headOf = (span: number) => encodeMessage({ kind: 'user', payload: encodeJoinsHead(span) })
  for (const { rows } of packets) {
    for (const { member, span } of receivers)
      outbox.sendAlone(member, [headBySpan.getOrInsertComputed(span, headOf), ...rows])
  }
}

/** Our own row comes first in each packet, since a member takes no joins from a sender that it does not know. */
function inPackets({ members, outbox }: Parts, joins: Iterable<Member>): readonly Packet[] {
  const own = encodeMessage(aliveMessage(members.self))
  const room = outbox.payloadRoom - JOINS_HEAD_BYTES - sizeOf(own)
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
