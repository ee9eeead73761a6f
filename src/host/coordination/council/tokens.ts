// Fencing tokens. A caller proposes its clock in microseconds, and a seat votes only for a token above its mark for
// the key. Two quorums share a seat, so each grant of a key has a higher token than all before. A new term inherits
// the highest mark. A full stop keeps it too (stored-claims.ts). Only when a quorum of the seats and the holder
// end together, and other members stay, does the clock alone keep the order.

import type { Clock } from '../../base/clock.ts'
import { hashOf } from '../../base/rendezvous.ts'

/** After so many keys, or an hour, the marks of earlier keys merge into one floor. A token below it costs a repeated vote. */
const MARKS_MAX = 10_000
const MARKS_KEPT_US = 3_600_000_000

interface Mark {
  token: number
  /** The mark before, which returns if the bid is withdrawn. */
  readonly before: number
}

export class Tokens {
  /** The highest token that this node has proposed, voted for or heard of. */
  highest = 0
  /** Called with each token that this node proposes or votes for. */
  onRise: ((token: number) => void) | undefined
  readonly #clock: Clock
  #marks = new Map<number, Mark>()
  #earlierMarks = new Map<number, Mark>()
  #floor = 0
  /** The highest token when `#marks` was begun. */
  #earlierHighest = 0
  /** How far the fastest known clock is ahead. Without it, a slow clock would repeat most votes. */
  #aheadUs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  propose(): number {
    this.highest = Math.max(this.highest + 1, this.#nowUs() + this.#aheadUs)
    this.onRise?.(this.highest)
    return this.highest
  }

  hear(token: number): void {
    if (token <= this.highest) return
    this.highest = token
    this.#aheadUs = Math.max(this.#aheadUs, token - this.#nowUs())
  }

  /** Returns whether the token is above the mark of the key, and then makes it the mark. */
  admit(key: string, token: number): boolean {
    const hash = hashOf(key).low >> 1
    const before = (this.#marks.get(hash) ?? this.#earlierMarks.get(hash))?.token ?? 0
    if (token <= Math.max(before, this.#floor)) return false
    this.hear(token)
    this.onRise?.(token)
    if (token > this.#earlierHighest + MARKS_KEPT_US) this.#retireMarks()
    if (this.#marks.set(hash, { token, before }).size === MARKS_MAX) this.#retireMarks()
    return true
  }

  /** Takes the token of a withdrawn bid back. The bids of quick losers would otherwise outrun those of a slow caller. */
  withdraw(key: string, token: number): void {
    const mark = this.#marks.get(hashOf(key).low >> 1)
    if (mark?.token === token) mark.token = mark.before
  }

  /** Admits no token up to this one, for any key. */
  raise(token: number): void {
    this.hear(token)
    this.#floor = Math.max(this.#floor, token)
  }

  #retireMarks(): void {
    this.raise(this.#earlierHighest)
    this.#earlierHighest = this.highest
    this.#earlierMarks = this.#marks
    this.#marks = new Map()
  }

  #nowUs(): number {
    return Math.floor((this.#clock.now() + this.#clock.wallOffset()) * 1000)
  }
}
