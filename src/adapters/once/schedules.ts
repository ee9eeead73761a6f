// Reads the schedule of a job from the object that its scheduler passes to it.

import { configError, isObject } from '../../host/base/texts.ts'
import { checkAppVersion } from '../versions.ts'
import { countsFromStartAt, type IntervalJob, tickOf } from './croner-interval.ts'
import { EARLY_MS, type Next, plannedMs, type Times } from './planned-time.ts'

/** The times of a call, as Unix time. */
interface Call {
  readonly nowMs: number
  /** That of the previous call of this job, or else of its setup. */
  readonly sinceMs: number
}

export interface Schedule extends Times {
  /** The times at which all processes are sure to get a tick, as whole seconds. Undefined if those are unknown. */
  readonly planned?: Next | undefined
  readonly isStopped?: () => boolean
  /** The scheduler starts no run while another one is at work. */
  readonly noOverlap?: boolean
  readonly onOverlap?: () => unknown
  /** The least time between runs, if each process counts it from its own start. */
  readonly intervalMs?: number
  /** The times depend on the time zone of this process. */
  readonly isLocal?: boolean
  /** The planned time of an interval's tick, which is known only after the scheduler's call has returned. */
  readonly pendingAtMs?: Promise<number | undefined>
  /** Each process ends the job after so many of its own calls. */
  readonly runsMax?: number | undefined
}

/** A job of `cron`, also in `@nestjs/schedule`. */
export interface CronJob {
  readonly waitForCompletion?: boolean
  /** Only its timer sets this. */
  readonly lastExecution?: Date | null
  /** Version 3 calls it `running`. */
  readonly isActive?: boolean
  readonly running?: boolean
  readonly cronTime: {
    readonly source: unknown
    readonly realDate?: boolean
    readonly timeZone?: string | undefined
    readonly utcOffset?: number | undefined
    readonly getNextDateFrom: (after: Date, zone?: string) => { readonly toMillis: () => number }
  }
}

interface CronerJob extends IntervalJob {
  readonly constructor: new (plan: string | Date, options: object) => CronerJob
  readonly options: {
    readonly protect?: boolean | ((job: CronerJob) => unknown)
    readonly interval?: number
    readonly maxRuns?: number
    readonly startAt?: { readonly getTime: () => number }
    readonly stopAt?: { readonly getTime: () => number }
    readonly timezone?: string
    readonly utcOffset?: number
  }
  /** Only versions from 10 on have a method for the single date. */
  readonly _states?: {
    readonly once?: { readonly getDate: () => Date }
    readonly paused?: boolean
    readonly kill?: boolean
  }
  readonly getPattern: () => string
  readonly nextRun: (after: Date) => Date | null
}

export interface NodeCronRules {
  readonly noOverlap?: boolean
  readonly maxExecutions?: number
}

interface NodeCronContext {
  readonly date: Date
  readonly task?: {
    readonly runner?: NodeCronRules
    readonly timezone?: string
    readonly timeMatcher?: { readonly getNextMatch: (after: Date) => Date }
    readonly getStatus?: () => string
  }
}

/** The schedule of the first of these values that comes from a known scheduler. */
export function scheduleOf(candidates: readonly unknown[], call: Call): Schedule {
  for (const one of candidates.filter(isObject)) {
    if ('getPattern' in one && 'nextRun' in one) return ofCroner(one as CronerJob, call)
    if ('cronTime' in one && isObject(one.cronTime)) return ofCron(one as CronJob, call)
    if ('triggeredAt' in one && 'date' in one && one.date instanceof Date)
      return ofNodeCron(one as NodeCronContext)
  }
  return {}
}

/** Throws `HEARSAY_CONFIG` if the job cannot compute its planned times. */
export function checkCronVersion({ cronTime }: CronJob): void {
  if (typeof cronTime.getNextDateFrom === 'function') return
  const advice = 'install cron 3.1.3 or later, or @nestjs/schedule 4.0.0 or later'
  throw configError(`this version of cron is too old for hearsay; ${advice}`)
}

/** The job itself has no next run once its last one has begun, so a copy without limits is asked. */
function ofCroner(job: CronerJob, call: Call): Schedule {
  checkAppVersion('croner')
  const { protect, interval = 0, maxRuns, startAt, timezone, utcOffset } = job.options
  const limits = { name: undefined, maxRuns: undefined, startAt: undefined, stopAt: undefined }
  const plan = job._states?.once?.getDate() ?? job.getPattern()
  const copy = new job.constructor(plan, { ...job.options, ...limits, interval: 0 })
  const next: Next = (afterMs) => copy.nextRun(new Date(afterMs))?.getTime()
  const hasInterval = interval > 1 && typeof plan === 'string'
  const isAligned = hasInterval && Boolean(startAt) && countsFromStartAt(job, call.nowMs)
  const isStopped = () => Boolean(job._states?.paused || job._states?.kill)
  const everyMs = hasInterval ? interval * 1000 : 0
  return {
    next,
    planned: hasInterval && !isAligned ? undefined : plannedByCroner(job, next, everyMs),
    isStopped,
    sinceMs: isStopped() ? undefined : call.sinceMs,
    isLocal: !timezone && typeof utcOffset !== 'number',
    ...(isAligned ? ofInterval(job, next, call) : {}),
    noOverlap: Boolean(protect),
    onOverlap: () => typeof protect === 'function' && protect(job),
    intervalMs: isAligned ? 0 : everyMs,
    runsMax: typeof plan === 'string' ? maxRuns : undefined,
  }
}

/** The versions differ in what an interval does at a time that the pattern excludes, so the known times end there. */
function plannedByCroner({ options }: CronerJob, next: Next, everyMs: number): Next {
  const startMs = Math.floor((options.startAt?.getTime() ?? 0) / 1000) * 1000
  const stopMs = options.stopAt?.getTime() ?? Number.POSITIVE_INFINITY
  const byInterval: Next = (afterMs) => {
    const atMs = startMs + everyMs * (Math.floor((afterMs - startMs) / everyMs) + 1)
    return next(atMs - 1) === atMs ? atMs : undefined
  }
  return wholeSeconds((afterMs) => {
    const atMs = (everyMs > 0 ? byInterval : next)(afterMs)
    return atMs !== undefined && atMs < stopMs ? atMs : undefined
  })
}

/** Schedulers throw if a pattern has no further time. */
function wholeSeconds(next: Next): Next {
  return (afterMs) => {
    try {
      const atMs = next(Math.floor(afterMs))
      const secondMs = atMs === undefined ? afterMs : plannedMs({ atMs }, atMs)
      return secondMs > afterMs ? secondMs : undefined
    } catch {
      return undefined
    }
  }
}

/** A late tick gets the time that its pattern gives to a punctual one. */
function ofInterval(job: CronerJob, next: Next, { nowMs, sinceMs }: Call): Schedule {
  const tick = tickOf(job, nowMs, sinceMs)
  return {
    pendingAtMs: tick.then((ms) => (ms === undefined ? undefined : plannedMs({ next }, ms))),
  }
}

function ofNodeCron({ date, task }: NodeCronContext): Schedule {
  checkAppVersion('node-cron')
  const { noOverlap = false, maxExecutions } = task?.runner ?? {}
  const isLocal = task !== undefined && !task.timezone
  const matcher = task?.timeMatcher
  return {
    atMs: date.getTime(),
    planned: matcher && wholeSeconds((ms) => matcher.getNextMatch(new Date(ms)).getTime()),
    isStopped: () => ['stopped', 'destroyed'].includes(task?.getStatus?.() ?? ''),
    isLocal,
    noOverlap,
    runsMax: maxExecutions || undefined,
  }
}

function ofCron(job: CronJob, call: Call): Schedule {
  checkCronVersion(job)
  const { cronTime, waitForCompletion = false } = job
  const { realDate, source, timeZone, utcOffset } = cronTime
  const next: Next = (afterMs) => {
    if (realDate) return Number(source) > afterMs ? Number(source) : undefined
    const offsetMs = (utcOffset ?? 0) * 60_000
    const zone = typeof utcOffset === 'number' ? 'UTC' : timeZone
    return cronTime.getNextDateFrom(new Date(afterMs + offsetMs), zone).toMillis() - offsetMs
  }
  // Without a zone of its own, `cron` fills in that of the system.
  const ownZone = Intl.DateTimeFormat().resolvedOptions().timeZone
  const isLocal = typeof utcOffset !== 'number' && (timeZone ?? ownZone) === ownZone
  const sinceMs = Number(job.lastExecution) > call.sinceMs + EARLY_MS ? call.sinceMs : undefined
  const isStopped = () => (job.isActive ?? job.running) === false
  return {
    next,
    planned: wholeSeconds(next),
    isStopped,
    sinceMs,
    isLocal,
    noOverlap: waitForCompletion,
  }
}
