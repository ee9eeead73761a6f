// Writes shared keys. An operation changes only this node's own slot of the key, which then spreads like
// every other write. Reads merge the slots of all members, so concurrent writes need no coordination.

import { equalBytes } from '../base/bytes.ts'
import { utf8Length } from '../base/text.ts'
import type { Command, CommandId, Outcome } from '../io.ts'
import { done, log, wallMs } from '../parts.ts'
import { NO_STAMP, type Stamp } from '../state/clock.ts'
import {
  type Actor,
  type Applied,
  applyOp,
  type SlotOp,
  type SlotPlace,
  slotKey,
} from '../state/lattices/index.ts'
import { rowOf, tableOf } from '../state/lattices/tables.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import type { RoomFor } from '../state/room.ts'
import type { SlotRow } from '../state/slots.ts'
import { KEY_BYTES_MAX } from '../wire/state-limits.ts'
import { refusedProblem } from './clock-ahead.ts'
import { earlierReleases } from './counted-members.ts'
import { makeRoom } from './forgetting.ts'
import { openShared } from './generations.ts'
import { withoutEndedLease } from './leases.ts'
import { sharingProblem } from './own-keys.ts'
import { writeEntry } from './own-writes.ts'
import { finishWrite, refuseWrite } from './quorum.ts'
import { reportRows } from './reactions.ts'
import type { StateParts } from './state-parts.ts'

const DONE: Outcome = { kind: 'ok' }
/** The version of hearsay's messages from which all members accept a feed above its limits. */
const LARGER_FEEDS_VERSION = 6

type Put = Extract<Command, { kind: 'state-put' }>

/** Carries out an operation on a key of a shared map. */
export function putShared(parts: StateParts, { map, key, op, acks }: Put, id: CommandId): void {
  const outcome =
    refusedProblem(parts, parts.state.shared, acks) ??
    put(parts, { lattice: op.lattice, map, key }, { op, isAwaited: acks !== undefined })
  if (outcome !== undefined) return refuseWrite(parts, id, outcome)
  finishWrite(parts, id, { owned: parts.state.shared, acks })
}

interface Deed {
  readonly op: SlotOp
  /** The command waits until other members hold the write. */
  readonly isAwaited: boolean
}

/** Returns the problem if the write was not possible. */
function put(parts: StateParts, place: SlotPlace, { op, isAwaited }: Deed): Outcome | undefined {
  const problem = keyProblem(place) ?? sharingProblem(parts)
  if (problem !== undefined) return problem
  const stamp = op.lattice === 'register' ? parts.state.clock.next(wallMs(parts)) : NO_STAMP
  if (stamp === undefined) return clockAhead(parts)
  const shared = openShared(parts)
  const applied = apply(parts, { place, op, stamp, shared })
  if (applied.kind !== 'same') return writeSlot(parts, place, { shared, applied })
  const copied = isAwaited ? copyOfOthers(parts, place, shared) : undefined
  return copied && writeSlot(parts, place, { shared, applied: copied })
}

function writeSlot(
  parts: StateParts,
  place: SlotPlace,
  { shared, applied }: { shared: OwnFeed; applied: Exclude<Applied, Same> },
): Outcome | undefined {
  if (applied.kind !== 'slot') return applied
  const write = { key: slotKey(place), value: applied.bytes }
  const isDeletion = parts.state.lattices.of(place.lattice, place.map).isTombstone(write.value, 0)
  const roomFor = isDeletion ? roomForDeletion(parts) : 'write'
  let what = writeEntry(parts, shared, write, roomFor)
  if (what !== undefined) {
    makeRoom(parts)
    what = writeEntry(parts, shared, write, roomFor)
  }
  if (what === undefined) return undefined
  if (roomFor === 'mixedDeletion') log(parts, 'warn', 'state-mixed-room', NO_ROOM_TO_DELETE)
  return { kind: 'no-room', what }
}

const NO_ROOM_TO_DELETE =
  'no room for a deletion until all members run this release: delete keys that this node wrote first'

function roomForDeletion(parts: StateParts): RoomFor {
  return earlierReleases(parts, LARGER_FEEDS_VERSION).length > 0 ? 'mixedDeletion' : 'deletion'
}

type Same = { readonly kind: 'same' }

/**
 * Copies the value of other members' slots into our own slot. Members acknowledge only our feed, so a
 * write that changes nothing needs such a copy. Undefined if our slot has it already.
 */
function copyOfOthers(
  { state }: StateParts,
  place: SlotPlace,
  { feed }: OwnFeed,
): Exclude<Applied, Same> | undefined {
  const key = slotKey(place)
  const row = state.slots.find(key)
  // An addition changes a counter, unless it adds 0.
  if (row?.joined === undefined || place.lattice === 'counter') return undefined
  const rules = state.lattices.of(place.lattice, place.map)
  const own = row.bytesByFeed.get(feed.key)
  const joined = withoutEndedLease(key, row.joined)
  const bytes = own === undefined ? joined : rules.merge(own, joined)
  if (own !== undefined && equalBytes(bytes, own)) return undefined
  return rules.isSlot(bytes) ? { kind: 'slot', bytes } : { kind: 'too-many' }
}

/** The problem if a key is too long together with its kind and map. */
function keyProblem(place: SlotPlace): Outcome | undefined {
  const sizeBytes = utf8Length(place.key)
  const maxBytes = KEY_BYTES_MAX - (utf8Length(slotKey(place)) - sizeBytes)
  if (sizeBytes <= maxBytes) return undefined
  const what = place.lattice === 'element' ? 'element' : 'key'
  return { kind: 'too-large', what, sizeBytes, maxBytes }
}

function clockAhead(parts: StateParts): Outcome {
  return { kind: 'clock-ahead', aheadMs: parts.state.clock.last.ms - wallMs(parts) }
}

interface Application {
  readonly place: SlotPlace
  readonly op: SlotOp
  readonly stamp: Stamp
  readonly shared: OwnFeed
}

function apply(parts: StateParts, { place, op, stamp, shared }: Application): Applied {
  const { slots, lattices } = parts.state
  const { name, generation, replica, key } = shared.feed
  const row = slots.find(slotKey(place))
  const rules = lattices.of(place.lattice, place.map)
  return applyOp(rules, op, {
    joined: row?.joined,
    own: row?.bytesByFeed.get(key) ?? formerOwn(row, { name, generation }),
    actor: { name, generation },
    dot: replica.base + 1,
    stamp,
    wallMs: wallMs(parts),
  })
}

/**
 * What takes the place of our own slot if it was forgotten because another one covers it. The next
 * slot must contain as much, since other members may have forgotten what it covered.
 */
function formerOwn(row: SlotRow | undefined, actor: Actor): Uint8Array | undefined {
  const isTable = row?.lattice === 'element' || row?.lattice === 'counter'
  const joined = isTable ? row.joined : undefined
  if (joined === undefined) return undefined
  const { up, down } = rowOf(tableOf(joined), actor)
  return up + down > 0 ? joined : undefined
}

/** Sets the merge function of the application for a custom map. */
export function defineCustom(
  parts: StateParts,
  { map, rules }: Extract<Command, { kind: 'state-define' }>,
  id: CommandId,
): void {
  parts.state.lattices.define(map, rules)
  reportRows(parts, parts.state.slots.rejoin({ lattice: 'custom', map }))
  done(parts, id, DONE)
}
