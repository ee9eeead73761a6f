// A wait for other members, for a node that has just started or that takes over rows.
//
// The time passes in steps, and a blocked event loop uses up only one. Applications often block while
// they load code, and a single deadline would then pass before this node has read the waiting answers.

import type { Millis } from '../../core/index.ts'
import type { Alarm, Clock } from '../base/clock.ts'

export class SteppedWait {
  readonly #clock: Clock
  readonly #stepMs: Millis
  readonly #alarm: Alarm
  #usedMs: Millis = 0
  #totalMs: Millis = 0

  /** `onStep` is called after each step, also after the last. */
  constructor(clock: Clock, stepMs: Millis, onStep?: () => void) {
    this.#clock = clock
    this.#stepMs = stepMs
    this.#alarm = clock.alarm(() => {
      this.#usedMs = Math.min(this.#usedMs + stepMs, this.#totalMs)
      this.#planStep()
      onStep?.()
    })
  }

  get isRunning(): boolean {
    return this.#usedMs < this.#totalMs
  }

  /** The time of the steps that have ended. */
  get usedMs(): Millis {
    return this.#usedMs
  }

  /** Begins anew, also while it runs. */
  begin(totalMs: Millis): void {
    this.#usedMs = 0
    this.#totalMs = totalMs
    this.#planStep()
  }

  stop(): void {
    this.#totalMs = 0
    this.#alarm.clear()
  }

  #planStep(): void {
    const ms = Math.min(this.#stepMs, this.#totalMs - this.#usedMs)
    if (ms > 0) this.#alarm.set(this.#clock.now() + ms)
    else this.#alarm.clear()
  }
}
