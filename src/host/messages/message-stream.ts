// A subscription as an async iterator. When its buffer is full, the oldest messages are dropped.

import type { SubscribeOptions, TypedMessage } from '../api/messages-api.ts'
import { DONE, Reading } from '../async/iterator-end.ts'
import { checkNumber, checkWaiting } from '../base/arguments.ts'
import type { Clock } from '../base/clock.ts'
import { checkNames } from '../base/option-names.ts'
import { lacksHeap, type MessageLimits } from '../links/limits.ts'

export interface MessageStreamParts {
  readonly clock: Clock
  readonly limits: MessageLimits
  readonly onDrop: () => void
}

type Result = IteratorResult<TypedMessage<unknown>, undefined>

/** A linked list, because `shift` copies a long array. */
interface Entry {
  readonly message: TypedMessage<unknown>
  readonly sizeBytes: number
  next: Entry | undefined
}

export class MessageStream implements AsyncIterableIterator<TypedMessage<unknown>> {
  readonly #parts: MessageStreamParts
  readonly #reading: Reading<TypedMessage<unknown>>
  readonly #signal: AbortSignal | undefined
  readonly #countMax: number
  #oldest: Entry | undefined
  #newest: Entry | undefined
  #count = 0
  #bytes = 0
  /** Messages that were dropped since the last read. A stalled reader gets one report, and one when it reads on. */
  #drops = 0
  #onEnd = () => {}

  constructor(options: SubscribeOptions, parts: MessageStreamParts) {
    checkNames('subscribe', options)
    checkWaiting(options)
    // One read from a socket can bring thousands of messages before even a fast loop gets its turn.
    const { signal, bufferSize = parts.limits.waitingMessages } = options
    checkNumber('bufferSize', bufferSize, {
      fits: (size) => Number.isInteger(size) && size >= 1,
      expected: '1 or more messages',
    })
    this.#parts = parts
    this.#signal = signal
    this.#countMax = bufferSize
    this.#reading = new Reading({ clock: parts.clock, signal, onEnd: () => this.#onEnd() })
  }

  readonly push = (message: TypedMessage<unknown>): void => {
    if (this.#reading.ended || this.#reading.hand(message)) return
    // The payload keeps the memory of its whole envelope, with the headers.
    const sizeBytes = message.payload.buffer.byteLength
    while (this.#count > 0 && !this.#hasRoom(sizeBytes)) {
      this.#take()
      if (this.#drops++ === 0) this.#parts.onDrop()
    }
    const entry = { message, sizeBytes, next: undefined }
    if (this.#newest === undefined) this.#oldest = entry
    else this.#newest.next = entry
    this.#newest = entry
    this.#count++
    this.#bytes += sizeBytes
  }

  /** Calls the function when the stream ends, or now if it has ended. */
  onEnd(call: () => void): void {
    if (this.#reading.ended) call()
    else this.#onEnd = call
  }

  /** Ends the stream. Stored messages can still be read. */
  end(): void {
    this.#reading.end()
  }

  next(): Promise<Result> {
    if (this.#drops > 1) this.#parts.onDrop()
    this.#drops = 0
    return this.#signal?.aborted ? this.return() : this.#reading.next(this.#take())
  }

  return(): Promise<Result> {
    this.end()
    this.#oldest = undefined
    this.#newest = undefined
    return Promise.resolve(DONE)
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  #hasRoom(sizeBytes: number): boolean {
    if (lacksHeap(this.#parts.limits, this.#count)) return false
    return (
      this.#count < this.#countMax && this.#bytes + sizeBytes <= this.#parts.limits.waitingBytes
    )
  }

  #take(): TypedMessage<unknown> | undefined {
    const entry = this.#oldest
    if (entry === undefined) return undefined
    this.#oldest = entry.next
    if (entry.next === undefined) this.#newest = undefined
    this.#count--
    this.#bytes -= entry.sizeBytes
    return entry.message
  }
}
