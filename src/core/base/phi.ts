// The phi accrual failure detector (Hayashibara et al. 2004): phi = −log10 of the probability that
// a beat is still on its way, given the intervals before. Only computes; the caller reports the
// beats and uses phi as a hint. Only SWIM declares members dead.

/** The expected beats of a peer, and how many intervals are kept. */
export interface PhiRules {
  /** The agreed time between two beats. The mean never counts as less. */
  readonly expectedMs: number
  /** Intervals kept, the latest; 1 or more. Default 200. */
  readonly windowMax?: number
  /** The weight of the first estimate, in intervals of `expectedMs`. Default 5. */
  readonly priorWeight?: number
  /** Longer intervals are outages and are not kept. Default 3 · expectedMs. */
  readonly recordMaxMs?: number
}

const WINDOW_MAX = 200
const PRIOR_WEIGHT = 5
const RECORD_MAX_INTERVALS = 3

/** The recorded beats of one peer. */
export class BeatHistory {
  readonly #expectedMs: number
  readonly #priorWeight: number
  readonly #recordMaxMs: number
  /** A ring; single precision is ample for milliseconds between beats. */
  readonly #intervals: Float32Array
  #count = 0
  #sum = 0
  #lastMs: number | undefined

  constructor(rules: PhiRules) {
    this.#expectedMs = rules.expectedMs
    this.#priorWeight = rules.priorWeight ?? PRIOR_WEIGHT
    this.#recordMaxMs = rules.recordMaxMs ?? RECORD_MAX_INTERVALS * rules.expectedMs
    this.#intervals = new Float32Array(rules.windowMax ?? WINDOW_MAX)
  }

  /**
   * Records a beat. The first one only starts the clock: it may be outdated news of a peer that is
   * gone.
   */
  beat(nowMs: number): void {
    if (this.#lastMs !== undefined) this.#record(nowMs - this.#lastMs)
    this.#lastMs = nowMs
  }

  /** Adds time in which no beat could arrive, e.g. a pause of this process. */
  postpone(byMs: number): void {
    if (this.#lastMs !== undefined) this.#lastMs += byMs
  }

  /** The mean interval in ms, including the first estimate; never below the agreed one. */
  get meanMs(): number {
    const kept = Math.min(this.#count, this.#intervals.length)
    const guessed = this.#priorWeight * this.#expectedMs
    const mean = (this.#sum + guessed) / (kept + this.#priorWeight)
    return kept + this.#priorWeight === 0 ? this.#expectedMs : Math.max(this.#expectedMs, mean)
  }

  /** Time since the last beat in ms; 0 before the first. */
  silentMs(nowMs: number): number {
    return this.#lastMs === undefined ? 0 : Math.max(0, nowMs - this.#lastMs)
  }

  #record(intervalMs: number): void {
    if (intervalMs < 0 || intervalMs > this.#recordMaxMs) return
    const at = this.#count % this.#intervals.length
    const before = this.#intervals[at] ?? 0
    this.#intervals[at] = intervalMs
    const kept = this.#intervals[at] ?? 0
    this.#count++
    this.#sum += kept - before
  }
}

/**
 * Phi for beats that arrive by gossip. Their intervals are distributed exponentially, so phi grows
 * in proportion to the silence. 8 is reached after 18.4 mean intervals.
 */
export function phiExponential(silentMs: number, meanMs: number): number {
  return silentMs / (meanMs * Math.LN10)
}
