// The open streams with their purposes, and the received tables that wait to be merged. State only;
// streams.ts and table-merge.ts do the work.

import type { Address } from '../../base/address.ts'
import { streamIds } from '../../base/stream-ids.ts'
import type { CommandId, JoinFailure, JoinTarget, Outcome, StreamId } from '../../contract/io.ts'
import type { NodeState, StreamMessage } from '../../wire/messages.ts'
import type { StreamReader } from '../../wire/stream.ts'
import type { StreamOutcome } from '../swim/probe.ts'

/** Why a push/pull failed. */
export type PushPullFailure = Pick<JoinFailure, 'reason' | 'detail' | 'isBlocked'>
/** The outcome of a push/pull: the table of the other side, or a failure. */
export type PushPullOutcome = { readonly nodes: readonly NodeState[] } | PushPullFailure

/** A push/pull that we start: a join, or an exchange with a known member. */
export interface PushPullPurpose {
  readonly kind: 'push-pull'
  readonly join: boolean
  readonly target: JoinTarget
  /** Brings our leave, and needs no answer. */
  readonly isLeave?: true
  /** The earlier tries whose request this node wrote too late. */
  readonly lateTries?: number
  /** Sends a digest in place of the table, and the rows with the `wanted` checksums. */
  readonly digest?: { readonly wanted?: readonly number[] }
  /** Receives the outcome; without it a failure goes to the log. */
  readonly ended?: ((outcome: PushPullOutcome) => void) | undefined
}

export type SeedFinding = Extract<Outcome, { kind: 'seed-checked' }>['finding']

export type Purpose =
  | { readonly kind: 'accepted' }
  | PushPullPurpose
  | {
      readonly kind: 'ping'
      readonly seqNo: number
      readonly request: Uint8Array
      /** Receives the outcome; without it, the probe or name check with this number does. */
      readonly ended?: ((outcome: StreamOutcome) => void) | undefined
    }
  /** A request of a service. `ended` receives the answer, or undefined if the stream has failed. */
  | {
      readonly kind: 'request'
      /** The time for the first byte of the answer. */
      readonly withinMs: number
      readonly request: Uint8Array
      readonly ended: (answer: StreamMessage | undefined) => void
    }
  /** A check of a seed, which writes by itself once the stream is open. */
  | {
      readonly kind: 'seed-check'
      readonly opened: (exchange: Exchange) => void
      readonly ended: (finding: SeedFinding) => void
    }
  /** Sends a user message; without `id`, no command waits for it. */
  | { readonly kind: 'user'; readonly id: CommandId | undefined; readonly request: Uint8Array }

export interface Exchange {
  readonly stream: StreamId
  readonly peer: Address
  purpose: Purpose
  readonly reader: StreamReader
  isOpen: boolean
  /** When we dialled it, and when we saw it open and wrote our request. */
  readonly dialledMs?: number
  openedMs?: number
  /** A join that has reported its timeout, and still takes an answer. */
  isOverdue?: boolean
  /** Our own incarnation when we wrote the request. */
  incarnation?: number
  /** The first byte that has arrived. */
  firstByte?: number | undefined
  /** Set by a service that has answered, and waits until the asker ends the stream. */
  onEnd?: () => void
  /** Work that waits for the end of this push/pull, whatever its outcome. */
  deferred?: () => void
}

/** A received table that is not completely merged yet. */
export interface Merge {
  readonly entries: readonly NodeState[]
  readonly userState: Uint8Array
  readonly join: boolean
  /** We dialled, or the sender is authenticated: unknown members in the table are admitted. */
  readonly invited: boolean
  readonly via: string | undefined
  /** The table is the answer to a push/pull that we started. */
  readonly isAnswer: boolean
  /** All other members know the content already. */
  readonly quiet: boolean
  next: number
  /** Alive members of the table that were unknown here when the merge began. */
  coming: number
  /** Rows of other members that were skipped because of their versions. */
  versionSkips: number
  others: number
  /** A member has joined or returned by this table. */
  hasJoins: boolean
  readonly finished: (merge: Merge) => void
}

export class Exchanges {
  readonly #exchangeByStream = new Map<StreamId, Exchange>()
  readonly merges: Merge[] = []
  readonly busy = new Set<StreamId>()
  readonly takeStreamId = streamIds('core')
  #accepted = 0

  get size(): number {
    return this.#exchangeByStream.size
  }

  /** Number of streams that other nodes opened to us. */
  get accepted(): number {
    return this.#accepted
  }

  /** Bytes that all readers hold together. */
  get heldBytes(): number {
    let held = 0
    for (const exchange of this.#exchangeByStream.values()) held += exchange.reader.heldBytes
    return held
  }

  find(stream: StreamId): Exchange | undefined {
    return this.#exchangeByStream.get(stream)
  }

  /** The stream that carries the ping of this number. */
  findPing(seqNo: number): Exchange | undefined {
    for (const exchange of this.#exchangeByStream.values()) {
      if (exchange.purpose.kind === 'ping' && exchange.purpose.seqNo === seqNo) return exchange
    }
    return undefined
  }

  /** A push/pull that we have dialled to this address. */
  findPushPull(peer: Address): Exchange | undefined {
    for (const exchange of this.#exchangeByStream.values()) {
      if (exchange.purpose.kind === 'push-pull' && exchange.peer.equals(peer)) return exchange
    }
    return undefined
  }

  /** An overdue join to this address that has opened after this time. */
  findOverdue(peer: Address, sinceMs: number): Exchange | undefined {
    return this.#exchangeByStream
      .values()
      .find((one) => one.isOverdue && one.peer.equals(peer) && (one.openedMs ?? 0) > sinceMs)
  }

  get hasUnsentLeave(): boolean {
    return [...this.#exchangeByStream.values()].some(
      ({ isOpen, purpose }) => !isOpen && 'isLeave' in purpose,
    )
  }

  /** The addresses that have our request to join, and have not answered it. */
  unansweredJoins(): Address[] {
    return [...this.#exchangeByStream.values()]
      .filter(({ isOpen, purpose }) => isOpen && purpose.kind === 'push-pull' && purpose.join)
      .map(({ peer }) => peer)
  }

  /** Number of streams that were opened to us from one host. */
  acceptedFrom(peer: Address): number {
    let count = 0
    for (const { purpose, peer: other } of this.#exchangeByStream.values()) {
      if (purpose.kind === 'accepted' && other.host === peer.host) count++
    }
    return count
  }

  add(exchange: Exchange): void {
    this.#exchangeByStream.set(exchange.stream, exchange)
    if (exchange.purpose.kind === 'accepted') this.#accepted++
  }

  remove(stream: StreamId): void {
    const exchange = this.#exchangeByStream.get(stream)
    if (exchange === undefined) return
    this.#exchangeByStream.delete(stream)
    this.busy.delete(stream)
    exchange.onEnd?.()
    exchange.deferred?.()
    if (exchange.purpose.kind === 'accepted') this.#accepted--
  }
}
