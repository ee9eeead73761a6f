// Sends requests, and matches their answers.
//
// A request is unrouted while no member is known to have its handler. Otherwise it has one attempt,
// which is sent, then taken, then over. Invariant: another attempt begins only if the last one
// provably ran no handler, because it was refused or never written. So a member that crashes between
// running the handler and sending its receipt causes an error, and no second run. `lanes.ts` chooses the member for a key.

import { HearsayError } from '../../../core/index.ts'
import type { RequestTarget } from '../../api/messages-api.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import { IGNORED, type Settle } from '../../base/async/waiting.ts'
import type { Budget } from '../../base/budget.ts'
import { hashOf } from '../../base/rendezvous.ts'
import { isInternal, OWN_PREFIX } from '../../base/reserved-names.ts'
import { reasonOf } from '../../network/links/errors.ts'
import { MESSAGE_LIMITS, tableBudget, whyFull } from '../../network/links/limits.ts'
import type { Links } from '../../network/links/links.ts'
import { NO_BYTES } from '../../network/links/parcel.ts'
import { sendTimeOf } from '../../network/links/peer-clock.ts'
import type { Activity } from '../../reports/activity/activity.ts'
import { type Envelope, encodeEnvelope, KIND, MOVABLE, type Route } from '../messages/envelope.ts'
import { readFailure, remoteError } from '../messages/failure.ts'
import { withHeaders } from '../messages/headers.ts'
import { ReceivedMessage } from '../messages/message.ts'
import type { Sender } from '../messages/sender.ts'
import { MARGIN_MS } from './handlers.ts'
import { Lanes } from './lanes.ts'
import {
  Attempt,
  type Content,
  type Lane,
  OpenRequest,
  type RequestEvents,
  type ShardKey,
} from './open-request.ts'
import type { Providers } from './providers.ts'
import { type Move, readMove, sortedTags } from './routes.ts'
import { UnroutedRequests, type UnroutedRequestsParts } from './unrouted-requests.ts'

export const ANSWER_WITHIN_MS = 10_000

export interface AskerParts extends UnroutedRequestsParts {
  readonly activity: Activity
  readonly sender: Sender
  readonly links: Links
}

/** The open requests at one member. */
interface Attempts {
  readonly byNumber: Map<number, Attempt>
  readonly budget: Budget
}

export class Asker implements RequestEvents {
  readonly unrouted: UnroutedRequests
  readonly #parts: AskerParts
  readonly #providers: Providers
  readonly #lanes: Lanes
  readonly #attemptsByMember = new Map<string, Attempts>()
  /** Starts at random, so that an answer for an earlier process of this name matches no request. */
  #lastNumber: number
  #closed: Error | undefined

  constructor(parts: AskerParts, providers: Providers) {
    this.#parts = parts
    this.#providers = providers
    this.#lastNumber = parts.clock.seed() % MOVABLE
    this.unrouted = new UnroutedRequests(parts, (request) => this.#route(request))
    this.#lanes = new Lanes({
      providers,
      clock: parts.clock,
      selfName: parts.sender.selfName,
      onUnrouted: (request) => this.unrouted.add(request),
      send: (request, to, route) => {
        this.unrouted.delete(request)
        this.#send(request, to, route)
      },
    })
  }

  ask(to: string | RequestTarget, content: Content, waiting: Waiting): Promise<ReceivedMessage> {
    return new Promise((resolve, reject) => this.begin(to, content, waiting, { resolve, reject }))
  }

  /** The same without a promise. */
  begin(
    to: string | RequestTarget,
    content: Content,
    { signal, timeoutMs = ANSWER_WITHIN_MS }: Waiting,
    settle: Settle<ReceivedMessage>,
  ): void {
    const request = new OpenRequest(this, to, content, settle)
    request.key = content.key ?? this.#keyOf(to)
    request.limit(this.#parts.clock, { signal, timeoutMs })
    if (!request.hasEnded) this.#route(request)
  }

  #keyOf(to: string | RequestTarget): ShardKey | undefined {
    if (typeof to === 'string' || to.key === undefined) return undefined
    const { low, high } = hashOf(to.key)
    return { low, high, tags: sortedTags(to.tags) }
  }

  keyProblem(): string | undefined {
    return this.#providers.leases.problem()
  }

  nameOf(member: string): string {
    return member === this.#parts.sender.selfName ? 'the handler on this member' : member
  }

  /** The next stream does not carry a withdrawn message, but the present one would. */
  staysHere({ isWritten, request, state, to }: Attempt): boolean {
    const { links, sender } = this.#parts
    const isQueued = state === 'sent' && !isWritten && to !== sender.selfName
    return isQueued && !isInternal(request.name) && !Number.isFinite(links.silentMs(to))
  }

  silentOwner({ group, key, name }: Lane): string | undefined {
    return this.#providers.silentOwner(name, key.tags, group)
  }

  /** Handles an answer, or the reason why there is none. Late ones are ignored. */
  answered(envelope: Required<Envelope>, message: ReceivedMessage): void {
    const attempt = this.#attemptsByMember.get(message.from)?.byNumber.get(envelope.number)
    if (attempt === undefined) return
    attempt.state = 'over'
    const nowMs = this.#parts.clock.now()
    if (envelope.kind === KIND.moved) return this.#takeBack(attempt, readMove(message.text))
    if (envelope.kind === KIND.relayedAnswer)
      return attempt.request.resolve(
        new ReceivedMessage(envelope.name, message.payload, message.headers),
      )
    if (envelope.kind === KIND.answer) {
      attempt.tookMs = nowMs - attempt.sentMs
      return attempt.request.resolve(message)
    }
    const failure = readFailure(envelope)
    if (failure.isUnserved) {
      attempt.state = 'unserved'
      return attempt.request.expire()
    }
    if (failure.refusedAfterMs !== undefined) {
      attempt.tookMs = Number.POSITIVE_INFINITY
      // The request cannot have waited for so long, so the member misjudges our clock.
      if (failure.refusedAfterMs > 2 * (nowMs - attempt.sentMs) + MARGIN_MS)
        this.#tell(attempt.to, KIND.clock, sendTimeOf(nowMs))
    }
    attempt.request.reject(remoteError(failure, message.from))
  }

  awaitsUrgent(member: string, number: number): boolean {
    return this.#attemptsByMember.get(member)?.byNumber.get(number)?.isUrgent === true
  }

  awaits(member: string): boolean {
    return this.#attemptsByMember.has(member)
  }

  /** The number of requests without an answer. */
  get open(): number {
    return [...this.#attemptsByMember.values()].reduce(
      (sum, { byNumber }) => sum + byNumber.size,
      this.unrouted.size + this.#lanes.waiting().length,
    )
  }

  get urgentOpen(): number {
    return [...this.#attemptsByMember.values()]
      .flatMap(({ byNumber }) => [...byNumber.values()])
      .filter(({ isUrgent }) => isUrgent).length
  }

  /** Until the member has taken a request, the link decides what the end of a session means for it. */
  sessionEnded(member: string, error: Error): void {
    for (const attempt of this.#attemptsByMember.get(member)?.byNumber.values() ?? []) {
      if (attempt.state !== 'taken') continue
      attempt.state = 'over'
      attempt.request.reject(error)
    }
  }

  close(error: Error): void {
    this.#closed = error
    this.unrouted.close(error)
    for (const request of this.#lanes.waiting()) request.reject(error)
  }

  taken(attempt: Attempt): void {
    this.#parts.links.paths.lateness.settled(attempt.to, attempt, true)
    attempt.request.times?.delivered(attempt.to, this.#parts.clock.now() - attempt.sentMs)
    if (attempt.state !== 'sent') return
    attempt.state = 'taken'
    const { request } = attempt
    if (request.key === undefined) request.content = undefined
    if (request.hasEnded) this.#cancel(attempt)
  }

  refused(attempt: Attempt, error: unknown): void {
    const { request, to } = attempt
    this.#parts.links.paths.lateness.settled(to, attempt, false)
    request.times?.delivered(to, undefined)
    if (request.hasEnded || request.attempt !== attempt) return
    const reason = reasonOf(error)
    if (attempt.state === 'uncertain') return request.reject(error)
    if (reason === 'expired') return this.#repeatIfEarly(attempt)
    if (!movesOn(request, reason)) return request.reject(error)
    if (reason !== 'no-listener') request.lastError = error
    if (request.key !== undefined) return this.#takeBack(attempt)
    this.#forgetAttempt(request)
    if (attempt.state !== 'recalled') request.tried = (request.tried ?? new Set()).add(to)
    this.#route(request)
  }

  #takeBack({ request, to }: Attempt, move?: Move): void {
    this.#forgetAttempt(request)
    if (request.lane === undefined || this.#closed !== undefined) this.#route(request)
    else this.#lanes.takeBack(request.lane, request, to, move)
  }

  ended(request: OpenRequest): void {
    const { attempt, lane } = request
    this.#lanes.delete(request)
    if (attempt === undefined) return this.unrouted.delete(request)
    this.#forgetAttempt(request)
    if (attempt.state === 'taken') this.#cancel(attempt)
    const isLate = attempt.state === 'taken' && this.#parts.clock.now() >= request.deadlineMs
    if (!(isLate || attempt.state === 'unserved') || isInternal(request.name)) return
    // Only adds the member to the finding. `Requests` counts the error.
    const late = this.nameOf((lane && this.silentOwner(lane)) ?? attempt.to)
    this.#parts.activity.faults.count('request', `no answer from ${late}`, 0)
  }

  #route(request: OpenRequest): void {
    const { lastError, name, target, tried } = request
    if (typeof target === 'string') return this.#send(request, target)
    if (this.#closed !== undefined) return request.reject(this.#closed)
    if (request.key !== undefined) return this.#lanes.add(request, request.key)
    const choice = this.#providers.choose(name, target, tried, request.deadlineMs)
    if (choice !== undefined) {
      this.unrouted.delete(request)
      request.hasNext = choice.hasNext
      request.times = choice.times
      this.#send(request, choice.member)
    } else if (reasonOf(lastError) === 'HEARSAY_QUEUE_FULL') request.reject(lastError)
    else this.unrouted.add(request)
  }

  #send(request: OpenRequest, to: string, route?: Route): void {
    if (request.content === undefined) return
    const { name, payload, encodedHeaders, isControl } = request.content
    const { sender } = this.#parts
    this.#forgetAttempt(request)
    const isOwn = name.startsWith(OWN_PREFIX)
    const refusal = isOwn ? undefined : this.#refusalFor(to)
    const attempt = this.#beginAttempt(request, to)
    if (refusal !== undefined) return attempt.reject(refusal)
    attempt.isTimed = route !== undefined || !isInternal(name)
    attempt.route = route
    const timedKind = route === undefined ? KIND.timedRequest : KIND.keyedRequest
    const nowMs = attempt.sentMs
    const envelope = encodeEnvelope({
      kind: attempt.isTimed ? timedKind : KIND.request,
      number: attempt.number,
      sendTime: sendTimeOf(nowMs),
      timeoutMs: Math.max(0, Math.ceil(request.deadlineMs - nowMs)),
      name,
      route,
      payload,
    })
    const message = withHeaders(encodedHeaders, envelope)
    if (attempt.isUrgent && to !== sender.selfName)
      this.#parts.links.paths.lateness.asked(to, attempt)
    if (isOwn || attempt.isUrgent)
      sender.passAhead(to, message, attempt, isControl ? 'control' : 'member')
    else sender.pass(to, message, attempt)
  }

  /** The queue of a link does not count the requests that its member has taken. */
  #refusalFor(to: string): HearsayError | undefined {
    const { byNumber, budget } = this.#attemptsAt(to)
    const earlier = byNumber.size
    const isAtLimit = earlier >= MESSAGE_LIMITS.waitingMessages
    if (!isAtLimit && !budget.isFull) return undefined
    const text = `request: ${earlier} requests wait for ${to}, ${whyFull(isAtLimit)}; await earlier ones before you send more`
    return new HearsayError('HEARSAY_QUEUE_FULL', text)
  }

  #attemptsAt(to: string): Attempts {
    const known = this.#attemptsByMember.get(to)
    if (known !== undefined) return known
    const attempts = { byNumber: new Map(), budget: tableBudget(this.#parts.limits) }
    this.#attemptsByMember.set(to, attempts)
    return attempts
  }

  #beginAttempt(request: OpenRequest, to: string): Attempt {
    const { byNumber, budget } = this.#attemptsAt(to)
    const offset = request.hasNext && !isInternal(request.name) ? MOVABLE : 0
    do this.#lastNumber = (this.#lastNumber + 1) % MOVABLE
    while (byNumber.has(offset + this.#lastNumber))
    request.attempt = new Attempt(request, to, offset + this.#lastNumber, this.#parts.clock.now())
    const { roundTrips } = this.#parts.links.paths.lateness
    request.times?.asked(to, request.attempt.sentMs, roundTrips.shortestMs(to), request.deadlineMs)
    byNumber.set(request.attempt.number, request.attempt)
    budget.add(request.costBytes)
    return request.attempt
  }

  #forgetAttempt(request: OpenRequest): void {
    if (request.attempt === undefined) return
    const { to, number, tookMs } = request.attempt
    request.times?.ended(
      to,
      this.#parts.clock.now() >= request.deadlineMs ? Number.POSITIVE_INFINITY : tookMs,
    )
    const { byNumber, budget } = this.#attemptsAt(to)
    request.attempt = undefined
    byNumber.delete(number)
    budget.remove(request.costBytes)
    if (byNumber.size === 0) this.#attemptsByMember.delete(to)
  }

  /** If time is left, the member misjudges our clock. Otherwise the request is about to time out. */
  #repeatIfEarly({ request, route, to }: Attempt): void {
    const nowMs = this.#parts.clock.now()
    if (request.deadlineMs - nowMs <= MARGIN_MS + 1) return
    this.#tell(to, KIND.clock, sendTimeOf(nowMs))
    this.#send(request, to, route)
  }

  #cancel({ isTimed, to, number }: Attempt): void {
    if (isTimed) this.#tell(to, KIND.cancel, number)
  }

  /** At most one of these follows each request that the member has received. */
  #tell(to: string, kind: Envelope['kind'], number: number): void {
    const message = encodeEnvelope({ kind, number, payload: NO_BYTES })
    this.#parts.sender.returnPath(to).send(message, IGNORED, 'control')
  }
}

/** Whether a request that did not arrive goes to another member. Overload does not move a key. */
function movesOn({ key, target }: OpenRequest, reason: string | undefined): boolean {
  if (typeof target === 'string' || reason === 'HEARSAY_TOO_LARGE') return false
  return reason !== 'HEARSAY_QUEUE_FULL' || key === undefined
}
