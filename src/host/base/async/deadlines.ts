// The deadlines of all waits on one clock, behind one alarm.

import { type HeapEntry, TimerHeap } from '../../../core/base/timer-heap.ts'
import type { Millis } from '../../../core/index.ts'
import type { Alarm, Clock } from '../clock.ts'
import { NEVER } from '../deadline.ts'

export interface Expiring extends HeapEntry {
  readonly deadlineMs: Millis
  expire(): void
}

const deadlinesByClock = new WeakMap<Clock, Deadlines>()

export class Deadlines {
  readonly #clock: Clock
  readonly #alarm: Alarm
  readonly #heap = new TimerHeap<Expiring>()
  #alarmAtMs = NEVER

  private constructor(clock: Clock) {
    this.#clock = clock
    this.#alarm = clock.alarm(() => this.#ring())
    deadlinesByClock.set(clock, this)
  }

  static of(clock: Clock): Deadlines {
    return deadlinesByClock.get(clock) ?? new Deadlines(clock)
  }

  /** For a node that has ended. A weak map does not shrink when the garbage collector removes its keys. */
  static release(clock: Clock): void {
    const deadlines = deadlinesByClock.get(clock)
    if (deadlines !== undefined && deadlines.#heap.size === 0) deadlinesByClock.delete(clock)
  }

  add(entry: Expiring): void {
    this.#heap.add(entry, entry.deadlineMs)
    if (entry.deadlineMs < this.#alarmAtMs) this.#setAlarm()
  }

  remove(entry: Expiring): void {
    // Without waits, no alarm keeps the process from ending.
    if (this.#heap.remove(entry) && this.#heap.size === 0) this.#setAlarm()
  }

  #setAlarm(): void {
    this.#alarmAtMs = this.#heap.nextMs
    if (this.#alarmAtMs === NEVER) this.#alarm.clear()
    else this.#alarm.set(this.#alarmAtMs)
  }

  #ring(): void {
    const nowMs = Math.max(this.#clock.now(), this.#alarmAtMs)
    for (;;) {
      const due = this.#heap.takeDue(nowMs)
      if (due === undefined) return this.#setAlarm()
      // If this process stood still, what it waits for may have arrived already.
      this.#clock.soon(() => due.expire())
    }
  }
}
