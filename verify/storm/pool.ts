// Distributes seeds over worker threads.

import type { DrawOptions } from '../sim/storm/draw.ts'
import { spreadOver } from '../support/pool.ts'
import type { Result, Task } from './result.ts'

export interface Seeds {
  readonly seeds: readonly number[]
  readonly options: DrawOptions
  readonly workers: number
  readonly onResult: (result: Result) => void
  /** After an abort no further seed starts. */
  readonly signal: AbortSignal
}

/** Resolves when every started seed has a result; rejects if a worker crashes. */
export async function runSeeds({ seeds, options, ...spread }: Seeds): Promise<void> {
  const taskOf = (seed: number): Task => ({ seed, options })
  await spreadOver({
    module: new URL('./worker.js', import.meta.url),
    items: seeds,
    taskOf,
    ...spread,
  })
}
