// The complete ranges of versions that this node holds above a gap in a feed, because an
// earlier delta has not arrived. They are sorted and do not touch. Their number is limited: a range
// beyond it is not recorded, so anti-entropy fetches it again.

import type { VersionRange } from '../wire/state-parts.ts'

type Ranges = readonly VersionRange[]

/** Most feeds have no gap, and share this list. */
export const NO_RANGES: Ranges = []

/**
 * Adds a range and joins it with those it touches. Returns the same list if the range was known, or
 * if there would be more than `countMax`.
 */
export function withRange(ranges: Ranges, range: VersionRange, countMax: number): Ranges {
  if (ranges.some(({ above, upTo }) => above <= range.above && range.upTo <= upTo)) return ranges
  const before = ranges.filter(({ upTo }) => upTo < range.above)
  const after = ranges.filter(({ above }) => above > range.upTo)
  if (before.length + after.length >= countMax) return ranges
  const touched = ranges.slice(before.length, ranges.length - after.length)
  const above = Math.min(range.above, touched[0]?.above ?? range.above)
  const upTo = Math.max(range.upTo, touched.at(-1)?.upTo ?? range.upTo)
  return [...before, { above, upTo }, ...after]
}
