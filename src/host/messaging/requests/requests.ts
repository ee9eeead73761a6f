// Requests as applications call them: checks and encodes the arguments. `asker.ts` sends requests,
// `handlers.ts` answers them, and `offers.ts` announces which handlers this node has.

import type { MemberView, Millis } from '../../../core/index.ts'
import type {
  HandlerOptions,
  Message,
  MessageOptions,
  RequestTarget,
  RequestType,
  TypedMessage,
} from '../../api/messages-api.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import {
  checkFunction,
  checkLease,
  checkWaiting,
  configError,
  readFlag,
  show,
} from '../../base/arguments.ts'
import type { Settle } from '../../base/async/waiting.ts'
import { exactJson } from '../../base/json.ts'
import { namedError } from '../../base/named-error.ts'
import { checkNames } from '../../base/option-names.ts'
import { contentBytes } from '../../base/payload.ts'
import { isInternal, OWN_PREFIX } from '../../base/reserved-names.ts'
import { notTaken, reasonOf } from '../../network/links/errors.ts'
import { UNAWAITED_URGENT } from '../../network/links/outgoing.ts'
import { NO_BYTES } from '../../network/links/parcel.ts'
import type { SessionEnd } from '../../network/links/session.ts'
import { cutCopy, cutText } from '../../network/links/slab.ts'
import type { Verdict } from '../../network/links/verdict.ts'
import { readTarget, wireName } from '../messages/checks.ts'
import type { EarlierWrites } from '../messages/earlier-writes.ts'
import {
  decodeEnvelope,
  type Envelope,
  encodeEnvelope,
  hasDeadline,
  KIND,
  MOVABLE,
  NO_ANSWER,
} from '../messages/envelope.ts'
import { UNSERVED } from '../messages/failure.ts'
import { encodeHeaders } from '../messages/headers.ts'
import type { JoinGate } from '../messages/join-gate.ts'
import type { ReceivedMessage } from '../messages/message.ts'
import { checkType, type Format, formatOf } from '../schemas/format.ts'
import { Asker, type AskerParts } from './asker.ts'
import { type Handler, Handlers, type HandlersParts } from './handlers.ts'
import { KeyedCalls } from './keyed-calls.ts'
import { Offers, type OffersParts } from './offers.ts'
import { bytesOf, type Content } from './open-request.ts'
import { Providers } from './providers.ts'
import { isUrgent } from './urgent.ts'

export { ANSWER_WITHIN_MS } from './asker.ts'
/** While a member owes an answer, a ping checks its session after this much silence. */
export const PING_AWAITED_MS = 1000
const BEHIND = {
  message:
    'the handler did not run, since earlier writes of the caller have not arrived there; try again later, and check the load of both members',
  refusedAfterMs: 0,
}

type Priority = Pick<Content, 'isControl'>
type AnyType = RequestType<unknown, unknown>
export type RequestOptions = MessageOptions & AnyType

/** A request that is checked and encoded, for any number of members. */
export interface Question extends Content {
  readonly answerFormat: Format | undefined
}

export interface RequestsParts extends AskerParts, HandlersParts, OffersParts {
  readonly gate: JoinGate
  readonly writes: Pick<EarlierWrites, 'isBehind'>
  readonly members: () => readonly MemberView[]
  readonly memberView: (name: string) => MemberView | undefined
  /** Receives the error of a handler. */
  readonly onError: Handler['onError']
}

export class Requests {
  readonly providers: Providers
  readonly keyed: KeyedCalls
  readonly #parts: RequestsParts
  readonly #asker: Asker
  readonly #handlers: Handlers
  readonly #offers: Offers
  #otherOffers: readonly string[] = []

  constructor(parts: RequestsParts) {
    const { selfName } = parts.sender
    this.#parts = parts
    this.#handlers = new Handlers(parts, (name) => {
      this.#providerChanged(selfName)
      if (!isInternal(name)) this.#offers.namesChanged()
    })
    this.#offers = new Offers(parts, () =>
      this.#handlers
        .names()
        .filter((name) => !isInternal(name))
        .concat(this.#otherOffers),
    )
    this.providers = new Providers({
      selfName,
      clock: parts.clock,
      paths: parts.links.paths,
      members: parts.members,
      memberView: parts.memberView,
      hasHandler: (name) => this.#handlers.has(name),
      isOffering: () => !this.#offers.hasEnded,
      avoided: (hasKey) => parts.links.avoided(hasKey),
      firstCursor: parts.clock.seed() % 2 ** 20,
    })
    this.#asker = new Asker(parts, this.providers)
    this.keyed = new KeyedCalls({
      selfName,
      limits: parts.limits,
      clock: parts.clock,
      handlers: this.#handlers,
      asker: this.#asker,
      isLeaving: () => this.#offers.hasEnded,
    })
  }

  // ---- asking ---------------------------------------------------------------------------

  /** Not an async function, which would keep all its variables for as long as the request waits. */
  readonly request = (
    to: string | RequestTarget,
    name: string,
    payload?: unknown,
    options: RequestOptions = {},
  ): Promise<TypedMessage<unknown>> => {
    try {
      const target = readTarget(to)
      checkWaiting(options)
      return this.#put(target, this.question(name, payload, options, 'request'), options)
    } catch (error) {
      return Promise.reject(error)
    }
  }

  question(
    given: string,
    value: unknown,
    options: RequestOptions,
    call: 'request' | 'query' = 'query',
  ): Question {
    checkNames(call, options)
    const name = wireName(given)
    const { format, answerFormat } = this.#formatsOf(name, options)
    const isForAll = call === 'query' && format !== undefined
    const payload = isForAll
      ? contentBytes(format.encodeForAll(value, true))
      : encodeWith(format, value)
    const encodedHeaders = encodeHeaders(options.headers)
    return { name, payload, answerFormat, encodedHeaders, isQuery: call === 'query' }
  }

  /** Asks one member of a query. Members without the handler, such as agents, are no errors. */
  put(to: string, question: Question, waiting: Waiting): Promise<TypedMessage<unknown>> {
    return this.#put(to, question, waiting, (error) => reasonOf(error) !== 'no-listener')
  }

  /** Asks after the join, and counts the request in the metrics. Neither holds for those of the library. */
  #put(
    to: string | RequestTarget,
    question: Question,
    waiting: Waiting,
    isError?: (error: unknown) => boolean,
  ): Promise<TypedMessage<unknown>> {
    const { activity, gate, sender } = this.#parts
    const { name, answerFormat } = question
    const end = name.startsWith(OWN_PREFIX) ? undefined : activity.requests.begin(name)
    const asking =
      gate.isOpen || isInternal(name) || to === sender.selfName
        ? this.#asker.ask(to, question, waiting)
        : gate.pass(
            bytesOf(question),
            waiting,
            (rest) => this.#asker.ask(to, question, rest),
            UNSERVED,
          )
    const answer = answerFormat ? decoded(asking, answerFormat) : asking
    return end ? counted(answer, { name, signal: waiting.signal }, end, isError) : answer
  }

  /** Sends a request with checked arguments, without waiting for the join. */
  ask(
    to: string,
    name: string,
    payload: Uint8Array,
    options: Waiting & Priority,
  ): Promise<ReceivedMessage> {
    return this.#asker.ask(to, { name, payload, isControl: options.isControl }, options)
  }

  /** Sends a request of the library. `settle` may be called at once, or while a link reads. */
  readonly begin = (
    to: string,
    name: string,
    text: string,
    timeoutMs: Millis,
    settle: Settle<ReceivedMessage>,
  ): void => this.#asker.begin(to, { name, payload: cutText(text) }, { timeoutMs }, settle)

  /** Sends a request of the library that wants no answer. It stays in order with the others. */
  readonly tell = (to: string, name: string, text: string): void => {
    const payload = cutText(text)
    const message = encodeEnvelope({ kind: KIND.request, number: NO_ANSWER, name, payload })
    this.#parts.sender.passAhead(to, message, UNAWAITED_URGENT, 'member')
  }

  awaits(member: string): boolean {
    return this.#asker.awaits(member)
  }

  /** The number of requests without an answer. */
  get open(): number {
    return this.#asker.open
  }

  #formatsOf(name: string, type: AnyType | undefined) {
    const { warnings } = this.#parts
    checkType('messageType', type?.answer)
    return {
      format: formatOf(`request ${name}`, type, warnings),
      answerFormat: formatOf(`answer to ${name}`, type?.answer, warnings),
    }
  }

  // ---- answering ------------------------------------------------------------------------

  readonly onRequest = (
    given: string,
    answer: Handler['answer'],
    type?: AnyType & HandlerOptions,
  ): (() => void) => {
    const name = wireName(given)
    checkFunction('answer', answer)
    checkType('requestType', type)
    const inTurn = readFlag('inTurn', type ?? {})
    checkLease(type ?? {})
    if (this.#handlers.has(name) && !isInternal(name))
      throw configError(
        `handler ${show(given)}: this node has one with that name; choose another name, or first call the function that onRequest has returned`,
      )
    const { format, answerFormat } = this.#formatsOf(name, type)
    const encode = (value: unknown) => encodeWith(answerFormat, value)
    return this.#handlers.register(name, {
      answer,
      format,
      encode,
      inTurn,
      leaseMs: type?.leaseMs,
      onError: this.#parts.onError,
    })
  }

  /** Answers with bytes that never change, so they need no copy. Only the member that asked receives an error. */
  onFetch(
    name: string,
    answer: (message: Message) => Promise<Uint8Array>,
    { isControl }: Priority = {},
  ): void {
    this.#handlers.register(name, {
      answer,
      isControl,
      encode: (bytes) => bytes as Uint8Array,
      onError: () => {},
    })
  }

  /** The number of handlers at work. */
  get working(): number {
    return this.#handlers.working
  }

  // ---- for the node ---------------------------------------------------------------------

  /** `working` and `open`, without hearsay's own requests. */
  unfinished(): { readonly handlers: number; readonly requests: number } {
    return {
      handlers: this.working - this.#handlers.urgentWorking,
      requests: this.open - this.#asker.urgentOpen,
    }
  }

  receive(envelope: Required<Envelope>, message: ReceivedMessage): Verdict {
    const { clock, links } = this.#parts
    const { kind, number } = envelope
    // Gossip takes a moment to withdraw the handlers. A run that began now could outlast the leave.
    if (kind === KIND.timedRequest && number >= MOVABLE && this.#offers.hasEnded) return false
    if (kind === KIND.request || hasDeadline(kind)) return this.#serve(envelope, message)
    if (kind === KIND.cancel) this.#handlers.cancel(message.from, number)
    else if (kind === KIND.clock) links.sessionWith(message.from).clock.reset(number, clock.now())
    else this.#asker.answered(envelope, message)
    return true
  }

  /** A keyed request needs no handler here: it may be relayed, or wait behind earlier ones for the next owner. */
  #serve(envelope: Required<Envelope>, message: ReceivedMessage): Verdict {
    const { name, route } = envelope
    if (route === undefined && !this.#handlers.has(name)) return false
    const asked = this.#handlers.receive(envelope, message)
    if (asked === undefined) return 'expired'
    if (!isInternal(name) && this.#parts.writes.isBehind(message.from))
      this.#handlers.fail(asked, BEHIND)
    else if (route === undefined) this.#handlers.begin(asked)
    else this.keyed.receive(asked, route)
    return true
  }

  isUrgent(message: Uint8Array, from: string): boolean {
    const kind = message[0]
    if (kind === KIND.request) return isUrgent(decodeEnvelope(message)?.name ?? '')
    if (kind !== KIND.answer && kind !== KIND.failure && kind !== KIND.error) return false
    return this.#asker.awaitsUrgent(from, decodeEnvelope(message)?.number ?? NO_ANSWER)
  }

  /** Announces these names in the filter of handlers too. */
  offerBesides(names: readonly string[]): void {
    this.#otherOffers = names
    this.#offers.namesChanged()
  }

  announceOffers(): void {
    this.#offers.announceNow()
  }

  memberChanged(name: string): void {
    this.#providerChanged(name)
    if (name !== this.#parts.sender.selfName) return
    this.#offers.metaChanged(() => this.#parts.members().find((view) => view.name === name)?.offers)
  }

  sessionEnded({ name, error }: Pick<SessionEnd, 'name' | 'error'>): void {
    this.#asker.sessionEnded(name, error)
    this.providers.sessionEnded(name)
    this.#handlers.sessionEnded(name, error)
    this.keyed.sessionEnded(name)
  }

  /** Stops offering handlers, and waiting for late receipts. Returns a count of those that are at work now, which falls as they end. */
  leave(): { readonly working: number } {
    this.#parts.links.hurry()
    this.#offers.leave()
    this.#providerChanged(this.#parts.sender.selfName)
    return this.#handlers.countPresent()
  }

  close(error: Error): void {
    this.#offers.close()
    this.#asker.close(error)
    this.sessionEnded({ name: this.#parts.sender.selfName, error })
  }

  #providerChanged(name: string): void {
    this.providers.changed(name)
    this.keyed.keeper?.providersChanged()
    this.#asker.unrouted.memberChanged(name)
  }
}

/** The same bytes as `payloadBytes`, but small ones get no memory of their own. */
function encodeWith(format: Format | undefined, value: unknown): Uint8Array {
  if (format !== undefined) return format.encode(value)
  if (value === undefined) return NO_BYTES
  if (value instanceof Uint8Array) return cutCopy(value)
  return cutText(typeof value === 'string' ? value : exactJson('payload', value))
}

function decoded(asking: Promise<ReceivedMessage>, format: Format): Promise<TypedMessage<unknown>> {
  return asking.then((answer) => {
    const result = format.decode(answer)
    if (typeof result !== 'string') return result
    const detail = `its answer is invalid (${result}); compare the types on both members`
    throw notTaken('failed', answer.from, detail)
  })
}

function counted<T>(
  asking: Promise<T>,
  call: Waiting & { readonly name: string },
  end: (hasFailed: boolean) => void,
  isError?: (error: unknown) => boolean,
): Promise<T> {
  return asking.then(
    (answer) => {
      end(false)
      return answer
    },
    (error) => {
      end(isError?.(error) ?? true)
      throw namedError(error, 'request', call.name, call)
    },
  )
}
