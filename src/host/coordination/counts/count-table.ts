// Counts in windows of time: the rows that one member keeps for all. Their number is bounded.

import type { Millis } from '../../../core/index.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import { fieldsOf, numberOf, textOf } from '../../base/fields.ts'
import { type CountRow, emptyRow, leftMsOf } from './count-row.ts'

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
  /** The limit with which the caller compares the count; 0 if it does not tell. */
  readonly limit?: number | undefined
  /** The hits are within the share of their sender, so they wait for no recall. */
  readonly isCovered?: boolean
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
  /** The count includes the hits at earlier owners. Only an answer to another member has this. */
  readonly hasTravelled?: boolean
}

export const NONE: Count = { hits: 0, leftMs: 0 }

/** Checks a count that another member has sent. */
export function readCount(value: unknown): Count {
  const { hits, leftMs, hasTravelled } = fieldsOf(value)
  const count = { hits: numberOf(hits), leftMs: numberOf(leftMs) }
  return hasTravelled === true ? { hasTravelled, ...count } : count
}

/** Checks a change that another member has sent. One invalid count would make each transfer with it invalid. */
export function readChange(value: unknown): Change {
  const { key, hits, windowMs, limit = 0 } = fieldsOf(value)
  textOf(key)
  for (const number of [hits, windowMs, limit]) numberOf(number)
  return value as Change
}

/** How long a deleted count without an end is remembered, in case another member sends it again. */
export const TOMBSTONE_MS = 600_000

export const isSpent = (hits: number, limit: number | undefined) => !!limit && hits >= limit

const isUnspent = ({ hits, limit, state }: CountRow) => state !== 'set' && !isSpent(hits, limit)
/** A flood of clients with one hit each displaces no other count, and those of refused clients go last. */
const EVICTED_FIRST = [(row: CountRow) => row.hits <= 1 && isUnspent(row), isUnspent]

export class CountTable {
  readonly #now: () => Millis
  readonly #rows: ExpiringRows<CountRow>
  readonly #onEvicted: (rows: number) => void

  /** A full table forgets counts, and reports their number to `onEvicted`. */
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

  put(key: string, row: CountRow, now = this.#now()): void {
    const lost = this.#rows.setEvicting(key, row, now, EVICTED_FIRST)
    if (lost > 0) this.#onEvicted(lost)
  }

  /** Changes a count, and returns it. A deleted one is returned as it was. */
  apply(change: Change): Count {
    const { key, how, hits, windowMs, isSigned, restartsAtZero, over } = change
    const now = this.#now()
    const row = this.#rows.get(key, now) ?? emptyRow()
    if (how === 'delete') return erase(row, now)
    const isNew = how === 'set' || row.state === 'deleted' || (restartsAtZero && row.hits === 0)
    if (how === 'add' && !isSigned && (hits === 0 || (isNew && hits < 0))) return countOf(row, now)
    const before = isNew ? 0 : row.hits
    row.hits = isSigned ? before + hits : Math.max(0, before + hits)
    row.isChanged = true
    if (isNew || hits > 0) row.limit = change.limit
    if (isNew) {
      row.untilMs = endOf(windowMs, now)
      row.state = how === 'set' ? 'set' : 'counting'
      this.put(key, row, now)
    }
    if (over !== undefined) lengthen(row, over, now)
    return countOf(row, now)
  }
}

function erase(row: CountRow, now: Millis): Count {
  const count = countOf(row, now)
  row.hits = 0
  row.state = 'deleted'
  row.isChanged = true
  if (row.untilMs === Number.POSITIVE_INFINITY) row.untilMs = now + TOMBSTONE_MS
  return count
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
