// Changes of state as an async iterator. Only the last change of each key is stored, so a slow
// reader needs limited memory. Beyond the limit, all stored changes are dropped, and the next read
// returns a `gap`.

import { DONE, Reading, type ReadingOptions } from '../base/async/iterator-end.ts'
import { LatestQueue } from '../base/async/latest-queue.ts'

export const WATCHED_KEYS_MAX = 10_000

/** The reader was too slow. */
interface Gap {
  readonly kind: 'gap'
  readonly missed: number
}

type Result<T> = IteratorResult<T | Gap, undefined>

export interface StateWatchParts<T> extends Pick<ReadingOptions, 'clock'> {
  /** Read first, except for keys that have changed by then. */
  readonly initial: readonly T[]
  /** Of changes with the same key, only the last one is kept. */
  readonly keyOf: (change: T) => string
  readonly signal?: AbortSignal | undefined
  /** Called once, when the watch ends. */
  readonly onEnd: () => void
  /** Called for dropped changes. `isNewGap`: none had been dropped since the last read. */
  readonly onDrop: (count: number, isNewGap: boolean) => void
}

/** A watch over changes of type `T`, which have no kind `gap`. */
export class StateWatch<T> implements AsyncIterableIterator<T | Gap> {
  readonly #parts: Omit<StateWatchParts<T>, 'initial'>
  readonly #reading: Reading<T | Gap>
  readonly #changes = new LatestQueue<T>()
  #initial: readonly T[]
  #initialAt = 0
  #missed = 0

  constructor({ initial, ...parts }: StateWatchParts<T>) {
    this.#parts = parts
    this.#initial = initial
    this.#reading = new Reading(parts)
  }

  /** Gives a change to a waiting reader, or stores it in place of the key's last one. */
  push(change: T): void {
    if (this.#reading.ended) return
    if (this.#reading.hand(change)) return
    this.#changes.push(this.#parts.keyOf(change), change)
    if (this.#changes.size > WATCHED_KEYS_MAX) this.#dropAll()
  }

  /** Ends the watch. Stored changes can still be read. */
  end(): void {
    this.#reading.end()
  }

  next(): Promise<Result<T>> {
    return this.#reading.next(this.#takeGap() ?? this.#takeInitial() ?? this.#changes.shift())
  }

  return(): Promise<Result<T>> {
    this.end()
    this.#initial = []
    this.#changes.clear()
    this.#missed = 0
    return Promise.resolve(DONE)
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  #dropAll(): void {
    const count = this.#changes.size + this.#initial.length - this.#initialAt
    const isNewGap = this.#missed === 0
    this.#missed += count
    this.#changes.clear()
    this.#initial = []
    this.#initialAt = 0
    this.#parts.onDrop(count, isNewGap)
  }

  #takeGap(): Gap | undefined {
    if (this.#missed === 0) return undefined
    const missed = this.#missed
    this.#missed = 0
    return { kind: 'gap', missed }
  }

  #takeInitial(): T | undefined {
    while (this.#initialAt < this.#initial.length) {
      const change = this.#initial[this.#initialAt++]
      // A key that has changed since then is read with its change.
      if (change !== undefined && !this.#changes.has(this.#parts.keyOf(change))) return change
    }
    this.#initial = []
    this.#initialAt = 0
    return undefined
  }
}
