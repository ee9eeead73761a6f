// Merges the slots that ended process runs have in a custom value. Only a member with the application's
// merge function can tell that the result covers them. So a compacted feed names each of these slots
// by a marker, which is a deleted entry, and readers never see it.

import { EMPTY, equalBytes } from '../base/bytes.ts'
import type { Feed } from './feed-index.ts'
import { type Lattice, slotKey } from './lattices/index.ts'

/** Most new slots of one key in a compacted feed, since each needs a marker. */
const SLOTS_MAX = 500
/** No further new slot is merged after so many bytes, so that pings do not wait. */
const MERGED_BYTES_MAX = 524_288

type Slots<K> = readonly (readonly [feed: K, slot: Uint8Array])[]

/** The key of the marker for a feed's present slot. A later write has another version, and stays. */
export function markerOf({ place, replica }: Feed, key: string): string {
  const name = `${place.high}.${place.low}.${replica.find(key)?.version}`
  return slotKey({ lattice: 'custom', map: 'hearsay:merged', key: name })
}

/**
 * Merges as many `slots` of one key as fit, then the `earlier` results. Also returns the feeds that it took,
 * and the bytes that it merged. It takes nothing if none of the `slots` is valid.
 */
export function mergeCustom<K>(rules: Lattice, slots: Slots<K>, earlier: Slots<K>) {
  const taken: K[] = []
  let value: Uint8Array = EMPTY
  let bytes = 0
  for (const [at, [feed, slot]] of [...slots, ...earlier].entries()) {
    const hasRoom = taken.length < SLOTS_MAX && bytes <= MERGED_BYTES_MAX
    const isWanted = at < slots.length ? hasRoom : taken.length > 0
    if (!isWanted || !isMergeable(rules, slot)) continue
    bytes += value.length + slot.length
    const merged = rules.merge(value, slot)
    if (!isMergeable(rules, merged)) continue
    value = merged
    taken.push(feed)
  }
  return { value, taken, bytes }
}

/** Whether merging keeps all of a slot. It drops values that this member's rules find invalid. */
function isMergeable(rules: Lattice, slot: Uint8Array): boolean {
  return rules.isSlot(slot) && equalBytes(rules.merge(slot, slot), slot)
}
