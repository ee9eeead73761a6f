// Timers that are set and cleared by a key, and taken when due. The host keeps one alarm for the earliest.

import { assert } from './assert.ts'
import { type HeapEntry, TimerHeap } from './timer-heap.ts'

interface Row<T> extends HeapEntry {
  readonly key: string
  readonly timer: T
}

/** A due timer and when it should have been taken. */
export interface Due<T> {
  readonly at: number
  readonly timer: T
}

export class Timers<T> {
  readonly #heap = new TimerHeap<Row<T>>()
  readonly #rowByKey = new Map<string, Row<T>>()

  /** Milliseconds of the earliest timer; Infinity if none is set. */
  get next(): number {
    return this.#heap.nextMs
  }

  /** How many timers are set. */
  get size(): number {
    return this.#rowByKey.size
  }

  has(key: string): boolean {
    return this.#rowByKey.has(key)
  }

  /** When the timer of `key` is due; undefined if there is none. */
  dueAt(key: string): number | undefined {
    const row = this.#rowByKey.get(key)
    return row && this.#heap.timeOf(row)
  }

  /** Sets or moves the timer of `key`. */
  set(key: string, at: number, timer: T): void {
    assert(!Number.isNaN(at), 'a timer has a time')
    this.clear(key)
    const row: Row<T> = { key, timer, heapIndex: 0 }
    this.#rowByKey.set(key, row)
    this.#heap.add(row, at)
  }

  clear(key: string): void {
    const row = this.#rowByKey.get(key)
    if (row === undefined) return
    this.#heap.remove(row)
    this.#rowByKey.delete(key)
  }

  /** Takes the earliest timer that is due at `now`, if any. */
  take(now: number): Due<T> | undefined {
    const at = this.#heap.nextMs
    const row = this.#heap.takeDue(now)
    if (row === undefined) return undefined
    this.#rowByKey.delete(row.key)
    return { at, timer: row.timer }
  }

  /** Takes all timers that are due at `now`, the earliest first. */
  takeAll(now: number): readonly T[] {
    const timers: T[] = []
    for (let due = this.take(now); due !== undefined; due = this.take(now)) timers.push(due.timer)
    return timers
  }

  /** Moves every timer whose key begins with `prefix` by `byMs`. */
  postpone(prefix: string, byMs: number): void {
    for (const row of [...this.#rowByKey.values()]) {
      if (row.key.startsWith(prefix)) this.set(row.key, this.#heap.timeOf(row) + byMs, row.timer)
    }
  }
}
