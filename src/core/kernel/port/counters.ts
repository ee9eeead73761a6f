// Counters by stable name, and a rate limit for log lines.

import { COUNTER_NAMES, type CounterName } from '../../contract/counter-names.ts'

export class Counters {
  readonly #count = Object.fromEntries(COUNTER_NAMES.map((name) => [name, 0])) as Record<
    CounterName,
    number
  >

  add(name: CounterName, by = 1): void {
    this.#count[name] += by
  }

  get(name: CounterName): number {
    return this.#count[name]
  }

  all(): Readonly<Record<CounterName, number>> {
    return { ...this.#count }
  }
}

const LOG_EVERY_MS = 10_000
const REASONS_MAX = 256

/** Lets one line for each reason through in 10 s, and counts the rest. */
export class LogGate {
  readonly #lastByReason = new Map<string, { atMs: number; held: number }>()

  /**
   * The number of lines held back since the last one; undefined if this one must be held back too.
   */
  open(reason: string, nowMs: number, everyMs: number = LOG_EVERY_MS): number | undefined {
    const last = this.#lastByReason.get(reason)
    if (last !== undefined && nowMs - last.atMs < everyMs) {
      last.held++
      return undefined
    }
    if (this.#lastByReason.size >= REASONS_MAX) this.#lastByReason.clear()
    this.#lastByReason.set(reason, { atMs: nowMs, held: 0 })
    return last?.held ?? 0
  }
}
