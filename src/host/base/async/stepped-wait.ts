// A wait for other members, for a node that has just started, takes over rows, or publishes for the first time.
//
// Applications often block while they load code, and a single deadline would then pass before this node
// has read the waiting answers. So the time passes in steps, and each of the few longest steps counts only
// as much as the longest of the others. A load then uses up one step. On a steadily busy event loop all
// steps are alike, so after a few turns the whole time counts.

import type { Millis } from '../../../core/index.ts'
import type { Alarm, Clock } from '../clock.ts'

const BLOCKS_MAX = 3

export interface SteppedWaitOptions {
  readonly stepMs: Millis
  /** How many blocks of the event loop may be loads. */
  readonly blocksMax?: number
  /** Called after each step, also after the last. */
  readonly onStep?: () => void
}

export class SteppedWait {
  readonly #clock: Clock
  #stepMs: Millis
  readonly #alarm: Alarm
  #blocksMax: number
  /** The longest steps of this wait, the longest first. */
  #longestMs: Millis[] = []
  /** The sum of the other steps. */
  #othersMs: Millis = 0
  /** The longest of the other steps, also of earlier waits. */
  #ordinaryMs: Millis = 0
  #step = { plannedMs: 0, dueMs: 0 }
  #usedMs: Millis = 0
  #totalMs: Millis = 0

  constructor(clock: Clock, { stepMs, blocksMax = BLOCKS_MAX, onStep }: SteppedWaitOptions) {
    this.#clock = clock
    this.#stepMs = stepMs
    this.#blocksMax = blocksMax
    this.#alarm = clock.alarm(() => {
      this.#countStep()
      this.#planStep()
      onStep?.()
    })
  }

  get isRunning(): boolean {
    return this.#usedMs < this.#totalMs
  }

  /** The time that the ended steps count for. */
  get usedMs(): Millis {
    return this.#usedMs
  }

  /** Begins anew, also while it runs. */
  begin(totalMs: Millis, stepMs = this.#stepMs): void {
    this.#stepMs = stepMs
    this.#longestMs = []
    this.#othersMs = 0
    this.#usedMs = 0
    this.#totalMs = totalMs
    this.#planStep()
  }

  /** Takes at most one further block for a load. */
  hurry(): void {
    const blocks = this.#longestMs.filter((ms) => ms > 2 * this.#stepMs).length
    this.#blocksMax = Math.min(this.#blocksMax, blocks + 1)
  }

  stop(): void {
    this.#totalMs = 0
    this.#alarm.clear()
  }

  #countStep(): void {
    const { plannedMs, dueMs } = this.#step
    this.#longestMs.push(plannedMs + Math.max(0, this.#clock.now() - dueMs))
    for (const ms of this.#longestMs.sort((a, b) => b - a).splice(this.#blocksMax)) {
      this.#othersMs += ms
      this.#ordinaryMs = Math.max(this.#ordinaryMs, ms)
    }
    const blockMs = Math.max(this.#ordinaryMs, this.#stepMs)
    const blocksMs = this.#longestMs.reduce((sum, ms) => sum + Math.min(ms, blockMs), 0)
    this.#usedMs = Math.min(this.#othersMs + blocksMs, this.#totalMs)
  }

  #planStep(): void {
    const plannedMs = Math.min(this.#stepMs, this.#totalMs - this.#usedMs)
    this.#step = { plannedMs, dueMs: this.#clock.now() + plannedMs }
    if (plannedMs > 0) this.#alarm.set(this.#step.dueMs)
    else this.#alarm.clear()
  }
}
