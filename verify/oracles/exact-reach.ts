// The exact distribution of how many nodes a limited protocol reaches, for up to 1000 nodes. The
// order of the senders does not matter, so the calculation takes one node after the other with all
// its messages, and ends when it has taken all nodes that were reached.

import { HearsayError } from '#internal/core'
import {
  applySender,
  EXACT_FANOUT_MAX,
  EXACT_NODES_MAX,
  hitTable,
  type Plan,
  planOf,
  type SpreadScenario,
  shareOf,
  type Table,
  targetsOf,
  toTheEnd,
} from '#internal/sim'

/** The final reach of a rumor with a limit. */
export interface ExactReach {
  readonly plan: Plan
  /** Probability by number of living nodes reached; the source counts. */
  readonly chances: Float64Array
  readonly mean: number
  readonly sd: number
  /** Probability that all, and that 99 % of the living nodes are reached. */
  readonly all: number
  readonly all99: number
  /** Messages that a reached node sends in total. */
  readonly messagesPerNode: number
  /** The smallest number that is not exceeded with at least this probability. */
  readonly quantile: (share: number) => number
}

const LIMITED = ['infect-and-die', 'transmit-limited', 'memberlist']

/** Whether `exactReach` supports this scenario; throws `HEARSAY_CONFIG` if it is invalid. */
export function hasExactReach(scenario: SpreadScenario): boolean {
  const plan = planOf(scenario)
  const isSmall = plan.nodes <= EXACT_NODES_MAX && plan.fanout <= EXACT_FANOUT_MAX
  return LIMITED.includes(plan.protocol) && isSmall && plan.repairEvery === 0
}

/** Computes the distribution; throws `HEARSAY_CONFIG` if `hasExactReach` is false. */
export function exactReach(scenario: SpreadScenario): ExactReach {
  const plan = planOf(scenario)
  if (!hasExactReach(scenario)) {
    throw new HearsayError(
      'HEARSAY_CONFIG',
      `There is no exact reach for this scenario: it must be ${LIMITED.join(', ')} among at most ${EXACT_NODES_MAX} nodes, with a fan-out of at most ${EXACT_FANOUT_MAX} and no repairs. Take a sample instead.`,
    )
  }
  const batches = batchesOf(plan)
  const chances = takeInOrder(plan, batches)
  const mean = chances.reduce((sum, chance, reached) => sum + chance * reached, 0)
  return {
    plan,
    chances,
    mean,
    sd: Math.sqrt(chances.reduce((sum, chance, n) => sum + chance * (n - mean) ** 2, 0)),
    all: chances[plan.alive] ?? 0,
    all99: chances.slice(shareOf(plan.alive, 99)).reduce((sum, chance) => sum + chance, 0),
    messagesPerNode: batches.reduce((sum, size) => sum + size, 0),
    quantile: (share) => quantileOf(chances, share),
  }
}

/** The sizes of the batches that a node sends. */
function batchesOf(plan: Plan): readonly number[] {
  const { protocol, limit, limitUnit } = plan
  const size = targetsOf(plan)
  if (size === 0) return []
  if (protocol === 'infect-and-die') return [size]
  if (limitUnit === 'rounds') return Array.from({ length: limit }, () => size)
  const whole = Array.from({ length: Math.floor(limit / size) }, () => size)
  return limit % size === 0 ? whole : [...whole, limit % size]
}

function takeInOrder(plan: Plan, batches: readonly number[]): Float64Array {
  const { alive } = plan
  const tables = new Map<number, Table>()
  for (const size of batches) {
    if (!tables.has(size)) tables.set(size, toTheEnd(hitTable(plan, size)))
  }
  const law = new Float64Array(alive)
  law[alive - 1] = 1
  const chances = new Float64Array(alive + 1)
  for (let taken = 1; taken <= alive; taken++) {
    for (const size of batches) {
      const table = tables.get(size)
      if (table !== undefined) applySender(law, table, { low: 0, high: alive - taken })
    }
    // All reached nodes have been taken: the rumor ends here.
    chances[taken] = law[alive - taken] ?? 0
    law[alive - taken] = 0
  }
  return chances
}

function quantileOf(chances: Float64Array, share: number): number {
  let passed = 0
  const reached = chances.findIndex((chance) => {
    passed += chance
    return passed >= share - 1e-12
  })
  return reached < 0 ? chances.length - 1 : reached
}
