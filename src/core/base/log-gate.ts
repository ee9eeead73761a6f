// Limits log lines: lets one for each reason through in an interval, and counts the rest.

const LOG_EVERY_MS = 10_000
const REASONS_MAX = 256

export const MINUTE_MS = 60_000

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
