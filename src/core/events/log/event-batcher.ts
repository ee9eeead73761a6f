// Recognizes a stream of events, and cuts our own events of it into batches of one packet each.
// Sends nothing; ../event-tree.ts does.

import { TokenBucket } from '../../base/token-bucket.ts'
import type { SerfEvent } from '../../wire/serf-messages.ts'

/** An event with its message. */
export interface EncodedEvent {
  readonly event: SerfEvent
  readonly bytes: Uint8Array
}

/** The most bytes that the length of an event needs in a batch. */
export const LENGTH_BYTES = 2
/** More events than this within the window are a stream: gossip would no longer send each at once. */
const SINGLE_EVENTS = 3
const WINDOW_MS = 400
/** A burst fits the default receive buffer of a UDP socket on Linux. */
const PACKETS_AT_ONCE = 64
const PACKETS_PER_SECOND = 2000
/** A packet with free room counts as this many, so events share packets from 250 a second on. */
const UNFILLED_COST = 8

export class EventBatcher {
  /** When the last batch was taken. */
  sentMs = Number.NEGATIVE_INFINITY
  /** No further event will fill the next batch, since the caller waits for this one. */
  isAwaited = false
  readonly #waiting: EncodedEvent[] = []
  readonly #packets = new TokenBucket(PACKETS_AT_ONCE, PACKETS_PER_SECOND)
  /** When the last events were delivered, oldest first. */
  readonly #deliveredMs: number[] = Array(SINGLE_EVENTS).fill(Number.NEGATIVE_INFINITY)

  /** Our events that wait for a batch. */
  get size(): number {
    return this.#waiting.length
  }

  /** Counts an event of any author, since all events share the budget of gossip. */
  noteDelivery(nowMs: number): void {
    this.#deliveredMs.shift()
    this.#deliveredMs.push(nowMs)
  }

  /** Whether a further event would be part of a stream. A node that is behind sees the events of others `lateMs` late. */
  isStream(nowMs: number, lateMs = 0): boolean {
    return nowMs - (this.#deliveredMs[0] as number) < WINDOW_MS + lateMs
  }

  add(event: EncodedEvent): void {
    this.#waiting.push(event)
  }

  /** Removes the oldest events that fit `room` bytes; none if the budget is used up. */
  take(room: number, nowMs: number): readonly EncodedEvent[] {
    let free = room
    const end = this.#waiting.findIndex(({ bytes }) => {
      free -= LENGTH_BYTES + bytes.length
      return free < 0
    })
    const isFilled = end >= 0
    if (
      this.size === 0 ||
      !this.#packets.spend(nowMs, isFilled || this.isAwaited ? 1 : UNFILLED_COST)
    )
      return []
    this.isAwaited = false
    this.sentMs = nowMs
    // A new key can make the room smaller than an event that waits already.
    return this.#waiting.splice(0, isFilled ? Math.max(1, end) : this.size)
  }

  /** When the budget allows the next batch. */
  nextAt(nowMs: number): number {
    return this.#packets.nextAt(nowMs, UNFILLED_COST + 1)
  }
}
