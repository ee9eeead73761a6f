// Finds the tick that started a job of croner with `startAt` and an `interval`. Its pattern, usually every second,
// does not tell a late tick from a punctual one. So the ticks come from croner's own count since `startAt`.

import { EARLY_MS } from './planned-time.ts'

interface Time {
  readonly getTime: () => number
}

/** The latest tick. Before croner 11, it is the first of a pair. */
type Count = Time | [Time?] | undefined

/** The parts of a job that are needed here. Before 11.2, no public method returns a past tick of an interval. */
export interface IntervalJob {
  readonly constructor: new (plan: string, options: object) => IntervalJob
  readonly options: { readonly startAt?: unknown }
  readonly msToNext: () => number | null
  readonly currentRun: () => Time | null
  /** From 11.2.2 on: set by `trigger()`, and cleared by the next tick. */
  readonly _manualRun?: unknown
  readonly _calculatePreviousRun?: (startAt: unknown, now: Date) => Count
}

interface MethodCall {
  readonly args: readonly unknown[]
  readonly result: unknown
}

const HOUR_MS = 3_600_000

/** False before croner 9.1, where each process counts the interval from its own start. A bundle has no version to read. */
export function countsFromStartAt(job: IntervalJob, nowMs: number): boolean {
  const options = { startAt: new Date(nowMs - HOUR_MS / 2), interval: HOUR_MS / 1000 }
  return (new job.constructor('* * * * * *', options).msToNext() ?? 0) < HOUR_MS * 0.75
}

/**
 * The time at which the present call was due; undefined or the present time for a call by hand.
 * `sinceMs` is the time of the previous call, or else of the setup.
 */
export async function tickOf(
  job: IntervalJob,
  nowMs: number,
  sinceMs: number,
): Promise<number | undefined> {
  const latestMs = nowMs + EARLY_MS
  if ('_manualRun' in job) {
    if (job._manualRun) return undefined
    const tickMs = msOf(job._calculatePreviousRun?.(job.options.startAt, new Date(latestMs)))
    return tickMs !== undefined && tickMs <= latestMs ? tickMs : undefined
  }
  // If a wrapper has awaited something, the count is over, and only the start of the call is known.
  const startMs = job.currentRun()?.getTime()
  const times = [msOf(await countAfterTick(job)), startMs]
  return times.find((ms) => ms !== undefined && ms > sinceMs + EARLY_MS && ms <= latestMs)
}

/**
 * Before 11.2.2, croner does not mark a call by hand, and a count may visit every tick since `startAt`.
 * But it schedules the job again directly after a tick. This returns the count that it makes for that.
 */
async function countAfterTick(job: IntervalJob): Promise<Count> {
  const isInternal = '_schedule' in job
  const [schedulings, counts] = await Promise.all([
    callsOf(job, isInternal ? '_schedule' : 'schedule'),
    callsOf(job, '_calculatePreviousRun'),
  ])
  // In 11.2.1, `trigger()` also schedules the job again, but without arguments.
  const isTick = schedulings.some(({ args }) => !isInternal || args.length > 0)
  return isTick ? (counts[0]?.result as Count) : undefined
}

/** Records the calls of an inherited method until the present synchronous code has ended. */
async function callsOf(job: object, name: string): Promise<MethodCall[]> {
  const calls: MethodCall[] = []
  const method: unknown = Reflect.get(job, name)
  if (typeof method !== 'function') return calls
  Reflect.set(job, name, (...args: unknown[]) => {
    const result: unknown = method.apply(job, args)
    calls.push({ args, result })
    return result
  })
  await Promise.resolve()
  Reflect.deleteProperty(job, name)
  return calls
}

function msOf(count: Count): number | undefined {
  return [count].flat()[0]?.getTime()
}
