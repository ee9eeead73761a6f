// Markov chains over the number of nodes without the rumor, computed in place, sender by sender.
// The state u is the index, and it only decreases.

import type { ChanceRange, Table } from './distributions.ts'

/** The states from `low` to `high`; all others have the probability 0. */
export interface Range {
  readonly low: number
  readonly high: number
}

/** Applies one sender: state u becomes u − j with the probabilities of row u. */
export function applySender(
  law: Float64Array,
  { width, cells }: Table,
  { low, high }: Range,
): void {
  for (let to = Math.max(0, low - width + 1); to <= high; to++) {
    const last = Math.min(width - 1, high - to)
    let sum = 0
    for (let j = 0; j <= last; j++) {
      const from = to + j
      sum += (law[from] as number) * (cells[from * width + j] as number)
    }
    law[to] = sum
  }
}

/**
 * Sets negligible probabilities at both ends to 0, and returns the range that is left. Nearly all of a
 * large chain is negligible, so this makes it many times faster.
 */
export function trim(law: Float64Array, { low, high }: Range): Range {
  let [first, last] = [low, high]
  while (first < last && (law[first] as number) < NEGLIGIBLE) law[first++] = 0
  while (last > first && (law[last] as number) < NEGLIGIBLE) law[last--] = 0
  return { low: first, high: last }
}

/** So much smaller than the share at which a chain ends that no figure shows it. */
const NEGLIGIBLE = 1e-40

/** Adds `weight` times a list of probabilities to a distribution. */
export function addWeighted(
  law: Float64Array,
  { first, chances }: ChanceRange,
  weight: number,
): void {
  for (let i = 0; i < chances.length; i++) {
    law[first + i] = (law[first + i] as number) + weight * (chances[i] as number)
  }
}
