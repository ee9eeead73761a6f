// Simulates runs of a scenario on the workers, and shows meanwhile how the rumor spreads. After an
// interruption or a timeout it keeps the completed runs.

import { countText, type Sample, Sampler, type Summary, summarise } from '../../sim/index.ts'
import type { CommandContext } from '../command.ts'
import { textFlag } from '../command.ts'
import { CommandError, type Exit, exits } from '../contract.ts'
import { wholeNumber } from './flag-values.ts'
import { sampleJob } from './jobs.ts'
import type { Asked } from './scenario-flags.ts'
import { columnsMin, spreadLines } from './spread-lines.ts'
import { spreadRuns } from './spread-runs.ts'
import { soloPool, threadPool, type WorkerPool } from './worker-pool.ts'

const FRAME_MS = 120
/** Most and fewest bars of the live picture, and the lines around them: header and count. */
const LIVE_BARS_MAX = 18
const LIVE_BARS_MIN = 3
const AROUND_BARS = 2
const WORKERS_MAX = 64

/** The context of a simulation: the command and its workers. */
export interface Stage {
  readonly context: CommandContext
  readonly pool: WorkerPool
  /** Aborts on Ctrl-C and when `--timeout` is over. */
  readonly until: AbortSignal
}

/** Starts workers as `--workers` says, and stops them afterwards. */
export async function withStage<T>(
  context: CommandContext,
  use: (stage: Stage) => Promise<T>,
): Promise<T> {
  const pool = await poolFor(context)
  const late = context.untilTimeout()
  const until = late === undefined ? context.signal : AbortSignal.any([context.signal, late])
  try {
    return await use({ context, pool, until })
  } finally {
    context.print.endProgress()
    await pool.dismiss()
  }
}

async function poolFor({ flags, parts }: CommandContext): Promise<WorkerPool> {
  const text = textFlag(flags, 'workers')
  const { availableParallelism } = await import('node:os')
  const size =
    text === undefined
      ? Math.min(availableParallelism(), WORKERS_MAX)
      : wholeNumber('--workers', Number(text), [1, WORKERS_MAX])
  // Even a single worker has its own thread, so that this one can react to an interruption.
  if (parts.workerUrl === undefined) return soloPool()
  return threadPool(parts.workerUrl, size)
}

/** Returns 0 if all was done; 130 or 5 if it ended before. */
export function exitOf({ context, until }: Stage): Exit {
  if (context.signal.aborted) return exits.interrupted
  return until.aborted ? exits.timedOut : exits.done
}

/** Simulates the requested runs, or as many as time allows; undefined if none was completed. */
export async function playRuns(
  stage: Stage,
  asked: Asked,
  show: (summary: Summary, done: number) => readonly string[] = () => [],
): Promise<Sample | undefined> {
  const { context, pool, until } = stage
  const sampler = new Sampler()
  const { scenario, seed, runs } = asked
  let shownMs = Number.NEGATIVE_INFINITY
  context.print.progress(`simulating ${countText(runs)} runs`)
  const done = await spreadRuns({
    pool,
    runs,
    signal: until,
    nowMs: context.io.nowMs,
    play: (first, to) => pool.give(sampleJob, { scenario, seed, first, runs: to - first }),
    take: (part, count) => {
      sampler.merge(part)
      if (!context.print.showsProgress || context.io.nowMs() - shownMs < FRAME_MS) return
      shownMs = context.io.nowMs()
      context.print.progressLines(show(summarise(scenario, sampler.sample()), count))
    },
  })
  return done === 0 ? undefined : sampler.sample()
}

/** Draws the curve so far and the number of runs; a small terminal shows only the number. */
export function liveLines(stage: Stage, asked: Asked) {
  const { io, print } = stage.context
  return (summary: Summary, done: number): readonly string[] => {
    const { columns, rows } = io.err
    const bars = Math.min(LIVE_BARS_MAX, rows - 1 - AROUND_BARS)
    const count = print.paintTalk(
      'dim',
      `${done} of ${asked.runs} runs; Ctrl-C stops and keeps the results`,
    )
    // Leave the last column free, as `progressLines` needs it.
    if (bars < LIVE_BARS_MIN || columns - 1 < columnsMin) return [count]
    const layout = { columns: columns - 1, rows: bars, paint: print.paintTalk }
    return [...spreadLines(summary, layout), count]
  }
}

/** The error if a simulation ended before it had any figures; `asked` is such as `500 runs`. */
export function nothingDone(stage: Stage, asked: string, done = 0): CommandError {
  const message = `stopped after ${done} of ${asked}, before there were any figures`
  return new CommandError(exitOf(stage), message, 'use fewer --nodes or a longer --timeout')
}
