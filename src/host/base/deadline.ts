// The timers behind all waits: an alarm for the earliest of several times, and a heap of waits behind one such alarm.

import { type HeapEntry, TimerHeap } from '../../core/base/timer-heap.ts'
import type { Millis } from '../../core/index.ts'
import type { Alarm, Clock } from './clock.ts'

export const NEVER = Number.POSITIVE_INFINITY

/** Rings at the earliest of the times that it was given. */
export class Deadline {
  readonly #alarm: Alarm
  #atMs = NEVER

  constructor(clock: Clock, ring: (atMs: Millis) => void) {
    this.#alarm = clock.alarm(() => {
      const atMs = this.#atMs
      this.#atMs = NEVER
      ring(atMs)
    })
  }

  by(atMs: Millis): void {
    if (atMs >= this.#atMs) return
    this.#atMs = atMs
    this.#alarm.set(atMs)
  }

  clear(): void {
    if (this.#atMs > -NEVER) this.#atMs = NEVER
    this.#alarm.clear()
  }

  /** It never rings again. */
  stop(): void {
    this.#atMs = -NEVER
    this.#alarm.clear()
  }
}

export interface Expiring extends HeapEntry {
  readonly deadlineMs: Millis
  /** It expires at once, and not after the packets that have arrived, whose handlers may block. */
  readonly isExact?: boolean
  expire(): void
}

const deadlinesByClock = new WeakMap<Clock, Deadlines>()

/** The deadlines of all waits on one clock. */
export class Deadlines {
  readonly #clock: Clock
  readonly #alarm: Deadline
  readonly #heap = new TimerHeap<Expiring>()
  /** Set while a node runs on this clock. The alarm then outlasts its waits, and calls in a row share one timer. */
  isKept = false

  private constructor(clock: Clock) {
    this.#clock = clock
    this.#alarm = new Deadline(clock, (atMs) => this.#ring(Math.max(atMs, clock.now())))
    deadlinesByClock.set(clock, this)
  }

  static of(clock: Clock): Deadlines {
    return deadlinesByClock.get(clock) ?? new Deadlines(clock)
  }

  /** For a node that has ended. A weak map does not shrink when the garbage collector removes its keys. */
  static release(clock: Clock): void {
    const deadlines = deadlinesByClock.get(clock)
    if (deadlines === undefined) return
    deadlines.isKept = false
    if (deadlines.#heap.size > 0) return
    deadlines.#alarm.clear()
    deadlinesByClock.delete(clock)
  }

  add(entry: Expiring): void {
    this.#heap.add(entry, entry.deadlineMs)
    this.#alarm.by(entry.deadlineMs)
  }

  remove(entry: Expiring): void {
    // Without waits, no alarm keeps the process from ending.
    if (this.#heap.remove(entry) && this.#heap.size === 0 && !this.isKept) this.#alarm.clear()
  }

  #ring(nowMs: Millis): void {
    for (;;) {
      const due = this.#heap.takeDue(nowMs)
      if (due === undefined) return this.#alarm.by(this.#heap.nextMs)
      if (due.isExact) due.expire()
      // If this process stood still, what it waits for may have arrived already.
      else this.#clock.soon(() => due.expire())
    }
  }
}
