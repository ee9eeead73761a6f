// The complete ranges of versions that this node holds above a gap in a feed, because an
// earlier delta has not arrived. They are sorted and do not touch. Their number is limited: a range
// beyond it is not recorded, so anti-entropy fetches it again. Public fields call them `islands`.

import type { VersionRange } from '../wire/state-parts.ts'

export class RangesAboveGaps {
  #ranges: VersionRange[] = []

  get ranges(): readonly VersionRange[] {
    return this.#ranges
  }

  /**
   * Adds a range and joins it with those it touches. Returns false if it was known, or if there
   * would be more than `countMax`.
   */
  add(range: VersionRange, countMax: number): boolean {
    if (this.#ranges.some(({ above, upTo }) => above <= range.above && range.upTo <= upTo)) {
      return false
    }
    const before = this.#ranges.filter(({ upTo }) => upTo < range.above)
    const after = this.#ranges.filter(({ above }) => above > range.upTo)
    if (before.length + after.length >= countMax) return false
    const touched = this.#ranges.slice(before.length, this.#ranges.length - after.length)
    const above = Math.min(range.above, touched[0]?.above ?? range.above)
    const upTo = Math.max(range.upTo, touched.at(-1)?.upTo ?? range.upTo)
    this.#ranges = [...before, { above, upTo }, ...after]
    return true
  }

  /** Removes the ranges that now connect to `base`. Returns the base at the end of them. */
  extend(base: number): number {
    let reach = base
    while (this.#ranges[0] !== undefined && this.#ranges[0].above <= reach) {
      reach = Math.max(reach, this.#ranges[0].upTo)
      this.#ranges.shift()
    }
    return reach
  }
}
