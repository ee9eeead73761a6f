// Counts by name. Applications choose the names, so their number is limited. Two rules keep room for
// lasting names: numbered ones share a row once half of the table is taken, and a row that has been
// idle for longer than it was in use gives way. A new numbered name also replaces those of its kind
// that have been overdue for a day, so that a lasting process does not collect them.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'

export const NAMES_MAX = 100
/** The row for all further names. */
const OTHER = '(other)'
/** The upper bounds of the histograms of durations. */
export const BUCKETS_MS = [1, 5, 25, 100, 250, 1000, 2500, 10_000, 60_000, 600_000] as const

/** UUIDs, hashes, numbers and times. */
const IDS = /(?<![a-z\d])(?:[\da-f]{8}-[\da-f-]{27}|[\da-f]{16,}|\d+(?:[:.T-]\d+)*Z?)(?![a-z\d])/gi
/** A name that returns after this time is lasting, and takes a row that is overdue by as much. */
const LASTING_MS = 60_000
/** Any name takes a row that is overdue by this time. Each change costs Prometheus new series. */
const STALE_MS = 1_800_000
const DAY_MS = 86_400_000
const WAITING_MAX = 1000

/** Replaces the parts of a name that differ from use to use. */
export function patternOf(name: string): string {
  return name.replace(IDS, '*')
}

interface Entry<Row> {
  readonly row: Row
  readonly firstMs: Millis
  lastMs: Millis
}

export class Rows<Row extends object> {
  readonly #clock: Clock
  readonly #create: (name: string) => Row
  readonly #shorten: typeof patternOf
  readonly #entryByName = new Map<string, Entry<Row>>()
  /** When names first found no row. */
  readonly #waitingMsByName = new Map<string, Millis>()
  /** The sums of the rows that gave way, so that no total falls. */
  readonly #retired: Row
  #searchAtMs = 0

  constructor(clock: Clock, create: (name: string) => Row, shorten = patternOf) {
    this.#shorten = shorten
    this.#clock = clock
    this.#create = create
    this.#retired = create('')
  }

  of(name: string, nowMs: Millis = this.#clock.now()): Row {
    const entry = this.#entryByName.get(name) ?? this.#entryFor(name, nowMs)
    entry.lastMs = nowMs
    return entry.row
  }

  list(): Row[] {
    return [...this.#entryByName.values()].map(({ row }) => row)
  }

  sum(read: (row: Row) => number): number {
    return this.list().reduce((sum, row) => sum + read(row), read(this.#retired))
  }

  protected isRunning(_name: string): boolean {
    return false
  }

  #entryFor(given: string, nowMs: Millis): Entry<Row> {
    const entries = this.#entryByName
    const pattern = this.#shorten(given)
    const wanted = entries.size < NAMES_MAX / 2 ? given : pattern
    const isFormer = (name: string) => this.#shorten(name) === pattern && !this.isRunning(name)
    if (wanted !== pattern) while (this.#retireOne(nowMs - DAY_MS, isFormer));
    const fits = entries.has(wanted) || entries.size < NAMES_MAX || this.#makeRoom(wanted, nowMs)
    const name = fits ? wanted : OTHER
    const entry = entries.get(name) ?? { row: this.#create(name), firstMs: nowMs, lastMs: nowMs }
    entries.set(name, entry)
    return entry
  }

  #makeRoom(name: string, nowMs: Millis): boolean {
    const waiting = this.#waitingMsByName
    const sinceMs = waiting.get(name) ?? nowMs
    if (nowMs - sinceMs >= LASTING_MS) {
      waiting.delete(name)
      return this.#retireOne(nowMs - LASTING_MS)
    }
    if (nowMs >= this.#searchAtMs) {
      if (this.#retireOne(nowMs - STALE_MS)) return true
      this.#searchAtMs = nowMs + 5 * LASTING_MS
      if (waiting.size === WAITING_MAX) waiting.clear()
    }
    if (waiting.size < WAITING_MAX) waiting.set(name, sinceMs)
    return false
  }

  /** Removes a row that, at this time, had been idle for as long as it was in use. */
  #retireOne(atMs: Millis, mayGo = (name: string) => name !== OTHER): boolean {
    for (const [name, { row, firstMs, lastMs }] of this.#entryByName) {
      if (atMs - lastMs < lastMs - firstMs || !mayGo(name)) continue
      const retired = this.#retired as Record<string, number>
      for (const [field, value] of Object.entries(row))
        if (typeof value === 'number') retired[field] = (retired[field] ?? 0) + value
      return this.#entryByName.delete(name)
    }
    return false
  }
}

/** A histogram of the time that calls took. */
export interface Durations {
  /** Calls that have ended, with or without an error. */
  count: number
  totalMs: Millis
  /** The calls in each of `BUCKETS_MS`, without those in lower buckets. */
  readonly buckets: number[]
}

export function noDurations(): Durations {
  return { count: 0, totalMs: 0, buckets: BUCKETS_MS.map(() => 0) }
}

export function addDuration(durations: Durations, ms: Millis): void {
  const at = BUCKETS_MS.findIndex((bound) => ms <= bound)
  if (at >= 0) durations.buckets[at] = (durations.buckets[at] ?? 0) + 1
  durations.count++
  durations.totalMs += ms
}

export interface CallRow extends Durations {
  readonly name: string
  errors: number
  /** Of a job, as Unix time. */
  lastSuccessMs?: number
}

export type EndCall = (hasFailed: boolean) => void

/** The number, errors and duration of calls. */
export class Calls extends Rows<CallRow> {
  readonly #clock: Clock
  readonly #onError: (name: string) => void
  #timed = { longestMs: 0 }

  constructor(clock: Clock, onError: (name: string) => void) {
    super(clock, (name) => ({ name, errors: 0, ...noDurations() }))
    this.#onError = onError
    this.#clock = clock
  }

  /** Follows the longest duration of the calls that begin from now on. */
  timeNext(): { readonly longestMs: Millis } {
    this.#timed = { longestMs: 0 }
    return this.#timed
  }

  begin(name: string): EndCall {
    const timed = this.#timed
    const startMs = this.#clock.now()
    this.of(name, startMs)
    return (hasFailed) => {
      // The row of a long call may have given way meanwhile.
      const nowMs = this.#clock.now()
      const row = this.of(name, nowMs)
      const ms = nowMs - startMs
      addDuration(row, ms)
      timed.longestMs = Math.max(timed.longestMs, ms)
      if (!hasFailed) return
      row.errors++
      this.#onError(name)
    }
  }
}
