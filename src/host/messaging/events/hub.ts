// Delivers events to the application: to callbacks, to async iterators, and to the log.

import type { EventOfKind, NodeEvent, NodeEventKind } from '../../api/event-api.ts'
import type { Logger } from '../../api/node-api.ts'
import { type BindContext, Listeners } from '../../base/async/listeners.ts'
import type { Clock } from '../../base/clock.ts'
import type { Part } from '../../base/part.ts'
import type { MemberLog } from '../../members/member-log.ts'
import type { Faults } from '../../reports/faults/faults.ts'
import { ErrorLog } from '../../reports/log/error-log.ts'
import { EventStream, type EventStreamOptions } from './event-stream.ts'

export interface HubParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly faults: Faults
  readonly memberLog: MemberLog
  /** Changes of members are logged, so their events are created even without listeners. */
  readonly isLogged: boolean
  readonly bindContext?: BindContext | undefined
}

interface Message {
  readonly payload: Uint8Array
  /** An address. */
  readonly from: string
  readonly member: string | undefined
}

export class Hub implements Part {
  readonly #clock: Clock
  readonly #faults: Faults
  readonly #memberLog: MemberLog
  readonly #isLogged: boolean
  readonly #listeners: Listeners
  readonly #callsByKind = new Map<NodeEventKind, Set<(event: NodeEvent) => void>>()
  readonly #messageCalls = new Set<(message: Message) => void>()
  readonly #keyCalls = new Set<(keyring: readonly Uint8Array[]) => void>()
  readonly #streams = new Set<EventStream>()
  readonly #errorLog: ErrorLog
  #closed = false
  #errors = 0
  #dropped = 0

  constructor({ clock, logger, faults, memberLog, isLogged, bindContext }: HubParts) {
    this.#clock = clock
    this.#faults = faults
    this.#errorLog = new ErrorLog(clock, logger)
    this.#memberLog = memberLog
    this.#isLogged = isLogged
    const onError = (error: unknown, subject: string) => this.countError(error, subject)
    this.#listeners = new Listeners({ clock, onError, bindContext })
  }

  /** Calls the listener for each event of a kind. Returns a function that ends this. */
  on<K extends NodeEventKind>(kind: K, listener: (event: EventOfKind<K>) => void): () => void {
    const bound = this.#listeners.bind(kind, listener)
    const call = (event: NodeEvent) => {
      if (isKind(event, kind)) bound(event)
    }
    const calls = this.#callsByKind.get(kind) ?? new Set()
    this.#callsByKind.set(kind, calls.add(call))
    return () => void calls.delete(call)
  }

  /** Calls the listener for each raw message. Returns a function that ends this. */
  onMessage(listener: (payload: Uint8Array, from: string, member?: string) => void): () => void {
    const call = ({ payload, from, member }: Message) => listener(payload, from, member)
    const bound = this.#listeners.bind('message', call)
    this.#messageCalls.add(bound)
    return () => void this.#messageCalls.delete(bound)
  }

  /**
   * Calls the listener with our encryption keys after a change. Returns a function that ends this.
   */
  onKeys(listener: (keyring: readonly Uint8Array[]) => void): () => void {
    const bound = this.#listeners.bind('keys', listener)
    this.#keyCalls.add(bound)
    return () => void this.#keyCalls.delete(bound)
  }

  get hasKeyListeners(): boolean {
    return this.#keyCalls.size > 0
  }

  /** A bounded iterator over the events from now on. */
  events(options: Pick<EventStreamOptions, 'kinds' | 'signal'>): EventStream {
    const stream = new EventStream({
      ...options,
      clock: this.#clock,
      onEnd: (ended) => this.#streams.delete(ended),
      onDrop: () => {
        this.#dropped++
        this.#faults.count('reader', 'events')
      },
    })
    if (this.#closed) stream.end()
    else if (!options.signal?.aborted) this.#streams.add(stream)
    return stream
  }

  /** Whether an event of this kind has a receiver; otherwise it need not be created. */
  wants(kind: NodeEventKind): boolean {
    const calls = this.#callsByKind.get(kind)
    return this.#streams.size > 0 || (calls !== undefined && calls.size > 0) || this.#isLogged
  }

  emit(event: NodeEvent): void {
    if (this.#isLogged) this.#memberLog.event(event)
    if (event.kind === 'gap') this.#faults.count('gap', event.topics?.[0] ?? 'events')
    for (const stream of this.#streams) stream.push(event)
    const calls = this.#callsByKind.get(event.kind) ?? []
    for (const bound of calls) this.#listeners.later(() => bound(event))
  }

  emitMessage(payload: Uint8Array, from: string, member: string | undefined): void {
    const message = { payload, from, member }
    for (const bound of this.#messageCalls) this.#listeners.later(() => bound(message))
  }

  /** Each listener gets copies, so that it cannot change the keys in use. */
  emitKeys(keyring: readonly Uint8Array[]): void {
    for (const bound of this.#keyCalls) {
      const copies = keyring.map((key) => key.slice())
      this.#listeners.later(() => bound(copies))
    }
  }

  /** Ends all iterators; callbacks already due are still made. */
  close(): void {
    this.#closed = true
    this.#errorLog.close()
    for (const stream of this.#streams) stream.end()
  }

  counters(): Readonly<Record<string, number>> {
    return { listener_errors_total: this.#errors, events_dropped_total: this.#dropped }
  }

  /** Counts and logs the error of a listener. */
  countError(err: unknown, listener: string): void {
    this.#faults.count('listener', listener)
    this.logError(err, listener)
  }

  /** The same for a caller that counts the fault itself. */
  logError(err: unknown, listener: string): void {
    this.#errors++
    this.#errorLog.write(err, listener)
  }
}

function isKind<K extends NodeEventKind>(event: NodeEvent, kind: K): event is EventOfKind<K> {
  return event.kind === kind
}
