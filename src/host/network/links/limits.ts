// The sizes of the tables and queues that hold messages. Tests on a virtual cluster can lower them.

import { HearsayError } from '../../../core/index.ts'
import { Budget, COST_BYTES, HEAP_IS_FULL } from '../../base/budget.ts'
import type { Faults } from '../../reports/faults/faults.ts'

/** The sizes of a node's tables and queues for messages. */
export interface MessageLimits {
  /** Messages that may wait for one member, or for the join. Default 100,000. */
  readonly waitingMessages: number
  /** Bytes that may wait for one member, or for the join. Default 64 MiB. */
  readonly waitingBytes: number
  /** Topics that a node may subscribe to. Default 1,000,000. */
  readonly topics: number
  /** Bytes of its own large events that a node keeps, as many of other members, and of relayed messages. Default 64 MiB. */
  readonly payloadBytes: number
  /** Large events that a node tries to fetch at one time. Default 65,536. */
  readonly missingPayloads: number
  /** Copies of a large payload that one member sends. With more receivers, members relay it. Default 16. */
  readonly payloadCopies: number
  /** Members relay messages from this size on, but none below 16 KiB. Default 64 KiB. */
  readonly relayedBytes: number
}

export const MESSAGE_LIMITS: MessageLimits = {
  waitingMessages: 100_000,
  waitingBytes: 64 * 1_048_576,
  topics: 1_000_000,
  payloadBytes: 64 * 1_048_576,
  missingPayloads: 65_536,
  payloadCopies: 16,
  relayedBytes: 65_536,
}

/** The limits, and what a real process adds to them. */
export interface NodeLimits extends MessageLimits {
  /** The node's part of the budget. Virtual clusters have none, so that their runs do not depend on the heap. */
  readonly budget?: Budget | undefined
  /** Counts what the limits refuse. A cache leaves it out, since a full one refuses no call. */
  readonly faults?: Faults | undefined
}

/** Tests lower the limits to overload the application's messages. Locks, jobs and rate limits keep room, as in production. */
export function urgentLimits(limits: MessageLimits): MessageLimits {
  const waitingMessages = Math.max(limits.waitingMessages, 256)
  return { ...limits, waitingMessages, waitingBytes: Math.max(limits.waitingBytes, 1_048_576) }
}

/** Begins the count of one table. */
export const tableBudget = ({ budget }: NodeLimits): Budget => budget?.part() ?? new Budget()

/** Completes an error about a table that takes no more. */
export const whyFull = (isAtLimit: boolean): string =>
  isAtLimit ? 'which is the limit' : HEAP_IS_FULL

/** Messages that wait only for a late receipt may take this share of a queue. */
const LATE_SHARE = 1 / 64

/** Counts the messages in one queue against the limits. */
export class QueueSize {
  messages = 0
  bytes = 0
  readonly #limits: NodeLimits
  readonly #awaited: string
  readonly #budget: Budget
  readonly #costBytes: number

  /** `awaited` completes the sentence "messages wait for …". */
  constructor(limits: NodeLimits, awaited: string, costBytes: number = COST_BYTES.message) {
    this.#limits = limits
    this.#awaited = awaited
    this.#budget = tableBudget(limits)
    this.#costBytes = costBytes
  }

  /** Whether so much waits that the room should be freed soon. */
  get isFilling(): boolean {
    const { waitingBytes, waitingMessages } = this.#limits
    return this.messages > waitingMessages * LATE_SHARE || this.bytes > waitingBytes * LATE_SHARE
  }

  /** Counts one more message, or returns the error that refuses it. An empty queue takes any size. */
  add(sizeBytes: number, count = 1): HearsayError | undefined {
    const { waitingBytes, waitingMessages } = this.#limits
    const isFull = this.bytes + sizeBytes > waitingBytes || this.messages + count > waitingMessages
    if ((isFull && this.messages > 0) || this.#budget.isFull) {
      const waiting = `${this.messages} messages with ${this.bytes} bytes wait for ${this.#awaited}`
      const text = `send: ${waiting}, ${whyFull(isFull)}; await earlier ones before you send more`
      this.#limits.faults?.count('queue', `messages for ${this.#awaited}`)
      return new HearsayError('HEARSAY_QUEUE_FULL', text)
    }
    this.messages += count
    this.bytes += sizeBytes
    this.#budget.add(this.#costOf(count))
    return undefined
  }

  remove(sizeBytes: number, count = 1): void {
    this.messages -= count
    this.bytes -= sizeBytes
    this.#budget.remove(this.#costOf(count))
  }

  /** A burst takes up to twice the heap of a single message. */
  #costOf(count: number): number {
    return count > 1 ? 2 * this.#costBytes : this.#costBytes
  }
}
