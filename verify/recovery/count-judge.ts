// Judges whether a release fails more often than an earlier one. One run says little, since its counts can
// differ by a factor of two between seeds. So the judge compares sums, and allows the difference that the
// earlier release's own spread explains.

/** The margin, in standard deviations of the difference between two sums. */
const DEVIATIONS = 2

/** Both lists have a count for each of the same seeds. */
export function compareCounts(before: readonly number[], now: readonly number[]) {
  const limit = Math.floor(sum(before) + DEVIATIONS * Math.sqrt(2 * varianceOfSum(before)))
  const textOf = (counts: readonly number[]) => `${sum(counts)} (${counts.join(', ')})`
  return { holds: sum(now) <= limit, text: `${textOf(now)}, was ${textOf(before)}; limit ${limit}` }
}

/** A few seeds can agree by chance, above all on zero. Rare events vary at least as a Poisson count does. */
function varianceOfSum(counts: readonly number[]): number {
  const mean = sum(counts) / counts.length
  const variance = sum(counts.map((count) => (count - mean) ** 2)) / (counts.length - 1)
  return Math.max(counts.length * variance, sum(counts), 1)
}

function sum(values: readonly number[]): number {
  return values.reduce((all, value) => all + value, 0)
}
