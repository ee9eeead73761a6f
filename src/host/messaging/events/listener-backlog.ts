// The events that wait for their listeners, in one order. An event is one entry, however many listeners it has.
//
// Nothing slows the sender of a broadcast down, so each kind of event is a table of the budget. A full one loses its
// older half, and a `gap` takes their place. So a lasting overload causes few gaps, and no loss of other kinds.

import type { Listeners } from '../../base/async/listeners.ts'
import { ITERATION_CALLS_MAX } from '../../base/async/paced-queue.ts'
import { type Budget, COST_BYTES } from '../../base/budget.ts'
import { type NodeLimits, tableBudget } from '../../network/links/limits.ts'

/** One value for several listeners. */
export interface Fanout<T> {
  readonly kind: string
  /** Nothing changes this list. */
  readonly calls: readonly ((value: T) => void)[]
  readonly value: T
  /** The size of its payload, which is not on the heap. */
  readonly sizeBytes: number
  /** What it keeps on the heap beyond the usual, such as its text. */
  readonly moreBytes: number
  /** False for rare events that a `gap` cannot replace. */
  readonly mayDrop: boolean
}

export interface ListenerBacklogParts<T> {
  readonly listeners: Listeners
  readonly limits: NodeLimits
  /** Returns the gap that takes the place of dropped events. */
  readonly onDrop: (kind: string, count: number) => Fanout<T>
}

interface Table {
  readonly budget: Budget
  sizeBytes: number
}

interface Entry<T> {
  readonly fanout: Fanout<T>
  readonly table: Table
  /** The number of listeners that have received it. */
  done: number
  next: Entry<T> | undefined
}

export class ListenerBacklog<T> {
  readonly #parts: ListenerBacklogParts<T>
  readonly #tableByKind = new Map<string, Table>()
  #oldest: Entry<T> | undefined
  #newest: Entry<T> | undefined
  #callsLeft = 0
  /** The paced queue holds the calls of only one iteration. */
  #callsPlanned = 0

  constructor(parts: ListenerBacklogParts<T>) {
    this.#parts = parts
  }

  add(fanout: Fanout<T>): void {
    const table = this.#tableOf(fanout.kind)
    if (fanout.mayDrop && this.#isFull(table)) this.#dropHalf(fanout.kind, table)
    this.#append(this.#enter(fanout))
    this.#plan()
  }

  #isFull({ budget, sizeBytes }: Table): boolean {
    const { waitingBytes, waitingMessages } = this.#parts.limits
    return budget.isFull || budget.entries >= waitingMessages || sizeBytes > waitingBytes
  }

  #dropHalf(kind: string, table: Table): void {
    const count = Math.floor(table.budget.entries / 2)
    let [entry, left] = [this.#oldest, count]
    this.#oldest = this.#newest = undefined
    while (entry !== undefined) {
      const { next } = entry
      // Some listeners have the first event already, and the others still get it.
      if (left > 0 && entry.table === table && entry.done === 0) {
        this.#leave(entry)
        if (--left === 0) this.#append(this.#enter(this.#parts.onDrop(kind, count)))
      } else this.#append(entry)
      entry = next
    }
  }

  #append(entry: Entry<T> | undefined): void {
    if (entry === undefined) return
    entry.next = undefined
    if (this.#newest === undefined) this.#oldest = entry
    else this.#newest.next = entry
    this.#newest = entry
  }

  #enter(fanout: Fanout<T>): Entry<T> | undefined {
    if (fanout.calls.length === 0) return undefined
    const table = this.#tableOf(fanout.kind)
    table.budget.add(COST_BYTES.event + fanout.moreBytes)
    table.sizeBytes += fanout.sizeBytes
    this.#callsLeft += fanout.calls.length
    return { fanout, table, done: 0, next: undefined }
  }

  #leave({ fanout, table, done }: Entry<T>): void {
    table.budget.remove(COST_BYTES.event + fanout.moreBytes)
    table.sizeBytes -= fanout.sizeBytes
    this.#callsLeft -= fanout.calls.length - done
  }

  #tableOf(kind: string): Table {
    let table = this.#tableByKind.get(kind)
    if (table !== undefined) return table
    table = { budget: tableBudget(this.#parts.limits), sizeBytes: 0 }
    this.#tableByKind.set(kind, table)
    return table
  }

  #plan(): void {
    const wanted = Math.min(this.#callsLeft, ITERATION_CALLS_MAX)
    for (; this.#callsPlanned < wanted; this.#callsPlanned++)
      this.#parts.listeners.later(this.#callNext)
  }

  readonly #callNext = (): void => {
    this.#callsPlanned--
    const entry = this.#oldest
    if (entry === undefined) return
    const { calls, value } = entry.fanout
    const call = calls[entry.done++]
    this.#callsLeft--
    if (entry.done === calls.length) {
      this.#leave(entry)
      this.#oldest = entry.next
      if (entry.next === undefined) this.#newest = undefined
    }
    this.#plan()
    call?.(value)
  }
}
