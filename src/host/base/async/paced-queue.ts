// Runs calls of the application in order, and gives the event loop back during a long burst. Otherwise
// the node would answer no ping meanwhile, and count as failed.
// Each batch is a callback of its own. Promises settle between callbacks, so the time of async
// listeners counts too.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../clock.ts'
import { Slice } from './slice.ts'
import { TurnMeter } from './turn-meter.ts'

export const BATCH_CALLS = 64
const BATCHES_MAX = 256
export const ITERATION_CALLS_MAX = BATCH_CALLS * BATCHES_MAX
/** Batches that end within this time of their iteration are quick. */
const QUICK_MS = 5

export interface PaceListener {
  /** `isFollowed`: the batches so far were quick, and another one follows in this iteration. */
  readonly onBatchEnd?: (isFollowed: boolean) => void
  readonly onIterationEnd?: () => void
}

/** The number of queues with waiting calls, by the clock of their node. */
const busyByClock = new WeakMap<Clock, number>()

export class PacedQueue {
  readonly #clock: Clock
  readonly #listener: PaceListener
  readonly #slice: Slice
  #added: (() => void)[] = []
  /** Older calls, the next one last. */
  #due: (() => void)[] = []
  #batchesLeft = 0
  #startMs: Millis = 0
  #untilMs: Millis | undefined
  #isPaused = false

  constructor(clock: Clock, listener: PaceListener = {}) {
    this.#clock = clock
    this.#slice = new Slice(TurnMeter.of(clock))
    this.#listener = listener
  }

  get size(): number {
    return this.#due.length + this.#added.length
  }

  /** Makes the call in the next iteration, or in a later one if earlier calls take long. */
  add(call: () => void): void {
    this.#added.push(call)
    this.#begin()
  }

  /** Makes no further call until `resume`. */
  pause(): void {
    this.#isPaused = true
  }

  /** `onIterationEnd` follows, also if no call waits. */
  resume(): void {
    this.#isPaused = false
    this.add(() => {})
  }

  #begin(): void {
    if (this.#isPaused) return
    if (this.#batchesLeft === 0) this.#countBusy(1)
    if (this.#untilMs === undefined) this.#plan()
  }

  #plan(): void {
    const batches = Math.min(Math.ceil(this.size / BATCH_CALLS), BATCHES_MAX)
    for (; this.#batchesLeft < batches; this.#batchesLeft++) this.#clock.soon(this.#runBatch)
  }

  readonly #runBatch = (): void => {
    const clock = this.#clock
    if (this.#untilMs === undefined) {
      this.#due = this.#added.reverse().concat(this.#due)
      this.#added = []
      const nowMs = clock.now()
      this.#startMs = nowMs
      const sliceMs = this.#slice.begin(nowMs, this.#countBusy(0))
      this.#untilMs = sliceMs > 0 ? nowMs + sliceMs : Number.NEGATIVE_INFINITY
    }
    for (let left = Math.min(this.#due.length, BATCH_CALLS); left > 0; left--) {
      if (this.#isPaused || clock.now() > this.#untilMs) break
      this.#due.pop()?.()
    }
    this.#batchesLeft--
    this.#listener.onBatchEnd?.(this.#batchesLeft > 0 && clock.now() < this.#startMs + QUICK_MS)
    if (this.#batchesLeft > 0) return
    this.#untilMs = undefined
    this.#slice.end(clock.now(), this.#due.length > 0 && !this.#isPaused)
    if (this.size === 0 || this.#isPaused) this.#countBusy(-1)
    else this.#plan()
    this.#listener.onIterationEnd?.()
  }

  #countBusy(change: number): number {
    const count = (busyByClock.get(this.#clock) ?? 0) + change
    if (count === 0) busyByClock.delete(this.#clock)
    else busyByClock.set(this.#clock, count)
    return count
  }
}
