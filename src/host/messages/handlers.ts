// The handlers of a node, and their runs. An answer travels only in the session that brought its
// request. A request that arrives after its deadline is refused, so its caller knows that it did not run.

import { HearsayError } from '../../core/index.ts'
import type { Activity } from '../activity/activity.ts'
import type { TypedMessage } from '../api/messages-api.ts'
import type { Payload } from '../api/state-api.ts'
import { type BindContext, isThenable } from '../async/listeners.ts'
import type { Clock } from '../base/clock.ts'
import { payloadBytes } from '../base/payload.ts'
import { reasonOf } from '../links/errors.ts'
import type { Links } from '../links/links.ts'
import { UNAWAITED, UNAWAITED_URGENT } from '../links/outgoing.ts'
import type { Verdict } from '../links/verdict.ts'
import { OWN_PREFIX } from './checks.ts'
import { type Envelope, encodeEnvelope, KIND, NO_ANSWER } from './envelope.ts'
import { type Failure, failureOf } from './failure.ts'
import type { Format } from './format.ts'
import type { ReceivedMessage } from './message.ts'
import { RunSignal } from './run-signal.ts'
import type { ReturnPath, Sender } from './sender.ts'
import { isUrgent } from './urgent.ts'
import type { MessageWarnings } from './warnings.ts'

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
}

const NOWHERE: ReturnPath = { send: () => {} }

export class Handlers {
  /** The number of handlers at work. */
  working = 0
  readonly #parts: HandlersParts
  readonly #onChange: (name: string) => void
  readonly #serveByName = new Map<string, (request: Asked) => void>()
  /** The asynchronous runs of each session, by the numbers of their requests. */
  readonly #runsByMember = new Map<string, Map<number, RunSignal>>()
  /** Counts the handlers at work that began since the last `countPresent`. */
  #group = { working: 0 }

  constructor(parts: HandlersParts, onChange: (name: string) => void) {
    this.#parts = parts
    this.#onChange = onChange
  }

  has(name: string): boolean {
    return this.#serveByName.has(name)
  }

  names(): readonly string[] {
    return [...this.#serveByName.keys()]
  }

  /** Returns a function that ends the handler. */
  register(name: string, handler: Handler): () => void {
    const run = (request: Asked) => void this.#answer(handler, request)
    const serve = this.#parts.bindContext?.(run) ?? run
    this.#serveByName.set(name, serve)
    this.#onChange(name)
    return () => {
      if (this.#serveByName.get(name) !== serve) return
      this.#serveByName.delete(name)
      this.#onChange(name)
    }
  }

  serve(
    { kind, name, number, sendTime, timeoutMs }: Required<Envelope>,
    message: ReceivedMessage,
  ): Verdict {
    const serve = this.#serveByName.get(name)
    if (serve === undefined) return false
    const { clock, links, sender } = this.#parts
    const { from } = message
    const nowMs = clock.now()
    const isTimed = kind === KIND.timedRequest
    if (isTimed && from !== sender.selfName) {
      const lateMs = links.sessionWith(from).clock.note(sendTime, nowMs)
      if (lateMs > timeoutMs - Math.min(MARGIN_MS, timeoutMs / 10)) return 'expired'
    }
    // The delay is an estimate, so it does not shorten the run. The caller cancels on time.
    const run = new RunSignal(clock, isTimed ? nowMs + timeoutMs : undefined)
    const back = number === NO_ANSWER ? NOWHERE : sender.returnPath(from)
    serve({ name, number, message, run, back })
    return true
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

  async #answer(handler: Handler, request: Asked): Promise<void> {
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
    let runs: Map<number, RunSignal> | undefined
    try {
      const result = answer(message.withSignalOf(run))
      if (isThenable(result)) runs = this.#runsOf(message.from).set(number, run)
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
    end?.(hasFailed)
    group.working--
    this.working--
  }

  /** A member whose release is not known yet gets both forms. It takes the first one that it can read. */
  #fail({ name, number, message: { from }, back }: Asked, failure: Failure): void {
    const { links, warnings } = this.#parts
    const send = (kind: Envelope['kind'], content: Payload) =>
      back.send(
        encodeEnvelope({ kind, number, payload: payloadBytes(content) }),
        isUrgent(name) ? UNAWAITED_URGENT : UNAWAITED,
        'control',
      )
    if (failure.code === undefined && !failure.invalid) return send(KIND.failure, failure.message)
    if (links.isEarlierRelease(from)) warnings.warn('code', { member: from })
    else send(KIND.error, failure)
    if (!links.releaseOf(from).readsHeadersAndCodes) send(KIND.failure, failure.message)
  }
}

/** Whether an answer is too large, or has no room beside others. After any other error, its session has ended. */
function isUnsendable(error: unknown): boolean {
  return reasonOf(error) === 'HEARSAY_TOO_LARGE' || reasonOf(error) === 'HEARSAY_QUEUE_FULL'
}
