// The options of scheduled jobs, and the argument that a job can ask for.

import type { ClaimOptions, OnceRun } from '../../host/api/once-api.ts'

/** The argument of a scheduled job with `withSignal`. */
export interface ScheduledRun extends OnceRun {
  /** The planned time. A repeat has that of the run that was cut off, and a made-up run the one that was missed. */
  readonly date: Date
}

/** How scheduled jobs run once. */
export interface ScheduleOptions {
  /** As for `node.once`: a further minimum of members that must agree. Default: none. */
  readonly quorum?: ClaimOptions['quorum']
  /**
   * True: a run is left out while the previous one is at work on any member. Default: the job's own option `protect`,
   * `waitForCompletion` or `noOverlap`.
   */
  readonly noOverlap?: boolean | undefined
  /**
   * By default, another member repeats a run that a crash or a deployment has cut off; after crashes, three times at most.
   * A member that started after the planned time passes the job only `{ date }`. False: the loss is only logged and counted,
   * and no missed run is made up.
   * True: the scheduler's call also lasts until the run has ended on any member, and so gets the error of a repeat.
   */
  readonly takeOver?: boolean | undefined
  /**
   * If no member could start the job at a planned time, the latest missed run takes place once, unless it is later than this.
   * The job then receives only `{ date }`. Default: one hour. With 0, missed runs are only reported.
   */
  readonly makeUpWithinMs?: number | undefined
  /**
   * True: the job receives `{ signal, token, date }` in place of the arguments of its scheduler. The signal aborts as for
   * `node.once`. A job that takes it and ends after the abort counts as cut off, even if it throws.
   * `token` grows with each repeat of a run; with `noOverlap`, with each run of the job. Default false.
   */
  readonly withSignal?: boolean | undefined
  /** As for `node.once`, by default 30 seconds. A blocked or silent process keeps its run for at least half of this time. */
  readonly leaseMs?: number | undefined
  /**
   * Called when this member leaves out a run because its tick is late, the members have not decided within 150 seconds, or this node stops.
   * Default: a warning in the node's log.
   */
  readonly onSkip?: ((error: Error) => void) | undefined
}

/** How the jobs of Nest run once. */
export interface CronJobsOptions extends ScheduleOptions {
  /**
   * Nest gives a `@Cron` without a `name` a random UUID, so such a job stops the start. So does any job named by a UUID
   * that was added before this call. False: neither does. Default true.
   */
  readonly requireNames?: boolean | undefined
  /** True: `@Interval` runs in each process. By default, it stops the start. */
  readonly allowIntervals?: boolean | undefined
}
