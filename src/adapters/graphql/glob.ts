// Matches names against the patterns of Redis: `*`, `?`, `[a-c]`, `[^a]`, and `\` to escape. Clients
// may choose patterns, so the time is bounded by the product of both lengths.

/** A star, or a test of one byte. */
type Step = '*' | ((byte: string) => boolean)

const STEP = /\[(\^?)((?:\\.|[^\]])*)\]?|\\?(.)/gs
const RANGE = /\\(.)|(.)(?:-(.))?/gs

/** Returns the test for a pattern. */
export function globOf(pattern: string): (name: string) => boolean {
  const steps = Array.from(bytesOf(pattern).matchAll(STEP), stepOf)
  return (name) => matches(steps, bytesOf(name))
}

/** One character for each byte, since Redis compares bytes. */
const bytesOf = (text: string) => Buffer.from(text).toString('latin1')

function stepOf([whole, not, list, literal]: RegExpMatchArray): Step {
  if (whole === '*') return '*'
  if (list === undefined) return (byte) => whole === '?' || byte === literal
  const ranges = Array.from(list.matchAll(RANGE), ([, escaped, from = escaped, to = from]) =>
    [from, to].sort(),
  )
  return (byte) => ranges.some(([low = '', high = '']) => low <= byte && byte <= high) === !not
}

/** After a mismatch, only the last star needs to take one more byte. */
function matches(steps: readonly Step[], name: string): boolean {
  let star: { readonly next: number; at: number } | undefined
  let next = 0
  let at = 0
  while (at < name.length) {
    const step = steps[next++]
    if (step === '*') star = { next, at }
    else if (step?.(name.charAt(at))) at++
    else if (star === undefined) return false
    else [next, at] = [star.next, ++star.at]
  }
  return steps.slice(next).every((step) => step === '*')
}
