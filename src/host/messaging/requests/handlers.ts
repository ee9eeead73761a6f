// The handlers of a node, and their runs. An answer travels only in the session that brought its
// request. A request that arrives after its deadline is refused, so its caller knows that it did not run.
// Under overload, so is one that can no longer end in time (load-shedder.ts).

import { HearsayError } from '../../../core/index.ts'
import type { TypedMessage } from '../../api/messages-api.ts'
import type { Payload } from '../../api/state-api.ts'
import { type BindContext, isThenable } from '../../base/async/listeners.ts'
import { TurnMeter } from '../../base/async/turn-meter.ts'
import type { Clock } from '../../base/clock.ts'
import { failureOf } from '../../base/failure.ts'
import { payloadBytes } from '../../base/payload.ts'
import { OWN_PREFIX } from '../../base/reserved-names.ts'
import { reasonOf } from '../../network/links/errors.ts'
import type { Links } from '../../network/links/links.ts'
import { UNAWAITED, UNAWAITED_URGENT } from '../../network/links/outgoing.ts'
import type { Verdict } from '../../network/links/verdict.ts'
import type { Activity } from '../../reports/activity/activity.ts'
import { type Envelope, encodeEnvelope, KIND, NO_ANSWER } from '../messages/envelope.ts'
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
}

/** A request of another member. */
interface Asked {
  readonly name: string
  readonly number: number
  readonly message: ReceivedMessage
  readonly back: ReturnPath
  readonly run: RunSignal
  /** Undefined without a deadline. */
  readonly arrival: Arrival | undefined
}

interface Registered {
  readonly serve: (request: Asked) => void
  readonly shedder: LoadShedder
  runs: number
  ends: number
}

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

  names(): readonly string[] {
    return [...this.#registeredByName.keys()]
  }

  get urgentWorking(): number {
    const urgent = [...this.#registeredByName].filter(([name]) => isUrgent(name))
    return urgent.reduce((sum, [, { runs }]) => sum + runs, 0)
  }

  /** Returns a function that ends the handler. */
  register(name: string, handler: Handler): () => void {
    const run = (request: Asked) => void this.#answer(handler, request, registered)
    const serve = this.#parts.bindContext?.(run) ?? run
    const registered: Registered = { serve, shedder: new LoadShedder(), runs: 0, ends: 0 }
    this.#registeredByName.set(name, registered)
    this.#onChange(name)
    return () => {
      if (this.#registeredByName.get(name) !== registered) return
      this.#registeredByName.delete(name)
      this.#onChange(name)
    }
  }

  serve(
    { kind, name, number, sendTime, timeoutMs }: Required<Envelope>,
    message: ReceivedMessage,
  ): Verdict {
    const registered = this.#registeredByName.get(name)
    if (registered === undefined) return false
    const { clock, links, sender } = this.#parts
    const { from } = message
    const nowMs = clock.now()
    const isTimed = kind === KIND.timedRequest
    const isRemote = isTimed && from !== sender.selfName
    const waitedMs = isRemote ? links.sessionWith(from).clock.note(sendTime, nowMs) : 0
    if (waitedMs > timeoutMs - Math.min(MARGIN_MS, timeoutMs / 10)) {
      this.#parts.activity.countRefusal(name)
      return 'expired'
    }
    const wayMs = isRemote ? links.paths.lateness.roundTrips.usualMs(from) : 0
    const leftMs = timeoutMs - waitedMs - wayMs - MARGIN_MS
    const runs = registered.runs + 1
    const { ends } = registered
    const arrival = isTimed ? { atMs: nowMs, timeoutMs, leftMs, waitedMs, runs, ends } : undefined
    // The delay is an estimate, so it does not shorten the run. The caller cancels on time.
    const run = new RunSignal(clock, isTimed ? nowMs + timeoutMs : undefined)
    const back = number === NO_ANSWER ? NOWHERE : sender.returnPath(from)
    const request = { name, number, message, run, back, arrival }
    if (arrival && registered.shedder.refuses(arrival)) this.#refuse(request, arrival)
    else registered.serve(request)
    return true
  }

  #refuse({ name, number, message: { from }, back }: Asked, { atMs, waitedMs }: Arrival): void {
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

  async #answer(handler: Handler, request: Asked, registered: Registered): Promise<void> {
    const { answer, format, encode, isControl, onError } = handler
    const { name, number, back, run } = request
    const end = name.startsWith(OWN_PREFIX) ? undefined : this.#parts.activity.handlers.begin(name)
    const message = format?.decode(request.message) ?? request.message
    if (typeof message === 'string') {
      end?.(true)
      return this.#fail(request, { message, invalid: true })
    }
    let hasFailed = false
    const fail = (error: unknown) => {
      hasFailed = true
      if (!run.hasCaused(error)) onError(error, `request ${name}`)
      this.#fail(request, failureOf(error))
    }
    const group = this.#group
    group.working++
    this.working++
    registered.runs++
    let endCall: (() => void) | undefined
    let runs: Map<number, RunSignal> | undefined
    try {
      const result = answer(message.withSignalOf(run))
      if (isThenable(result)) runs = this.#runsOf(message.from).set(number, run)
      if (runs !== undefined) endCall = TurnMeter.of(this.#parts.clock).beginCall()
      const payload = encode(await result)
      const reject = (error: unknown) => isUnsendable(error) && fail(error)
      back.send(
        encodeEnvelope({ kind: KIND.answer, number, payload }),
        { isUnawaited: true, isUrgent: isUrgent(name), resolve: UNAWAITED.resolve, reject },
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
  }

  #noteEnd({ arrival, run }: Asked, registered: Registered): void {
    registered.ends++
    if (arrival === undefined) return
    const nowMs = this.#parts.clock.now()
    // A run that its caller cancels early says nothing about the queue.
    if (run.isAborted && nowMs - arrival.atMs <= arrival.leftMs) return
    registered.shedder.ended(arrival, nowMs, registered.ends)
  }

  #fail({ name, number, back }: Asked, failure: Failure): void {
    const send = (kind: Envelope['kind'], content: Payload) =>
      back.send(
        encodeEnvelope({ kind, number, payload: payloadBytes(content) }),
        isUrgent(name) ? UNAWAITED_URGENT : UNAWAITED,
        'control',
      )
    if (failure.code === undefined && !failure.invalid) return send(KIND.failure, failure.message)
    send(KIND.error, failure)
  }
}

/** Whether an answer is too large, or has no room beside others. After any other error, its session has ended. */
function isUnsendable(error: unknown): boolean {
  return reasonOf(error) === 'HEARSAY_TOO_LARGE' || reasonOf(error) === 'HEARSAY_QUEUE_FULL'
}
