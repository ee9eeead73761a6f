// A bounded table of rows that expire. It removes rows in batches, so the average cost of an
// operation does not depend on how full the table is.

import type { Millis } from '../../core/index.ts'
import { type Budget, COST_BYTES } from './budget.ts'

/** A table is searched for expired rows when it has doubled to at least this size, or after this time. */
const PURGE_SIZE_MIN = 1024
const PURGE_AFTER_MS = 600_000
/** A full table is searched for expired rows at most this often. */
const PURGE_EVERY_MS = 1000
const EVICTED_SHARE = 0.01
const NO_TESTS = [] as const

type Test<Row> = (row: Row) => boolean

export class ExpiringRows<Row extends { readonly untilMs: Millis }> {
  readonly #rowsMax: number
  readonly #budget: Budget | undefined
  readonly #rowByKey = new Map<string, Row>()
  #purgeSize = PURGE_SIZE_MIN
  #purgedMs = Number.NEGATIVE_INFINITY

  /** Each row counts in `budget` as a taken key. */
  constructor(rowsMax: number, budget?: Budget) {
    this.#budget = budget
    this.#rowsMax = rowsMax
  }

  /** Includes expired rows that have not been removed yet. */
  get size(): number {
    return this.#rowByKey.size
  }

  keys(now: Millis): readonly string[] {
    this.#purge(now)
    return [...this.#rowByKey.keys()]
  }

  filter(matches: (row: Row) => boolean, now: Millis): readonly Row[] {
    return [...this.#rowByKey.values()].filter((row) => row.untilMs > now && matches(row))
  }

  /** Up to `count` rows that match, the oldest first. */
  first(count: number, matches: (row: Row) => boolean, now: Millis): readonly Row[] {
    const rows: Row[] = []
    for (const row of this.#rowByKey.values())
      if (matches(row) && row.untilMs > now && rows.push(row) === count) break
    return rows
  }

  get(key: string, now: Millis): Row | undefined {
    const row = this.#rowByKey.get(key)
    return row !== undefined && row.untilMs > now ? row : undefined
  }

  /** Stores a row as the newest one. Returns false if the key is new and the table is full. */
  set(key: string, row: Row, now: Millis): boolean {
    this.delete(key)
    const pauseMs = this.size >= this.#rowsMax ? PURGE_EVERY_MS : PURGE_AFTER_MS
    if (now >= this.#purgedMs + pauseMs || this.size >= this.#purgeSize) this.#purge(now)
    if (this.size >= this.#rowsMax) return false
    this.#add(key, row)
    return true
  }

  /** Whether the budget has no room for another row, even without the expired ones. */
  lacksHeap(now: Millis): boolean {
    if (this.#budget?.isFull) this.purgeSoon(now)
    return this.#budget?.isFull === true
  }

  /** Removes the expired rows, unless that has just been done. */
  purgeSoon(now: Millis): void {
    if (now >= this.#purgedMs + PURGE_EVERY_MS) this.#purge(now)
  }

  /**
   * Stores a row, if necessary instead of the oldest ones. Returns how many of those had not expired.
   * The rows that match an earlier test of `first` go before all others.
   */
  setEvicting(key: string, row: Row, now: Millis, first: readonly Test<Row>[] = NO_TESTS): number {
    if (this.set(key, row, now)) return 0
    let lost = 0
    for (const mayGo of [...first, () => true]) {
      for (const [oldest, old] of this.#rowByKey) {
        if (this.size <= this.#rowsMax * (1 - EVICTED_SHARE)) break
        if (!mayGo(old)) continue
        this.delete(oldest)
        if (old.untilMs > now) lost++
      }
    }
    this.#add(key, row)
    return lost
  }

  delete(key: string): void {
    if (this.#rowByKey.delete(key)) this.#budget?.remove(costOf(key))
  }

  #add(key: string, row: Row): void {
    this.#rowByKey.set(key, row)
    this.#budget?.add(costOf(key))
  }

  #purge(now: Millis): void {
    for (const [key, { untilMs }] of this.#rowByKey) {
      if (untilMs <= now) this.delete(key)
    }
    this.#purgedMs = now
    this.#purgeSize = Math.max(PURGE_SIZE_MIN, 2 * this.size)
  }
}

const costOf = (key: string): number => COST_BYTES.takenKey + key.length
