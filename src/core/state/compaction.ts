// Merges the slots that ended process runs have in counters and set elements. The result goes into a
// compacted feed, which has no writer and never grows. Of a set element it has only cancelled adds, since a copy
// of an add would outlive a deletion that is forgotten. The copy of a counter's row needs that deletion to be missed first.
//
// Of a custom value, only a member with the application's merge function can tell which slots the
// result covers. So the compacted feed names each of them by a marker: a deleted entry that readers
// never see.

import { EMPTY, equalBytes } from '../base/bytes.ts'
import type { Feed } from './feed-index.ts'
import { isFoldedInto } from './folding.ts'
import { byGeneration } from './lattices/actors.ts'
import { isBalanced } from './lattices/counter.ts'
import { cancel } from './lattices/element.ts'
import { type Lattice, type LatticeKind, slotKey } from './lattices/index.ts'
import {
  encodeTable,
  isAdd,
  isCovered,
  mergeTables,
  type Row,
  rowIn,
  rowOf,
  type Table,
  tableOf,
} from './lattices/tables.ts'

const PREFIX = 'hearsay:compacted:'
/** Slots are merged up to this size, at which the result cannot have too many rows. */
const MERGED_BYTES_MAX = 16_384

/** A name for a compacted feed, from random numbers that make it unique. */
export function compactedName(random: readonly number[]): string {
  return PREFIX + random.map((bits) => bits.toString(16).padStart(8, '0')).join('')
}

/** Whether this is the name, or the `feedKeyOf`, of a compacted feed. */
export function isCompacted(name: string): boolean {
  return name.startsWith(PREFIX)
}

/** Whether each writer of this kind leaves a slot that no later write replaces. */
export function isCompactable(lattice: LatticeKind): boolean {
  return lattice === 'counter' || lattice === 'element' || lattice === 'custom'
}

/**
 * Replaces slots of a set element by slots that cancel them. The latest add is left out, and keeps the
 * element in the set. All members order adds alike, so no two of them cancel each other's latest.
 */
export function cancelEarlierAdds<K>(joined: Uint8Array, slots: ReadonlyMap<K, Uint8Array>) {
  const all = tableOf(joined)
  const tables = [...slots].map(([key, slot]) => [key, tableOf(slot)] as const)
  const adds = tables.flatMap(([, table]) => table).filter((row) => row.up > rowOf(all, row).down)
  const latest = adds.sort(byGeneration).at(-1)
  const isEarlier = (row: Row) => latest !== undefined && byGeneration(row, latest) < 0
  const earlier = tables.filter(([, table]) => table.some(isAdd) && table.every(isEarlier))
  return new Map(earlier.map(([key, table]) => [key, encodeTable(cancel(table))]))
}

/**
 * Merges as many slots of one key as fit. An `earlier` result is included only if that at least doubles
 * it, so each row is sent a few times, and not with every compaction. Without room, each one is.
 */
export function mergeSlots(
  slots: readonly Uint8Array[],
  earlier: readonly Uint8Array[],
  isTight = false,
) {
  const sorted = earlier.toSorted((one, other) => one.length - other.length)
  let table: Table = []
  let bytes = 0
  for (const [at, slot] of [...slots, ...sorted].entries()) {
    const isTooLong = !isTight && at >= slots.length && slot.length > bytes
    if (isTooLong || (at > 0 && bytes + slot.length > MERGED_BYTES_MAX)) continue
    table = mergeTables(table, tableOf(slot))
    bytes += slot.length
  }
  return encodeTable(table)
}

/** The feeds whose slots of a key are needless beside this merged one. */
export function coveredBy(merged: Uint8Array, bytesByFeed: ReadonlyMap<string, Uint8Array>) {
  const table = tableOf(merged)
  const isInTable = (row: Row) => isCovered(row, rowOf(table, row))
  const isCancelling = (row: Row) =>
    [...bytesByFeed.values()].some((slot) => !isBalanced(rowIn(slot, row)))
  return [...bytesByFeed].flatMap(([key, slot]) => {
    if (isCompacted(key) && isFoldedInto(tableOf(slot), table, isCancelling)) return [key]
    // Equal results both stay. Otherwise two members could each drop one.
    const isTwin = isCompacted(key) && equalBytes(slot, merged)
    return !isTwin && slot.length <= merged.length && tableOf(slot).every(isInTable) ? [key] : []
  })
}

// ---- custom values ----------------------------------------------------------------------

/** Most new slots of one key in a compacted feed, since each needs a marker. */
const SLOTS_MAX = 500
/** No further new slot is merged after so many bytes, so that pings do not wait. */
const CUSTOM_BYTES_MAX = 524_288

type Slots<K> = readonly (readonly [feed: K, slot: Uint8Array])[]

/** The key of the marker for a feed's present slot. A later write has another version, and stays. */
export function markerOf({ hash, replica }: Feed, key: string): string {
  const name = `${hash.high}.${hash.low}.${replica.find(key)?.version}`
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
    const hasRoom = taken.length < SLOTS_MAX && bytes <= CUSTOM_BYTES_MAX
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
