// Counts the time in which a running cluster may still find this node, if it is a seed that has just
// started. seed-search.ts is the other side.
//
// The time passes in steps, and a blocked event loop uses up only one. Applications often block while
// they start, and a single deadline would then pass before this node has read the waiting joins.

import type { Alarm, Clock } from '../base/clock.ts'

const STEPS = 8
const STEP_MS = 250

export class SeedWait {
  readonly #clock: Clock
  readonly #alarm: Alarm
  #stepsLeft: number | undefined

  constructor(clock: Clock) {
    this.#clock = clock
    this.#alarm = clock.alarm(() => this.#count((this.#stepsLeft ?? 0) - 1))
  }

  get isRunning(): boolean {
    return (this.#stepsLeft ?? 0) > 0
  }

  /** Only the first call counts. */
  begin(): void {
    if (this.#stepsLeft === undefined) this.#count(STEPS)
  }

  stop(): void {
    this.#stepsLeft = 0
    this.#alarm.clear()
  }

  #count(stepsLeft: number): void {
    this.#stepsLeft = stepsLeft
    if (stepsLeft > 0) this.#alarm.set(this.#clock.now() + STEP_MS)
  }
}
