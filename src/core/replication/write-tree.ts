// Sends writes along a tree, so that each member receives one copy, and the writer sends about as many as for an
// event. The subtree of a member at level n has all members whose places end in the same n decimal digits. It
// serves one relay for each next digit.
//
// Members need not agree on their tables, and the level rises with each hop, so no write circles. The last
// digits of a place say nothing about the order of the ring. So the members behind a lost packet are scattered,
// and their neighbours repair them all at once (ring.ts).

import type { Member } from '../kernel/swim/member.ts'
import type { StateRumorItem } from '../state/rumor-pool.ts'
import { encodeRumor, LAST_LEVEL, type StateRumor } from '../wire/state-messages.ts'
import { asksForWrites, partnerTest } from './partners.ts'
import { deltasFor, rumorRoom, sendToEach, takePacket } from './rumor-packets.ts'
import type { PacketParts, StateFacts } from './state-parts.ts'

type Uses = 'waits' | 'push' | 'count'

const FANOUT = 10
/** A subtree up to this size needs no further relays. */
const DIRECT_MAX = 16
/** A writer sends at most this many copies for each copy of an event, but may always send `COPIES_MIN`. */
const COPIES_PER_EVENT_COPY = 1.5
const COPIES_MIN = 6
/** A relay at this level serves the members after it on the ring, up to the writer. */
const REST_LEVEL = 13
/**
 * A writer pauses while its neighbours have not confirmed so many bytes of the last half second. Otherwise a burst
 * would fill the sockets of busy members, where pings would wait behind it.
 */
const WINDOW_BYTES = 98_304
const WINDOW_MS = 500

/** Receivers, and the level that they have in the tree. */
type Branch = readonly [receivers: readonly Member[], level: number]

/** Sends the waiting writes of this node, as far as the budget allows. Returns those that it has sent. */
export function sendUnsent(
  parts: PacketParts<Uses>,
  near: readonly Member[],
): readonly StateRumorItem[] {
  const { rumors, writeBytes, waits, counted } = parts.state
  const { unsent } = rumors
  if (unsent.length === 0) return []
  let room = WINDOW_BYTES - unconfirmedBytes(parts, near)
  const branches = room > 0 ? rootBranches(parts) : []
  // A write that needs few members asks them itself (quorum.ts).
  const asks = [...waits.groups].some(({ needed }) => 2 * needed > counted.living.size)
  const sent: StateRumorItem[] = []
  while (unsent.length > 0 && room > 0 && writeBytes.nextAt(parts.now) <= parts.now) {
    const items = takePacket(unsent, rumorRoom(parts))
    // Packets may have become smaller since the write. Anti-entropy sends it then.
    if (items.length === 0) unsent.shift()
    else writeBytes.charge(parts.now, send(parts, branches, items, asks && unsent.length === 0))
    for (const { sizeBytes } of items) room -= sizeBytes
    sent.push(...items)
  }
  return sent
}

function unconfirmedBytes(
  { state, config, now }: StateFacts<'push'>,
  near: readonly Member[],
): number {
  const isOpen = ({ delta, copyMs, reached }: StateRumorItem) =>
    delta.name === config.name &&
    now < copyMs + WINDOW_MS &&
    near.some(({ name }) => !reached.isConfirmed(name))
  return state.rumors.items.filter(isOpen).reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}

/** Passes the news of one packet on to the subtree of this node. */
export function relay(
  parts: PacketParts,
  news: readonly StateRumorItem[],
  rumor: StateRumor,
): void {
  const { level = LAST_LEVEL, asks = false } = rumor
  if (level === LAST_LEVEL) return
  const items = takePacket([...news], rumorRoom(parts))
  const isWriter = ({ name }: Member) => name === items[0]?.delta.name
  const all = subtree(parts, level === REST_LEVEL ? 0 : level)
  const served = level === REST_LEVEL ? all.slice(0, all.findIndex(isWriter) + 1) : all
  const others = served.filter((one) => !isWriter(one))
  const isDirect = others.length <= DIRECT_MAX || level === REST_LEVEL
  if (items.length > 0)
    send(parts, isDirect ? [[others, LAST_LEVEL]] : byNextDigit(others, level), items, asks)
}

/** The members that get the writes of this node without a relay. */
export function firstReceivers(parts: StateFacts): readonly Member[] {
  return rootBranches(parts).flatMap(([receivers]) => receivers)
}

function rootBranches(parts: StateFacts): readonly Branch[] {
  const served = subtree(parts, 0)
  // A worker that only dials out cannot reach other such workers, so a relay is the root of its tree.
  const root = parts.members.self.isLeaf ? served.find(isRelay) : undefined
  if (root !== undefined) return [[[root], 0]]
  const copiesMax = Math.max(COPIES_MIN, COPIES_PER_EVENT_COPY * parts.outbox.limit)
  if (served.length <= copiesMax) return [[served, LAST_LEVEL]]
  // So few members may all end in different digits.
  const first = served.length <= FANOUT ? served.slice(0, copiesMax) : []
  const last = first.findLastIndex((one) => isRelay(one) && asksForWrites(one))
  if (last < 0) return byNextDigit(served, 0)
  return [
    [first.slice(0, last), LAST_LEVEL],
    [first.slice(last, last + 1), REST_LEVEL],
  ]
}

/** In ring order from this node on, so that each sender chooses other relays. */
function subtree(parts: StateFacts, level: number): readonly Member[] {
  const [isPartner, modulus] = [partnerTest(parts), FANOUT ** level]
  const ending = parts.members.self.place % modulus
  return [...parts.members.fromSelf()].filter(
    (one) => one.place % modulus === ending && isPartner(one),
  )
}

function byNextDigit(served: readonly Member[], level: number): readonly Branch[] {
  const modulus = FANOUT ** (level + 1)
  const relayByEnding = new Map(
    served
      .filter(isRelay)
      .reverse()
      .map((one) => [one.place % modulus, one]),
  )
  const withoutRelay = served.filter(({ place }) => !relayByEnding.has(place % modulus))
  return [
    [[...relayByEnding.values()], level + 1],
    [withoutRelay, LAST_LEVEL],
  ]
}

function isRelay({ status, speaksV9, isLeaf }: Member): boolean {
  return status === 'alive' && speaksV9 && !isLeaf
}

/** Sends one packet to each receiver. Returns the bytes of all. */
function send(
  parts: PacketParts,
  branches: readonly Branch[],
  items: readonly StateRumorItem[],
  asks: boolean,
): number {
  let sizeBytes = 0
  for (const [receivers, level] of branches) {
    if (receivers.length === 0) continue
    const rumor = encodeRumor(deltasFor(parts, items, receivers.length), [], true, { level, asks })
    sendToEach(parts, receivers, rumor)
    sizeBytes += receivers.length * rumor.length
  }
  return sizeBytes
}
