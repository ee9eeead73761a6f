// Counts in windows of time: the rows that one member keeps for all. Their number is bounded.

import type { Millis } from '../../core/index.ts'
import { fieldsOf, numberOf } from '../../host/base/fields.ts'
import { ExpiringRows } from '../../host/coordination/hand-over/expiring-rows.ts'
import { type CountRow, emptyRow, leftMsOf, mergeRow } from './count-row.ts'

/** A change of a count. */
export interface Change {
  readonly key: string
  /** `add` begins a window if there is none; `set` begins a new one; `delete` ends it. */
  readonly how: 'add' | 'set' | 'delete'
  /** What to add, or the new count. Adding nothing reads. */
  readonly hits: number
  /** The length of a new window. 0: without an end. */
  readonly windowMs: Millis
  /** The count may fall below zero, and a window may begin with any count, also zero. */
  readonly isSigned?: boolean | undefined
  /** A count that has returned to zero begins a new window. */
  readonly restartsAtZero?: boolean | undefined
  readonly over?: OverLimit | undefined
}

/** Begins the window anew when a count is over its limit. */
export interface OverLimit {
  readonly limit: number
  readonly windowMs: Millis
  /** At every hit over the limit, or at every one with twice the length. */
  readonly at: 'every' | 'doubled'
}

export interface Count {
  readonly hits: number
  /** Until the window ends. -1: it has no end. */
  readonly leftMs: Millis
  /** The sum of refunds.ts. Missing if it is 0. */
  readonly refunded?: number
}

export const NONE: Count = { hits: 0, leftMs: 0 }

/** Checks a count that another member has sent. */
export function readCount(value: unknown): Count {
  const { hits, leftMs, refunded } = fieldsOf(value)
  const count = { hits: numberOf(hits), leftMs: numberOf(leftMs) }
  return refunded === undefined ? count : { ...count, refunded: numberOf(refunded) }
}
/** How long a deleted count is remembered at most, in case another member sends it again. */
const TOMBSTONE_MS = 600_000

export class CountTable {
  readonly #now: () => Millis
  readonly #rows: ExpiringRows<CountRow>
  readonly #onEvicted: (rows: number) => void

  /** A full table forgets its oldest counts, and reports their number to `onEvicted`. */
  constructor(now: () => Millis, rowsMax: number, onEvicted: (rows: number) => void) {
    this.#now = now
    this.#rows = new ExpiringRows(rowsMax)
    this.#onEvicted = onEvicted
  }

  keys(): readonly string[] {
    return this.#rows.keys(this.#now())
  }

  get(key: string): CountRow | undefined {
    return this.#rows.get(key, this.#now())
  }

  drop(key: string): void {
    this.#rows.delete(key)
  }

  /** Takes over a count from another member. */
  merge(key: string, other: CountRow): void {
    const row = this.get(key)
    if (row === undefined) this.#put(key, other, this.#now())
    else mergeRow(row, other)
  }

  /** Changes a count, and returns it. A deleted one is returned as it was. */
  apply({ key, how, hits, windowMs, isSigned, restartsAtZero, over }: Change): Count {
    const now = this.#now()
    const row = this.#rows.get(key, now) ?? emptyRow()
    if (how === 'delete') return this.#delete(key, row, now)
    const isNew = how === 'set' || row.state === 'deleted' || (restartsAtZero && row.hits === 0)
    if (how === 'add' && !isSigned && (hits === 0 || (isNew && hits < 0))) return countOf(row, now)
    const before = isNew ? 0 : row.hits
    row.hits = isSigned ? before + hits : Math.max(0, before + hits)
    if (isNew) {
      row.untilMs = endOf(windowMs, now)
      row.state = how === 'set' ? 'set' : 'counting'
      this.#put(key, row, now)
    }
    if (over !== undefined) lengthen(row, over, now)
    return countOf(row, now)
  }

  #delete(key: string, row: CountRow, now: Millis): Count {
    const count = countOf(row, now)
    if (row.shares === undefined) this.drop(key)
    row.hits = 0
    row.state = 'deleted'
    row.untilMs = Math.min(row.untilMs, now + TOMBSTONE_MS)
    return count
  }

  #put(key: string, row: CountRow, now: Millis): void {
    const lost = this.#rows.setEvicting(key, row, now)
    if (lost > 0) this.#onEvicted(lost)
  }
}

function lengthen(row: CountRow, { limit, windowMs, at }: OverLimit, now: Millis): void {
  if (row.hits <= limit) return
  const factor = at === 'doubled' ? 2 ** (row.hits - limit - 1) : 1
  row.untilMs = endOf(Math.min(windowMs * factor, Number.MAX_SAFE_INTEGER), now)
  row.state = 'set'
}

function endOf(windowMs: Millis, now: Millis): Millis {
  return windowMs === 0 ? Number.POSITIVE_INFINITY : now + windowMs
}

function countOf(row: CountRow, now: Millis): Count {
  return row.state === 'deleted' ? NONE : { hits: row.hits, leftMs: leftMsOf(row, now) }
}
