// The deadlines of all waits on one clock: a binary heap behind one alarm. Each entry stores its own
// place, so adding and removing it allocates nothing.

import type { Millis } from '../../core/index.ts'
import type { Alarm, Clock } from '../base/clock.ts'
import { NEVER } from '../base/deadline.ts'

export interface Expiring {
  readonly deadlineMs: Millis
  /** Its index in the heap, and its rank among equal deadlines. Only `Deadlines` writes these. */
  place: number
  order: number
  expire(): void
}

const deadlinesByClock = new WeakMap<Clock, Deadlines>()

export class Deadlines {
  readonly #clock: Clock
  readonly #alarm: Alarm
  readonly #heap: Expiring[] = []
  #alarmAtMs = NEVER
  #lastOrder = 0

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
    if (deadlines !== undefined && deadlines.#heap.length === 0) deadlinesByClock.delete(clock)
  }

  add(entry: Expiring): void {
    entry.order = ++this.#lastOrder
    entry.place = this.#heap.push(entry) - 1
    this.#sift(entry)
    if (entry.deadlineMs < this.#alarmAtMs) this.#setAlarm()
  }

  remove(entry: Expiring): void {
    const heap = this.#heap
    if (heap[entry.place] !== entry) return
    const last = heap[heap.length - 1] ?? entry
    this.#swap(entry, last)
    heap.pop()
    if (last !== entry) this.#sift(last)
    // Without waits, no alarm keeps the process from ending.
    if (heap.length === 0) this.#setAlarm()
  }

  #setAlarm(): void {
    this.#alarmAtMs = this.#heap[0]?.deadlineMs ?? NEVER
    if (this.#alarmAtMs === NEVER) this.#alarm.clear()
    else this.#alarm.set(this.#alarmAtMs)
  }

  #ring(): void {
    const nowMs = Math.max(this.#clock.now(), this.#alarmAtMs)
    for (;;) {
      const due = this.#heap[0]
      if (due === undefined || due.deadlineMs > nowMs) return this.#setAlarm()
      this.remove(due)
      // If this process stood still, what it waits for may have arrived already.
      this.#clock.soon(() => due.expire())
    }
  }

  /** Moves an entry up or down to its place. */
  #sift(entry: Expiring): void {
    const heap = this.#heap
    while (entry.place > 0) {
      const parent = heap[(entry.place - 1) >> 1] ?? entry
      if (!isEarlier(entry, parent)) break
      this.#swap(entry, parent)
    }
    while (2 * entry.place + 1 < heap.length) {
      const left = heap[2 * entry.place + 1] ?? entry
      const right = heap[2 * entry.place + 2] ?? left
      const child = isEarlier(right, left) ? right : left
      if (!isEarlier(child, entry)) break
      this.#swap(entry, child)
    }
  }

  #swap(one: Expiring, other: Expiring): void {
    const { place } = one
    one.place = other.place
    other.place = place
    this.#heap[one.place] = one
    this.#heap[place] = other
  }
}

function isEarlier(one: Expiring, other: Expiring): boolean {
  return one.deadlineMs === other.deadlineMs
    ? one.order < other.order
    : one.deadlineMs < other.deadlineMs
}
