// The indexes of one shared map, so that reads need not visit all of its rows. slots.ts builds each at
// the first read that needs it, and reports later changes to it. A map that nobody lists or counts has none.

import { firstNotBefore } from '../base/search.ts'
import type { Lattice } from './lattices/index.ts'
import { isLease } from './lattices/register.ts'

/** What the indexes read of a row. */
interface Indexed {
  readonly key: string
  readonly rules: Lattice
  /** Undefined once the row is removed. */
  readonly joined: Uint8Array | undefined
}

const NEVER = Number.POSITIVE_INFINITY
const byKey = (one: Indexed, other: Indexed) => (one.key < other.key ? -1 : 1)
const isHeld = ({ joined }: Indexed) => joined !== undefined

/** The rows in the order of their keys. New rows wait for the next read, so a write moves nothing. */
export class KeyOrder<Row extends Indexed> {
  #sorted: readonly Row[] = []
  #added: Row[]
  #removed = 0

  constructor(rows: Iterable<Row>) {
    this.#added = [...rows]
  }

  /** Whether a new order would cost no more. Dropping this one then frees its removed rows. */
  get isOutdated(): boolean {
    return this.#added.length + this.#removed > this.#sorted.length
  }

  add(row: Row): void {
    this.#added.push(row)
  }

  noteRemoval(): void {
    this.#removed++
  }

  withPrefix(prefix: string): readonly Row[] {
    if (this.#added.length + this.#removed > 0) this.#merge()
    const rows = this.#sorted
    const from = firstNotBefore(rows, ({ key }) => key < prefix)
    const end = firstNotBefore(rows, ({ key }) => key < prefix || key.startsWith(prefix))
    return rows.slice(from, end)
  }

  #merge(): void {
    const old = this.#removed > 0 ? this.#sorted.filter(isHeld) : this.#sorted
    const merged: Row[] = []
    let at = 0
    for (const row of this.#added.filter(isHeld).sort(byKey)) {
      const end = firstNotBefore(old, ({ key }) => key < row.key)
      while (at < end) merged.push(old[at++] as Row)
      merged.push(row)
    }
    this.#sorted = merged.concat(old.slice(at))
    this.#added = []
    this.#removed = 0
  }
}

/** Counts the keys of a map of registers. Only those that expire or are leases can vanish without a write. */
export class KeyCount<Row extends Indexed> {
  #lasting = 0
  readonly #endsMsByRow = new Map<Row, number>()
  /** How many of these end after `fromMs`. None of them ends before `untilMs`, so the count holds until then. */
  #open = { count: 0, fromMs: NEVER, untilMs: NEVER }

  constructor(rows: Iterable<Row>) {
    for (const row of rows) this.follow(row, undefined)
  }

  /** Takes the change of a row, whose join was `before`. */
  follow(row: Row, before: Uint8Array | undefined): void {
    const { joined, rules } = row
    if ((this.#endsMsByRow.get(row) ?? -NEVER) > this.#open.fromMs) this.#open.count--
    if (isSet(rules, before) && !this.#endsMsByRow.delete(row)) this.#lasting--
    if (!isSet(rules, joined)) return
    const endsMs = rules.endsAt(joined)
    if (endsMs === NEVER && !isLease(joined)) return void this.#lasting++
    this.#endsMsByRow.set(row, endsMs)
    this.#countOpen(endsMs)
  }

  #countOpen(endsMs: number): void {
    if (endsMs <= this.#open.fromMs) return
    this.#open.count++
    this.#open.untilMs = Math.min(this.#open.untilMs, endsMs)
  }

  /** The keys that readers see at this time. `isHidden` may be left out while no lease is hidden. */
  at(wallMs: number, isHidden?: (row: Row) => boolean): number {
    if (wallMs < this.#open.fromMs || wallMs >= this.#open.untilMs) {
      this.#open = { count: 0, fromMs: wallMs, untilMs: NEVER }
      for (const endsMs of this.#endsMsByRow.values()) this.#countOpen(endsMs)
    }
    let count = this.#lasting + this.#open.count
    if (isHidden === undefined) return count
    for (const [row, endsMs] of this.#endsMsByRow) if (endsMs > wallMs && isHidden(row)) count--
    return count
  }
}

/** Also true for a value that has expired, since the clock can go back. */
function isSet(rules: Lattice, joined: Uint8Array | undefined): joined is Uint8Array {
  return joined !== undefined && !rules.isTombstone(joined, Number.NEGATIVE_INFINITY)
}
