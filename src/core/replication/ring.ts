// Repairs lost writes. Each member keeps a delta until its neighbours on the ring have confirmed it,
// by a receipt or by sending the same. After too many sends or seconds, it leaves the delta to
// anti-entropy. So every write can reach each member on two more ways.
//
// While writes are rare, neighbours get a copy at once, which costs no more than a receipt. Beyond
// that the ring is busy: they get receipts, and a copy only if their own receipt stays out. Otherwise
// copies of writes that have arrived would use up the budget. While packets get lost, the receipts
// carry copies again. docs/internals/decisions/0010-writers-tell-all.md has the alternatives.

import type { Millis } from '../contract/io.ts'
import type { Member } from '../kernel/swim/member.ts'
import { recordOf } from '../state/digest.ts'
import { feedKeyOf } from '../state/feed-id.ts'
import type { Feed } from '../state/feed-index.ts'
import type { StateRumorItem } from '../state/rumor-pool.ts'
import { encodeRumor, type StateRumor } from '../wire/state-messages.ts'
import { type Delta, RECORD_BYTES } from '../wire/state-parts.ts'
import { isSharing, partnerTest } from './partners.ts'
import {
  deltasFor,
  RANGE_BYTES,
  reportOverload,
  rumorRoom,
  sendToEach,
  takeFitting,
  takePacket,
} from './rumor-packets.ts'
import type { LocalParts, PacketParts, StateFacts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

type Uses = 'held' | 'push' | 'ring'

/** Time for the writer's own packets to arrive. */
const PASS_MS = 20
/** A copy that overtakes the tree keeps its receiver from relaying the write. */
const HEAD_START_MS = 3
/** Time until the next look if nothing is due. */
const LOOK_AGAIN_MS = 60
/** A neighbour that has not answered in this time gets the delta again. */
const RETRY_MS = 250
/** After so many sends, and one for each neighbour, or after this time, a delta is left to anti-entropy. */
const SENDS_ENOUGH = 8
const KEPT_MS = 5000
/** Most receipts that one neighbour waits for, and most ranges in a receipt. */
const OWED_MAX = 1024
const RANGES_MAX = 16
/** Time for the receipts of a busy ring. */
const RECEIPT_MS = 50
/** Most packets to one member in a step. */
const PACKETS_MAX = 16

/** The members that this node repairs. Workers that only dial out hang beside the ring, and pass nothing on. */
export function ringNeighbours(parts: StateFacts): readonly Member[] {
  const isPartner = partnerTest(parts)
  return [
    ...parts.members.neighbours((one) => isPartner(one) && !one.isLeaf),
    ...parts.members.ownLeaves(),
  ]
}

/** Keeps new deltas until the neighbours have confirmed them. */
export function keepForNeighbours(
  parts: LocalParts<'push' | 'ring'>,
  items: readonly StateRumorItem[],
  near: readonly Member[],
): void {
  const { state, config, now } = parts
  for (const item of items) {
    const { delta, sizeBytes, reached } = item
    const isEager = state.eagerBytes.spend(now, sizeBytes)
    if (!isEager) state.busyUntilMs = now + RETRY_MS
    const isOurs = delta.name === config.name
    if (!isEager && !isOurs) for (const member of near) oweReceipts(parts, member, [delta])
    const isAtOnce = isEager || (now < state.lossyUntilMs && state.lossyBytes.spend(now, sizeBytes))
    item.copyMs =
      isAtOnce && !isOurs ? now + HEAD_START_MS : now + (isEager ? RETRY_MS : RECEIPT_MS)
    reached.confirm(delta.name)
    const crowdedOut = state.rumors.add(item)
    if (crowdedOut > 0) reportOverload(parts, crowdedOut)
  }
  if (items.length > 0) expectPassing(parts)
}

/** Notes that a neighbour needs receipts for these deltas. */
export function oweReceipts(
  parts: LocalParts<'ring'>,
  { name }: Member,
  deltas: readonly Delta[],
): void {
  if (deltas.length === 0) return
  const { receipts } = parts.state
  const owed = receipts.get(name) ?? new Set()
  receipts.set(name, owed)
  for (const delta of deltas) if (owed.size < OWED_MAX) owed.add(feedKeyOf(delta))
  expectPassing(parts)
}

export function receiveReceipts(
  { state }: StateFacts<'held' | 'push'>,
  { haves, ranges }: StateRumor,
  from: Member,
) {
  for (const [at, have] of haves.entries()) {
    const feed = state.store.at(have.place)
    if (feed !== undefined) state.rumors.confirm(feed.key, have, from.name, ranges?.[at])
  }
}

/** Schedules the next packet to a neighbour. */
function expectPassing(parts: LocalParts<'ring'>, waitMs: Millis = PASS_MS): void {
  const { state, random, now } = parts
  if (now < state.busyUntilMs) return expectTask(parts, 'pass-on', now + 1.5 * PASS_MS)
  const soonest = now + waitMs * (0.5 + random.fraction())
  expectTask(parts, 'pass-on', Math.max(soonest, state.passes.nextAt(now)))
}

/** Sends the next member in turn what is due for it. A busy ring, or one with workers, serves all at once. */
export function passToNeighbour(parts: PacketParts<Uses>): void {
  const { state, now } = parts
  const near = isSharing(parts) ? ringNeighbours(parts) : []
  const sendsMax = SENDS_ENOUGH + near.length
  const isStale = ({ sends, copyMs }: StateRumorItem) => sends >= sendsMax || now > copyMs + KEPT_MS
  state.rumors.drop(
    (item) => isStale(item) || near.every(({ name }) => item.reached.isConfirmed(name)),
  )
  const { items } = state.rumors
  const ripe = items
    .filter(({ copyMs }) => copyMs <= now)
    .sort((one, other) => one.sends - other.sends)
  const servesAll = now < state.busyUntilMs || near.length > 2
  let hasSent = false
  for (let tries = 0; tries <= near.length && (servesAll || !hasSent); tries++) {
    const neighbour = near[state.turn++ % (near.length + 1)]
    hasSent = (neighbour ? serve(parts, neighbour, ripe) : serveRandom(parts, ripe)) || hasSent
  }
  if (hasSent) {
    state.passes.spend(now)
    return expectPassing(parts)
  }
  state.receipts.clear()
  if (items.length > 0) expectPassing(parts, LOOK_AGAIN_MS)
  else state.turn = 0
}

/** Sends a neighbour its receipts, and the deltas that it has not confirmed in time. False if there are none. */
function serve(
  parts: PacketParts<'held' | 'ring'>,
  neighbour: Member,
  items: readonly StateRumorItem[],
): boolean {
  const { store, receipts } = parts.state
  const { name } = neighbour
  const due = items.filter(
    ({ reached }) => !reached.isConfirmed(name) && parts.now - reached.sentMs(name) >= RETRY_MS,
  )
  const owed = store.findAll(receipts.get(name) ?? [])
  receipts.delete(name)
  sendCopies(parts, neighbour, due, owed)
  return due.length + owed.length > 0
}

/** Deltas that neighbours do not confirm go to another member as well, as they may be unreachable. */
function serveRandom(parts: PacketParts<'ring'>, items: readonly StateRumorItem[]): boolean {
  const late = items.filter(({ atMs }) => parts.now - atMs >= RETRY_MS)
  const isPartner = partnerTest(parts)
  const lacksAny = (member: Member) => late.some(({ reached }) => !reached.has(member.name))
  const [receiver] =
    late.length === 0 ? [] : parts.members.pick(1, (one) => isPartner(one) && lacksAny(one))
  if (receiver === undefined) return false
  sendCopies(
    parts,
    receiver,
    late.filter(({ reached }) => !reached.has(receiver.name)),
    [],
  )
  return true
}

/** Sends receipts for the feeds in `owed`, and as many deltas as the budget allows. `toAll` as in a rumor. */
export function sendCopies(
  parts: PacketParts<'ring'>,
  to: Member,
  due: readonly StateRumorItem[],
  owed: readonly Feed[],
  toAll = true,
): void {
  const { state, now } = parts
  const [items, feeds] = [[...due], [...owed]]
  const rangesOf = ({ replica }: Feed) =>
    to.speaksV9 ? replica.aboveGaps.slice(0, RANGES_MAX) : []
  const bytesOf = (feed: Feed) => RECORD_BYTES + 1 + rangesOf(feed).length * RANGE_BYTES
  for (let packets = 0; packets < PACKETS_MAX; packets++) {
    const named = takeFitting(feeds, rumorRoom(parts), bytesOf)
    const room = named.reduce((left, feed) => left - bytesOf(feed), rumorRoom(parts))
    const chosen = state.copyBytes.nextAt(now) > now ? [] : takePacket(items, room)
    if (named.length + chosen.length === 0) break
    const haves = named.map((feed) => recordOf(feed, now))
    const ranges = named.some((feed) => rangesOf(feed).length > 0) ? named.map(rangesOf) : undefined
    const rumor = encodeRumor(deltasFor(parts, chosen, 1), haves, toAll, { ranges })
    sendToEach(parts, [to], rumor)
    if (chosen.length > 0) state.copyBytes.charge(now, rumor.length)
    for (const item of chosen) {
      item.sends++
      item.reached.noteSent(to.name, now)
    }
  }
  if (items.length > 0) parts.counters.add('state_rumors_rationed_total', items.length)
}
