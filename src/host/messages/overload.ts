// Judges whether a request for one handler can still end in time. Under overload the oldest request
// would otherwise always begin just before its deadline, so that no run reaches its caller.
//
// Requests queue in two places: before the handler, for the event loop, and inside it, as for a pool
// of connections. Invariant: nothing is refused until runs have missed their deadlines because of such
// a queue. So a burst that fits is answered whole, and a handler that is merely slow always runs.

import type { Millis } from '../../core/index.ts'
import { Samples } from './samples.ts'

/** The situation in which a request reaches its handler. */
export interface Arrival {
  readonly atMs: Millis
  readonly timeoutMs: Millis
  /** The time for the run: the limit, less the wait so far and the way through the network. */
  readonly leftMs: Millis
  readonly waitedMs: Millis
  /** The runs of this handler at work, with this one. */
  readonly runs: number
}

/** The number of recent runs from which the next one is predicted. */
const SAMPLES = 16
/** A request has queued if it has waited for this share of its limit. */
const QUEUED_SHARE = 0.1
/** Predictions are this much too long, since runs and answers vary. */
const CAUTION = 1.15
const SPARE_MS = 10
/** An overload is over after this time without a miss or refusal. */
const CALM_MS = 1000
/** So many misses in a row show a queue inside the handler. */
const MISSES_MIN = 8

export class Overload {
  readonly #before = new QueueBefore()
  readonly #inside = new QueueInside()
  #lastEndMs: Millis = 0

  refuses(arrival: Arrival): boolean {
    // Only runs can correct a prediction, so an old one must not keep them all from starting.
    if (arrival.atMs - this.#lastEndMs > arrival.timeoutMs) return false
    return this.#before.refuses(arrival) || this.#inside.refuses(arrival)
  }

  ended(arrival: Arrival, nowMs: Millis): void {
    this.#lastEndMs = nowMs
    this.#before.ended(arrival, nowMs - arrival.atMs)
    this.#inside.ended(arrival, nowMs - arrival.atMs)
  }
}

/** A request that has queued for the event loop needs as much time as most recent runs took. */
class QueueBefore {
  readonly #durations = new Samples(SAMPLES)
  #untilMs: Millis = 0

  refuses(arrival: Arrival): boolean {
    if (arrival.atMs >= this.#untilMs || !hasQueued(arrival)) return false
    if (arrival.leftMs >= CAUTION * this.#durations.quantile(0.8) + SPARE_MS) return false
    this.#untilMs = arrival.atMs + CALM_MS
    return true
  }

  ended(arrival: Arrival, tookMs: Millis): void {
    this.#durations.add(tookMs)
    if (hasQueued(arrival) && tookMs > arrival.leftMs && tookMs < arrival.timeoutMs)
      this.#untilMs = arrival.atMs + tookMs + CALM_MS
  }
}

const hasQueued = ({ waitedMs, timeoutMs }: Arrival) => waitedMs > QUEUED_SHARE * timeoutMs

/**
 * Such a queue shows as runs that need most of their time, followed by misses of runs that had more others
 * ahead of them. The time of a run then grows with their number (Little's law).
 */
class QueueInside {
  /** Of the latest runs that ended in time, if all of them were slow. */
  readonly #msPerRun = new Samples(SAMPLES)
  #runsOfLast = 0
  #runsAtOnset: number | undefined
  #misses = 0

  refuses({ runs, leftMs }: Arrival): boolean {
    if (this.#runsAtOnset === undefined) return false
    return CAUTION * runs * this.#msPerRun.quantile(0.5) > leftMs
  }

  ended({ runs, leftMs, timeoutMs }: Arrival, tookMs: Millis): void {
    if (tookMs > leftMs) {
      if (this.#msPerRun.isFull && runs > this.#runsOfLast && ++this.#misses >= MISSES_MIN)
        this.#runsAtOnset ??= this.#runsOfLast
      return
    }
    this.#misses = 0
    this.#runsOfLast = runs
    // If a run is still slow beside half as many others, they were not the cause.
    if (tookMs > timeoutMs / 2 && runs > (this.#runsAtOnset ?? 0) / 2)
      return this.#msPerRun.add(tookMs / runs)
    this.#msPerRun.clear()
    this.#runsAtOnset = undefined
  }
}
