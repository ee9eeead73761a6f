// Rendezvous hashing: each key has a score with each member, and the members with the highest scores
// own it. When a member goes, only its own keys move. The scores are part of the public contract:
// members of different releases must find the same owner, so this function never changes.

import { mix } from '../../core/base/hash.ts'

/** Two 32-bit hashes of a text, so that two names practically never have the same pair. */
interface Hash {
  readonly low: number
  readonly high: number
}

/** Hashes UTF-16 code units, which are the same on every platform. */
export function hashOf(text: string): Hash {
  let low = 0x2f0b4c47
  let high = 0x6a09e667
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i)
    low = Math.imul(low ^ unit, 0x9e3779b1)
    high = Math.imul(high ^ unit, 0x5f356495)
  }
  return { low: mix(low ^ text.length), high: mix(high ^ (low >>> 16)) }
}

/** The members that may own keys. */
export class Rendezvous {
  readonly #names: readonly string[]
  readonly #highs: Int32Array
  readonly #lows: Int32Array
  /** Written for each key; here to save the allocation. */
  readonly #scores: Int32Array

  constructor(names: Iterable<string>) {
    this.#names = [...names]
    const { length } = this.#names
    this.#highs = new Int32Array(length)
    this.#lows = new Int32Array(length)
    this.#scores = new Int32Array(length)
    for (let i = 0; i < length; i++) {
      const { high, low } = hashOf(this.#names[i] as string)
      this.#highs[i] = high
      this.#lows[i] = low
    }
  }

  /** The owner of a key among the members that count; undefined if there is none. */
  first(key: string, counts?: (name: string) => boolean): string | undefined {
    const { length } = this.#scoresOf(key)
    let winner = -1
    for (let i = 0; i < length; i++)
      if ((winner < 0 || this.#beats(i, winner)) && counts?.(this.#names[i] as string) !== false)
        winner = i
    return this.#names[winner]
  }

  /** Up to `count` members, the owner first. Each one takes over if those before it go. */
  nearest(key: string | Hash, count: number): readonly string[] {
    const { length } = this.#scoresOf(key)
    const nearest: number[] = []
    for (let i = 0; i < length; i++) {
      let at = nearest.length
      for (; at > 0 && this.#beats(i, nearest[at - 1] as number); at--)
        if (at < count) nearest[at] = nearest[at - 1] as number
      if (at < count) nearest[at] = i
    }
    return nearest.map((i) => this.#names[i] ?? '')
  }

  /** The lower name wins between equal scores, so that the order of the members does not matter. */
  #beats(one: number, other: number): boolean {
    const lead = (this.#scores[one] as number) - (this.#scores[other] as number)
    return lead > 0 || (lead === 0 && (this.#names[one] as string) < (this.#names[other] as string))
  }

  /**
   * The score of a key with each member. Combines the halves crosswise: a key that is the name of a
   * member has an ordinary score with it.
   */
  #scoresOf(key: string | Hash): Int32Array {
    const { low, high } = typeof key === 'string' ? hashOf(key) : key
    const highs = this.#highs
    const lows = this.#lows
    const scores = this.#scores
    for (let i = 0; i < scores.length; i++) {
      scores[i] = mix(mix(low ^ (highs[i] as number)) + (high ^ (lows[i] as number)))
    }
    return scores
  }
}
