// The data of a request that waits for its answer, and of its attempt at one member. `asker.ts` acts on them.

import type { Millis } from '../../../core/index.ts'
import type { RequestTarget } from '../../api/messages-api.ts'
import { type Settle, Wait } from '../../base/async/waiting.ts'
import { COST_BYTES } from '../../base/budget.ts'
import { isInternal } from '../../base/reserved-names.ts'
import type { Receipt } from '../../network/links/outgoing.ts'
import type { ReceivedMessage } from '../messages/message.ts'
import type { AnswerTimes } from './answer-times.ts'
import { isUrgent } from './urgent.ts'

/** A request that is checked and encoded. */
export interface Content {
  readonly name: string
  readonly payload: Uint8Array
  readonly encodedHeaders?: Uint8Array | undefined
  /** A full queue takes the message too. The caller limits the number of these. */
  readonly isControl?: boolean | undefined
  readonly isQuery?: boolean | undefined
}

export const bytesOf = ({ payload, encodedHeaders }: Content): number =>
  payload.length + (encodedHeaders?.length ?? 0)

export interface RequestEvents {
  taken(attempt: Attempt): void
  refused(attempt: Attempt, error: unknown): void
  ended(request: OpenRequest): void
}

export class OpenRequest extends Wait<ReceivedMessage> {
  readonly events: RequestEvents
  readonly target: string | RequestTarget
  readonly name: string
  readonly costBytes: number
  /** Kept for another attempt, until a member has taken the request. */
  content: Content | undefined
  attempt: Attempt | undefined
  /** The members at which it did not arrive, and the last of their errors. */
  tried: Set<string> | undefined
  lastError: unknown
  /** Whether a further member is left to ask after the present one. */
  hasNext = false
  times: AnswerTimes | undefined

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
    const late = this.attempt
      ? `no answer from ${this.attempt.to}`
      : 'no member has a handler for it'
    return [`request ${this.name}`, late] as const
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
  /** `recalled`: it was never written. `over`: it was answered, or its session has ended. */
  state: 'sent' | 'recalled' | 'uncertain' | 'taken' | 'over' = 'sent'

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
    const { hasNext, target } = this.request
    if (!hasNext || typeof target === 'string' || target.key !== undefined) return false
    this.state = 'recalled'
    return true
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
