// The data of a request that waits for its answer, and of its attempt at one member. `asker.ts` acts on them.

import type { Millis } from '../../../core/index.ts'
import type { RequestTarget } from '../../api/messages-api.ts'
import { type Settle, Wait } from '../../base/async/waiting.ts'
import { COST_BYTES } from '../../base/budget.ts'
import type { Alarm } from '../../base/clock.ts'
import { isInternal } from '../../base/reserved-names.ts'
import type { Receipt } from '../../network/links/outgoing.ts'
import type { Route } from '../messages/envelope.ts'
import { UNSERVED } from '../messages/failure.ts'
import type { ReceivedMessage } from '../messages/message.ts'
import type { AnswerTimes } from './answer-times.ts'
import type { Move, Tags } from './routes.ts'
import { isUrgent } from './urgent.ts'

/** The hash of a shard key, and the tags that its owner must have. */
export interface ShardKey {
  readonly low: number
  readonly high: number
  readonly tags: Tags
  /** The member for which this node relays the request. */
  readonly origin?: string | undefined
}

/** A request that is checked and encoded. */
export interface Content {
  readonly name: string
  readonly payload: Uint8Array
  readonly encodedHeaders?: Uint8Array | undefined
  /** A full queue takes the message too. The caller limits the number of these. */
  readonly isControl?: boolean | undefined
  readonly isQuery?: boolean | undefined
  /** Only in a request that this node relays. */
  readonly key?: ShardKey | undefined
}

export const bytesOf = ({ payload, encodedHeaders }: Content): number =>
  payload.length + (encodedHeaders?.length ?? 0)

const UNTIL_LEASE = 'is silent and keeps it until its lease ends, by default within 30 s; try again'
const KEY_ADVICE = `the handler is slow, or the last owner of the key ${UNTIL_LEASE}`

export interface RequestEvents {
  taken(attempt: Attempt): void
  refused(attempt: Attempt, error: unknown): void
  ended(request: OpenRequest): void
  /** Names the receiver of an attempt in a text about its missing answer. */
  nameOf(member: string): string
  /** Whether an attempt has not left this node, and will not once its request has ended. */
  staysHere(attempt: Attempt): boolean
  /** Why keys may have no owner now, with the next step. */
  keyProblem(): string | undefined
  /** The member for whose lease the requests of a lane may be waiting. */
  silentOwner(lane: Lane): string | undefined
}

/** What the moves of a lane have shown. */
export interface Search {
  readonly declined: Set<string>
  readonly unreached: Set<string>
  /** The last move, and the member that made it. */
  last?: Move & { readonly by: string }
  moves: number
}

/** The open requests for one shard (lanes.ts). */
export interface Lane {
  readonly scope: string
  readonly group: number
  readonly name: string
  readonly key: ShardKey
  /** The ends of the list of its requests, in the order of their calls. Those without an attempt wait here. */
  first: OpenRequest | undefined
  last: OpenRequest | undefined
  state: 'stopped' | 'sending' | 'open'
  to: string
  number: number
  /** The note of requests that follow the first ones. */
  note: string
  isRelayed: boolean
  /** The later requests that must come back before a stopped lane goes on. */
  awaited: Set<OpenRequest> | undefined
  search: Search | undefined
  pauses: number
  alarm: Alarm | undefined
}

export class OpenRequest extends Wait<ReceivedMessage> {
  readonly events: RequestEvents
  readonly target: string | RequestTarget
  readonly name: string
  readonly costBytes: number
  /** Kept for another attempt, until a member has taken the request. One with a key may still come back. */
  content: Content | undefined
  attempt: Attempt | undefined
  /** The members at which it did not arrive, and the last of their errors. */
  tried: Set<string> | undefined
  lastError: unknown
  /** Whether a further member is left to ask after the present one. */
  hasNext = false
  times: AnswerTimes | undefined
  key: ShardKey | undefined
  lane: Lane | undefined
  /** Its neighbours in the lane. */
  earlier: OpenRequest | undefined
  later: OpenRequest | undefined

  constructor(
    events: RequestEvents,
    target: string | RequestTarget,
    content: Content,
    settle: Settle<ReceivedMessage>,
  ) {
    super(settle)
    this.events = events
    this.target = target
    this.name = content.name
    this.costBytes = content.isQuery ? COST_BYTES.query : COST_BYTES.call
    this.content = content
  }

  protected describe() {
    const idle = this.lane ? 'no member serves its key' : 'no member has a handler for it'
    const { attempt, events, lane } = this
    const late = attempt ? `no answer from ${events.nameOf(attempt.to)}` : idle
    const isUnserved = !attempt || attempt.state === 'unserved' || events.staysHere(attempt)
    const why = lane === undefined ? late : this.#whyKeyIsLate(lane, late)
    return [`request ${this.name}`, why, isUnserved ? UNSERVED : undefined] as const
  }

  #whyKeyIsLate(lane: Lane, late: string): string {
    const problem = this.events.keyProblem()
    const owner = problem === undefined ? this.events.silentOwner(lane) : undefined
    if (owner === undefined) return `${late}; ${problem ?? KEY_ADVICE}`
    return `${owner}, the last owner of its key, ${UNTIL_LEASE}`
  }

  protected undo(): void {
    this.events.ended(this)
    this.content = undefined
  }
}

export class Attempt implements Receipt {
  readonly request: OpenRequest
  readonly to: string
  readonly number: number
  readonly isUrgent: boolean
  readonly sentMs: Millis
  /** The time until its answer. Infinity if the member was overloaded. */
  tookMs: Millis | undefined
  /** It carries its deadline, and can be cancelled. */
  isTimed = false
  route: Route | undefined
  isWritten = false
  /** `recalled`: it was never written. `unserved`: its member gave it up before the handler began. `over`: it was answered, or its session has ended. */
  state: 'sent' | 'recalled' | 'uncertain' | 'taken' | 'unserved' | 'over' = 'sent'

  constructor(request: OpenRequest, to: string, number: number, sentMs: Millis) {
    this.sentMs = sentMs
    this.request = request
    this.to = to
    this.number = number
    this.isUrgent = isUrgent(request.name)
  }

  get isWithdrawn(): boolean {
    return this.request.hasEnded && !isInternal(this.request.name)
  }

  /** A key waits for its owner, as a request to a named member does. */
  takesDetour(): boolean {
    if (!this.request.hasNext) return false
    this.state = 'recalled'
    return true
  }

  noteWritten(): void {
    this.isWritten = true
  }

  noteUncertain(): void {
    this.state = 'uncertain'
  }

  resolve(): void {
    this.request.events.taken(this)
  }

  reject(error: unknown): void {
    this.request.events.refused(this, error)
  }
}
