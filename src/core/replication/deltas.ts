// Checks the deltas of other members and applies them to the store. Sends nothing.

import type { Refusal } from '../counter-names.ts'
import { drop, log } from '../parts.ts'
import type { Stamp } from '../state/clock.ts'
import { feedKeyOf, OWN_CHANNEL, SHARED_CHANNEL } from '../state/feed-id.ts'
import { deletionsIn, slotPlace } from '../state/lattices/index.ts'
import type { RoomFor, Shortage } from '../state/room.ts'
import type { Admission } from '../state/store.ts'
import type { Delta } from '../wire/state-parts.ts'
import { countDelay } from './delays.ts'
import { isExpiredFeed, noteEmptyDay } from './empty-feeds.ts'
import { makeRoom } from './forgetting.ts'
import { replaceFormerFeed } from './generations.ts'
import { react } from './reactions.ts'
import type { Acceptance } from './replication-state.ts'
import { type Checked, checkSlots, isFutureGeneration, noteEarly } from './slot-checks.ts'
import type { StateParts } from './state-parts.ts'
import { expectSync } from './tasks.ts'
import { isUnknownOwner } from './unknown-members.ts'

const IN_PACKET: Acceptance = { unknownOwners: false, roomFor: 'delta' }

/** Applies a delta; true if it contained news. */
export function applyDelta(
  parts: StateParts,
  delta: Delta,
  { unknownOwners, roomFor } = IN_PACKET,
): boolean {
  const { refusal, latest } = checkDelta(parts, delta, unknownOwners)
  if (refusal === undefined) return applyChecked(parts, delta, { latest, roomFor, isPart: false })
  drop(parts, refusal)
  return false
}

/** Applies a delta that was checked, or a part of it. */
export function applyChecked(
  parts: StateParts,
  delta: Delta,
  { latest, roomFor, isPart }: { latest: Stamp | undefined; roomFor: RoomFor; isPart: boolean },
): boolean {
  if (isOurs(parts, delta)) {
    replaceFormerFeed(parts, { ...delta, base: delta.upTo })
    return false
  }
  if (isExpiredFeed(parts, delta)) return false
  const admission = admit(parts, withDeletions(parts, sound(parts, delta)), roomFor)
  if (admission.kind === 'outdated') {
    drop(parts, 'state_outdated')
    return false
  }
  if (admission.kind === 'full') {
    logShortage(parts, delta.name, admission.what)
    return false
  }
  noteEmptyDay(parts, delta)
  if (!admission.isNews) return false
  if (latest !== undefined) {
    parts.state.clock.observe(latest)
    parts.state.receivedStampMs = Math.max(parts.state.receivedStampMs, latest.ms)
    countDelay(parts, delta, latest)
  }
  // This feed is of an earlier run of this node. A new one tells the others that it has ended.
  if (delta.name === parts.config.name) replaceFormerFeed(parts, { ...delta, base: delta.upTo })
  if (!isPart) parts.counters.add('state_segments_taken_total')
  if (delta.whole) parts.counters.add('state_whole_streams_taken_total')
  if (delta.channel === SHARED_CHANNEL) {
    // Earlier releases withdraw slots. Readers see no change if this node never held them.
    parts.state.disk?.copies.note(
      admission.change.feed,
      delta.entries.filter(({ kind }) => kind !== 'set'),
    )
  }
  react(parts, admission.change)
  expectSync(parts)
  return true
}

/** Stores a delta. Forgets tombstones first if it would leave no room for writes. */
function admit(parts: StateParts, delta: Delta, roomFor: RoomFor): Admission {
  const { store } = parts.state
  if (store.lacksRoomFor(delta, 'write')) makeRoom(parts)
  return store.admit(delta, parts.now, roomFor)
}

/**
 * Adds to each new slot the deletions in the one that it replaces. Its writer may have forgotten them,
 * while this node still holds what they delete.
 */
function withDeletions({ state }: StateParts, delta: Delta): Delta {
  const held = delta.channel === SHARED_CHANNEL && state.store.find(feedKeyOf(delta))
  if (held === undefined || held === false) return delta
  const entries = delta.entries.map((entry) => {
    const before = held.replica.find(entry.key)
    const place = before?.kind === 'set' ? slotPlace(entry.key) : undefined
    if (before === undefined || place === undefined || entry.kind !== 'set') return entry
    const deletions = deletionsIn(place.lattice, before.value)
    if (deletions === undefined) return entry
    const rules = state.lattices.of(place.lattice, place.map)
    const value = rules.merge(entry.value, deletions)
    return rules.isSlot(value) ? { ...entry, value } : entry
  })
  return { ...delta, entries }
}

/**
 * Limits what a delta claims to be complete. If its sender has forgotten deletions that this node lacks,
 * only the entries count, and a whole exchange follows.
 */
function sound({ state }: StateParts, delta: Delta): Delta {
  if (delta.channel !== SHARED_CHANNEL || !delta.whole) return delta
  const base = state.store.find(feedKeyOf(delta))?.replica.base ?? 0
  if (delta.gcFloor <= base) return { ...delta, whole: false }
  state.isBehind = true
  return { ...delta, ...NO_RANGE }
}

/** A delta with this claims no complete versions. */
export const NO_RANGE = { whole: false, gcFloor: 0, above: 0, upTo: 0, islands: [] }

/** Checks the feed of a delta and its entries. */
export function checkDelta(parts: StateParts, delta: Delta, unknownOwners: boolean): Checked {
  const refusal = checkFeed(parts, delta, unknownOwners)
  if (refusal === undefined && delta.channel === SHARED_CHANNEL) return checkSlots(parts, delta)
  return { refusal, latest: undefined }
}

/** Why a feed is refused now, whatever it contains; undefined if it is not. */
export function checkFeed(
  parts: StateParts,
  delta: Delta,
  unknownOwners: boolean,
): Refusal | undefined {
  const { name, channel, generation } = delta
  if (isFutureGeneration(parts, generation)) {
    if (name !== parts.config.name) noteEarly(parts, delta, generation)
    return 'state_generation'
  }
  if (channel === SHARED_CHANNEL) {
    // Shared keys stay when their writer is unknown.
    return undefined
  }
  if (channel !== OWN_CHANNEL) return 'state_channel'
  if (unknownOwners || !isUnknownOwner(parts, name)) return undefined
  parts.state.store.refuse(name, parts.now)
  return 'state_owner'
}

/** Whether only this run may write the feed. */
function isOurs({ config, state }: StateParts, { name, channel, generation }: Delta): boolean {
  if (name !== config.name) return false
  return channel === OWN_CHANNEL || generation === state.shared?.feed.generation
}

function logShortage(parts: StateParts, name: string, what: Shortage): void {
  drop(parts, 'state_full')
  const text =
    'no room for new state of a member: this node reads its old values; delete keys to make room'
  log(parts, 'warn', 'state-full', text, { member: name, limit: what })
}
