// `npm run verify effects`: prints hashes of everything that the members do in each seed of a sweep.
// A refactoring must leave the output unchanged. The exit code is 0 only if every seed holds.

import { readFlags } from '../bench/support/flags.ts'
import { checkPlants } from './effects/planted.ts'
import { type Played, play, SWEEPS, type Task } from './effects/sweeps.ts'
import { spreadOver } from './support/pool.ts'

const NAMES = Object.keys(SWEEPS)

const flags = readFlags(
  'npm run verify effects -- [--of storm] [--from 1] [--seeds 1000] [--threads 2] [--trace SEED] [--planted]',
  `Prints one line for each seed: its hashes, and the verdict of the checkers. --of takes ${NAMES.join(', ')}.
--trace prints all that is hashed for one seed. Compare two traces to find the first difference.
--planted changes the code that each scene is meant to reach, and expects other hashes.`,
)
const sweep = (flags.choice('of', NAMES) ?? 'storm') as Task['sweep']

if (flags.has('planted')) process.exitCode = (await checkPlants()) ? 0 : 1
else if (flags.has('trace'))
  print(await play({ sweep, seed: flags.integer('trace', 1, 0) }, console.log))
else await playAll(flags.integer('from', 1, 0), flags.integer('seeds', 1000))

/** Prints in the order of the seeds, whichever thread ends first. */
async function playAll(from: number, length: number): Promise<void> {
  const waiting = new Map<number, Played>()
  let next = from
  await spreadOver<number, Played>({
    module: new URL('./effects/worker.js', import.meta.url),
    items: Array.from({ length }, (_, at) => from + at),
    taskOf: (seed): Task => ({ sweep, seed }),
    workers: flags.integer('threads', 2),
    onResult: (played) => {
      waiting.set(played.seed, played)
      for (let due = waiting.get(next); due !== undefined; due = waiting.get(next)) {
        waiting.delete(next++)
        print(due)
      }
    },
  })
}

function print({ seed, hashes, failure }: Played): void {
  const columns = Object.entries(hashes).map(([column, hash]) => `${column}=${hash}`)
  console.log([seed, ...columns, failure === undefined ? 'holds' : `FAILS ${failure}`].join(' '))
  if (failure !== undefined) process.exitCode = 1
}
