// Delivers events to the application: to callbacks, to async iterators, and to the log.

import type { EventOfKind, NodeEvent, NodeEventKind } from '../../api/event-api.ts'
import type { Logger } from '../../api/node-api.ts'
import { type BindContext, Listeners } from '../../base/async/listeners.ts'
import type { Clock } from '../../base/clock.ts'
import type { Part } from '../../base/part.ts'
import { warnEachMinute } from '../../base/warning-limit.ts'
import type { MemberLog } from '../../members/member-log.ts'
import { type NodeLimits, tableBudget } from '../../network/links/limits.ts'
import type { Faults } from '../../reports/faults/faults.ts'
import { ErrorLog } from '../../reports/log/error-log.ts'
import { EventStream, type EventStreamOptions } from './event-stream.ts'
import { type Fanout, ListenerBacklog } from './listener-backlog.ts'
import { textBytesOf } from './node-events.ts'

export interface HubParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly faults: Faults
  readonly limits: NodeLimits
  readonly unixMs: () => number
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

type Kind = NodeEventKind | 'message' | 'keys'
type Call = (value: unknown) => void

/** The listeners of one kind. */
interface Audience {
  readonly all: Set<Call>
  list: readonly Call[] | undefined
}

const NOBODY: Audience = { all: new Set(), list: [] }
const POINTER_BYTES = 8
const TOO_SLOW =
  'listeners are slower than their events arrive, so the oldest were dropped; make them faster, and listen for gap'

export class Hub implements Part {
  readonly #parts: HubParts
  readonly #faults: Faults
  readonly #memberLog: MemberLog
  readonly #isLogged: boolean
  readonly #listeners: Listeners
  readonly #audienceByKind = new Map<Kind, Audience>()
  readonly #backlog: ListenerBacklog<unknown>
  readonly #streams = new Set<EventStream>()
  readonly #errorLog: ErrorLog
  #closed = false
  #errors = 0
  #dropped = 0

  constructor(parts: HubParts) {
    const { clock, logger, faults, limits, memberLog, isLogged, bindContext } = parts
    this.#parts = parts
    this.#faults = faults
    this.#errorLog = new ErrorLog(clock, logger)
    this.#memberLog = memberLog
    this.#isLogged = isLogged
    const onError = (error: unknown, subject: string) => this.countError(error, subject)
    this.#listeners = new Listeners({ clock, onError, bindContext })
    const onDrop = (kind: string, missed: number) => this.#gapFor(kind, missed)
    this.#backlog = new ListenerBacklog({ listeners: this.#listeners, limits, onDrop })
  }

  /** Calls the listener for each event of a kind. Returns a function that ends this. */
  on<K extends NodeEventKind>(kind: K, listener: (event: EventOfKind<K>) => void): () => void {
    return this.#listen(kind, listener)
  }

  /** Calls the listener for each raw message. Returns a function that ends this. */
  onMessage(listener: (payload: Uint8Array, from: string, member?: string) => void): () => void {
    return this.#listen('message', ({ payload, from, member }: Message) =>
      listener(payload, from, member),
    )
  }

  /**
   * Calls the listener with our encryption keys after a change. Returns a function that ends this.
   * Each listener gets copies, so that it cannot change the keys in use.
   */
  onKeys(listener: (keyring: readonly Uint8Array[]) => void): () => void {
    return this.#listen('keys', (keyring: readonly Uint8Array[]) =>
      listener(keyring.map((key) => key.slice())),
    )
  }

  get hasKeyListeners(): boolean {
    return this.#audienceByKind.has('keys')
  }

  /** The caller knows the type of the values of this kind. */
  #listen<T>(kind: Kind, listener: (value: T) => void): () => void {
    const call = this.#listeners.bind(kind, listener as Call)
    const audience = this.#audienceByKind.get(kind) ?? { all: new Set(), list: undefined }
    this.#audienceByKind.set(kind, audience)
    audience.all.add(call)
    audience.list = undefined
    return () => {
      if (!audience.all.delete(call)) return
      audience.list = undefined
      if (audience.all.size === 0) this.#audienceByKind.delete(kind)
    }
  }

  /** A bounded iterator over the events from now on. */
  events(options: Pick<EventStreamOptions, 'kinds' | 'signal'>): EventStream {
    const stream = new EventStream({
      ...options,
      clock: this.#parts.clock,
      budget: tableBudget(this.#parts.limits),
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
    return this.#streams.size > 0 || this.#audienceByKind.has(kind) || this.#isLogged
  }

  emit(event: NodeEvent): void {
    if (event.kind === 'gap') this.#faults.count('gap', event.topics?.[0] ?? 'events')
    this.#pass(event)
  }

  /** Emits a gap in events, and one in these topics. No loss is known, so they count as no fault. */
  emitPossibleGap(topics: readonly string[]): void {
    const gap = { kind: 'gap', atMs: this.#parts.unixMs(), missed: 0 } as const
    this.#pass(gap)
    if (topics.length > 0) this.#pass({ topics, ...gap })
  }

  #pass(event: NodeEvent): void {
    if (this.#isLogged) this.#memberLog.event(event)
    this.emitUnlogged(event)
  }

  emitUnlogged(event: NodeEvent): void {
    for (const stream of this.#streams) stream.push(event)
    if (!this.#audienceByKind.has(event.kind)) return
    if (event.kind !== 'user') return this.#backlog.add(this.#fanoutOf(event.kind, event))
    this.#backlog.add(this.#fanoutOf('user', event, event.payload.length, textBytesOf(event)))
  }

  /** Makes a call when the listeners have received all events so far. */
  afterListeners(call: () => void): void {
    this.#backlog.add({ ...this.#fanoutOf('owners-change', undefined), calls: [call] })
  }

  /** For a message whose sender gets no receipt. It may be dropped if the listeners are too slow. */
  emitMessage(payload: Uint8Array, from: string, member: string | undefined): void {
    this.#backlog.add(this.#fanoutOf('message', { payload, from, member }, payload.length))
  }

  /** Calls the listeners at once. The sender gets a receipt, so the message must not wait in a table that drops. */
  deliverMessage(payload: Uint8Array, from: string, member: string): void {
    const message: Message = { payload, from, member }
    for (const call of this.#fanoutOf('message', message).calls) call(message)
  }

  emitKeys(keyring: readonly Uint8Array[]): void {
    this.#backlog.add(
      this.#fanoutOf(
        'keys',
        keyring.map((key) => key.slice()),
      ),
    )
  }

  /** Addresses a value to those who listen now. Values share their list until a listener comes or goes. */
  #fanoutOf(kind: Kind, value: unknown, sizeBytes = 0, textBytes = 0): Fanout<unknown> {
    const audience = this.#audienceByKind.get(kind) ?? NOBODY
    const listBytes = audience.list === undefined ? audience.all.size * POINTER_BYTES : 0
    audience.list ??= [...audience.all]
    const mayDrop = kind === 'user' || kind === 'message' || kind.startsWith('member-')
    return {
      kind,
      calls: audience.list,
      value,
      sizeBytes,
      moreBytes: textBytes + listBytes,
      mayDrop,
    }
  }

  /** Only the listeners of `gap` get this one, since loops have buffers of their own. */
  #gapFor(kind: string, missed: number): Fanout<unknown> {
    this.#dropped += missed
    this.#faults.count('reader', `listeners of ${kind}`, missed)
    warnEachMinute(this.#parts, { kind, missed }, TOO_SLOW, kind)
    return this.#fanoutOf('gap', { kind: 'gap', atMs: this.#parts.unixMs(), missed })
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
