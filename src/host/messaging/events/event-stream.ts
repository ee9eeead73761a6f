// Events as an async iterator, with a limited buffer for slow readers. When it or the budget is full, the oldest
// events are dropped, and the next read returns a `gap` with their number.

import type { NodeEvent, NodeEventKind } from '../../api/event-api.ts'
import { Reading, type ReadingOptions } from '../../base/async/iterator-end.ts'
import { type Budget, COST_BYTES } from '../../base/budget.ts'

export const EVENTS_MAX = 1024
/** The text of a payload is on the heap, with up to two bytes for each of these. */
const PAYLOAD_BYTES_MAX = 64 * 1_048_576

export interface EventStreamOptions extends Pick<ReadingOptions, 'clock'> {
  /** Kinds to deliver; all but `owners-change` if left out. A `gap` in events is always delivered. */
  readonly kinds?: readonly NodeEventKind[] | undefined
  /** A part for this stream alone. */
  readonly budget: Budget
  /** Aborting ends the stream. */
  readonly signal?: AbortSignal | undefined
  /** Called once, when the stream ends. */
  readonly onEnd: (stream: EventStream) => void
  /** Called for each event that was dropped. */
  readonly onDrop: () => void
}

type Result = IteratorResult<NodeEvent, undefined>

export class EventStream implements AsyncIterableIterator<NodeEvent> {
  readonly #options: EventStreamOptions
  readonly #kinds: ReadonlySet<NodeEventKind> | undefined
  readonly #reading: Reading<NodeEvent>
  /** Each keeps its size, since a listener may transfer the payload to a thread. */
  #events: { readonly event: NodeEvent; readonly bytes: number }[] = []
  #bytes = 0
  #missed = 0
  #missedAtMs = 0

  constructor(options: EventStreamOptions) {
    this.#options = options
    this.#kinds = options.kinds && new Set(options.kinds)
    const onEnd = () => {
      // The application may never read the rest.
      options.budget.close()
      options.onEnd(this)
    }
    this.#reading = new Reading({ ...options, onEnd })
  }

  /** Gives an event to a waiting reader, or stores it. */
  push(event: NodeEvent): void {
    const isWanted = this.#kinds?.has(event.kind) ?? event.kind !== 'owners-change'
    const isGapInEvents = event.kind === 'gap' && event.topics === undefined
    if (this.#reading.ended || !(isWanted || isGapInEvents)) return
    if (this.#reading.hand(event)) return
    const bytes = event.kind === 'user' ? event.payload.length : 0
    this.#events.push({ event, bytes })
    this.#bytes += bytes
    const { budget } = this.#options
    budget.add(COST_BYTES.unread)
    while (this.#events.length > EVENTS_MAX || this.#bytes > PAYLOAD_BYTES_MAX || budget.isFull)
      this.#dropOldest()
  }

  /** Ends the stream. Stored events can still be read. */
  end(): void {
    this.#reading.end()
  }

  next(): Promise<Result> {
    return this.#reading.next(this.#takeGap() ?? this.#takeOldest())
  }

  return(): Promise<Result> {
    this.#events = []
    this.#missed = 0
    return this.#reading.return()
  }

  [Symbol.asyncIterator](): this {
    this.#reading.beginLoop()
    return this
  }

  #takeOldest(): NodeEvent | undefined {
    const oldest = this.#events.shift()
    if (oldest === undefined) return undefined
    this.#bytes -= oldest.bytes
    this.#options.budget.remove(COST_BYTES.unread)
    return oldest.event
  }

  #dropOldest(): void {
    const oldest = this.#takeOldest()
    this.#missed++
    this.#missedAtMs = oldest?.atMs ?? this.#missedAtMs
    this.#options.onDrop()
  }

  #takeGap(): NodeEvent | undefined {
    if (this.#missed === 0) return undefined
    const gap: NodeEvent = { kind: 'gap', atMs: this.#missedAtMs, missed: this.#missed }
    this.#missed = 0
    return gap
  }
}
