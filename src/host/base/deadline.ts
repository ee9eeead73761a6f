// An alarm that rings at the earliest of the times that it was given.

import type { Millis } from '../../core/index.ts'
import type { Alarm, Clock } from './clock.ts'

export const NEVER = Number.POSITIVE_INFINITY

export class Deadline {
  readonly #alarm: Alarm
  #atMs = NEVER

  constructor(clock: Clock, ring: () => void) {
    this.#alarm = clock.alarm(() => {
      this.#atMs = NEVER
      ring()
    })
  }

  by(atMs: Millis): void {
    if (atMs >= this.#atMs) return
    this.#atMs = atMs
    this.#alarm.set(atMs)
  }

  /** It never rings again. */
  stop(): void {
    this.#atMs = -NEVER
    this.#alarm.clear()
  }
}
