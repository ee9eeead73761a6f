// Our own messages to all members, in the order of writing, before they enter the transmit queue.
// They enter it a few at a time, so that they arrive roughly in order. A service may set the limits.

import type { RumorOptions, TransmitQueue } from './transmit-queue.ts'

/** The most own messages that may wait, including those in the transmit queue. */
export const OWN_WAITING_MAX = 4096

export interface BacklogLimits {
  /** Our messages wait here while the transmit queue has this many rumors. */
  readonly queuedMax: number
  /** The latest of our messages in the queue is at most this many after the oldest one there. */
  readonly spreadMax: number
  /** A message with `hasOtherRoute` is not gossiped after a longer wait than this. */
  readonly skipAfterMs: number
}

/** Receivers that depend on gossip alone may drop a message that lies 512 behind the latest. */
export const GOSSIP_LIMITS: BacklogLimits = {
  queuedMax: 256,
  spreadMax: 256,
  skipAfterMs: Number.POSITIVE_INFINITY,
}

interface Waiting {
  readonly message: Uint8Array
  readonly options: OwnOptions
  readonly sinceMs: number
}

export interface OwnOptions extends RumorOptions {
  /** Written by this node, not passed on. */
  readonly own?: boolean
  /** Its service can also deliver it without gossip. */
  readonly hasOtherRoute?: boolean
  /** Called when the message leaves the backlog. */
  readonly begun?: (() => void) | undefined
}

export class OwnBroadcasts {
  readonly #queue: TransmitQueue
  #waiting: Waiting[] = []
  #from = 0
  /** Numbers of our messages that are in the queue, oldest first. */
  readonly #underway = new Set<number>()
  #last = 0

  constructor(queue: TransmitQueue) {
    this.#queue = queue
  }

  get size(): number {
    return this.#waiting.length - this.#from
  }

  /** Whether all of our messages were sent as often as any rumor. */
  get isSent(): boolean {
    return this.size === 0 && this.#underway.size === 0
  }

  /** Adds a message of ours; false if too many wait. */
  add(message: Uint8Array, options: OwnOptions, sinceMs: number): boolean {
    if (this.#isFull) return false
    this.#waiting.push({ message, options, sinceMs })
    return true
  }

  /**
   * Makes room in a full queue by dropping messages. Used while no other member is there to receive
   * them.
   */
  makeRoom(): void {
    while (this.#isFull && this.#queue.size > 0) this.#queue.prune(this.#queue.size - 1)
  }

  /** Moves messages to the queue while the limits allow it. */
  refill(nowMs: number, { queuedMax, spreadMax, skipAfterMs } = GOSSIP_LIMITS): void {
    while (this.size > 0 && this.#queue.size < queuedMax && !this.#isSpread(spreadMax)) {
      const { message, options, sinceMs } = this.#take()
      options.begun?.()
      if (options.hasOtherRoute === true && nowMs - sinceMs > skipAfterMs) options.finished?.()
      else this.#enqueue(message, options)
    }
  }

  #enqueue(message: Uint8Array, options: OwnOptions): void {
    const number = ++this.#last
    this.#underway.add(number)
    const finished = () => {
      this.#underway.delete(number)
      options.finished?.()
    }
    this.#queue.add(message, { ...options, finished })
  }

  #isSpread(spreadMax: number): boolean {
    if (spreadMax === Number.POSITIVE_INFINITY) return false
    const [oldest] = this.#underway
    return oldest !== undefined && this.#last - oldest >= spreadMax
  }

  get #isFull(): boolean {
    return this.size + this.#underway.size >= OWN_WAITING_MAX
  }

  #take(): Waiting {
    const oldest = this.#waiting[this.#from++] as Waiting
    if (2 * this.#from >= this.#waiting.length) {
      this.#waiting = this.#waiting.slice(this.#from)
      this.#from = 0
    }
    return oldest
  }
}
