// The place of a feed in the space that anti-entropy divides into ranges: a 64-bit hash of its key,
// as two numbers of 32 bits. A range has all places that begin with the same hexadecimal digits.

import { fnv, mix } from '../base/hash.ts'
import type { PlaceRange } from '../wire/state-messages.ts'
import type { Place } from '../wire/state-parts.ts'

export const WHOLE_SPACE: PlaceRange = { depth: 0, prefix: 0 }
/** The mask of all sixteen parts of a range. */
export const ALL_SIXTEENTHS = 0xffff

/** The place of a feed, by its `feedKeyOf`. It must be the same in every release. */
export function placeOf(feedKey: string): Place {
  return { high: mix(fnv(feedKey)) >>> 0, low: mix(fnv(feedKey, 0x9747b28c)) >>> 0 }
}

/** Negative if `one` comes first, positive if `other` does. */
export function comparePlaces(one: Place, other: Place): number {
  return one.high === other.high ? one.low - other.low : one.high - other.high
}

/** The sixteen parts of a range. */
export function sixteenthsOf({ depth, prefix }: PlaceRange): readonly PlaceRange[] {
  const width = 2 ** (28 - 4 * depth)
  return INDEXES.map((index) => ({ depth: depth + 1, prefix: prefix + index * width }))
}

const INDEXES = [...Array(16).keys()]

/** The range of this depth that has a place. */
export function rangeAround({ high }: Place, depth: number): PlaceRange {
  return { depth, prefix: high - (high % 2 ** (32 - 4 * depth)) }
}

/** The upper 32 bits of the first place behind a range. */
export function endOf({ depth, prefix }: PlaceRange): number {
  return prefix + 2 ** (32 - 4 * depth)
}

export function isIn({ high }: Place, range: PlaceRange): boolean {
  return high >= range.prefix && high < endOf(range)
}

/** The bit of a place in a mask of the sixteenths of the whole space. */
export function sixteenthBit({ high }: Place): number {
  return 1 << (high >>> 28)
}
