// Finds the tick that started a job of croner with `startAt` and an `interval`. Its pattern, usually every second,
// does not tell a late tick from a punctual one. So the ticks come from croner's own count since `startAt`.

import { EARLY_MS } from './planned-time.ts'

interface Time {
  readonly getTime: () => number
}

/** The parts of a job that are needed here. Before 11.2, no public method returns a past tick of an interval. */
export interface IntervalJob {
  readonly constructor: new (plan: string, options: object) => IntervalJob
  readonly options: { readonly startAt?: unknown }
  readonly msToNext: () => number | null
  readonly _states?: { readonly paused?: boolean; readonly kill?: boolean }
  /** From 11.2 on: set by `trigger()`, and cleared by the next tick. */
  readonly _manualRun?: unknown
  /** Before 11, it returns a pair and takes the present time from the system. */
  readonly _calculatePreviousRun?: (startAt: unknown, now: Date) => Time | [Time?] | undefined
}

const HOUR_MS = 3_600_000

/** False before croner 9.1, where each process counts the interval from its own start. A bundle has no version to read. */
export function countsFromStartAt(job: IntervalJob, nowMs: number): boolean {
  const options = { startAt: new Date(nowMs - HOUR_MS / 2), interval: HOUR_MS / 1000 }
  return (new job.constructor('* * * * * *', options).msToNext() ?? 0) < HOUR_MS * 0.75
}

/**
 * The time at which the present call was due; undefined for a call by hand. If croner does not mark such a call,
 * only the first call after a tick counts for it. `sinceMs` is the time of the previous call, or else of the setup.
 */
export function tickOf(job: IntervalJob, nowMs: number, sinceMs: number): number | undefined {
  const marksCalls = '_manualRun' in job
  if (marksCalls ? job._manualRun : job._states?.paused || job._states?.kill) return undefined
  const latestMs = nowMs + EARLY_MS
  const [tick] = [job._calculatePreviousRun?.(job.options.startAt, new Date(latestMs))].flat()
  const tickMs = tick?.getTime()
  if (tickMs === undefined || tickMs > latestMs) return undefined
  return marksCalls || tickMs > sinceMs + EARLY_MS ? tickMs : undefined
}
