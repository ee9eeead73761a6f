// A CPU limit as Linux applies it to a container: a process that has used its share of a period of
// 100 ms waits for the next period.

const PERIOD_MS = 100
/** A whole core, in ms of CPU time a second. One event loop cannot use more. */
export const UNLIMITED = 1000

/** The least quota that docs/performance/cpu.md advises, for the calm need of the busiest member. */
export function advisedMillicores(members: number, busiestMillicores: number): number {
  return Math.max(100, (members > 32 ? 3 : 2) * Math.round(busiestMillicores))
}

export class Quota {
  millicores = UNLIMITED
  #periodEndMs: number
  #usedMs = 0

  constructor(startMs: number) {
    this.#periodEndMs = startMs
  }

  /** Books work that has ended at `nowMs`, and returns when the process may continue. */
  spend(nowMs: number, cpuMs: number): number {
    if (this.millicores >= UNLIMITED) return nowMs
    const shareMs = (this.millicores * PERIOD_MS) / 1000
    if (nowMs >= this.#periodEndMs) {
      this.#periodEndMs += PERIOD_MS * (1 + Math.floor((nowMs - this.#periodEndMs) / PERIOD_MS))
      this.#usedMs = 0
    }
    this.#usedMs += cpuMs
    const periods = Math.floor(this.#usedMs / shareMs)
    this.#usedMs -= periods * shareMs
    this.#periodEndMs += periods * PERIOD_MS
    return Math.max(nowMs, this.#periodEndMs - PERIOD_MS)
  }
}
