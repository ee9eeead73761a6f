// Decides whether this member runs a job that its scheduler has started. One member gets the key of
// the planned time, and then applies the rules that the scheduler can only apply to one process.
// The others wait for the end of its run, so that one of them notices if the run is cut off.

import { HearsayError } from '../../core/index.ts'
import { activityOf } from '../../host/activity/activity.ts'
import { UNCOUNTED } from '../../host/activity/jobs.ts'
import type { Logger, Node } from '../../host/api/node-api.ts'
import type { ClaimOptions } from '../../host/api/once-api.ts'
import { realClock } from '../../host/base/clock.ts'
import { warnOfNames } from '../../host/base/option-names.ts'
import { codeOf } from '../../host/base/thrown.ts'
import { TABLES, tablesOf } from '../../host/hand-over/tables.ts'
import { shortName } from '../short-name.ts'
import { warn } from '../warn.ts'
import { mayBeTooLate, plannedMs } from './planned-time.ts'
import { type Schedule, scheduleOf } from './schedules.ts'

/** How scheduled jobs run once. */
export interface ScheduleOptions {
  /**
   * `majority`: the smaller side of a partition runs nothing. Default: in a partition each side runs the job once.
   */
  readonly quorum?: ClaimOptions['quorum']
  /**
   * True: a run is left out while the previous one is at work on any member. Default: the job's own option `protect`,
   * `waitForCompletion` or `noOverlap`.
   */
  readonly noOverlap?: boolean | undefined
  /**
   * True: another member repeats a run that a crash or a deployment has cut off. A run that throws is not repeated.
   * Default: another member logs the loss, and counts it in `jobs_lost_total`.
   */
  readonly takeOver?: boolean | undefined
  /** As for `node.once`. If a process leaves during a run, the others wait up to this time. Default 30 seconds. */
  readonly leaseMs?: number | undefined
  /**
   * Called when a run is left out because the members could not be asked: this node has not joined yet, for example.
   * Default: a warning on the console.
   */
  readonly onSkip?: ((error: Error) => void) | undefined
}

/** How long members remember that a run has ended; their clocks may differ by as much. */
const REMEMBERED_MS = 300_000
/** The key of an interval ends this much earlier, so that it is free for the next run. */
const INTERVAL_SLACK_MS = 500
/** Leaves room for the time in a key. */
const NAME_LENGTH_MAX = 999
/** A wait ends with these if this node stops, or the other member has reported the error. */
const QUIET_CODES: readonly unknown[] = ['HEARSAY_LEFT', 'HEARSAY_CLOSED', 'HEARSAY_JOB_FAILED']

const clock = realClock()

/** An object that only wraps a node has no logger, so its warnings go to the process. */
function loggerOf(node: Node): Logger {
  if (TABLES in node) return tablesOf(node).host.logger
  const log = (fields: object, text: string) => void warn(text, JSON.stringify(fields))
  return { trace() {}, debug() {}, info() {}, warn: log, error: log }
}

export class ScheduledJob {
  readonly #node: Node
  readonly #name: string
  readonly #options: ScheduleOptions
  #lastPlannedMs: number | undefined
  #isHiddenReported = false

  constructor(node: Node, name: string, options: ScheduleOptions) {
    this.#node = node
    this.#name = name.length > NAME_LENGTH_MAX ? shortName(name) : name
    this.#options = options
    warnOfNames('runOnce', options, loggerOf(node))
  }

  /** Errors of the job reach the scheduler, and those of the cluster go to `onSkip`. */
  async run(fromScheduler: readonly unknown[], job: () => unknown): Promise<void> {
    const schedule = scheduleOf(fromScheduler)
    const nowMs = clock.now() + clock.wallOffset()
    this.#warnOfExtraRuns(schedule, nowMs)
    const time = new Date(this.#timeOf(schedule, nowMs)).toISOString()
    const errors: unknown[] = []
    const start = async () => {
      const end = activityOf(this.#node)?.jobs.beginRun('once', `${this.#name} ${time}`)
      try {
        await job()
      } catch (error) {
        errors.push(error)
      }
      end?.(errors.length > 0 ? 'failed' : 'succeeded')
    }
    try {
      const ran = await this.#once(time, () => this.#applyRules(schedule, start))
      if (!ran && this.#options.takeOver)
        await this.#ifCutOff(time, () => this.#repeat(schedule, time, start))
      else if (!ran)
        this.#ifCutOff(time, () => this.#reportLoss(time)).catch((error) =>
          warn('a lost run of a job may go unreported', error),
        )
    } catch (error) {
      if (!(error instanceof HearsayError)) throw error
      this.#skip(error)
    }
    if (errors.length > 0) throw errors[0]
  }

  /** Reports why the cluster may run this job more often than one process would. */
  #warnOfExtraRuns(schedule: Schedule, nowMs: number): void {
    if (Number.isFinite(schedule.runsMax)) {
      warn(
        'a process that starts later adds runs to maxRuns or maxExecutions',
        `${this.#name}; end the job at a date instead`,
      )
    }
    if (schedule.next === undefined && schedule.atMs === undefined) {
      this.#isHiddenReported ||= warn(
        'runOnce sees no schedule, so only calls within the same second run once',
        `${this.#name}; pass it directly to a current version of croner, node-cron, or cron without a context`,
      )
    } else if (mayBeTooLate(schedule, nowMs, this.#lastPlannedMs)) {
      warn(
        'a job began over four minutes after its planned time, so it may run twice',
        `${this.#name}; unless it was started by hand, check what paused this process`,
      )
    }
  }

  /** A second call for one planned time was made by hand, and counts for the present second. */
  #timeOf(schedule: Schedule, nowMs: number): number {
    const atMs = plannedMs(schedule, nowMs)
    if (atMs === this.#lastPlannedMs) return plannedMs({}, nowMs)
    if (atMs <= Math.ceil(nowMs)) this.#lastPlannedMs = atMs
    return atMs
  }

  async #applyRules(schedule: Schedule, start: () => unknown): Promise<void> {
    const { quorum, noOverlap = schedule.noOverlap } = this.#options
    const ttlMs = (schedule.intervalMs ?? 0) - INTERVAL_SLACK_MS
    if (ttlMs > 0 && !(await this.#node.claim(`${this.#name} interval`, { quorum, ttlMs }))) return
    if (!noOverlap) await start()
    else if (!(await this.#once('running', start, { ttlMs: 1 }))) await schedule.onOverlap?.()
  }

  /** Waits for the run of another member. If that never ends, one of the waiting members calls `react`. */
  async #ifCutOff(time: string, react: () => unknown): Promise<void> {
    try {
      await this.#once(time, react, { wait: true })
    } catch (error) {
      if (!QUIET_CODES.includes(codeOf(error))) throw error
    }
  }

  async #repeat(schedule: Schedule, time: string, start: () => unknown): Promise<void> {
    const { noOverlap = schedule.noOverlap } = this.#options
    this.#log(time, 'a scheduled job was cut off on another member, and runs again here')
    await (noOverlap ? this.#once('running', start, { ttlMs: 1, wait: true }) : start())
  }

  #reportLoss(time: string): void {
    const activity = activityOf(this.#node)
    if (activity !== undefined) activity.jobs.lostCount++
    this.#log(
      time,
      'a scheduled job was cut off on another member; run it by hand, or set takeOver to have it repeated',
    )
  }

  #log(time: string, text: string): void {
    loggerOf(this.#node).warn({ job: this.#name, plannedFor: time }, text)
  }

  /** Resolves with whether the job ran here. */
  async #once(
    what: string,
    job: () => unknown,
    { ttlMs = REMEMBERED_MS, wait = false } = {},
  ): Promise<boolean> {
    const { quorum, leaseMs } = this.#options
    const options = { quorum, leaseMs, ttlMs, wait, [UNCOUNTED]: true }
    return (await this.#node.once(`${this.#name} ${what}`, job, options)).ran
  }

  #skip(error: Error): void {
    if (this.#options.onSkip) this.#options.onSkip(error)
    else console.warn(`hearsay: a scheduled job did not run here: ${error.message}`)
  }
}
