// Checks the check: plants a change in the code that each scene is meant to reach, and expects
// other hashes from that scene.

import { pathToFileURL } from 'node:url'
import { isDeepStrictEqual } from 'node:util'
import { bundleMutants, moduleOf, SOUND } from '../mutants/build.ts'
import type { Mutant, Patch } from '../mutants/mutant.ts'
import { firstSeedOf, type SceneName } from './scenes.ts'
import { play } from './sweeps.ts'

interface Plant extends Patch {
  readonly name: string
  readonly scene: SceneName
}

export const PLANTS: readonly Plant[] = [
  {
    name: 'more-patience',
    scene: 'patience',
    file: 'core/kernel/swim/awareness.ts',
    find: 'return this.recentLagMs(nowMs) *',
    replace: 'return 2 * this.recentLagMs(nowMs) *',
  },
  {
    name: 'more-grace',
    scene: 'grace',
    file: 'core/kernel/swim/awareness.ts',
    find: 'LAGS_PER_ANSWER * lagMs',
    replace: '4 * lagMs',
  },
  {
    name: 'earlier-shedding',
    scene: 'shed-request',
    file: 'host/messaging/requests/load-shedder.ts',
    find: 'const FILL_SHARE = 0.8',
    replace: 'const FILL_SHARE = 0.6',
  },
  {
    name: 'no-lock-is-too-late',
    scene: 'late-lock',
    file: 'host/coordination/leases/caller/held-leases.ts',
    find: 'return tookMs !== undefined &&',
    replace: 'return false &&',
  },
  {
    name: 'no-waiter-is-failing',
    scene: 'failing-waiter',
    file: 'host/coordination/leases/caller/call-wait.ts',
    find: 'if (calls < FAILING_CALLS_MIN) return false',
    replace: 'return false',
  },
  {
    name: 'unknown-fields-are-lost',
    scene: 'schema',
    file: 'host/state/unknown-fields.ts',
    find: '.filter(([key]) => isUnknown(key))',
    replace: '.filter(() => false)',
  },
  {
    name: 'defaults-are-not-stored',
    scene: 'schema',
    file: 'host/messaging/schemas/schema-defaults.ts',
    find: 'found.filter((paths) => !staysOut(paths))',
    replace: '[]',
  },
  {
    name: 'one-more-repeat',
    scene: 'take-over',
    file: 'adapters/once/run-state.ts',
    find: 'const CRASH_REPEATS_MAX = 3',
    replace: 'const CRASH_REPEATS_MAX = 4',
  },
  {
    name: 'newcomer-goes-first',
    scene: 'late-take-over',
    file: 'adapters/once/run-state.ts',
    find: '{ count: 1, pauseMs: 2000 }',
    replace: '{ count: 0, pauseMs: 2000 }',
  },
  {
    name: 'runs-overlap',
    scene: 'no-overlap',
    file: 'adapters/once/run-driver.ts',
    find: 'due.noOverlap ?',
    replace: 'false ?',
  },
  {
    name: 'abort-is-ignored',
    scene: 'with-signal',
    file: 'adapters/once/job-run.ts',
    find: 'taken?.aborted ?',
    replace: 'false ?',
  },
  {
    name: 'longer-interval',
    scene: 'interval',
    file: 'adapters/once/scheduled-job.ts',
    find: 'const INTERVAL_SLACK_MS = 500',
    replace: 'const INTERVAL_SLACK_MS = -500',
  },
  {
    name: 'loss-beats-end',
    scene: 'history',
    file: 'host/coordination/schedules/job-record.ts',
    find: 'started: 1, lost: 2',
    replace: 'started: 1, lost: 4',
  },
  {
    name: 'caught-error-is-missed',
    scene: 'nest',
    file: 'adapters/once/job-run.ts',
    find: '[...errors, ...caught]',
    replace: 'errors',
  },
  {
    name: 'records-stay-behind',
    scene: 'leave-with-jobs',
    file: 'host/coordination/leases/voter/claim-records.ts',
    find: ' jobs: jobs.changes(since, version),',
    replace: '',
  },
  {
    name: 'larger-batches',
    scene: 'leave-with-counts',
    file: 'host/coordination/counts/transfers.ts',
    find: 'BATCH_ROWS = 2000',
    replace: 'BATCH_ROWS = 3000',
  },
  {
    name: 'twenty-are-few',
    scene: 'many-members',
    file: 'host/coordination/base/roster.ts',
    find: 'this.#leaves.size <= FEW',
    replace: 'this.#leaves.size <= 2 * FEW',
  },
]

function mutantOf({ name, scene, ...patch }: Plant): Mutant {
  return { name, defect: name, aim: scene, patches: [patch] }
}

/** Prints a line for each plant, and returns whether all of them move a hash. */
export async function checkPlants(): Promise<boolean> {
  await bundleMutants([SOUND, ...PLANTS.map(mutantOf)], 'effects')
  let areAllSeen = true
  for (const plant of PLANTS) {
    const seed = firstSeedOf(plant.scene)
    const isSeen = !isDeepStrictEqual(
      await soundHashes(seed),
      await hashesOf(mutantOf(plant), seed),
    )
    console.log(`${plant.name} in the scene ${plant.scene}: ${isSeen ? 'seen' : 'NOT SEEN'}`)
    areAllSeen &&= isSeen
  }
  return areAllSeen
}

/** Throws unless the package and a bundle without a plant agree, since any plant would then count as seen. */
async function soundHashes(seed: number) {
  const { hashes } = await play({ sweep: 'scenes', seed })
  if (isDeepStrictEqual(hashes, await hashesOf(SOUND, seed))) return hashes
  throw new Error(`seed ${seed} has two results without any plant; compare them with --trace`)
}

async function hashesOf(mutant: Mutant, seed: number) {
  const bundle: { play: typeof play } = await import(pathToFileURL(moduleOf(mutant)).href)
  const { hashes, failure } = await bundle.play({ sweep: 'scenes', seed })
  if (failure !== undefined) throw new Error(`seed ${seed} fails with ${mutant.name}: ${failure}`)
  return hashes
}
