// A session is the conversation between one run of this process and one run of a member. Sequence
// numbers, receipts, open requests and subscriptions belong to it, and end with it. It outlives its
// TCP connections.

import { type Greeting, REFUSALS_MAX } from '../../../core/wire/index.ts'
import type { Receipt, Scope } from './outgoing.ts'
import type { Parcel } from './parcel.ts'
import { PeerClock } from './peer-clock.ts'
import type { Verdict } from './verdict.ts'

/** Why a session has ended. `gone`: the member has failed or was removed. */
export type EndReason = 'restarted' | 'unreachable' | 'left' | 'gone' | 'closed'

export interface SessionEnd {
  readonly name: string
  readonly reason: EndReason
  /** The error for the calls that were open. */
  readonly error: Error
}

type Send = (message: Parcel, settle: Receipt, scope: Scope) => void

export class Session {
  /** The two ids together identify the session. The member's is 0 until the first handshake. */
  readonly ourId: number
  theirId = 0
  /** How many messages of the member have arrived. */
  taken = 0
  /** The last refusals, in the form of `verdict.ts`. */
  readonly refused: number[] = []
  /** The verdicts on urgent messages beyond `taken`, by their numbers. */
  readonly takenEarly = new Map<number, Verdict>()
  readonly clock = new PeerClock()
  /** The last write marks that this node has sent. */
  marks: Parcel | undefined
  end: SessionEnd | undefined
  readonly #send: Send

  constructor(ourId: number, send: Send) {
    this.ourId = ourId
    this.#send = send
  }

  /** Whether the member still has this session. Both sides of a handshake reach the same verdict. */
  isContinuedBy({ session, of }: Greeting): boolean {
    return session === this.theirId && of === this.ourId
  }

  /** Whether the member's side of our first handshake never completed. No message has then arrived on either side. */
  isUnopenedAt({ session, of }: Greeting): boolean {
    return session === this.theirId && of === 0 && this.taken === 0
  }

  /** Sends a message that must not reach a later session, such as an answer. */
  send(message: Parcel, settle: Receipt, scope: Exclude<Scope, 'member'>): void {
    if (this.end === undefined) this.#send(message, settle, scope)
    else settle.reject(this.end.error)
  }

  noteRefused(number: number): void {
    this.refused.push(number)
    if (this.refused.length > 2 * REFUSALS_MAX) this.refused.splice(0, REFUSALS_MAX)
  }
}
