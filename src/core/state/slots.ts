// The values of shared keys. A slot is what one feed holds for a shared key, and a row is the join
// of all slots of that key. Rows change with the feeds, so that a read only looks up one row.

import { EMPTY, equalBytes } from '../base/bytes.ts'
import { fnv, mix } from '../base/hash.ts'
import type { KeyChange } from './entry.ts'
import { type Lattice, type LatticeKind, type Lattices, leaseHolder } from './lattices/index.ts'
import { type SlotPlace, slotPlace } from './lattices/slot-key.ts'
import { KeyCount, KeyOrder } from './map-indexes.ts'

/** The slots of one key. */
export interface SlotRow extends SlotPlace {
  readonly slotKey: string
  /** The lattice of the key. */
  readonly rules: Lattice
  /** The number of slots. */
  readonly size: number
  readonly bytesByFeed: ReadonlyMap<string, Uint8Array>
  /** The join of all slots; undefined once the last one is gone. */
  readonly joined: Uint8Array | undefined
  /** The slot of one feed, if it has one. */
  slotOf(feedKey: string): Uint8Array | undefined
}

/** The rows of one map, and what they have in common. */
interface Table extends Space {
  rules: Lattice
  readonly rowByKey: Map<string, Row>
  order?: KeyOrder<Row> | undefined
  count?: KeyCount<Row>
}

/** Mutable inside `Slots`, and nowhere else. */
class Row implements SlotRow {
  readonly table: Table
  readonly slotKey: string
  readonly key: string
  /** Most keys have one slot, which is the join. They keep only the key of its feed, since a `Map` takes 200 bytes. */
  feeds: string | Map<string, Uint8Array>
  joined: Uint8Array | undefined = undefined
  /** Its part of the checksum. */
  weight = 0

  constructor(table: Table, slotKey: string, key: string, feedKey: string) {
    this.table = table
    this.slotKey = slotKey
    this.key = key
    this.feeds = feedKey
  }

  get lattice(): LatticeKind {
    return this.table.lattice
  }

  get map(): string {
    return this.table.map
  }

  get rules(): Lattice {
    return this.table.rules
  }

  get size(): number {
    return typeof this.feeds === 'string' ? 1 : this.feeds.size
  }

  get bytesByFeed(): Map<string, Uint8Array> {
    const { feeds, joined = EMPTY } = this
    return typeof feeds === 'string' ? new Map([[feeds, joined]]) : feeds
  }

  slotOf(feedKey: string): Uint8Array | undefined {
    if (typeof this.feeds !== 'string') return this.feeds.get(feedKey)
    return this.feeds === feedKey ? this.joined : undefined
  }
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
  readonly #tablesByKind = new Map<LatticeKind, Map<string, Table>>()
  readonly #unsettledMs = new Map<string, number>()
  /** The table that was found last. Reads and writes of one map often follow each other. */
  #lastTable: Table | undefined
  #size = 0
  #slotCount = 0
  #sum = 0
  /** Changed counters, whose weight is out of date. Many writers make a join long to hash. */
  readonly #unweighed = new Set<Row>()

  constructor(lattices: Lattices) {
    this.#lattices = lattices
  }

  /** Keys that have a slot. */
  get size(): number {
    return this.#size
  }

  /** The slots beyond the first of each key. */
  get further(): number {
    return this.#slotCount - this.#size
  }

  find(key: string): SlotRow | undefined {
    return this.#find(key)
  }

  /** Like `find`, without making the key of the slot. */
  at(place: SlotPlace): SlotRow | undefined {
    return this.#tableOf(place)?.rowByKey.get(place.key)
  }

  get rows(): Iterable<SlotRow> {
    return this.#rows()
  }

  *#rows(): Generator<Row> {
    for (const tableByMap of this.#tablesByKind.values())
      for (const { rowByKey } of tableByMap.values()) yield* rowByKey.values()
  }

  /** The rows of a map whose keys begin with `prefix`, sorted by key. */
  of(space: Space, prefix = ''): readonly SlotRow[] {
    const table = this.#tableOf(space)
    if (table === undefined) return []
    table.order ??= new KeyOrder(table.rowByKey.values())
    return table.order.withPrefix(prefix)
  }

  /** The keys of a map of registers that have a value at this time, and are not hidden. */
  count(map: string, wallMs: number, isHidden?: (row: SlotRow) => boolean): number {
    const table = this.#tableOf({ lattice: 'register', map })
    if (table === undefined) return 0
    table.count ??= new KeyCount(table.rowByKey.values())
    return table.count.at(wallMs, isHidden)
  }

  /** A checksum of all permanent values. Members that read the same have the same one. */
  get sum(): number {
    for (const row of this.#unweighed) this.#updateSum(row)
    this.#unweighed.clear()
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
      const change =
        kind === 'set' ? this.#set(feedKey, key, value, nowMs) : this.drop(key, [feedKey], nowMs)
      if (change !== undefined) rowChanges.push(change)
    }
    return rowChanges
  }

  /** Removes several slots of a key in one step, so that no reader sees a join of the others. */
  drop(key: string, feedKeys: readonly string[], nowMs: number): RowChange | undefined {
    const row = this.#find(key)
    const change = row && this.#delete(row, feedKeys)
    this.#updateUnsettled(key, row, nowMs)
    return change
  }

  #updateUnsettled(key: string, row: Row | undefined, nowMs: number): void {
    if (row?.joined === undefined) return this.settle(key)
    if (row.size === 1 && !row.rules.isTombstone(row.joined, 0)) this.settle(key)
    else this.unsettle(row.slotKey, nowMs)
  }

  /** Computes all joins of a map again, after the application has changed its merge rules. */
  rejoin(space: Space): readonly RowChange[] {
    const table = this.#tableOf(space)
    if (table === undefined) return []
    table.rules = this.#lattices.of(space.lattice, space.map)
    return [...table.rowByKey.values()].flatMap((row) => this.#setJoin(row, joinOf(row)) ?? [])
  }

  #set(feedKey: string, key: string, bytes: Uint8Array, nowMs: number): RowChange | undefined {
    const row = this.#find(key) ?? this.#add(key, feedKey)
    if (row === undefined) return undefined
    const last = row.slotOf(feedKey)
    if (last === undefined) this.#slotCount++
    if (row.feeds !== feedKey) row.feeds = row.bytesByFeed.set(feedKey, bytes)
    const change = this.#setJoin(row, joinWith(row, bytes, last))
    this.#updateUnsettled(key, row, nowMs)
    return change
  }

  #delete(row: Row, feedKeys: readonly string[]): RowChange | undefined {
    const { bytesByFeed } = row
    for (const feedKey of feedKeys) this.#slotCount -= Number(bytesByFeed.delete(feedKey))
    row.feeds = bytesByFeed
    if (row.size === 0) this.#remove(row)
    // A custom slot goes only if another one covers it, and merging the rest again may take seconds.
    const isCustom = row.lattice === 'custom' && row.bytesByFeed.size > 1
    if (isCustom && row.rules.read(row.joined ?? EMPTY, 0) !== undefined) return undefined
    const change = this.#setJoin(row, joinOf(row))
    if (row.size === 1) for (const feedKey of bytesByFeed.keys()) row.feeds = feedKey
    return change
  }

  #setJoin(row: Row, after: Uint8Array | undefined): RowChange | undefined {
    const before = row.joined
    row.joined = after
    row.table.count?.follow(row, before)
    if (row.lattice === 'counter') this.#unweighed.add(row)
    else this.#updateSum(row)
    const isSame =
      before === undefined || after === undefined ? before === after : equalBytes(before, after)
    return isSame ? undefined : { row, before, after }
  }

  #updateSum(row: Row): void {
    const weight = weigh(row)
    this.#sum = (this.#sum + weight - row.weight) >>> 0
    row.weight = weight
  }

  #tableOf({ lattice, map }: Space): Table | undefined {
    if (this.#lastTable?.map !== map || this.#lastTable.lattice !== lattice)
      this.#lastTable = this.#tablesByKind.get(lattice)?.get(map)
    return this.#lastTable
  }

  #find(key: string): Row | undefined {
    const place = slotPlace(key)
    return place && this.#tableOf(place)?.rowByKey.get(place.key)
  }

  #add(key: string, feedKey: string): Row | undefined {
    const place = slotPlace(key)
    if (place === undefined) return undefined
    const table = this.#tableOf(place) ?? this.#addTable(place)
    const row = new Row(table, key, place.key, feedKey)
    table.rowByKey.set(row.key, row)
    table.order?.add(row)
    if (table.order?.isOutdated) table.order = undefined
    this.#size++
    return row
  }

  #addTable({ lattice, map }: Space): Table {
    const table = { lattice, map, rules: this.#lattices.of(lattice, map), rowByKey: new Map() }
    const tableByMap = this.#tablesByKind.get(lattice) ?? new Map<string, Table>()
    this.#tablesByKind.set(lattice, tableByMap.set(map, table))
    return table
  }

  #remove({ table, key }: Row): void {
    table.rowByKey.delete(key)
    table.order?.noteRemoval()
    if (table.order?.isOutdated) table.order = undefined
    this.#size--
    if (table.rowByKey.size > 0) return
    this.#tablesByKind.get(table.lattice)?.delete(table.map)
    this.#lastTable = undefined
  }
}

/** The part of one value in the checksum; 0 if members may drop the value at different times. */
function weigh({ lattice, rules, slotKey: key, joined: bytes }: Row): number {
  // Members without the application's merge rules read custom values differently.
  if (bytes === undefined || lattice === 'custom') return 0
  if (lattice === 'counter') return rules.isTombstone(bytes, 0) ? 0 : mix(hashOf(key, bytes))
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
  if (row.size === 1) return bytes
  const { joined, rules } = row
  const hasGrown = last === undefined || rules.covers(bytes, last)
  return joined === undefined || !hasGrown ? joinOf(row) : rules.merge(joined, bytes)
}

function joinOf({ rules, bytesByFeed }: Row): Uint8Array | undefined {
  return joinAll(rules, [...bytesByFeed.values()])
}

/** Joins halves. One slot after the other would copy a growing join for each of many writers. */
export function joinAll(lattice: Lattice, slots: readonly Uint8Array[]): Uint8Array | undefined {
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
