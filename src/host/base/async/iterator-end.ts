// The reader's side of the async iterators for events, topic messages and state changes. Each iterator has its own
// buffer. `Reading` keeps the `next()` calls that wait for a value, and ends them when the iterator ends.
//
// Example: a `for await` loop waits for messages, and three arrive at once. `hand` gives the first to the loop. It returns
// false for the other two, so the iterator buffers them, and later passes each to `next`. With an empty buffer it
// calls `next(undefined)`. The loop then waits for another message, or until `end` or the abort signal ends it.
//
// A loop over buffered values runs in microtasks, so 1000 values that take 1 ms each would block the event loop for a
// second. With a clock, `next` waits for the next iteration after 50 ms, or later in a busy process (slice.ts).

import type { Clock } from '../clock.ts'
import { onAbort } from './on-abort.ts'
import { OpenListeners } from './open-listeners.ts'
import { SLICE_MS, Slice } from './slice.ts'

/** The result of reading a stream that has ended. */
export const DONE = { done: true, value: undefined } as const

export interface ReadingOptions {
  /** With a clock, a slow loop over many stored values gives the event loop back. */
  readonly clock?: Clock | undefined
  /** Aborting ends the stream. */
  readonly signal?: AbortSignal | undefined
  /** Called once, when the stream ends. */
  readonly onEnd: () => void
}

export class Reading<T> {
  readonly #options: ReadingOptions
  readonly #readers: ((result: IteratorResult<T, undefined> | Promise<never>) => void)[] = []
  #ended = false
  readonly #slice = new Slice()
  /** Until when stored values may be read in this iteration of the event loop. */
  #untilMs: number | undefined
  #ignoreSignal = () => {}
  #open: OpenListeners | undefined
  #endWork: (() => void) | undefined

  constructor(options: ReadingOptions) {
    this.#options = options
    const { signal } = options
    if (signal?.aborted) this.end()
    else if (signal !== undefined) this.#ignoreSignal = onAbort(signal, () => this.end())
  }

  get ended(): boolean {
    return this.#ended
  }

  /** Whether a reader waits. */
  get isAwaited(): boolean {
    return this.#readers.length > 0
  }

  /** Gives a value to the reader that has waited longest; false if none waits. */
  hand(value: T): boolean {
    const reader = this.#readers.shift()
    if (reader === undefined) return false
    this.#endWork ??= this.#open?.begin()
    reader({ done: false, value })
    return true
  }

  /** Rejects the reader that has waited longest, and ends the stream. */
  fail(error: unknown): void {
    this.#readers.shift()?.(Promise.reject(error))
    this.end()
  }

  /** Answers a reader with a stored value, or lets it wait. */
  next(kept: T | undefined): Promise<IteratorResult<T, undefined>> {
    if (kept !== undefined) {
      this.#endWork ??= this.#open?.begin()
      return this.#pace({ done: false, value: kept })
    }
    this.#rest()
    if (this.#ended) return Promise.resolve(DONE)
    return new Promise((resolve) => this.#readers.push(resolve))
  }

  /** A loop reads from now on. Unlike a single call of `next`, it always comes back, so `leave()` waits for it. */
  beginLoop(): void {
    const { clock } = this.#options
    this.#open = clock && OpenListeners.of(clock)
  }

  /** The reader wants no further values. */
  return(): Promise<typeof DONE> {
    this.#rest()
    this.end()
    return Promise.resolve(DONE)
  }

  #rest(): void {
    this.#endWork?.()
    this.#endWork = undefined
  }

  readonly #endIteration = () => {
    this.#untilMs = undefined
  }

  #pace<R>(result: R): Promise<R> {
    const { clock } = this.#options
    if (clock === undefined || this.#ended) return Promise.resolve(result)
    if (clock.now() < this.#sliceEnd(clock)) return Promise.resolve(result)
    this.#slice.end(clock.now(), true)
    return new Promise((resolve) =>
      clock.soon(() => {
        this.#sliceEnd(clock)
        resolve(result)
      }),
    )
  }

  /** Begins a slice unless one runs. Streams are not counted, so each gets only the extra time that is left. */
  #sliceEnd(clock: Clock): number {
    if (this.#untilMs !== undefined) return this.#untilMs
    const nowMs = clock.now()
    this.#untilMs = nowMs + Math.max(SLICE_MS, this.#slice.begin(nowMs, Number.POSITIVE_INFINITY))
    clock.soon(this.#endIteration)
    return this.#untilMs
  }

  /** Ends the stream, also for readers that wait. */
  end(): void {
    if (this.#ended) return
    this.#ended = true
    this.#ignoreSignal()
    for (const reader of this.#readers.splice(0)) reader(DONE)
    this.#options.onEnd()
  }
}
