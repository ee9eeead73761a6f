// Rendezvous hashing: each key has a score with each member, and the members with the highest scores
// own it. When a member goes, only its own keys move. The scores are part of the public contract:
// members of different releases must find the same owner, so this function never changes.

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

/** Makes every bit of the result depend on every bit of the value. */
export function mix(value: number): number {
  let mixed = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35)
  return mixed ^ (mixed >>> 16)
}

/** The members that may own keys. */
export class Rendezvous {
  /** Sorted, so that equal scores have the same winner everywhere. */
  readonly #names: readonly string[]
  readonly #highs: Int32Array
  readonly #lows: Int32Array
  /** Written for each key; here to save the allocation. */
  readonly #scores: Int32Array

  constructor(names: Iterable<string>) {
    this.#names = [...names].sort()
    const hashes = this.#names.map(hashOf)
    this.#highs = Int32Array.from(hashes, ({ high }) => high)
    this.#lows = Int32Array.from(hashes, ({ low }) => low)
    this.#scores = new Int32Array(hashes.length)
  }

  /** The owner of a key; undefined without members. */
  first(key: string): string | undefined {
    const scores = this.#scoresOf(key)
    let winner = 0
    for (let i = 1; i < scores.length; i++) {
      if ((scores[i] as number) > (scores[winner] as number)) winner = i
    }
    return this.#names[winner]
  }

  /** Up to `count` members, the owner first. Each one takes over if those before it go. */
  nearest(key: string, count: number): readonly string[] {
    const scores = this.#scoresOf(key)
    const scoreOf = (place: number | undefined) => scores[place ?? -1] ?? Number.NEGATIVE_INFINITY
    const nearest: number[] = []
    for (let i = 0; i < scores.length; i++) {
      if (nearest.length >= count && scoreOf(i) <= scoreOf(nearest.at(-1))) continue
      let at = nearest.length
      while (at > 0 && scoreOf(nearest[at - 1]) < scoreOf(i)) at--
      nearest.splice(at, 0, i)
      if (nearest.length > count) nearest.pop()
    }
    return nearest.map((i) => this.#names[i] ?? '')
  }

  /**
   * The score of a key with each member. Combines the halves crosswise: a key that is the name of a
   * member has an ordinary score with it.
   */
  #scoresOf(key: string): Int32Array {
    const { low, high } = hashOf(key)
    const highs = this.#highs
    const lows = this.#lows
    const scores = this.#scores
    for (let i = 0; i < scores.length; i++) {
      scores[i] = mix(mix(low ^ (highs[i] as number)) + (high ^ (lows[i] as number)))
    }
    return scores
  }
}
