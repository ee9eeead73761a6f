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
/** Batches within this time form a group. A member that awaits their answers would stand still during a longer one. */
const GROUP_MS = 1
/** Reading the clock costs more than a cheap call. After a whole batch of those, it is read only before every eighth. */
const CHEAP_BATCH_MS = 0.25
const CHEAP_CALLS = 8

export interface PaceListener {
  /** `isFollowed`: another batch of its group follows in this iteration. */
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
  #groupEndMs: Millis = 0
  #untilMs: Millis | undefined
  #isPaused = false
  #callsPerLook = 1

  constructor(clock: Clock, listener: PaceListener = {}) {
    this.#clock = clock
    this.#slice = new Slice(TurnMeter.of(clock))
    this.#listener = listener
  }

  get size(): number {
    return this.#due.length + this.#added.length
  }

  /** Makes the call in the next iteration, or in a later one if earlier calls take long. */
  add(call: () => void, times = 1): void {
    for (let left = times; left > 0; left--) this.#added.push(call)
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
      this.#groupEndMs = nowMs + GROUP_MS
      const sliceMs = this.#slice.begin(nowMs, this.#countBusy(0))
      this.#untilMs = sliceMs > 0 ? nowMs + sliceMs : Number.NEGATIVE_INFINITY
    }
    const endMs = this.#makeCalls(this.#untilMs)
    this.#batchesLeft--
    this.#listener.onBatchEnd?.(this.#batchesLeft > 0 && this.#groupGoesOn(endMs))
    if (this.#batchesLeft > 0) return
    this.#untilMs = undefined
    this.#slice.end(clock.now(), this.#due.length > 0 && !this.#isPaused)
    if (this.size === 0 || this.#isPaused) this.#countBusy(-1)
    else this.#plan()
    this.#listener.onIterationEnd?.()
  }

  /** Makes a batch of the calls that are due, and returns the last time that it read from the clock. */
  #makeCalls(untilMs: Millis): Millis {
    const [clock, due, startMs] = [this.#clock, this.#due, this.#clock.now()]
    let [calls, nowMs] = [0, startMs]
    while (calls < BATCH_CALLS && due.length > 0 && !this.#isPaused && nowMs <= untilMs) {
      due.pop()?.()
      if (++calls % this.#callsPerLook === 0 || due.length === 0) nowMs = clock.now()
    }
    const isCheap = calls === BATCH_CALLS && due.length > 0 && nowMs < startMs + CHEAP_BATCH_MS
    this.#callsPerLook = isCheap ? CHEAP_CALLS : 1
    return nowMs
  }

  #groupGoesOn(nowMs: Millis): boolean {
    if (nowMs < this.#groupEndMs) return true
    this.#groupEndMs = nowMs + GROUP_MS
    return false
  }

  #countBusy(change: number): number {
    const count = (busyByClock.get(this.#clock) ?? 0) + change
    if (count === 0) busyByClock.delete(this.#clock)
    else busyByClock.set(this.#clock, count)
    return count
  }
}
