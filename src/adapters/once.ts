// Scheduled jobs that run on one member of the cluster: for node-cron, croner, cron and
// @nestjs/schedule. Each instance schedules its jobs as usual.

import type { JobHistory } from '../host/api/history-api.ts'
import type { Node } from '../host/api/node-api.ts'
import type { Waiting } from '../host/api/waiting-api.ts'
import {
  checkCount,
  checkFunction,
  checkLease,
  checkMs,
  checkText,
  readFlag,
} from '../host/base/arguments.ts'
import { ofProcess } from '../host/base/copies.ts'
import { checkNames } from '../host/base/option-names.ts'
import { checkNode } from '../host/base/texts.ts'
import { codeOf } from '../host/base/thrown.ts'
import { schedulesOf } from '../host/coordination/schedules/schedules.ts'
import { refusalOf } from './once/coordinated-tasks.ts'
import { type Start, storedName } from './once/job-run.ts'
import { checkJobName, guardRegistry, intervalError, isMounting } from './once/nest-checks.ts'
import { fireWatched, watchLogger } from './once/nest-errors.ts'
import type { CronJobsOptions, ScheduledRun, ScheduleOptions } from './once/options.ts'
import { grantPermit, takePermit } from './once/permits.ts'
import { ScheduledJob } from './once/scheduled-job.ts'
import { type CronJob, checkCronVersion } from './once/schedules.ts'
import { checkAppVersion } from './versions.ts'

export type { JobHistory, JobRun, MissedRuns } from '../host/api/history-api.ts'
export type { CronJobsOptions, ScheduledRun, ScheduleOptions } from './once/options.ts'

/** What node-cron asks before each run of a task. */
export interface RunCoordinator {
  readonly shouldRun: (key: string, ttlMs: number) => Promise<boolean>
}

/** The part of a job of `cron` that is needed here. */
export interface RegisteredJob extends CronJob {
  fireOnTick: () => unknown
  /** With `waitForCompletion`, its promise then also waits for a run that the members are deciding. */
  stop?(): unknown
  onComplete?: unknown
}

/** The part of Nest's `SchedulerRegistry` that is needed here. */
export interface CronRegistry {
  readonly getCronJobs: () => ReadonlyMap<string, RegisteredJob>
  addCronJob?(name: string, job: RegisteredJob): void
  getIntervals?(): readonly string[]
  addInterval?(name: string, timer: unknown): void
}

/**
 * For node-cron: each run of a task with `distributed: true` happens on one member. The tasks need the same `name` on all of
 * them. A task with `noOverlap` or `maxExecutions` is refused; `runOnce` supports the first.
 * @example
 * import cron from 'node-cron'
 * import { runCoordinator } from 'hearsay/once'
 *
 * cron.setRunCoordinator(runCoordinator(node))
 * cron.schedule('0 3 * * *', makeReport, { name: 'report', distributed: true })
 */
export function runCoordinator(
  node: Node,
  options: Pick<ScheduleOptions, 'quorum'> = {},
): RunCoordinator {
  const { quorum } = options
  checkAppVersion('node-cron')
  checkNames('runCoordinator', options)
  checkNode(node, 'claim')
  checkCount('quorum', quorum)
  return {
    async shouldRun(key, ttlMs) {
      const [refusal, name] = [refusalOf(key), `node-cron ${key}`]
      if (refusal === undefined) return await node.claim(name, { ttlMs, quorum })
      // As a job that throws, the refusal reaches the metrics and alerts.
      await node.once(name, () => Promise.reject(refusal), { ttlMs, quorum })
      return false
    },
  }
}

/**
 * For croner, cron, node-cron and other schedulers: returns a function that runs the job on one member for each planned
 * time. All members need the same name for it. Behind a wrapper or timer that hides the plan, a tick is refused
 * unless all members have it in the same second. From this call on, the process also repeats runs that were cut off elsewhere,
 * and makes up one that was missed. So call it only in processes where the job may run.
 * @example
 * import { Cron } from 'croner'
 * import { runOnce } from 'hearsay/once'
 *
 * new Cron('0 3 * * *', { catch: true }, runOnce(node, 'report', makeReport))
 */
export function runOnce<This, Args extends unknown[], WithSignal extends boolean = boolean>(
  node: Node,
  name: string,
  job: [WithSignal] extends [true]
    ? (run: ScheduledRun) => unknown
    : (this: This, ...args: Args) => unknown,
  options: ScheduleOptions & { readonly withSignal?: WithSignal | undefined } = {},
): [WithSignal] extends [true]
  ? (...fromScheduler: unknown[]) => Promise<void>
  : (this: This, ...args: Args) => Promise<void> {
  checkText('name', name)
  checkFunction('job', job)
  checkSchedule('runOnce', node, options)
  const call = (run: ScheduledRun, self: unknown, args: readonly unknown[]) =>
    Reflect.apply(job, self, options.withSignal ? [run] : args)
  // A repeat without a tick passes `{ date }`. A job like `(days = 7) => …` has length 0, and so keeps its default.
  const start: Start = (run) => call(run, undefined, job.length > 0 ? [{ date: run.date }] : [])
  const scheduled = new ScheduledJob(node, name, options, { start })
  return async function (this: unknown, ...args: unknown[]) {
    // If `runCronJobsOnce` wraps this function under the same name, it has the key already (permits.ts).
    const permitted = takePermit(node, name)
    if (permitted !== undefined) return void (await call(permitted, this, args))
    // croner and node-cron describe the job in the first argument, cron in `this`.
    return scheduled.run([args[0], this], (run) => call(run, this, args))
  }
}

/**
 * For Nest: each run of a method with `@Cron` happens on one member. Call it in the factory of a provider: Nest starts its
 * schedules before `app.listen()` returns, and until this call each process runs them. The decorators need a `name`.
 * Jobs that `addCronJob` adds later run once, too. `@Interval` is refused, and `@Timeout` runs in each process.
 * @example
 * import { SchedulerRegistry } from '@nestjs/schedule'
 * import { runCronJobsOnce } from 'hearsay/once'
 *
 * const useFactory = (registry: SchedulerRegistry) => runCronJobsOnce(node, registry)
 * const cronOnce = { provide: 'cronOnce', inject: [SchedulerRegistry], useFactory } // add it to `providers`
 */
export function runCronJobsOnce(
  node: Node,
  registry: CronRegistry,
  options: CronJobsOptions = {},
): void {
  checkAppVersion('@nestjs/schedule')
  checkFunction('registry.getCronJobs', registry?.getCronJobs)
  checkSchedule('runCronJobsOnce', node, options)
  for (const flag of ['requireNames', 'allowIntervals']) readFlag(flag, options)
  const { requireNames = true } = options
  const jobs = [...registry.getCronJobs()]
  if (requireNames) for (const [name, job] of jobs) checkJobName(name, job)
  if (!options.allowIntervals) refuseIntervals(registry)
  guardRegistry(registry)
  watchLogger(registry)
  const wrap = (name: string, job: RegisteredJob) => {
    checkCronVersion(job)
    if (wrapped.has(job)) return
    wrapped.add(job)
    const fire = job.fireOnTick.bind(job)
    const start: Start = async (run, caught) => {
      grantPermit(node, name, run)
      const call = options.withSignal ? () => fireWith(run, job, fire) : fire
      // Nest catches the errors of a job, so they are collected on the side (nest-errors.ts).
      const { fired, errors } = fireWatched(job, call)
      caught.push(...(await errors))
      await fired
    }
    const isActive = () => job.isActive ?? job.running ?? true
    const scheduled = new ScheduledJob(node, name, options, { start, isActive })
    scheduled.learn([job])
    // Nothing awaits a tick of `cron`, and the log has a refused one already.
    job.fireOnTick = () =>
      scheduled.run([job], start).catch((error) => {
        if (codeOf(error) !== 'HEARSAY_CONFIG') throw error
      })
    extendStop(job, scheduled)
  }
  for (const [name, job] of jobs) wrap(name, job)
  const add = registry.addCronJob?.bind(registry)
  if (add === undefined) return
  registry.addCronJob = (name, job) => {
    // Nest has started the job already, and `app.close()` stops only those in the registry.
    add(name, job)
    wrap(name, job)
    if (requireNames && isMounting()) checkJobName(name, job)
  }
}

function refuseIntervals(registry: CronRegistry): void {
  const [earlier] = registry.getIntervals?.() ?? []
  if (earlier !== undefined) throw intervalError(earlier)
  const add = registry.addInterval?.bind(registry)
  if (add === undefined) return
  registry.addInterval = (name, timer) => {
    add(name, timer)
    if (isMounting()) throw intervalError(name)
  }
}

/**
 * The last run, success and failure of a job of `runOnce` or `runCronJobsOnce`, on whichever member. Any member can ask,
 * also one that does not schedule the job. Undefined for an unknown name. The voters keep the history. Rejects if
 * too few of them answer, unless an outage is known and one of them has a run. `timeoutMs` is 10 seconds by default.
 * @example
 * import { jobHistory } from 'hearsay/once'
 *
 * const history = await jobHistory(node, 'report')
 * if (history?.last?.result === 'failed') console.log(history.last.member, history.last.errorType)
 */
export async function jobHistory(
  node: Node,
  name: string,
  options: Waiting = {},
): Promise<JobHistory | undefined> {
  checkNode(node, 'once')
  checkText('name', name)
  return await schedulesOf(node).history.read(storedName(name), options)
}

function checkSchedule(
  call: 'runOnce' | 'runCronJobsOnce',
  node: Node,
  options: ScheduleOptions,
): void {
  checkNode(node, 'once')
  checkNames(call, options)
  checkCount('quorum', options.quorum)
  checkLease(options)
  if (options.makeUpWithinMs !== undefined) checkMs('makeUpWithinMs', options.makeUpWithinMs)
  if (options.onSkip) checkFunction('onSkip', options.onSkip)
  for (const flag of ['noOverlap', 'takeOver', 'withSignal']) readFlag(flag, options)
}

/** With `waitForCompletion`, Nest's shutdown awaits `stop`. By itself, that knows only of a run that has begun. */
function extendStop(job: RegisteredJob, scheduled: ScheduledJob): void {
  const stop = job.stop?.bind(job)
  job.stop = () => {
    const [stopped, decided] = [stop?.(), scheduled.stop()]
    return stopped instanceof Promise ? Promise.all([stopped, decided]).then(() => {}) : stopped
  }
}

/** `cron` passes its `onComplete` to the method of a job, and Nest has no other way to give it an argument. */
function fireWith(run: ScheduledRun, job: RegisteredJob, fire: () => unknown): unknown {
  const { onComplete } = job
  job.onComplete = run
  try {
    return fire()
  } finally {
    job.onComplete = onComplete
  }
}

const wrapped = ofProcess('wrapped jobs of cron', () => new WeakSet<RegisteredJob>())
