// Sends joins along the tree (port/tree.ts); join-packets.ts receives them.
//
// A seed sends the row of a newcomer to the root, which is the first member on the ring. The root collects
// the rows of all seeds into full packets, and drops those that a second seed repeats. Members need not
// agree on the root. The comparison of tables after the last join repairs what the tree has lost.

import { encodeMessage } from '../../wire/messages.ts'
import { encodeJoinsHead } from '../../wire/table-messages.ts'
import type { Parts } from '../port/parts.ts'
import { type Child, childrenOf, WHOLE_RING } from '../port/tree.ts'
import { aliveMessage } from '../port/views.ts'
import type { Member } from '../swim/member.ts'
import { pauseMs } from './join-spread.ts'

/** The packets of one batch must fit into the receive buffer of a socket. */
const BATCH_PACKETS_MAX = 24
const BATCH_GAP_MS = 50
/** Rows repeat the names of their fields, so compression usually saves this much. Otherwise a group is halved. */
const COMPRESSION_RATIO = 2.5
/** Even the shortest rows then stay below the 255 parts of a compound packet. */
const GROUP_BYTES_MAX = 8000
/** Room for the head, which may also make the rows compress worse. */
const HEAD_ROOM_BYTES = 64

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

/**
 * Our own row comes first in each packet, since a member takes no joins from a sender that it does not know.
 * A join that does not fit beside it travels alone.
 */
function inPackets(parts: Parts, joins: Iterable<Member>): readonly Packet[] {
  const { codec, members, outbox } = parts
  const own = encodeMessage(aliveMessage(members.self))
  const room = outbox.payloadRoom - HEAD_ROOM_BYTES
  const fitting = (group: readonly Row[]): Packet[] => {
    const rows = [own, ...group.map(({ bytes }) => bytes)]
    const joins = group.map(({ member }) => member)
    if (codec.packedBytes(rows) <= room) return [{ joins, rows }]
    if (group.length === 1) return [{ joins, rows: rows.slice(1) }]
    const half = Math.ceil(group.length / 2)
    return [...fitting(group.slice(0, half)), ...fitting(group.slice(half))]
  }
  return inGroups(joins, Math.min(GROUP_BYTES_MAX, COMPRESSION_RATIO * room)).flatMap(fitting)
}

interface Row {
  readonly member: Member
  readonly bytes: Uint8Array
}

function inGroups(joins: Iterable<Member>, groupBytes: number): Row[][] {
  const groups: Row[][] = []
  let left = 0
  for (const member of joins) {
    const bytes = encodeMessage(aliveMessage(member))
    if (bytes.length > left) {
      groups.push([])
      left = groupBytes
    }
    groups.at(-1)?.push({ member, bytes })
    left -= bytes.length
  }
  return groups
}
