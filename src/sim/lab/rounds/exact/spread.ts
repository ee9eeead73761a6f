// The exact distribution of push, pull and push-pull: a Markov chain over the
// number of nodes that do not know the rumor. Pull: each of them succeeds independently, so the
// rest is binomial. Push: all senders are alike, so one table is applied once for each sender. The
// two do not interfere, because no node acts in a round on what it hears in it.

import { HearsayError } from '../../../../core/index.ts'
import { toTheEnd } from '../../to-the-end.ts'
import { shareOf } from '../run-log.ts'
import { type Plan, planOf, type SpreadScenario } from '../scenario.ts'
import { targetsOf } from '../targets.ts'
import { addWeighted, applySender, type Range, trim } from './chain.ts'
import { binomial, type ChanceRange, hitTable, pullChance } from './distributions.ts'
import { RoundsLaw } from './rounds-law.ts'

/**
 * Most nodes with an exact result, unless `pushNodesMax` allows more for push. With more nodes or
 * targets the Markov chain would take too long; samples are as good there.
 */
export const EXACT_NODES_MAX = 1000
/** With more than EXACT_NODES_MAX nodes, a chain of more rounds would take many seconds. */
const LARGE_ROUNDS_MAX = 60
/** Largest fan-out with an exact result. */
export const EXACT_FANOUT_MAX = 64

/** If loss makes the last node wait longer than this, samples are the better method. */
const EXACT_ROUNDS_MAX = 2000

/** The exact result for a scenario. */
export interface ExactSpread {
  readonly plan: Plan
  /** Expected number of nodes that know after each round, from round 0, and its deviation. */
  readonly byRound: readonly ExactRound[]
  /** Distributions of the number of rounds until 50 %, 99 % and all living nodes know. */
  readonly toHalf: RoundsLaw
  readonly to99: RoundsLaw
  readonly toAll: RoundsLaw
  /** Push only: expected number of messages until all know. */
  readonly messages: number | undefined
}

/** Exact figures of one round. */
export interface ExactRound {
  readonly round: number
  readonly mean: number
  readonly sd: number
  /** Probability that all living nodes know. */
  readonly reachedAll: number
}

/**
 * Whether `exactSpread` supports this scenario; throws `HEARSAY_CONFIG` if it is invalid. A higher
 * `pushNodesMax` allows more nodes for push, which takes about a second for 10 000.
 */
export function hasExactSpread(
  scenario: SpreadScenario,
  pushNodesMax: number = EXACT_NODES_MAX,
): boolean {
  const plan = planOf(scenario)
  const isChain = ['push', 'pull', 'pushpull'].includes(plan.protocol)
  const isLarge = plan.nodes > EXACT_NODES_MAX
  const nodesMax = plan.protocol === 'push' ? pushNodesMax : EXACT_NODES_MAX
  const isSmall = plan.nodes <= nodesMax && plan.fanout <= EXACT_FANOUT_MAX
  return (
    isChain &&
    isSmall &&
    plan.repairEvery === 0 &&
    roundsOf(plan) <= (isLarge ? LARGE_ROUNDS_MAX : EXACT_ROUNDS_MAX)
  )
}

/** Approximate number of rounds until the probability of another one is negligible. */
function roundsOf(plan: Plan): number {
  if (plan.alive === 1) return 0
  // The probability that the last node without the rumor hears it in one round.
  const told = (targetsOf(plan) * (1 - plan.loss) * plan.alive) / plan.nodes
  const asked = pullChance(plan, targetsOf(plan), plan.alive - 1)
  const rate = plan.protocol === 'pull' ? asked : told
  return (Math.log(plan.alive) - Math.log(TAIL)) / -Math.log1p(-Math.min(rate, 0.99))
}

/** Computes the distribution; throws `HEARSAY_CONFIG` if the scenario has no exact result. */
export function exactSpread(scenario: SpreadScenario, pushNodesMax?: number): ExactSpread {
  return toTheEnd(exactSpreadInSteps(scenario, pushNodesMax))
}

/** The same, but yields every few milliseconds, so that a page stays responsive. */
export function exactSpreadInSteps(
  scenario: SpreadScenario,
  pushNodesMax?: number,
): Generator<void, ExactSpread> {
  const plan = planOf(scenario)
  if (!hasExactSpread(scenario, pushNodesMax)) {
    throw new HearsayError(
      'HEARSAY_CONFIG',
      `There is no exact distribution for this scenario: it must be push, pull or pushpull among at most ${EXACT_NODES_MAX} nodes, with a fan-out of at most ${EXACT_FANOUT_MAX}, no repairs, and not nearly all messages lost. Take a sample instead.`,
    )
  }
  return follow(plan)
}

/** Advances the distribution of the number of nodes without the rumor by one round. */
type Step = (law: Float64Array) => Generator<void, Float64Array>

/** Number of senders between two yields. */
const SENDERS_AT_ONCE = 100

/**
 * First the questions: how many of u nodes get no answer. Then the senders, which are all alike: a
 * state with I informed nodes has the table applied I times. Horner's scheme does that for all
 * states in one pass.
 */
function* stepOf(plan: Plan): Generator<void, Step> {
  const { alive, protocol } = plan
  const size = targetsOf(plan)
  const table = protocol === 'pull' ? undefined : yield* hitTable(plan, size)
  const asked = protocol === 'push' ? undefined : askersLeft(plan, size)
  return function* (law) {
    const next = new Float64Array(alive)
    let range: Range = { low: alive, high: -1 }
    for (let informed = alive; informed >= 1; informed--) {
      const u = alive - informed
      const weight = law[u] as number
      if (weight > 0) {
        const left = asked?.(u) ?? certain(u)
        addWeighted(next, left, weight)
        range = { low: Math.min(range.low, left.first), high: u }
      }
      if (table !== undefined && range.high >= 0) {
        applySender(next, table, range)
        range = trim(next, { low: Math.max(0, range.low - table.width + 1), high: range.high })
      }
      if (informed % SENDERS_AT_ONCE === 0) yield
    }
    return next
  }
}

function certain(u: number): ChanceRange {
  return { first: u, chances: Float64Array.of(1) }
}

/** How many of u asking nodes get no answer while alive − u know; computed on first use. */
function askersLeft(plan: Plan, size: number): (u: number) => ChanceRange {
  const known: ChanceRange[] = []
  return (u) => {
    const run = known[u] ?? binomial(u, 1 - pullChance(plan, size, plan.alive - u))
    known[u] = run
    return run
  }
}

/** A smaller probability of going on is ignored; means keep their first ten digits. */
const TAIL = 1e-14

function* follow(plan: Plan): Generator<void, ExactSpread> {
  const { alive } = plan
  const step = yield* stepOf(plan)
  const byRound: ExactRound[] = []
  const toHalf: number[] = []
  const to99: number[] = []
  const toAll: number[] = []
  let messages = 0
  let law: Float64Array = new Float64Array(alive)
  law[alive - 1] = 1
  for (let round = 0; round <= plan.roundsMax; round++) {
    byRound.push(describe(round, law))
    toHalf.push(chanceAbove(law, alive - shareOf(alive, 50)))
    to99.push(chanceAbove(law, alive - shareOf(alive, 99)))
    toAll.push(chanceAbove(law, 0))
    if ((toAll.at(-1) ?? 0) < TAIL) break
    messages += targetsOf(plan) * sendersExpected(law)
    law = yield* step(law)
  }
  return {
    plan,
    byRound,
    toHalf: new RoundsLaw(toHalf),
    to99: new RoundsLaw(to99),
    toAll: new RoundsLaw(toAll),
    messages: plan.protocol === 'push' ? messages : undefined,
  }
}

function describe(round: number, law: Float64Array): ExactRound {
  const alive = law.length
  let mean = 0
  law.forEach((chance, u) => {
    mean += chance * u
  })
  let variance = 0
  law.forEach((chance, u) => {
    variance += chance * (u - mean) ** 2
  })
  return { round, mean: alive - mean, sd: Math.sqrt(variance), reachedAll: law[0] ?? 0 }
}

/** Probability that more than `u` nodes do not know. */
function chanceAbove(law: Float64Array, u: number): number {
  let sum = 0
  for (let state = law.length - 1; state > u; state--) sum += law[state] as number
  return sum
}

/** Expected number of senders in the next round, if some node does not know yet. */
function sendersExpected(law: Float64Array): number {
  let sum = 0
  for (let u = 1; u < law.length; u++) sum += (law[u] as number) * (law.length - u)
  return sum
}
