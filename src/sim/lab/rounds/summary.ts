// Summarises a sample: distributions, ranges by round, and the share of runs that reached all
// nodes. The result consists of plain numbers for JSON.

import {
  addCounts,
  type Counts,
  type Distribution,
  distributionOf,
  sortedCounts,
  totalOf,
} from './counts.ts'
import type { Sample } from './sample.ts'
import { type Plan, planOf, type SpreadScenario } from './scenario.ts'

/** The summary of a sample. Each distribution is over runs, but `sendsByNode` is over nodes. */
export interface Summary {
  readonly plan: Plan
  readonly runs: number
  /** Rounds until all, 50 % and 99 % of the living nodes knew, of the runs in which they did. */
  readonly toHalf: Distribution
  readonly to99: Distribution
  readonly toAll: Distribution
  readonly toHalfMs: Distribution
  readonly to99Ms: Distribution
  readonly toAllMs: Distribution
  /** Share of runs in which 99 %, and all, of the nodes knew at the end, 0 to 1. */
  readonly reached99: number
  readonly reachedAll: number
  /** Rounds until the end, and until the last node heard. */
  readonly rounds: Distribution
  readonly lastNews: Distribution
  /** Number of nodes that knew at the end, and their mean share of the living nodes, 0 to 1. */
  readonly informed: Distribution
  readonly coverage: number
  readonly messages: Distribution
  readonly copies: Distribution
  /** Messages of the busiest node of each run; `busiest.max` is the maximum over all runs. */
  readonly busiest: Distribution
  /** Messages by node, over all living nodes of all runs; rows of [messages, share of nodes]. */
  readonly sendsByNode: Distribution
  readonly sendsHistogram: readonly (readonly [number, number])[]
  readonly byRound: readonly RoundSummary[]
}

/** One round over all runs. A run that has ended keeps its last values and sends nothing. */
export interface RoundSummary {
  readonly round: number
  readonly informed: Distribution
  /** Mean number of messages in the round, and the maximum of one node in any run. */
  readonly messages: number
  readonly busiest: number
  /** Mean end of the round in ms from the start, over the runs that lasted that long. */
  readonly ms: number
  /** Share of runs in which all living nodes know after this round, 0 to 1. */
  readonly reachedAll: number
}

/** Summarises `sample`, which was made with `scenario`. */
export function summarise(scenario: SpreadScenario, sample: Sample): Summary {
  const plan = planOf(scenario)
  const informed = distributionOf(sample.informed)
  const nodes = totalOf(sample.sends)
  return {
    plan,
    runs: sample.runs,
    toHalf: distributionOf(sample.toHalf),
    to99: distributionOf(sample.to99),
    toAll: distributionOf(sample.toAll),
    toHalfMs: distributionOf(sample.toHalfMs),
    to99Ms: distributionOf(sample.to99Ms),
    toAllMs: distributionOf(sample.toAllMs),
    reached99: totalOf(sample.to99) / sample.runs,
    reachedAll: totalOf(sample.toAll) / sample.runs,
    rounds: distributionOf(sample.rounds),
    lastNews: distributionOf(sample.lastNews),
    informed,
    coverage: informed.mean / plan.alive,
    messages: distributionOf(sample.messages),
    copies: distributionOf(sample.copies),
    busiest: distributionOf(sample.busiest),
    sendsByNode: distributionOf(sample.sends),
    sendsHistogram: sortedCounts(sample.sends).map(([sent, times]) => [sent, times / nodes]),
    byRound: summariseRounds(plan, sample),
  }
}

function summariseRounds({ alive }: Plan, { runs, byRound }: Sample): readonly RoundSummary[] {
  // The final values of runs that have ended, by round.
  const ended = new Map<number, number>()
  return byRound.map((row, round) => {
    const informed = new Map(ended)
    addCounts(informed, row.informed)
    addCounts(ended, row.ended)
    return {
      round,
      informed: distributionOf(informed),
      messages: sumOf(row.messages) / runs,
      busiest: Math.max(0, ...row.busiest.keys()),
      ms: sumOf(row.ms) / totalOf(row.ms),
      reachedAll: (informed.get(alive) ?? 0) / runs,
    }
  })
}

function sumOf(counts: Counts): number {
  return [...counts].reduce((sum, [value, times]) => sum + value * times, 0)
}
