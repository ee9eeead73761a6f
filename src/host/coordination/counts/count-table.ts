// Applies changes to counts in windows of time. The number of counts is bounded.

import type { Millis } from '../../../core/index.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import type { Change, Count, OverLimit } from './changes.ts'
import { type CountRow, emptyRow, leftMsOf } from './count-row.ts'

const NONE: Count = { hits: 0, leftMs: 0 }
/** A count with a longer window is stored. */
const STORED_AFTER_MS = 60_000
/** A shorter window is over before its count would be missed in a partition. */
const WIDE_AFTER_MS = 2000
/** A row outlasts its window for as long as an old folder is read, at most. */
const TOMBSTONE_MS_MAX = 30 * 86_400_000

export const isSpent = (hits: number, limit: number) => limit > 0 && hits >= limit
export const isNear = (hits: number, limit: number) => hits > limit / 2

const isUnspent = ({ hits, limit, state }: CountRow) => state !== 'set' && !isSpent(hits, limit)
/** A flood of clients with one hit each displaces no other count, and those of refused clients go last. */
export const EVICTED_FIRST = [(row: CountRow) => row.hits <= 1 && isUnspent(row), isUnspent]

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

  get(key: string, now = this.#now()): CountRow | undefined {
    return this.#rows.get(key, now)
  }

  drop(key: string): void {
    this.#rows.delete(key)
  }

  put(key: string, row: CountRow, now = this.#now()): void {
    const lost = this.#rows.setEvicting(key, row, now, EVICTED_FIRST)
    if (lost > 0) this.#onEvicted(lost)
  }

  /** Changes a count, and returns it. A deleted one is returned as it was. */
  apply(change: Change, now = this.#now()): Count {
    const { key, how, hits, windowMs, isSigned, restartsAtZero, over } = change
    const row = this.#rows.get(key, now) ?? emptyRow()
    const count = countOf(row, now)
    if (how === 'get') return count
    if (how === 'delete') return erase(row, now, count)
    const isNew = how === 'set' || count === NONE || (restartsAtZero && row.hits === 0)
    if (how === 'add' && !isSigned && (hits === 0 || (isNew && hits < 0))) return count
    const before = isNew ? 0 : row.hits
    row.hits = isSigned ? before + hits : Math.max(0, before + hits)
    row.isChanged = true
    if (isNew || hits > 0) row.limit = change.limit
    if (isNew) {
      setWindow(row, how === 'set' ? 'set' : 'counting', windowMs, now)
      this.put(key, row, now)
    }
    if (over !== undefined) lengthen(row, over, now)
    widen(row, now)
    return countOf(row, now)
  }
}

/** Without a known limit, each count of several hits may be near it. */
export function widen(row: CountRow, now: Millis): void {
  row.isWide ||= isNear(row.hits, row.limit || 2) && row.endMs >= now + WIDE_AFTER_MS
}

function erase(row: CountRow, now: Millis, count: Count): Count {
  row.hits = 0
  row.state = 'deleted'
  row.isChanged = true
  row.endMs = now
  row.untilMs = Math.min(row.untilMs, now + TOMBSTONE_MS_MAX)
  return count
}

function lengthen(row: CountRow, { limit, windowMs, at }: OverLimit, now: Millis): void {
  if (row.hits <= limit) return
  const factor = at === 'doubled' ? 2 ** (row.hits - limit - 1) : 1
  setWindow(row, 'set', Math.min(windowMs * factor, Number.MAX_SAFE_INTEGER), now)
}

function setWindow(row: CountRow, state: CountRow['state'], windowMs: Millis, now: Millis): void {
  row.state = state
  row.endMs = windowMs === 0 ? Number.POSITIVE_INFINITY : now + windowMs
  row.untilMs = Math.max(row.endMs, Math.min(row.untilMs, now + TOMBSTONE_MS_MAX))
  if (windowMs === 0 || windowMs > STORED_AFTER_MS) row.stamp ||= 1
}

function countOf({ endMs, hits, state }: CountRow, now: Millis): Count {
  return state === 'deleted' || endMs <= now ? NONE : { hits, leftMs: leftMsOf(endMs, now) }
}
