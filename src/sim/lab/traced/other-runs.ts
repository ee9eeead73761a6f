// Plays further runs with the faults of a traced run, so that a chart can show whether that run is
// typical. The engine of rounds is faster, but has no crashes of single nodes, so those are traced.

import { count, type Distribution, distributionOf } from '../rounds/counts.ts'
import { seedOfRun } from '../rounds/draws.ts'
import { Runner } from '../rounds/runner.ts'
import { Sampler } from '../rounds/sample.ts'
import { summarise } from '../rounds/summary.ts'
import { type TracedScenario, type TraceOptions, traceRunInSteps } from './trace.ts'

export interface OtherRuns {
  readonly runs: number
  /** Rounds until all living nodes knew, of the runs in which they did. */
  readonly toAll: Distribution
  /** The share of the living nodes that know after each round: mean, 5th and 95th percentile. */
  readonly byRound: readonly Band[]
}

interface Band {
  readonly mean: number
  readonly low: number
  readonly high: number
}

const RUNS = 200
/** No further traced run begins after so many messages, so large scenarios have fewer runs. */
const MESSAGES_MAX = 25_000_000

/** Whether the options crash or spare single nodes, which no formula and no plan includes. */
export function choosesNodes({ crashes = [], spared = [] }: TraceOptions): boolean {
  return crashes.length + spared.length > 0
}

/** Yields often, so that a page stays responsive. */
export function otherRunsInSteps(
  scenario: TracedScenario,
  options: TraceOptions,
): Generator<void, OtherRuns> {
  return choosesNodes(options) ? traced(scenario, options) : sampled(scenario, options.seed)
}

function* sampled(scenario: TracedScenario, seed: number): Generator<void, OtherRuns> {
  const runner = new Runner(scenario)
  const sampler = new Sampler()
  for (let other = 0; other < RUNS; other++) {
    yield
    sampler.add(yield* runner.runInSteps(seedOfRun(seed, other)))
  }
  yield
  const { runs, toAll, byRound, plan } = summarise(scenario, sampler.sample())
  return { runs, toAll, byRound: byRound.map(({ informed }) => bandOf(informed, plan.alive)) }
}

function* traced(scenario: TracedScenario, options: TraceOptions): Generator<void, OtherRuns> {
  const curves: (readonly number[])[] = []
  const toAll = new Map<number, number>()
  for (let messages = 0; curves.length < RUNS && messages < MESSAGES_MAX;) {
    const seed = seedOfRun(options.seed, curves.length)
    const run = yield* traceRunInSteps(scenario, { ...options, seed })
    const { allKnowAfter } = run
    if (allKnowAfter !== undefined) count(toAll, run.roundOf(allKnowAfter))
    curves.push(run.sharesByRound())
    messages += run.messagesAfter(run.steps)
  }
  const byRound: Band[] = []
  while (curves.some(({ length }) => length > byRound.length)) {
    const shares = new Map<number, number>()
    // A run that has ended keeps its last share.
    for (const curve of curves) count(shares, curve[byRound.length] ?? curve.at(-1) ?? 0)
    byRound.push(bandOf(distributionOf(shares), 1))
    yield
  }
  return { runs: curves.length, toAll: distributionOf(toAll), byRound }
}

function bandOf({ mean, p5, p95 }: Distribution, whole: number): Band {
  return { mean: mean / whole, low: p5 / whole, high: p95 / whole }
}
