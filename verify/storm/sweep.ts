// Adds up the storms of a sweep: failures, faults, covered events, and how close the measured times
// came to their bounds.

import { mustOccur, neverWithState } from '../sim/storm/coverage.ts'
import { addCounts, type Counts as StormCounts } from '../sim/storm/event-counts.ts'
import type { Result } from './result.ts'

/** The results of one liveness invariant. */
export interface Margin {
  readonly cases: number
  /** The slowest time, as a share of its bound. */
  readonly worst: number
  readonly worstSeed: number
  readonly worstMs: number
}

export class Sweep {
  readonly failures: Result[] = []
  storms = 0
  virtualMs = 0
  #counts: StormCounts = {}
  readonly #margins = new Map<string, Margin>()

  add(result: Result): void {
    this.storms++
    this.virtualMs += result.lastedMs
    this.#counts = addCounts(this.#counts, result.counts)
    if (result.failure !== undefined) this.failures.push(result)
    for (const { id, tookMs, boundMs } of result.measured) {
      const before = this.#margins.get(id) ?? { cases: 0, worst: -1, worstSeed: 0, worstMs: 0 }
      const worst = tookMs / boundMs
      const cases = before.cases + 1
      const slower = { worst, worstSeed: result.seed, worstMs: tookMs }
      this.#margins.set(id, { ...before, ...(worst > before.worst ? slower : {}), cases })
    }
  }

  /** Number of occurrences by name. */
  get counts(): readonly (readonly [string, number])[] {
    return Object.entries(this.#counts).sort(([a], [b]) => (a < b ? -1 : 1))
  }

  get margins(): readonly (readonly [string, Margin])[] {
    return [...this.#margins].sort(([a], [b]) => (a < b ? -1 : 1))
  }

  /** Whether members wrote to replicated state. */
  get hasState(): boolean {
    return (this.#counts['state state_writes_total'] ?? 0) > 0
  }

  /** Required events by kind, for storms like these. */
  required(kind: keyof typeof mustOccur): readonly string[] {
    const all = mustOccur[kind]
    return this.hasState ? all.filter((what) => !neverWithState.includes(what)) : all
  }

  /** Required events that did not occur. */
  missing(kind: keyof typeof mustOccur): readonly string[] {
    return this.required(kind).filter((what) => (this.#counts[what] ?? 0) === 0)
  }
}
