// What earlier holders have left for the next one: how far they had written, or that their runs have ended without
// a report. A release or an end brings traces to the seats, and a vote brings them to the next holder. Its quorum shares
// a seat with that of each earlier holder, so it learns of them all.
//
// Keys share a few buckets, so that a released key needs no memory of its own. A bucket keeps the last trace of each
// writer. A caller tells each seat how far it has read a bucket, and receives only what has changed. If no holder has
// written state or crashed, the table stays empty, and messages have none of these fields.
//
// A trace is kept for a day. Copies carry its age, so a new seat does not keep it longer. A further bucket, which
// concerns all keys, then gets a trace that stands for all writes of that age (caller/old-writes.ts).

import { BoundedMap } from '../../../../core/base/bounded-map.ts'
import type { Millis, WriteMark } from '../../../../core/index.ts'
import type { Clock } from '../../../base/clock.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../../base/fields.ts'
import { hashOf } from '../../../base/rendezvous.ts'
import { readMark } from '../../../messaging/messages/earlier-writes.ts'
import { feedOf } from '../../../messaging/messages/overdue-writes.ts'
import { readCount } from '../../council/messages.ts'

const BUCKETS = 64
const FORGOTTEN_BUCKET = BUCKETS
/** A bucket forgets the writer that has been quiet for the longest time. */
const TRACES_MAX = 256
const SEATS_MAX = 16
export const TRACE_KEPT_MS = 86_400_000
const SWEEP_EVERY_MS = 3_600_000

/** A run of a member that has ended without a report, so that it may have written anything. */
export interface Loss {
  readonly name: string
  readonly token: number
  /** A later holder has fetched its writes, and has left their marks. */
  readonly isSettled: boolean
}

export type Trace = WriteMark | Loss

export const isLoss = (trace: Trace): trace is Loss => 'token' in trace

const FORGOTTEN: Loss = { name: '', token: 0, isSettled: true }

export interface TraceRow {
  readonly bucket: number
  readonly trace: Trace
  readonly version: number
  readonly sinceMs: Millis
  /** This node need not wait for it any more. */
  isSeen: boolean
}

/** The changes of one bucket, and the cursor from which to ask for the next ones. */
export interface TraceNews {
  readonly bucket: number
  readonly cursor: string
  readonly traces: readonly Trace[]
  readonly agesMs: readonly Millis[]
}

export type Cursors = Readonly<Record<string, unknown>>

interface SeatCursors {
  readonly byBucket: Map<number, string>
  readonly heardMs: Millis
}

const bucketOf = (key: string) => (hashOf(key).low >>> 0) % BUCKETS
const bucketsOf = (keys: readonly string[]) =>
  keys.length === 0 ? [] : [...new Set(keys.map(bucketOf)), FORGOTTEN_BUCKET]
const NONE: readonly never[] = []

export class Traces {
  readonly #clock: Pick<Clock, 'now'>
  readonly #processId: string
  readonly #nextVersion: () => number
  readonly #buckets = new Map<number, BoundedMap<string, TraceRow>>()
  readonly #cursorsBySeat = new BoundedMap<string, SeatCursors>(SEATS_MAX)
  #sweepMs = Number.NEGATIVE_INFINITY

  /** The council copies traces together with claims, so both count their versions together. */
  constructor(clock: Pick<Clock, 'now'>, processId: string, nextVersion: () => number) {
    this.#clock = clock
    this.#processId = processId
    this.#nextVersion = nextVersion
  }

  add(key: string, traces: readonly Trace[] = NONE, ageMs: Millis = 0): void {
    for (const trace of traces) this.keep(bucketOf(key), trace, ageMs)
  }

  keep(bucket: number, trace: Trace, ageMs: Millis = 0): void {
    const nowMs = this.#clock.now()
    if (nowMs >= this.#sweepMs) this.#sweep(nowMs)
    if (ageMs >= TRACE_KEPT_MS) return this.keep(FORGOTTEN_BUCKET, FORGOTTEN)
    const rows = this.#buckets.get(bucket) ?? new BoundedMap(TRACES_MAX)
    const id = isLoss(trace) ? `loss ${trace.name}` : feedOf(trace)
    const before = rows.get(id)
    if (before !== undefined && !isLater(trace, before.trace)) return
    const [version, sinceMs] = [this.#nextVersion(), nowMs - ageMs]
    rows.setNewest(id, { bucket, trace, version, sinceMs, isSeen: false })
    this.#buckets.set(bucket, rows)
  }

  ageOf({ sinceMs }: TraceRow): Millis {
    return Math.min(TRACE_KEPT_MS, Math.floor(this.#clock.now() - sinceMs))
  }

  #sweep(nowMs: Millis): void {
    this.#sweepMs = nowMs + SWEEP_EVERY_MS
    let hasForgotten = false
    for (const [bucket, rows] of this.#buckets) {
      for (const [id, row] of rows)
        if (this.ageOf(row) === TRACE_KEPT_MS) hasForgotten = rows.delete(id)
      if (rows.size === 0) this.#buckets.delete(bucket)
    }
    if (hasForgotten) this.keep(FORGOTTEN_BUCKET, FORGOTTEN)
    // A seat that has ended would keep its cursors for good.
    for (const [seat, { heardMs }] of this.#cursorsBySeat)
      if (nowMs - heardMs > TRACE_KEPT_MS) this.#cursorsBySeat.delete(seat)
  }

  /** Whether this node or a seat has ever forgotten a trace. */
  get hasForgotten(): boolean {
    return this.#buckets.has(FORGOTTEN_BUCKET)
  }

  /** The rows that concern a key. */
  rowsOf(key: string): readonly TraceRow[] {
    return this.#buckets.size === 0 ? NONE : this.#rowsIn(bucketOf(key))
  }

  /** The rows that have changed after a version. */
  changes(since: number): readonly TraceRow[] {
    const rows = [...this.#buckets.keys()].flatMap((bucket) => this.#rowsIn(bucket))
    return rows.filter(({ version }) => version > since)
  }

  #rowsIn(bucket: number): readonly TraceRow[] {
    return [...(this.#buckets.get(bucket)?.values() ?? NONE)]
  }

  // ---- from a seat to a caller ------------------------------------------------------------

  /** How far this node has read the buckets of these keys at a seat. */
  cursorsFor(seat: string, keys: () => readonly string[]): Cursors | undefined {
    const cursors = this.#cursorsBySeat.get(seat)?.byBucket
    if (cursors === undefined) return undefined
    const buckets = bucketsOf(keys())
    return Object.fromEntries(buckets.map((bucket) => [bucket, cursors.get(bucket)]))
  }

  /** What a caller has not read about these keys. A cursor of an earlier process of this name counts as none. */
  newsFor(keys: () => readonly string[], cursors: Cursors): readonly TraceNews[] | undefined {
    if (this.#buckets.size === 0) return undefined
    const news = bucketsOf(keys()).flatMap((bucket) => {
      const [process, version] = String(cursors[bucket]).split(' ')
      const since = (process === this.#processId && Number(version)) || 0
      const rows = this.#rowsIn(bucket).filter((row) => row.version > since)
      const cursor = `${this.#processId} ${rows.at(-1)?.version}`
      const [traces, agesMs] = [rows.map(({ trace }) => trace), rows.map((row) => this.ageOf(row))]
      return rows.length === 0 ? [] : { bucket, cursor, traces, agesMs }
    })
    return news.length === 0 ? undefined : news
  }

  hear(seat: string, news: readonly TraceNews[] = NONE): void {
    for (const { bucket, cursor, traces, agesMs } of news) {
      for (const [at, trace] of traces.entries()) this.keep(bucket, trace, agesMs[at])
      const byBucket = this.#cursorsBySeat.get(seat)?.byBucket ?? new Map<number, string>()
      byBucket.set(bucket, cursor)
      this.#cursorsBySeat.set(seat, { byBucket, heardMs: this.#clock.now() })
    }
  }
}

/** Compares two traces of one writer. */
function isLater(one: Trace, other: Trace): boolean {
  if (!isLoss(one) || !isLoss(other))
    return !isLoss(one) && !isLoss(other) && one.version > other.version
  return one.token === other.token ? one.isSettled && !other.isSettled : one.token > other.token
}

// ---- readers, which throw if a message is wrong ---------------------------------------------

export function readTraces(value: unknown): readonly Trace[] | undefined {
  return value === undefined ? undefined : listOf(value, 2 * TRACES_MAX).map(readTrace)
}

export function readTrace(value: unknown): Trace {
  const { name, token, isSettled } = fieldsOf(value)
  if (token === undefined) return readMark(value)
  return { name: textOf(name), token: readCount(token), isSettled: isSettled === true }
}

export const readBucket = (value: unknown): number =>
  Math.floor(numberOf(value, 0, FORGOTTEN_BUCKET))

export const readAge = (value: unknown): Millis => numberOf(value, 0, TRACE_KEPT_MS)

export function readNews(value: unknown): readonly TraceNews[] | undefined {
  if (value === undefined) return undefined
  return listOf(value, BUCKETS + 1).map((one) => {
    const { bucket, cursor, traces, agesMs } = fieldsOf(one)
    return {
      bucket: readBucket(bucket),
      cursor: textOf(cursor),
      traces: readTraces(traces) ?? [],
      agesMs: listOf(agesMs, 2 * TRACES_MAX).map(readAge),
    }
  })
}
