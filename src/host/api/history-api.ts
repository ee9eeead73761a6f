// The history of a scheduled job, as `jobHistory` of `hearsay/once` returns it.

/** One run of a scheduled job. */
export interface JobRun {
  /** The member that ran it. */
  readonly member: string
  /** The time for which the scheduler had planned it, as Unix time. */
  readonly plannedMs: number
  /** When it began, as Unix time on the clock of the member that answers. */
  readonly startMs: number
  /** Missing while it runs, and if it was lost. */
  readonly durationMs?: number
  /**
   * `started`: it is at work. `failed`: it threw. `interrupted`: it took its signal, and ended after the abort.
   * `lost`: its process ended or fell silent during the run. A late report of its end replaces `lost`.
   */
  readonly result: 'started' | 'succeeded' | 'failed' | 'interrupted' | 'lost'
  /** The `code` of the error of a failed run, or else its `name`. The text of the error is only in the log of `member`. */
  readonly errorType?: string
}

/** Planned times in a row at which no member could start the job, and whose runs were not made up. */
export interface MissedRuns {
  /** The number of these times, as far as they were stored. */
  readonly count: number
  /** The latest of these times, as Unix time. */
  readonly plannedMs: number
  /** When a member found that, as Unix time. */
  readonly foundMs: number
}

/** The latest runs of a scheduled job, on any member. */
export interface JobHistory {
  /** When a member first scheduled the job, as Unix time. */
  readonly sinceMs: number
  /** The run that began last. Missing if the job has never run. */
  readonly last?: JobRun
  /** The last run that returned without an error. */
  readonly lastSuccess?: JobRun
  /** The last run that failed, was interrupted or was lost. */
  readonly lastFailure?: JobRun
  /** The last runs that were missed, and not made up. */
  readonly missed?: MissedRuns
}
