// The thread of one defect, which can be stopped if it never ends: runs storms or schedules of the
// given seeds until the intended invariant breaks.

import { parentPort, workerData } from 'node:worker_threads'
import type { Plan } from '../api-storm/plan.ts'
import type { runPlan } from '../api-storm/run.ts'
import type { Hunters } from './mutant.ts'
import type { proveSchedule, runStorm } from './simulator.ts'

/** The task of a worker. */
export interface Hunt {
  /** Path of the mutant's simulator. */
  readonly module: string
  readonly seeds: readonly number[]
  /** For the storms of the API: the plan of each seed. */
  readonly plans: readonly Plan[] | undefined
  readonly by: Hunters
  /** Stop when this invariant breaks; any invariant if left out. */
  readonly aim: string | undefined
  /** Run each storm twice, as S18 and S21 need. */
  readonly twice: boolean
  /** Compare with the naive model as well. */
  readonly secondOpinion: boolean
}

/** The message after each storm. */
export interface Storm {
  readonly seed: number
  /** The broken invariant, if there is one. */
  readonly id: string | undefined
  readonly what: string
}

interface Simulator {
  readonly runStorm: typeof runStorm
  readonly runPlan: typeof runPlan
  readonly proveSchedule: typeof proveSchedule
}

/** Storms with replicated state take long, so a few members must do. */
const OF_STATE = { state: true, membersMax: 8 } as const

const { module, seeds, plans, by, aim, twice, secondOpinion }: Hunt = workerData
const simulator: Simulator = await import(module)
for (const [index, seed] of seeds.entries()) {
  const play = by === 'proofs' ? prove : rage
  const plan = plans?.[index]
  const storm = plan === undefined ? play(seed) : await callApi(plan)
  parentPort?.postMessage(storm)
  if (storm.id !== undefined && (aim === undefined || storm.id === aim)) break
}

function rage(seed: number): Storm {
  const options = by === 'storms of state' ? OF_STATE : { secondOpinion }
  const { failure } = simulator.runStorm(seed, { twice, ...options })
  return { seed, id: failure?.id, what: failure?.what ?? '' }
}

async function callApi(plan: Plan): Promise<Storm> {
  const { violations } = await simulator.runPlan(plan)
  const violation = violations.find(({ rule }) => rule === aim) ?? violations[0]
  return { seed: plan.seed, id: violation?.rule, what: violation?.what ?? '' }
}

function prove(seed: number): Storm {
  const { flaw } = simulator.proveSchedule(seed)
  return { seed, id: flaw?.kind, what: flaw?.what ?? '' }
}
