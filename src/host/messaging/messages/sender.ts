// Sends the bytes of a message to a member over its link, or to this node itself.

import { concat, type MemberView } from '../../../core/index.ts'
import type { MemberFilter } from '../../api/event-api.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import { type Settle, settleWithin } from '../../base/async/waiting.ts'
import type { Budget } from '../../base/budget.ts'
import type { Clock } from '../../base/clock.ts'
import { passes } from '../../members/snapshots.ts'
import { notTaken } from '../../network/links/errors.ts'
import { type MessageLimits, tableBudget } from '../../network/links/limits.ts'
import type { Links } from '../../network/links/links.ts'
import type { Scope } from '../../network/links/outgoing.ts'
import type { Parcel } from '../../network/links/parcel.ts'
import type { Session } from '../../network/links/session.ts'
import type { Verdict } from '../../network/links/verdict.ts'
import { Backlogs, type Outbound } from './backlogs.ts'
import { callBytes } from './delivery.ts'

export type ReturnPath = Pick<Session, 'send'>

export interface SenderParts {
  readonly selfName: string
  readonly clock: Clock
  readonly limits: MessageLimits
  readonly links: Links
  readonly members: () => readonly MemberView[]
  /** Passes a message of this node to its own listeners. */
  readonly deliver: (message: Uint8Array, from: string) => Verdict
}

export class Sender {
  readonly backlogs: Backlogs
  /** Counts the calls that wait for receipts. It refuses none: the queue of each member does that. */
  readonly calls: Budget
  /** Takes the messages to a member while published ones wait for its subscriptions. */
  readonly holds = new Map<string, (message: Outbound, settle: Settle<void>) => void>()
  /** Lets new subscriptions go to a member before a message of the application does. */
  beforeSend: (to: string) => void = () => {}
  /** Sends the published messages that are being collected, so that nothing overtakes them. */
  endBurst: () => void = () => {}
  readonly #parts: SenderParts
  /** Kept from one message to the next. */
  #others: readonly string[] | undefined

  constructor(parts: SenderParts) {
    this.#parts = parts
    this.backlogs = new Backlogs(parts.links)
    this.calls = tableBudget(parts.limits)
  }

  get selfName(): string {
    return this.#parts.selfName
  }

  /** Resolves when the message has arrived at a listener. */
  send(to: string, message: Parcel, waiting: Waiting = {}): Promise<void> {
    return new Promise((resolve, reject) => {
      const call = new CountedCall(this.calls, callBytes(1, waiting), { resolve, reject })
      this.begin(to, message, call, waiting)
    })
  }

  /** The same, without a promise of its own unless the wait has a limit. */
  begin(to: string, message: Outbound, settle: Settle<void>, waiting: Waiting): void {
    if (waiting.signal === undefined && waiting.timeoutMs === undefined) {
      return this.pass(to, message, settle)
    }
    const begin = (ended: Settle<void>) => void this.pass(to, message, ended)
    settleWithin({ clock: this.#parts.clock, waiting, what: `send to ${to}`, begin }, settle)
  }

  /** The way back to the process whose message is being delivered. */
  returnPath(from: string): ReturnPath {
    if (from === this.selfName)
      return { send: (message, settle) => this.pass(from, message, settle) }
    const session = this.#parts.links.sessionWith(from)
    return {
      send: (message, settle, scope) => {
        this.endBurst()
        this.beforeSend(from)
        session.send(message, settle, scope)
      },
    }
  }

  /** Sends without a limit on the wait. */
  pass(to: string, message: Outbound, settle: Settle<void>): void {
    const { deliver, selfName } = this.#parts
    if (to !== selfName) this.endBurst()
    this.beforeSend(to)
    const hold = this.holds.get(to)
    if (hold !== undefined) return hold(message, settle)
    if (to !== selfName) return this.backlogs.send(to, message, settle)
    const verdict = deliver(concat(message.head, message.body), selfName)
    if (verdict === true) settle.resolve()
    else settle.reject(notTaken(verdict || 'no-listener', selfName))
  }

  /** The same, ahead of the messages that wait while the member fetches a payload. */
  passAhead(to: string, message: Parcel, settle: Settle<void>, scope: Scope): void {
    if (to === this.selfName) return this.pass(to, message, settle)
    this.endBurst()
    this.#parts.links.send(to, message, settle, scope)
  }

  /** The living members that take messages, this node included. */
  members(filter: MemberFilter = {}): readonly string[] {
    const living: MemberFilter = { status: ['alive', 'suspect'], ...filter }
    return this.#parts
      .members()
      .filter((view) => view.hearsay && passes(view, living))
      .map(({ name }) => name)
  }

  others(): readonly string[] {
    this.#others ??= this.members().filter((name) => name !== this.#parts.selfName)
    return this.#others
  }

  /** A member has come, changed or gone. */
  membersChanged(): void {
    this.#others = undefined
  }
}

/** Counts a call in the budget until it settles. */
class CountedCall implements Settle<void> {
  readonly #calls: Budget
  readonly #costBytes: number
  readonly #settle: Settle<void>

  constructor(calls: Budget, costBytes: number, settle: Settle<void>) {
    this.#calls = calls
    this.#costBytes = costBytes
    this.#settle = settle
    calls.add(costBytes)
  }

  resolve(): void {
    this.#calls.remove(this.#costBytes)
    this.#settle.resolve()
  }

  reject(error: unknown): void {
    this.#calls.remove(this.#costBytes)
    this.#settle.reject(error)
  }
}
