// The values of shared keys. A slot is what one feed holds for a shared key, and a row is the join
// of all slots of that key. Rows change with the feeds, so that a read only looks up one row.

import { EMPTY, equalBytes } from '../base/bytes.ts'
import { fnv, mix } from '../base/hash.ts'
import type { KeyChange } from './entry.ts'
import { type Lattice, type Lattices, leaseHolder } from './lattices/index.ts'
import { type SlotPlace, slotKey, slotPlace } from './lattices/slot-key.ts'

/** The slots of one key. */
export interface SlotRow extends SlotPlace {
  readonly slotKey: string
  /** The lattice of the key. */
  readonly rules: Lattice
  readonly bytesByFeed: ReadonlyMap<string, Uint8Array>
  /** The join of all slots; undefined once the last one is gone. */
  readonly joined: Uint8Array | undefined
}

/** Mutable inside `Slots`, and nowhere else. */
interface Row extends SlotRow {
  rules: Lattice
  readonly bytesByFeed: Map<string, Uint8Array>
  joined: Uint8Array | undefined
}

/** A changed join; undefined if there was none before, or is none after. */
export interface RowChange {
  readonly row: SlotRow
  readonly before: Uint8Array | undefined
  readonly after: Uint8Array | undefined
}

/** A map, by kind and name. */
export type Space = Omit<SlotPlace, 'key'>

export class Slots {
  readonly #lattices: Lattices
  readonly #rowBySlotKey = new Map<string, Row>()
  readonly #rowsBySpace = new Map<string, Map<string, Row>>()
  readonly #unsettledMs = new Map<string, number>()
  #sum = 0
  /** Changed counters, with the join that `#sum` still has. Many writers make a join long to hash. */
  readonly #summedJoins = new Map<Row, Uint8Array | undefined>()

  constructor(lattices: Lattices) {
    this.#lattices = lattices
  }

  /** Keys that have a slot. */
  get size(): number {
    return this.#rowBySlotKey.size
  }

  find(key: string): SlotRow | undefined {
    return this.#rowBySlotKey.get(key)
  }

  get rows(): Iterable<SlotRow> {
    return this.#rowBySlotKey.values()
  }

  /** The rows of a map, in no particular order. */
  of(space: Space): Iterable<SlotRow> {
    return this.#rowsBySpace.get(spaceOf(space))?.values() ?? []
  }

  /** A checksum of all permanent values. Members that read the same have the same one. */
  get sum(): number {
    for (const [row, before] of this.#summedJoins) this.#updateSum(row, before)
    this.#summedJoins.clear()
    return this.#sum
  }

  /**
   * Keys that may have slots to forget, since they have several slots or a tombstone. The value is
   * the time of the last change; the oldest comes first.
   */
  get unsettled(): ReadonlyMap<string, number> {
    return this.#unsettledMs
  }

  /** Adds a key to `unsettled`, at the end. */
  unsettle(key: string, nowMs: number): void {
    this.#unsettledMs.delete(key)
    this.#unsettledMs.set(key, nowMs)
  }

  /** Removes a key from `unsettled`: nothing can be forgotten until it changes. */
  settle(key: string): void {
    this.#unsettledMs.delete(key)
  }

  /** Applies changes of a feed. Returns the rows whose join changed. */
  follow(feedKey: string, changes: readonly KeyChange[], nowMs: number): readonly RowChange[] {
    const rowChanges: RowChange[] = []
    for (const { kind, key, value } of changes) {
      const change = kind === 'set' ? this.#set(feedKey, key, value) : this.#delete(key, [feedKey])
      this.#updateUnsettled(key, nowMs)
      if (change !== undefined) rowChanges.push(change)
    }
    return rowChanges
  }

  /** Removes several slots of a key in one step, so that no reader sees a join of the others. */
  drop(key: string, feedKeys: readonly string[], nowMs: number): RowChange | undefined {
    const change = this.#delete(key, feedKeys)
    this.#updateUnsettled(key, nowMs)
    return change
  }

  #updateUnsettled(key: string, nowMs: number): void {
    const row = this.#rowBySlotKey.get(key)
    if (row?.joined === undefined) return this.settle(key)
    if (row.bytesByFeed.size === 1 && !row.rules.isTombstone(row.joined, 0)) this.settle(key)
    else this.unsettle(key, nowMs)
  }

  /** Computes all joins of a map again, after the application has changed its merge rules. */
  rejoin(space: Space): readonly RowChange[] {
    const rows = [...(this.#rowsBySpace.get(spaceOf(space))?.values() ?? [])]
    for (const row of rows) row.rules = this.#lattices.of(space.lattice, space.map)
    return rows.flatMap((row) => this.#setJoin(row, joinOf(row)) ?? [])
  }

  #set(feedKey: string, key: string, bytes: Uint8Array): RowChange | undefined {
    const row = this.#rowBySlotKey.get(key) ?? this.#add(key)
    if (row === undefined) return undefined
    const last = row.bytesByFeed.get(feedKey)
    row.bytesByFeed.set(feedKey, bytes)
    return this.#setJoin(row, joinWith(row, bytes, last))
  }

  #delete(key: string, feedKeys: readonly string[]): RowChange | undefined {
    const row = this.#rowBySlotKey.get(key)
    if (row === undefined) return undefined
    for (const feedKey of feedKeys) row.bytesByFeed.delete(feedKey)
    if (row.bytesByFeed.size === 0) this.#remove(row)
    // A custom slot goes only if another one covers it, and merging the rest again may take seconds.
    const isCustom = row.lattice === 'custom' && row.bytesByFeed.size > 1
    if (isCustom && row.rules.read(row.joined ?? EMPTY, 0) !== undefined) return undefined
    return this.#setJoin(row, joinOf(row))
  }

  #setJoin(row: Row, after: Uint8Array | undefined): RowChange | undefined {
    const before = row.joined
    row.joined = after
    if (row.lattice !== 'counter') this.#updateSum(row, before)
    else if (!this.#summedJoins.has(row)) this.#summedJoins.set(row, before)
    const isSame =
      before === undefined || after === undefined ? before === after : equalBytes(before, after)
    return isSame ? undefined : { row, before, after }
  }

  #updateSum(row: Row, before: Uint8Array | undefined): void {
    this.#sum = (this.#sum + weigh(row, row.joined) - weigh(row, before)) >>> 0
  }

  #add(key: string): Row | undefined {
    const place = slotPlace(key)
    if (place === undefined) return undefined
    const rules = this.#lattices.of(place.lattice, place.map)
    // With the spread first, V8 gives each row a hidden class of its own.
    const row: Row = { slotKey: key, rules, bytesByFeed: new Map(), joined: undefined, ...place }
    this.#rowBySlotKey.set(key, row)
    const rows = this.#rowsBySpace.get(spaceOf(place)) ?? new Map<string, Row>()
    rows.set(key, row)
    this.#rowsBySpace.set(spaceOf(place), rows)
    return row
  }

  #remove(row: Row): void {
    this.#rowBySlotKey.delete(row.slotKey)
    const rows = this.#rowsBySpace.get(spaceOf(row))
    rows?.delete(row.slotKey)
    if (rows?.size === 0) this.#rowsBySpace.delete(spaceOf(row))
  }
}

/** The part of one value in the checksum; 0 if members may drop the value at different times. */
function weigh({ lattice, rules, slotKey: key }: Row, bytes: Uint8Array | undefined): number {
  // Members without the application's merge rules read custom values differently.
  if (bytes === undefined || lattice === 'custom') return 0
  if (lattice === 'counter') return mix(hashOf(key, bytes))
  const isTemporary =
    lattice === 'register' &&
    (leaseHolder(bytes) !== undefined || rules.endsAt(bytes) < Number.POSITIVE_INFINITY)
  if (isTemporary || rules.isTombstone(bytes, 0)) return 0
  const value = lattice === 'register' ? undefined : rules.read(bytes, 0)
  // Only the values count: members forget the names of overwritten writers at different times.
  if (value?.kind === 'element') return mix(hashOf(key, EMPTY))
  if (value?.kind === 'multi')
    return mix(value.values.reduce((sum, one) => sum + hashOf(key, one), 0))
  return mix(hashOf(key, bytes))
}

/** The join after a slot changed from `last` to `bytes`. All slots are read only if it shrank. */
function joinWith(row: Row, bytes: Uint8Array, last?: Uint8Array): Uint8Array | undefined {
  if (row.bytesByFeed.size === 1) return bytes
  const { joined, rules } = row
  const hasGrown = last === undefined || rules.covers(bytes, last)
  return joined === undefined || !hasGrown ? joinOf(row) : rules.merge(joined, bytes)
}

function joinOf({ rules, bytesByFeed }: Row): Uint8Array | undefined {
  return joinAll(rules, [...bytesByFeed.values()])
}

/** Joins halves. One slot after the other would copy a growing join for each of many writers. */
function joinAll(lattice: Lattice, slots: readonly Uint8Array[]): Uint8Array | undefined {
  if (slots.length <= 1) return slots[0]
  const half = Math.ceil(slots.length / 2)
  const one = joinAll(lattice, slots.slice(0, half))
  const other = joinAll(lattice, slots.slice(half))
  return one && other && lattice.merge(one, other)
}

function hashOf(key: string, bytes: Uint8Array): number {
  let hash = fnv(key)
  for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ (bytes[i] ?? 0), 0x01000193)
  return hash >>> 0
}

function spaceOf({ lattice, map }: Space): string {
  return slotKey({ lattice, map, key: '' })
}
