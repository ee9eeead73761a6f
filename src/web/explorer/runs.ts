// The runs that the explorer shows: the same message sent by its source alone, and by gossip. The
// simulator runs each when it is first needed.

import { signal } from '@preact/signals'
import {
  type Crash,
  type TracedScenario,
  traceRun,
  traceRunInSteps,
} from '../../sim/lab/traced/trace.ts'
import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { sendsText } from '../picture/run-text.ts'
import { counted } from '../plurals.ts'

export const NODES = 1000
export const RACE_FANOUT = 2
/** The seed of a typical run: eleven rounds, as many as half of all runs take. */
const FIRST_SEED = 24
/** The seed of the race. All scenes use it, so that their figures agree. */
export const raceSeed = signal(FIRST_SEED)

/** Faults that both runs have in common. */
export interface Mishaps {
  readonly loss?: number
  readonly crash?: number
  /** The source crashes after this step. */
  readonly sourceDownAfter?: number | undefined
}

const direct: TracedScenario = { protocol: 'direct', nodes: NODES }
const gossip = (fanout: number): TracedScenario => ({ protocol: 'push', nodes: NODES, fanout })

export function directRun(mishaps: Mishaps = {}): TracedRun {
  return play(direct, mishaps)
}

export function gossipRun(fanout: number, mishaps: Mishaps = {}): TracedRun {
  return play(gossip(fanout), mishaps)
}

/** The latest run without faults for each scenario, which several scenes show. */
const calmRuns = new Map<string, TracedRun>()
const keyOf = ({ protocol, fanout }: TracedScenario): string => `${protocol} ${fanout}`

/** Plays the runs of the race in small steps, so that the scenes find them there. */
export function* playRace(): Generator<void> {
  for (const scenario of [gossip(RACE_FANOUT), direct]) {
    const calm = { ...scenario, loss: 0, crash: 0 }
    calmRuns.set(keyOf(scenario), yield* traceRunInSteps(calm, { seed: FIRST_SEED }))
    yield
  }
}

export function crashesOf({ sourceDownAfter }: Mishaps): readonly Crash[] {
  return sourceDownAfter === undefined ? [] : [{ node: 0, afterStep: sourceDownAfter }]
}

function play(scenario: TracedScenario, mishaps: Mishaps): TracedRun {
  const { loss = 0, crash = 0 } = mishaps
  const crashes = crashesOf(mishaps)
  const seed = raceSeed.value
  const isCalm = loss === 0 && crash === 0 && crashes.length === 0
  const key = keyOf(scenario)
  const kept = calmRuns.get(key)
  if (isCalm && kept?.lists.seed === seed) return kept
  const run = traceRun({ ...scenario, loss, crash }, { seed, crashes })
  if (isCalm) calmRuns.set(key, run)
  return run
}

/** Returns a random seed. */
export function newSeed(): number {
  return crypto.getRandomValues(new Uint32Array(1))[0] ?? 1
}

/** Describes the result of the race. */
export function raceResult({ rounds, steps }: TracedRun): string {
  return `With gossip, all ${NODES} know after ${counted(rounds, 'round')}: ${sendsText(steps)}. One node alone needs ${sendsText(NODES - 1)}.`
}
