// Finds the known word that is nearest to a mistyped one, by edit distance. A swap of two
// neighbours counts as one edit.

import editDistance from 'damerau-levenshtein'

/** Longer words are not compared: all known words are much shorter. */
const LENGTH_MAX = 100

/** Returns the nearest of `known`, or undefined if none is near enough. */
export function nearest(word: string, known: readonly string[]): string | undefined {
  if (word.length > LENGTH_MAX) return undefined
  const mistakesMax = Math.max(1, Math.floor(word.length / 3))
  let best: string | undefined
  let bestDistance = mistakesMax + 1
  for (const candidate of known) {
    const isPrefix = word.length >= 3 && candidate.startsWith(word)
    // Each letter that one of them has more is an edit at least.
    if (!isPrefix && Math.abs(candidate.length - word.length) >= bestDistance) continue
    const distance = isPrefix
      ? 0.5
      : editDistance(word.toLowerCase(), candidate.toLowerCase()).steps
    if (distance < bestDistance) {
      best = candidate
      bestDistance = distance
    }
  }
  return best
}
