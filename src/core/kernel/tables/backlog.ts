// Our own messages to all members, in the order of writing, before they enter the transmit queue.
// They enter it a few at a time, because Serf agents and earlier releases drop events that lie 512
// behind the latest.

import type { RumorOptions, TransmitQueue } from './transmit-queue.ts'

/** The most own messages that may wait, including those in the transmit queue. */
export const OWN_WAITING_MAX = 4096
/** Our messages wait here while the transmit queue has this many rumors. */
const QUEUED_MAX = 256
/** The latest of our messages in the queue is at most this many after the oldest one there. */
const SPREAD_MAX = 256
/** The limit of the queue if digests bring events to every member, which costs less than gossip. */
export const CROWD = 64
/** After this time, an event has been in several digests. */
const DIGESTED_AFTER_MS = 1000

interface Waiting {
  readonly message: Uint8Array
  readonly options: OwnOptions
  readonly sinceMs: number
}

export interface OwnOptions extends RumorOptions {
  /** Written by this node, not passed on. */
  readonly own?: boolean
  /** Digests announce it too, to members that understand them. */
  readonly inDigests?: boolean
  /** Called when the message leaves the backlog. */
  readonly begun?: (() => void) | undefined
}

export class Backlog {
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

  /**
   * Moves messages to the queue while there is room. If all members understand digests, messages
   * that digests have already announced are not gossiped.
   */
  refill(nowMs: number, { digestsSuffice = false } = {}): void {
    const queuedMax = digestsSuffice ? CROWD : QUEUED_MAX
    while (this.size > 0 && this.#queue.size < queuedMax) {
      if (!digestsSuffice && this.#isSpread) return
      const { message, options, sinceMs } = this.#take()
      options.begun?.()
      const isDigested =
        digestsSuffice && options.inDigests === true && nowMs - sinceMs > DIGESTED_AFTER_MS
      if (isDigested) options.finished?.()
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

  get #isSpread(): boolean {
    const [oldest] = this.#underway
    return oldest !== undefined && this.#last - oldest >= SPREAD_MAX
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
