// Small distributions for the exact chains: how many of k targets do not know the rumor yet, and
// how many of many independent trials succeed. They only add and multiply probabilities, so that
// very small ones keep their precision.

import type { Plan } from '../scenario.ts'

/** Probabilities below this share of the largest one are omitted. */
const NEGLIGIBLE = 1e-200
const ROWS_AT_ONCE = 20

/** A table of probabilities by row and column, with rows of equal length. */
export interface Table {
  readonly width: number
  readonly cells: Float64Array
}

/**
 * The probability, by u (nodes without the rumor) and j (0 to `count`), that the `count` targets of
 * a sender inform j nodes. Each message may be lost independently. Yields every few rows.
 */
export function* hitTable(plan: Plan, count: number): Generator<void, Table> {
  const width = count + 1
  const cells = new Float64Array(plan.alive * width)
  for (let u = 0; u < plan.alive; u++) {
    cells.set(
      plan.selection === 'self' ? repeatedHits(plan, u, count) : distinctHits(plan, u, count),
      u * width,
    )
    if (u % ROWS_AT_ONCE === 0) yield
  }
  return { width, cells }
}

/** Distinct targets among the other nodes, of which u do not know (hypergeometric), with loss. */
function distinctHits({ nodes, loss }: Plan, u: number, count: number): Float64Array {
  const drawn = newlyDrawn(nodes - 1, u, count)
  const hits = new Float64Array(count + 1)
  for (let h = 0; h <= count; h++) {
    const { first, chances } = binomial(h, 1 - loss)
    chances.forEach((chance, i) => {
      hits[first + i] = (hits[first + i] ?? 0) + (drawn[h] ?? 0) * chance
    })
  }
  return hits
}

/** Independent draws from all nodes; a node informed by an earlier one no longer counts. */
function repeatedHits({ nodes, loss }: Plan, u: number, count: number): Float64Array {
  const hits = new Float64Array(count + 1)
  hits[0] = 1
  for (let draw = 0; draw < count; draw++) {
    for (let j = draw; j >= 0; j--) {
      const moved = (hits[j] ?? 0) * Math.max(0, (u - j) / nodes) * (1 - loss)
      hits[j + 1] = (hits[j + 1] ?? 0) + moved
      hits[j] = (hits[j] ?? 0) - moved
    }
  }
  return hits
}

/** Probabilities that 0 to `draws` of the distinct draws from `total` are among `marked`. */
export function newlyDrawn(total: number, marked: number, draws: number): Float64Array {
  const law = new Float64Array(draws + 1)
  law[0] = 1
  for (let draw = 0; draw < draws; draw++) {
    for (let h = draw; h >= 0; h--) {
      const share = Math.min(1, Math.max(0, (marked - h) / (total - draw)))
      const here = law[h] ?? 0
      law[h + 1] = (law[h + 1] ?? 0) + here * share
      law[h] = here * (1 - share)
    }
  }
  return law
}

/** Probabilities of consecutive numbers from `first`; those of all others are negligible. */
export interface ChanceRange {
  readonly first: number
  readonly chances: Float64Array
}

/** The number of successes in `trials`, computed from the most likely number outwards. */
export function binomial(trials: number, chance: number): ChanceRange {
  if (chance <= 0) return { first: 0, chances: Float64Array.of(1) }
  if (chance >= 1) return { first: trials, chances: Float64Array.of(1) }
  const mode = Math.min(trials, Math.floor((trials + 1) * chance))
  const odds = chance / (1 - chance)
  const law = new Float64Array(trials + 1)
  law[mode] = 1
  let sum = 1
  let last = mode
  for (let next = 1; last < trials && next > NEGLIGIBLE; last++) {
    next *= ((trials - last) * odds) / (last + 1)
    law[last + 1] = next
    sum += next
  }
  let first = mode
  for (let next = 1; first > 0 && next > NEGLIGIBLE; first--) {
    next *= first / ((trials - first + 1) * odds)
    law[first - 1] = next
    sum += next
  }
  return { first, chances: law.subarray(first, last + 1).map((weight) => weight / sum) }
}

/** Probability that a node gets at least one answer to k questions while `informed` know. */
export function pullChance(
  { nodes, loss, selection }: Plan,
  size: number,
  informed: number,
): number {
  const arrives = (1 - loss) * (1 - loss)
  if (selection === 'self') return 1 - (1 - (arrives * informed) / nodes) ** size
  const asked = newlyDrawn(nodes - 1, informed, size)
  let nothing = 0
  for (let h = 0; h <= size; h++) nothing += (asked[h] ?? 0) * (1 - arrives) ** h
  return 1 - nothing
}
