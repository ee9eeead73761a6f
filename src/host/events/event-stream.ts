// Events as an async iterator, with a limited buffer for slow readers. When it is full, the oldest
// events are dropped, and the next read returns a `gap` with their number.

import type { NodeEvent, NodeEventKind } from '../api/node-api.ts'
import { DONE, Reading, type ReadingOptions } from '../async/iterator-end.ts'

export const EVENTS_MAX = 1024

export interface EventStreamOptions extends Pick<ReadingOptions, 'clock'> {
  /** Kinds to deliver; all but `owners-change` if left out. A `gap` in events is always delivered. */
  readonly kinds?: readonly NodeEventKind[] | undefined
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
  #events: NodeEvent[] = []
  #missed = 0
  #missedAtMs = 0

  constructor(options: EventStreamOptions) {
    this.#options = options
    this.#kinds = options.kinds && new Set(options.kinds)
    this.#reading = new Reading({ ...options, onEnd: () => options.onEnd(this) })
  }

  /** Gives an event to a waiting reader, or stores it. */
  push(event: NodeEvent): void {
    const isWanted = this.#kinds?.has(event.kind) ?? event.kind !== 'owners-change'
    const isGapInEvents = event.kind === 'gap' && event.topics === undefined
    if (this.#reading.ended || !(isWanted || isGapInEvents)) return
    if (this.#reading.hand(event)) return
    this.#events.push(event)
    if (this.#events.length > EVENTS_MAX) this.#dropOldest()
  }

  /** Ends the stream. Stored events can still be read. */
  end(): void {
    this.#reading.end()
  }

  next(): Promise<Result> {
    return this.#reading.next(this.#takeGap() ?? this.#events.shift())
  }

  return(): Promise<Result> {
    this.end()
    this.#events = []
    this.#missed = 0
    return Promise.resolve(DONE)
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  #dropOldest(): void {
    const oldest = this.#events.shift()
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
