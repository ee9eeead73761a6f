// Searches for one defect in a thread of its own, which is stopped if a storm never ends.

import { Worker } from 'node:worker_threads'
import { moduleOf } from './build.ts'
import type { Hunters, Mutant } from './mutant.ts'
import type { Hunt, Storm } from './worker.ts'

/** A storm takes seconds at most. A hang counts as a finding, so a busy machine must not reach this limit. */
const STORM_MS_MAX = 600_000

export interface Caught {
  readonly mutant: Mutant
  /** The first storm that broke any invariant. */
  readonly first: Storm | undefined
  /** The first storm that broke the intended invariant. */
  readonly aimed: Storm | undefined
  readonly storms: number
  readonly tookMs: number
}

export interface Plan {
  readonly by: Hunters
  readonly seeds: readonly number[]
  readonly plans?: Hunt['plans']
  readonly aim: string | undefined
}

/**
 * Runs storms or schedules of `seeds` until `aim` breaks; until any invariant breaks without it.
 */
export function hunt(mutant: Mutant, { by, seeds, plans, aim }: Plan): Promise<Caught> {
  const startMs = performance.now()
  const storms: Storm[] = []
  // S18 and S21 compare two runs of a storm; the first run is enough for all others.
  const twice = mutant.name === 'sound' || mutant.aim === 'S18' || mutant.aim === 'S21'
  // The naive model can find defects that the checkers cannot.
  const secondOpinion = mutant.name === 'sound' || mutant.aim === 'model'
  const workerData: Hunt = { module: moduleOf(mutant), seeds, plans, by, aim, twice, secondOpinion }
  const worker = new Worker(new URL('./worker.js', import.meta.url), { workerData })
  return new Promise((resolve, reject) => {
    const stop = (): void => {
      const seed = seeds[storms.length] ?? 0
      storms.push({ seed, id: 'hang', what: `not over after ${STORM_MS_MAX} ms` })
      void worker.terminate()
    }
    let alarm = setTimeout(stop, STORM_MS_MAX)
    worker.on('message', (storm: Storm) => {
      clearTimeout(alarm)
      alarm = setTimeout(stop, STORM_MS_MAX)
      storms.push(storm)
    })
    worker.on('error', reject)
    worker.on('exit', () => {
      clearTimeout(alarm)
      const first = storms.find(({ id }) => id !== undefined)
      const aimed = storms.find(({ id }) => id === mutant.aim)
      const tookMs = performance.now() - startMs
      resolve({ mutant, first, aimed, storms: storms.length, tookMs })
    })
  })
}
