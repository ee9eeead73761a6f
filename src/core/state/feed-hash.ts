// Messages identify a feed by a 64-bit hash of its key, held as two numbers of 32 bits. Anti-entropy divides
// the space of these hashes into ranges. A range has all hashes that begin with the same hexadecimal digits.

import { fnv, mix } from '../base/hash.ts'
import type { HashRange } from '../wire/state-messages.ts'
import type { FeedHash } from '../wire/state-parts.ts'

export const WHOLE_SPACE: HashRange = { depth: 0, prefix: 0 }
/** The mask of all sixteen parts of a range. */
export const ALL_SIXTEENTHS = 0xffff

/** The hash of a feed, by its `feedKeyOf`. It must be the same in every release. */
export function hashOfKey(feedKey: string): FeedHash {
  return { high: mix(fnv(feedKey)) >>> 0, low: mix(fnv(feedKey, 0x9747b28c)) >>> 0 }
}

/** Negative if `one` comes first, positive if `other` does. */
export function compareHashes(one: FeedHash, other: FeedHash): number {
  return one.high === other.high ? one.low - other.low : one.high - other.high
}

/** The sixteen parts of a range. */
export function sixteenthsOf({ depth, prefix }: HashRange): readonly HashRange[] {
  const width = 2 ** (28 - 4 * depth)
  return INDEXES.map((index) => ({ depth: depth + 1, prefix: prefix + index * width }))
}

const INDEXES = [...Array(16).keys()]

/** The range of this depth that has a hash. */
export function rangeAround({ high }: FeedHash, depth: number): HashRange {
  return { depth, prefix: high - (high % 2 ** (32 - 4 * depth)) }
}

/** The upper 32 bits of the first hash behind a range. */
export function endOf({ depth, prefix }: HashRange): number {
  return prefix + 2 ** (32 - 4 * depth)
}

export function isIn({ high }: FeedHash, range: HashRange): boolean {
  return high >= range.prefix && high < endOf(range)
}

/** The bit of a hash in a mask of the sixteenths of the whole space. */
export function sixteenthBit({ high }: FeedHash): number {
  return 1 << (high >>> 28)
}
