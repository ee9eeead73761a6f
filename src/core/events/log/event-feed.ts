// The events of one process run of a member, numbered from 1: which of them we have received, which
// we lack, and those that are still held for other members.

import { askAgainMs } from '../../base/waits.ts'
import { type NumberRange, NumberSet } from './number-set.ts'

/** An event that is held for members that missed it, and for questions about its spread. */
export interface HeldEvent {
  readonly ltime: bigint
  readonly name: string
  readonly payload: Uint8Array
  /** The encoded write marks of its author. */
  readonly marks?: Uint8Array | undefined
  /** The message that it came in, as Serf writes it; empty if it is not to be passed on. */
  readonly bytes: Uint8Array
  /** The member whose packet brought it first; empty if it is our own. */
  readonly from: string
  /** When that was, by the wall clock. */
  readonly atMs: number
  /** The same in machine time. */
  readonly heardMs: number
}

/** The most ranges that one request names. */
const RANGES_ASKED_MAX = 64
/** How long a member has to answer a request. */
const ASK_AGAIN_MS = 250
const ASK_ANEW_MS = 25
const STALLED_ASKS = 3

/** The most numbers that are looked up for one request. */
const LOOKS_MAX = 4096

export class EventFeed {
  readonly author: string
  readonly generation: number
  /** Whether its events carry messages of topics. Undefined until one has arrived. */
  isOfTopics: boolean | undefined
  /** In a feed of this node, the last event that was sent to other members. */
  sentSeq = 0
  /** Since when a missing event has kept later ones from their release. */
  blockedSinceMs: number | undefined
  /** The events that were skipped last are older than this. */
  skippedBeforeMs = 0
  /** The member whose repair has brought the newest event since the last digest. */
  repairedBy: string | undefined
  #released = 0
  /** Events up to this one count as received. */
  #packedLast = 0
  readonly #had = new NumberSet()
  readonly #held = new Map<number, HeldEvent>()
  /** The held events that have come in a batch. */
  readonly #inBatch = new Set<number>()
  /** Earlier events are not asked for: they are from before we joined, or no member has them. */
  #first = 1
  #last = 0
  #lastMs = 0
  /** The last number that the next digest announces. */
  #announced = 0
  #movedMs = 0
  /** The first event that we received ourselves. */
  #firstHad = Number.POSITIVE_INFINITY
  /** The last event that is no longer held: its number, and when it was received. */
  #dropped = { seq: 0, heardMs: 0 }

  #askedMs = Number.NEGATIVE_INFINITY
  #asks = 0
  /** The first missing event, and the number of requests that have named it. */
  #oldestAsked = { seq: 0, asks: 0 }
  /** When we first received a message about this feed. */
  readonly sinceMs: number

  constructor(author: string, generation: number, nowMs: number) {
    this.author = author
    this.generation = generation
    this.sinceMs = nowMs
  }

  isOf({ author, generation }: Pick<EventFeed, 'author' | 'generation'>): boolean {
    return author === this.author && generation === this.generation
  }

  /** The highest number of an event that is known to exist. */
  get last(): number {
    return this.#last
  }

  /** When that event was first received. */
  get lastMs(): number {
    return this.#lastMs
  }

  /** When the set of missing events last changed. */
  get movedMs(): number {
    return this.#movedMs
  }

  /** A complete feed as one number: its last event, negative for topics; 0 if none has arrived. */
  get packed(): number {
    if (this.isOfTopics === undefined) return 0
    return this.isOfTopics ? -this.#last : this.#last
  }

  /** Makes a new feed continue a packed one. */
  unpack(packed: number): void {
    if (packed === 0) return
    const last = Math.abs(packed)
    this.isOfTopics = packed < 0
    this.#packedLast = this.#last = this.#released = this.#firstHad = last
    this.#first = last + 1
    this.#dropped = { seq: last, heardMs: 0 }
  }

  has(seq: number): boolean {
    return (seq > 0 && seq <= this.#packedLast) || this.#had.has(seq)
  }

  /** Whether an event is missing that has not been given up or skipped. */
  lacks(seq: number): boolean {
    return seq >= this.#first && !this.has(seq)
  }

  /** Records an event that some member first received at `heardMs`; false if we had it before. */
  take(seq: number, times: { readonly heardMs: number; readonly nowMs: number }): boolean {
    if (!this.#had.add(seq)) return false
    this.#firstHad = Math.min(this.#firstHad, seq)
    this.#movedMs = times.nowMs
    this.expect(seq, times)
    return true
  }

  /** Records that events up to `last` exist. Some member received the last one at `heardMs`. */
  expect(
    last: number,
    { heardMs, nowMs }: { readonly heardMs: number; readonly nowMs: number },
  ): void {
    if (last <= this.#last) return
    this.#last = last
    this.#lastMs = heardMs
    this.#movedMs = nowMs
  }

  /** The missing events that are worth asking for, from number `from` on. */
  missing(from = 1): readonly NumberRange[] {
    const range = { from: Math.max(from, this.#first), to: this.#last }
    return this.#had.missing(range, RANGES_ASKED_MAX)
  }

  get isIncomplete(): boolean {
    return this.#firstMissing !== undefined
  }

  get #firstMissing(): number | undefined {
    return this.#had.missing({ from: this.#first, to: this.#last }, 1)[0]?.from
  }

  /** Whether enough time has passed since the last request. */
  mayAsk(nowMs: number, graceMs = 0): boolean {
    return nowMs - this.#askedMs >= askAgainMs({ graceMs }, ASK_AGAIN_MS)
  }

  /**
   * Notes that a repair has brought a missing event. If it was the last one, no request is open, and the next
   * may follow soon: behind a slow relay, each digest shows new events.
   */
  noteRepaired(seq: number, by: string, nowMs: number): void {
    if (seq === this.#last) this.repairedBy = by
    if (!this.isIncomplete)
      this.#askedMs = Math.min(this.#askedMs, nowMs + ASK_ANEW_MS - ASK_AGAIN_MS)
  }

  noteAsked(nowMs: number): void {
    this.#askedMs = nowMs
    this.#asks++
    const seq = this.#firstMissing ?? 0
    this.#oldestAsked = {
      seq,
      asks: seq === this.#oldestAsked.seq ? this.#oldestAsked.asks + 1 : 1,
    }
  }

  /** Whether several requests have not brought the first missing event. */
  get isStalled(): boolean {
    return this.#oldestAsked.asks >= STALLED_ASKS && this.#oldestAsked.seq === this.#firstMissing
  }

  /** The number of requests so far. */
  get asks(): number {
    return this.#asks
  }

  /**
   * Skips the events before `first`, which others received before `beforeMs`. Returns how many we
   * have missed after the first one that we received. Earlier ones may be from before we joined.
   */
  beginAt(first: number, beforeMs: number): number {
    const from = Math.max(this.#first, this.#firstHad)
    const missed = countOf(this.#had.missing({ from, to: first - 1 }, RANGES_ASKED_MAX))
    this.#first = Math.max(this.#first, first)
    if (first - 1 > this.#dropped.seq) this.#dropped = { seq: first - 1, heardMs: beforeMs }
    return missed
  }

  /** Gives up all events that are missing now, and returns their number. */
  giveUp(): number {
    const missed = countOf(this.missing())
    this.#first = this.#last + 1
    return missed
  }

  /** Returns the new events up to the first missing one, and until when there were others that will not come. */
  release(nowMs: number): {
    readonly events: readonly HeldEvent[]
    readonly lostBeforeMs: number | undefined
  } {
    const from = this.#released + 1
    const to = (this.#firstMissing ?? this.#last + 1) - 1
    if (to >= from) this.blockedSinceMs = undefined
    if (to < this.#last) this.blockedSinceMs ??= nowMs
    if (to < from) return { events: [], lostBeforeMs: undefined }
    this.#released = to
    const count = to - from + 1
    const numbers =
      count <= this.#held.size
        ? Array.from({ length: count }, (_, at) => from + at)
        : [...this.#held.keys()].filter((seq) => seq >= from && seq <= to).sort((a, b) => a - b)
    const events = numbers.flatMap((seq) => this.#held.get(seq) ?? [])
    if (events.length === count) return { events, lostBeforeMs: undefined }
    // Other events may have displaced one that had arrived.
    const skipped = countOf(this.#had.missing({ from, to }, RANGES_ASKED_MAX))
    return { events, lostBeforeMs: events.length + skipped < count ? nowMs : this.skippedBeforeMs }
  }

  // ---- for others -----------------------------------------------------------------------

  /**
   * Returns the last number as of the previous call, since later events may still be on their way
   * by gossip.
   */
  announce(): number {
    const announced = this.#announced
    this.#announced = this.#last
    return announced
  }

  /** The highest ranges of the events that were received. */
  lastRanges(count: number): readonly NumberRange[] {
    return this.#had.ranges.slice(-count)
  }

  /** Records that an event has come in a batch; false if it did before, or is no longer held. */
  noteInBatch(seq: number): boolean {
    if (!this.#held.has(seq) || this.#inBatch.has(seq)) return false
    this.#inBatch.add(seq)
    return true
  }

  hold(seq: number, event: HeldEvent): void {
    this.#held.set(seq, event)
  }

  drop(seq: number): void {
    const event = this.#held.get(seq)
    if (event === undefined) return
    this.#held.delete(seq)
    this.#inBatch.delete(seq)
    if (seq > this.#dropped.seq) this.#dropped = { seq, heardMs: event.heardMs }
  }

  /** The held events with these numbers, from `first` on and `countMax` at most. */
  heldIn(
    ranges: readonly NumberRange[],
    { first, countMax }: { readonly first: number; readonly countMax: number },
  ): readonly HeldEvent[] {
    const found: HeldEvent[] = []
    const firstHeld = Math.max(first, this.#dropped.seq + 1)
    let looks = 0
    for (const { from, to } of ranges) {
      const end = Math.min(to, this.#last)
      for (let seq = Math.max(from, firstHeld); seq <= end; seq++) {
        if (found.length >= countMax || looks++ === LOOKS_MAX) return found
        const event = this.#held.get(seq)
        if (event !== undefined) found.push(event)
      }
    }
    return found
  }

  /** The number of the first event that was not received before `sinceMs`, as far as we know. */
  firstSince(sinceMs: number): number {
    let first = this.#dropped.heardMs < sinceMs ? this.#dropped.seq + 1 : 1
    for (const [seq, { heardMs }] of this.#held) {
      if (heardMs >= sinceMs) break
      first = Math.max(first, seq + 1)
    }
    return first
  }
}

function countOf(ranges: readonly NumberRange[]): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from + 1, 0)
}
