// Plays one seed of a sweep, with all its checkers, while a recorder hashes the effects.

import { simCluster } from 'hearsay/testing'
import { runPlan } from '../api-storm/run.ts'
import { groupsOf, planOf } from '../api-storm/workloads/all.ts'
import { proveSchedule } from '../sim/proof/proof.ts'
import { runStorm, type StormOptions } from '../sim/storm/run.ts'
import { Recorder, type Trace } from './recorder.ts'
import { sceneOf } from './scenes.ts'

export interface Task {
  readonly sweep: keyof typeof SWEEPS
  readonly seed: number
}

export interface Played {
  readonly seed: number
  readonly hashes: Readonly<Record<string, string>>
  readonly failure: string | undefined
}

/** Each returns the first failure of the seed, if any. */
export const SWEEPS = {
  storm: (seed: number) => storm(seed, { membersMax: 12 }),
  'state-storm': (seed: number) => storm(seed, { membersMax: 8, state: true }),
  prove,
  'api-storm': apiStorm,
  scenes: scene,
}

export async function play({ sweep, seed }: Task, trace?: Trace): Promise<Played> {
  const recorder = new Recorder(trace)
  const failure = await SWEEPS[sweep](seed, recorder)
  return { seed, hashes: recorder.end(), failure: failure?.split('\n')[0] }
}

function storm(seed: number, options: StormOptions): string | undefined {
  const { failure } = runStorm(seed, options)
  return failure && `${failure.id}: ${failure.what}`
}

function prove(seed: number): string | undefined {
  const { flaw } = proveSchedule(seed)
  return flaw && `${flaw.kind}: ${flaw.what}`
}

async function apiStorm(seed: number, recorder: Recorder): Promise<string | undefined> {
  recorder.watchHosts()
  let failure: string | undefined
  for (const group of groupsOf(seed)) {
    const [first] = (await runPlan(planOf(seed, group), recorder.loggerOf)).violations
    failure ??= first && `${first.rule} (${group}): ${first.what}`
  }
  return failure
}

async function scene(seed: number, recorder: Recorder): Promise<string | undefined> {
  recorder.watchHosts()
  const { nodes, play } = sceneOf(seed)
  const options = (name: string) => ({ logger: recorder.loggerOf(name) })
  const cluster = await simCluster({ nodes, seed, options })
  try {
    recorder.addOutcomes(await play(cluster, options))
    return undefined
  } catch (error) {
    return String(error)
  } finally {
    await cluster.close()
  }
}
