// A subscription as an async iterator. When its buffer is full, the oldest messages are dropped.

import type { SubscribeOptions, TypedMessage } from '../../api/messages-api.ts'
import { checkNumber, checkWaiting } from '../../base/arguments.ts'
import { Reading } from '../../base/async/iterator-end.ts'
import { type Budget, COST_BYTES } from '../../base/budget.ts'
import type { Clock } from '../../base/clock.ts'
import { checkNames } from '../../base/option-names.ts'
import type { Content } from '../../base/payload.ts'
import { type MessageLimits, tableBudget } from '../../network/links/limits.ts'
import { keptBytes } from '../messages/envelope.ts'
import { DecodedMessage, RawMessage } from '../messages/message.ts'

export interface MessageStreamParts {
  readonly clock: Clock
  readonly limits: MessageLimits
  /** Called for the first dropped message since a read, and at the next read if more followed. */
  readonly onDrop: () => void
  readonly onEachDrop: () => void
  readonly unread: UnreadMessages
}

type Result = IteratorResult<TypedMessage<unknown>, undefined>

/** A linked list, because `shift` copies a long array. */
interface Entry {
  readonly message: TypedMessage<unknown>
  readonly sizeBytes: number
  readonly costBytes: number
  next: Entry | undefined
}

/** Counts a message once, although the buffers of all loops of its topic hold it. */
export class UnreadMessages {
  readonly #budget: Budget
  readonly #loopsByMessage = new Map<TypedMessage<unknown>, number>()

  constructor(limits: MessageLimits) {
    this.#budget = tableBudget(limits)
  }

  add(message: TypedMessage<unknown>): void {
    const loops = this.#loopsByMessage.get(message) ?? 0
    this.#loopsByMessage.set(message, loops + 1)
    if (loops === 0) this.#budget.add(COST_BYTES.message)
  }

  remove(message: TypedMessage<unknown>): void {
    const loops = this.#loopsByMessage.get(message) ?? 0
    if (loops > 1) return void this.#loopsByMessage.set(message, loops - 1)
    this.#loopsByMessage.delete(message)
    this.#budget.remove(COST_BYTES.message)
  }
}

export class MessageStream implements AsyncIterableIterator<TypedMessage<unknown>> {
  readonly #parts: MessageStreamParts
  readonly #reading: Reading<TypedMessage<unknown>>
  readonly #signal: AbortSignal | undefined
  readonly #countMax: number
  readonly #budget: Budget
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
    // One read from a socket can bring thousands of messages before even a fast loop can run.
    const { signal, bufferSize = parts.limits.waitingMessages } = options
    checkNumber('bufferSize', bufferSize, {
      fits: (size) => Number.isInteger(size) && size >= 1,
      expected: '1 or more messages',
    })
    this.#parts = parts
    this.#signal = signal
    this.#countMax = bufferSize
    this.#budget = tableBudget(parts.limits)
    const onEnd = () => {
      if (signal?.aborted) this.#clear()
      this.#onEnd()
    }
    this.#reading = new Reading({ clock: parts.clock, signal, onEnd })
  }

  readonly push = (message: TypedMessage<unknown>): void => {
    if (this.#reading.ended || this.#reading.hand(message)) return
    const content = RawMessage.contentOf(message)
    const sizeBytes = typeof content === 'string' ? content.length : keptBytes(content)
    while (this.#count > 0 && !this.#hasRoom(sizeBytes)) {
      this.#take()
      this.#parts.onEachDrop()
      if (this.#drops++ === 0) this.#parts.onDrop()
    }
    const entry = { message, sizeBytes, costBytes: costOf(message, content), next: undefined }
    if (this.#newest === undefined) this.#oldest = entry
    else this.#newest.next = entry
    this.#newest = entry
    this.#count++
    this.#bytes += sizeBytes
    this.#budget.add(entry.costBytes)
    this.#parts.unread.add(message)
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
    this.#clear()
    return this.#reading.return()
  }

  [Symbol.asyncIterator](): this {
    this.#reading.beginLoop()
    return this
  }

  #clear(): void {
    while (this.#count > 0) this.#take()
  }

  #hasRoom(sizeBytes: number): boolean {
    if (this.#budget.isFull) return false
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
    this.#budget.remove(entry.costBytes)
    this.#parts.unread.remove(entry.message)
    return entry.message
  }
}

/** Headers, texts and decoded values are on the heap, where objects take about twice as much as their text. */
function costOf(message: TypedMessage<unknown>, content: Content): number {
  const { headers } = message
  const value = message instanceof DecodedMessage ? message.value : undefined
  const isObject = typeof value === 'object' && !(value instanceof Uint8Array)
  let bytes = typeof value === 'string' ? value.length : isObject ? 2 * content.length : 0
  if (typeof content === 'string') bytes += 2 * content.length
  for (const name in headers) bytes += name.length + (headers[name]?.length ?? 0)
  return COST_BYTES.unread + bytes
}
