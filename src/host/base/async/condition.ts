// Lets callers wait for a condition, for a limited time. They continue in the order of their calls.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../clock.ts'

export class Condition {
  readonly #clock: Clock
  readonly #isMet: () => boolean
  readonly #waiters = new Set<() => void>()

  constructor(clock: Clock, isMet: () => boolean) {
    this.#clock = clock
    this.#isMet = isMet
  }

  /** Resolves when the condition is met, or at this time. Undefined if there is nothing to wait for. */
  until(atMs: Millis): Promise<void> | undefined {
    if (this.#isMet() || this.#clock.now() >= atMs) return undefined
    return new Promise((resolve) => {
      const end = () => {
        alarm.clear()
        this.#waiters.delete(end)
        resolve()
      }
      const alarm = this.#clock.alarm(end)
      alarm.set(atMs)
      this.#waiters.add(end)
    })
  }

  /** Call this after each change that may have met the condition. */
  check(): void {
    if (this.#waiters.size === 0 || !this.#isMet()) return
    for (const end of this.#waiters) end()
  }
}
