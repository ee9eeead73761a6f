// The time that healthy members need to send their lists. It passes in steps of one round trip, and each
// step takes an event loop iteration. So a slow network or a busy publisher does not cut it short.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline } from '../../base/deadline.ts'

/** A connection, its greeting and the lists take about half as many round trips. */
const STEPS = 8
const STEP_MS_MIN = 5
const STEP_MS_MAX = 50

export interface ListWaitParts {
  readonly clock: Clock
  /** The measured round trips to other members. */
  readonly roundTripsMs: () => readonly Millis[]
  readonly onEnd: () => void
}

export class ListWait {
  readonly #parts: ListWaitParts
  readonly #deadline: Deadline
  #stepsLeft = 0
  #startMs: Millis = 0
  #roundTripMs: Millis | undefined

  constructor(parts: ListWaitParts) {
    this.#parts = parts
    this.#deadline = new Deadline(parts.clock, () => {
      if (--this.#stepsLeft > 0) this.#planStep()
      else parts.onEnd()
    })
  }

  get isRunning(): boolean {
    return this.#stepsLeft > 0
  }

  /** A member was asked for its list. */
  start(): void {
    if (!this.isRunning) {
      const sorted = this.#parts.roundTripsMs().toSorted((a, b) => a - b)
      this.#roundTripMs = sorted[(sorted.length - 1) >> 1]
      this.#startMs = this.#parts.clock.now()
    }
    this.#stepsLeft = STEPS
    this.#planStep()
  }

  /** A list has arrived, so others may follow. A node that has just started learns the round trip from it. */
  extend(): void {
    if (!this.isRunning) return
    this.#roundTripMs ??= (this.#parts.clock.now() - this.#startMs) / (STEPS / 2)
    this.start()
  }

  close(): void {
    this.#deadline.stop()
  }

  #planStep(): void {
    const stepMs = Math.min(Math.max(this.#roundTripMs ?? STEP_MS_MAX, STEP_MS_MIN), STEP_MS_MAX)
    this.#deadline.by(this.#parts.clock.now() + stepMs)
  }
}
