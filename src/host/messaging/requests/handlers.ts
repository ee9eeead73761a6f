// The handlers of a node, and their runs. An answer travels only in the session that brought its
// request. A request that arrives after its deadline is refused, so its caller knows that it did not run.
// Under overload, so is one that can no longer end in time (load-shedder.ts).

import { HearsayError, type Millis } from '../../../core/index.ts'
import type { TypedMessage } from '../../api/messages-api.ts'
import type { Payload } from '../../api/state-api.ts'
import { type BindContext, isThenable } from '../../base/async/listeners.ts'
import { TurnMeter } from '../../base/async/turn-meter.ts'
import { inMicrotask } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import { failureOf } from '../../base/failure.ts'
import { payloadBytes } from '../../base/payload.ts'
import { OWN_PREFIX } from '../../base/reserved-names.ts'
import { reasonOf } from '../../network/links/errors.ts'
import type { Links } from '../../network/links/links.ts'
import { UNAWAITED, UNAWAITED_URGENT } from '../../network/links/outgoing.ts'
import type { Activity } from '../../reports/activity/activity.ts'
import {
  type Envelope,
  encodeEnvelope,
  hasDeadline,
  KIND,
  NO_ANSWER,
} from '../messages/envelope.ts'
import type { Failure } from '../messages/failure.ts'
import type { ReceivedMessage } from '../messages/message.ts'
import type { ReturnPath, Sender } from '../messages/sender.ts'
import type { MessageWarnings } from '../messages/warnings.ts'
import type { Format } from '../schemas/format.ts'
import { type Arrival, LoadShedder } from './load-shedder.ts'
import { RunSignal } from './run-signal.ts'
import { isUrgent } from './urgent.ts'

/** A handler does not start this shortly before the deadline: the way there and back takes time too. */
export const MARGIN_MS = 5
/** The time that a refusal gets to reach its caller before the deadline, beside the round trip. */
const REFUSAL_MS = 50

export interface HandlersParts {
  readonly activity: Activity
  readonly clock: Clock
  readonly sender: Sender
  readonly links: Links
  readonly warnings: MessageWarnings
  readonly bindContext?: BindContext | undefined
}

export interface Handler {
  readonly answer: (message: TypedMessage<unknown>) => unknown
  readonly format?: Format | undefined
  readonly encode: (answer: unknown) => Uint8Array
  readonly onError: (error: unknown, subject: string) => void
  /** A full queue takes its answers too. */
  readonly isControl?: boolean | undefined
  readonly inTurn?: boolean | undefined
  readonly leaseMs?: Millis | undefined
}

/** A request of another member. */
export interface Asked {
  readonly name: string
  readonly number: number
  /** The member whose session has brought it. If that one relays it, the message names another. */
  readonly from: string
  message: ReceivedMessage
  readonly back: ReturnPath
  readonly run: RunSignal
  readonly isTimed: boolean
  /** When it arrived, and how long it had been on its way. */
  readonly atMs: Millis
  readonly waitedMs: Millis
  readonly timeoutMs: Millis
  /** Set when its handler begins, unless it has no deadline. */
  arrival: Arrival | undefined
  /** Called when its handler has ended. */
  onEnd: ((hasThrown: boolean) => void) | undefined
}

interface Registered {
  readonly name: string
  readonly serve: (request: Asked) => boolean
  readonly isUrgent: boolean
  readonly inTurn: boolean
  readonly leaseMs: Millis | undefined
  readonly shedder: LoadShedder
  runs: number
  ends: number
}

const NEEDS_KEY =
  'its handler has the option inTurn, and this request has no key; send it with request({ key })'
const NOWHERE: ReturnPath = { send: () => {} }

export class Handlers {
  /** The number of handlers at work. */
  working = 0
  readonly #parts: HandlersParts
  readonly #onChange: (name: string) => void
  readonly #registeredByName = new Map<string, Registered>()
  /** The asynchronous runs of each session, by the numbers of their requests. */
  readonly #runsByMember = new Map<string, Map<number, RunSignal>>()
  /** Counts the handlers at work that began since the last `countPresent`. */
  #group = { working: 0 }

  constructor(parts: HandlersParts, onChange: (name: string) => void) {
    this.#parts = parts
    this.#onChange = onChange
  }

  has(name: string): boolean {
    return this.#registeredByName.has(name)
  }

  runsInTurn(name: string): boolean {
    return this.#registeredByName.get(name)?.inTurn === true
  }

  /** The handlers share the leases of their keys, so the longest given time counts. */
  get leaseMs(): Millis | undefined {
    const given = [...this.#registeredByName.values()].flatMap(({ leaseMs }) => leaseMs ?? [])
    return given.length === 0 ? undefined : Math.max(...given)
  }

  names(): readonly string[] {
    return [...this.#registeredByName.keys()]
  }

  get urgentWorking(): number {
    const urgent = [...this.#registeredByName.values()].filter((one) => one.isUrgent)
    return urgent.reduce((sum, { runs }) => sum + runs, 0)
  }

  /** Returns a function that ends the handler. */
  register(name: string, handler: Handler): () => void {
    const run = (request: Asked): boolean => this.#answer(handler, request, registered)
    const serve = this.#parts.bindContext?.(run) ?? run
    const inTurn = handler.inTurn === true
    const shedder = new LoadShedder()
    const registered = {
      name,
      serve,
      inTurn,
      leaseMs: handler.leaseMs,
      isUrgent: isUrgent(name),
      shedder,
      runs: 0,
      ends: 0,
    }
    this.#registeredByName.set(name, registered)
    this.#onChange(name)
    return () => {
      if (this.#registeredByName.get(name) !== registered) return
      this.#registeredByName.delete(name)
      this.#onChange(name)
    }
  }

  /** Undefined if its deadline has passed. */
  receive(
    { kind, name, number, sendTime, timeoutMs }: Required<Envelope>,
    message: ReceivedMessage,
  ): Asked | undefined {
    const { clock, links, sender } = this.#parts
    const { from } = message
    const atMs = clock.now()
    const isTimed = hasDeadline(kind)
    const isRemote = isTimed && from !== sender.selfName
    const waitedMs = isRemote ? links.sessionWith(from).clock.note(sendTime, atMs) : 0
    if (this.#isExpired(name, waitedMs, timeoutMs)) return undefined
    // The delay is an estimate, so it does not shorten the run. The caller cancels on time.
    const run = new RunSignal(clock, isTimed ? atMs + timeoutMs : undefined)
    const back = number === NO_ANSWER ? NOWHERE : sender.returnPath(from)
    return {
      // Maps find the very string of their key without comparing its characters.
      name: this.#registeredByName.get(name)?.name ?? name,
      number,
      from,
      message,
      run,
      back,
      isTimed,
      atMs,
      waitedMs,
      timeoutMs,
      arrival: undefined,
      onEnd: undefined,
    }
  }

  #isExpired(name: string, waitedMs: Millis, timeoutMs: Millis): boolean {
    const isExpired = waitedMs > timeoutMs - Math.min(MARGIN_MS, timeoutMs / 10)
    if (isExpired) this.#parts.activity.countRefusal(name)
    return isExpired
  }

  /** False if the handler does not run. A keyed request may have waited here. */
  begin(request: Asked, hasWaited = false): boolean {
    const { name, from, isTimed, run, timeoutMs } = request
    const { clock } = this.#parts
    const registered = this.#registeredByName.get(name)
    if (registered === undefined) return false
    if (registered.inTurn && run.ownership === undefined) {
      this.fail(request, { message: NEEDS_KEY })
      return false
    }
    if (!isTimed) return registered.serve(request)
    const atMs = hasWaited ? clock.now() : request.atMs
    const waitedMs = request.waitedMs + atMs - request.atMs
    if (this.#isExpired(name, waitedMs, timeoutMs)) return false
    const leftMs = timeoutMs - waitedMs - this.#roundTripMs(from) - MARGIN_MS
    const { ends, runs, shedder } = registered
    request.arrival = { atMs, timeoutMs, leftMs, waitedMs, runs: runs + 1, ends }
    if (!shedder.refuses(request.arrival)) return registered.serve(request)
    this.refuse(request, waitedMs)
    return false
  }

  /** Until when a refusal still reaches the caller in time. That shortens no request by more than a quarter. */
  lastWordMs({ atMs, from, timeoutMs, waitedMs }: Asked): Millis {
    const wayMs = Math.min(timeoutMs / 4, REFUSAL_MS + this.#roundTripMs(from))
    return atMs - waitedMs + timeoutMs - wayMs
  }

  #roundTripMs(member: string): Millis {
    const { links, sender } = this.#parts
    return member === sender.selfName ? 0 : links.paths.lateness.roundTrips.usualMs(member)
  }

  /** Refuses a request as overloaded. */
  refuse({ name, number, from, back, atMs }: Asked, waitedMs: Millis): void {
    const { activity, clock, links, sender, warnings } = this.#parts
    activity.countRefusal(name)
    warnings.warn('overload', { handler: name })
    const message = `the handler of ${name} is overloaded, and did not run, since it could not end in time; try again later`
    const payload = payloadBytes({ message, refusedAfterMs: waitedMs } satisfies Failure)
    const send = () =>
      back.send(encodeEnvelope({ kind: KIND.overloaded, number, payload }), UNAWAITED, 'control')
    // A caller in this process that retries at once must not keep the event loop from the runs.
    if (from === sender.selfName) return clock.soon(send)
    links.sessionWith(from).clock.denyDrift(atMs)
    send()
  }

  /** Aborts the signal of a request that has no handler at work, if its caller cancels it or its session ends. */
  follow({ from, number, run }: Asked): void {
    this.#runsOf(from).set(number, run)
  }

  unfollow({ from, number }: Asked): void {
    this.#runsByMember.get(from)?.delete(number)
  }

  cancel(from: string, number: number): void {
    const text = `${from} no longer waits for this answer; stop the work`
    this.#runsByMember.get(from)?.get(number)?.abort(new HearsayError('HEARSAY_TIMEOUT', text))
  }

  sessionEnded(member: string, error: Error): void {
    const runs = this.#runsByMember.get(member)
    this.#runsByMember.delete(member)
    for (const run of runs?.values() ?? []) run.abort(error)
  }

  /** Returns a count of the handlers that are at work now, which falls as they end. */
  countPresent(): { readonly working: number } {
    const group = this.#group
    this.#group = { working: 0 }
    return group
  }

  #runsOf(member: string): Map<number, RunSignal> {
    const runs = this.#runsByMember.get(member) ?? new Map()
    this.#runsByMember.set(member, runs)
    return runs
  }

  /** False if the request is invalid. */
  #answer(handler: Handler, request: Asked, registered: Registered): boolean {
    const { answer, format, encode, isControl, onError } = handler
    const { name, number, back, run } = request
    const { isUrgent } = registered
    const end = name.startsWith(OWN_PREFIX) ? undefined : this.#parts.activity.handlers.begin(name)
    const message = format?.decode(request.message) ?? request.message
    if (typeof message === 'string') {
      end?.(true)
      this.fail(request, { message, invalid: true })
      return false
    }
    const group = this.#group
    let hasFailed = false
    let endCall: (() => void) | undefined
    let runs: Map<number, RunSignal> | undefined
    const fail = (error: unknown) => {
      hasFailed = true
      if (!run.hasCaused(error)) onError(error, `request ${name}`)
      this.fail(request, failureOf(error))
    }
    const finish = (outcome: unknown, hasThrown = false) => {
      try {
        if (hasThrown) throw outcome
        const reject = (error: unknown) => isUnsendable(error) && fail(error)
        if (back !== NOWHERE)
          back.send(
            encodeEnvelope({ kind: KIND.answer, number, payload: encode(outcome) }),
            { isUnawaited: true, isUrgent, resolve: UNAWAITED.resolve, reject },
            isControl ? 'control' : 'session',
          )
      } catch (error) {
        fail(error)
      }
      run.end()
      runs?.delete(number)
      endCall?.()
      end?.(hasFailed)
      group.working--
      this.working--
      registered.runs--
      this.#noteEnd(request, registered)
      if (request.onEnd) inMicrotask(() => request.onEnd?.(hasThrown))
    }
    group.working++
    this.working++
    registered.runs++
    let result: unknown
    try {
      result = answer(message.withRun(run))
    } catch (error) {
      finish(error, true)
      return true
    }
    if (isThenable(result)) {
      runs = this.#runsOf(request.from).set(number, run)
      endCall = TurnMeter.of(this.#parts.clock).beginCall()
      Promise.resolve(result).then(finish, (error) => finish(error, true))
    } else if (isUrgent) finish(result)
    // Other answers follow what their handler has left to a microtask, such as the marks of its writes.
    else inMicrotask(() => finish(result))
    return true
  }

  #noteEnd({ arrival, run }: Asked, registered: Registered): void {
    registered.ends++
    if (arrival === undefined) return
    const nowMs = this.#parts.clock.now()
    // A run that its caller cancels early says nothing about the queue.
    if (run.isAborted && nowMs - arrival.atMs <= arrival.leftMs) return
    registered.shedder.ended(arrival, nowMs, registered.ends)
  }

  fail({ name, number, back }: Asked, failure: Failure): void {
    const send = (kind: Envelope['kind'], content: Payload) =>
      back.send(
        encodeEnvelope({ kind, number, payload: payloadBytes(content) }),
        isUrgent(name) ? UNAWAITED_URGENT : UNAWAITED,
        'control',
      )
    const { code, invalid, refusedAfterMs } = failure
    const isPlain = code === undefined && !invalid && refusedAfterMs === undefined
    if (isPlain) return send(KIND.failure, failure.message)
    send(KIND.error, failure)
  }
}

/** Whether an answer is too large, or has no room beside others. After any other error, its session has ended. */
function isUnsendable(error: unknown): boolean {
  return reasonOf(error) === 'HEARSAY_TOO_LARGE' || reasonOf(error) === 'HEARSAY_QUEUE_FULL'
}
