// Changes of state as an async iterator. It stores only which keys have changed, and looks their values up
// when they are read. So the memory of a slow reader does not depend on the size of values. Beyond its
// limit or the budget, all stored changes are dropped, and the next read returns a `gap`.

import { Reading, type ReadingOptions } from '../base/async/iterator-end.ts'
import { LatestQueue } from '../base/async/latest-queue.ts'
import { type Budget, COST_BYTES } from '../base/budget.ts'

export const WATCHED_KEYS_MAX = 10_000

/** The reader was too slow. */
interface Gap {
  readonly kind: 'gap'
  readonly missed: number
}

type Result<T> = IteratorResult<T | Gap, undefined>

export interface StateWatchParts<Change, T> extends Pick<ReadingOptions, 'clock'> {
  /** Read first, except for keys that have changed by then. */
  readonly initial: readonly Change[]
  /** Of changes with the same key, only the last one is kept. */
  readonly keyOf: (change: Change) => string
  /** Builds what the reader gets; undefined if there is nothing to report. An error ends the watch, and goes to its reader. */
  readonly read: (change: Change, isInitial: boolean) => T | undefined
  /** A part for this watch alone. */
  readonly budget: Budget
  readonly signal?: AbortSignal | undefined
  /** Called once, when the watch ends. */
  readonly onEnd: () => void
  /** Called for dropped changes. `isNewGap`: none had been dropped since the last read. */
  readonly onDrop: (count: number, isNewGap: boolean) => void
}

/** A watch whose reader gets values of type `T`, which have no kind `gap`. */
export class StateWatch<Change, T> implements AsyncIterableIterator<T | Gap> {
  readonly #parts: Omit<StateWatchParts<Change, T>, 'initial'>
  readonly #reading: Reading<T | Gap>
  readonly #changes = new LatestQueue<Change>()
  /** The next one last. */
  #initial: Change[]
  #missed = 0

  constructor({ initial, ...parts }: StateWatchParts<Change, T>) {
    this.#parts = parts
    this.#initial = initial.toReversed()
    const onEnd = () => {
      // The application may never read the rest.
      parts.budget.close()
      parts.onEnd()
    }
    this.#reading = new Reading({ ...parts, onEnd })
    this.#keepWithinLimits()
  }

  /** Gives a change to a waiting reader, or stores it in place of the key's last one. */
  push(change: Change): void {
    if (this.#reading.ended) return
    if (this.#reading.isAwaited) {
      try {
        const value = this.#parts.read(change, false)
        if (value !== undefined) this.#reading.hand(value)
      } catch (error) {
        this.#reading.fail(error)
      }
      return
    }
    this.#changes.push(this.#parts.keyOf(change), change)
    this.#keepWithinLimits()
  }

  /** Ends the watch. Stored changes can still be read. */
  end(): void {
    this.#reading.end()
  }

  next(): Promise<Result<T>> {
    try {
      const value = this.#takeGap() ?? this.#takeInitial() ?? this.#takeChange()
      this.#count()
      return this.#reading.next(value)
    } catch (error) {
      return this.return().then(() => Promise.reject(error))
    }
  }

  return(): Promise<Result<T>> {
    this.#clear()
    this.#missed = 0
    return this.#reading.return()
  }

  [Symbol.asyncIterator](): this {
    this.#reading.beginLoop()
    return this
  }

  #count(): void {
    const [initial, changes] = [this.#initial.length, this.#changes.size]
    const costBytes = initial * COST_BYTES.initialKey + changes * COST_BYTES.change
    this.#parts.budget.set(initial + changes, costBytes)
  }

  #keepWithinLimits(): void {
    this.#count()
    const { budget, onDrop } = this.#parts
    if (this.#changes.size <= WATCHED_KEYS_MAX && !budget.isFull) return
    const count = budget.entries
    const isNewGap = this.#missed === 0
    this.#missed += count
    this.#clear()
    onDrop(count, isNewGap)
  }

  #clear(): void {
    this.#changes.clear()
    this.#initial = []
    this.#count()
  }

  #takeGap(): Gap | undefined {
    if (this.#missed === 0) return undefined
    const missed = this.#missed
    this.#missed = 0
    return { kind: 'gap', missed }
  }

  #takeInitial(): T | undefined {
    const { keyOf, read } = this.#parts
    for (let one = this.#initial.pop(); one !== undefined; one = this.#initial.pop()) {
      // A key that has changed since then is read with its change.
      const value = this.#changes.has(keyOf(one)) ? undefined : read(one, true)
      if (value !== undefined) return value
    }
    return undefined
  }

  #takeChange(): T | undefined {
    for (let one = this.#changes.shift(); one !== undefined; one = this.#changes.shift()) {
      const value = this.#parts.read(one, false)
      if (value !== undefined) return value
    }
    return undefined
  }
}
