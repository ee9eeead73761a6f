// Counts the runs of jobs and singletons by name, with the time of the last success.

import type { Millis } from '../../../core/index.ts'
import type { JobHistory } from '../../api/history-api.ts'
import type { Clock } from '../../base/clock.ts'
import type { Faults } from '../faults/faults.ts'
import { Calls, patternOf } from './rows.ts'

/** An option of `once` and `claim` for a scheduler. It counts its runs itself, and goes on if the storage fails. */
export const SCHEDULED: unique symbol = Symbol.for('hearsay.uncounted')
/** An option of `once`: a function that receives the lease. Unlike a job that reads its signal, it changes no outcome. */
export const ON_LEASE: unique symbol = Symbol.for('hearsay.on-lease')

const KEY_LENGTH_MAX = 255

interface RunningJob {
  /** The name of its row. */
  readonly name: string
  readonly key: string
  readonly kind: 'once' | 'singleton'
  readonly startMs: Millis
}

/** A job that got fewer votes than it needs. */
export interface Stall {
  readonly name: string
  readonly reached: number
  readonly needed: number
}

/** `skipped` counts the ticks that `noOverlap` has skipped since the last run began. */
export type NamedHistory = JobHistory & { readonly name: string; readonly skipped: number }

/** The histories of the scheduled jobs that this member keeps. */
export interface HistoryReads {
  /** Those that the metrics show. */
  series(): readonly NamedHistory[]
  /** The records of the jobs whose names begin with the prefix, for another member. Undefined if there are none. */
  report(prefix: string): { readonly records: unknown[]; readonly hasMore: boolean } | undefined
  /** The jobs with this prefix that this process has. Undefined if it has had too many to remember. */
  ownJobs(prefix: string): string[] | undefined
  collect(): Collection
}

/** Merges the records in the reports of members. */
interface Collection {
  /** Takes records on their arrival, because they have ages. Throws if one is damaged. */
  add(records: readonly unknown[]): void
  /** `atMs` is the present Unix time. */
  end(): { readonly atMs: Millis; readonly list: readonly NamedHistory[] }
}

export type EndJob = (result: 'succeeded' | 'failed' | 'interrupted') => void

export class Jobs extends Calls {
  readonly running = new Set<RunningJob>()
  /** Scheduled runs that another member began and did not finish. */
  lostCount = 0
  /** The node sets this when it has its leases. */
  stalls: () => readonly Stall[] = () => []
  /** The node sets this when it has its tables. */
  histories: HistoryReads | undefined
  readonly #clock: Clock

  constructor(clock: Clock, faults: Faults) {
    super(clock, (name) => faults.count('job-error', name))
    this.#clock = clock
  }

  protected override isRunning(name: string): boolean {
    return [...this.running].some((run) => run.name === name)
  }

  beginRun(kind: RunningJob['kind'], key: string): EndJob {
    const clock = this.#clock
    const { name } = this.of(jobNameOf(kind, key))
    const run = { name, key: key.slice(0, KEY_LENGTH_MAX), kind, startMs: clock.now() }
    const end = this.begin(name)
    this.running.add(run)
    return (result) => {
      this.running.delete(run)
      end(result === 'failed')
      if (result === 'succeeded')
        this.of(name).lastSuccessMs = Math.round(clock.now() + clock.wallOffset())
    }
  }
}

/** Whether the last run of a scheduled job has failed, was interrupted or was lost. */
export function isFailing({ last }: JobHistory): boolean {
  return last !== undefined && last.result !== 'started' && last.result !== 'succeeded'
}

/** The name that all runs of a job share. */
export function jobNameOf(kind: string, wholeKey: string): string {
  const key = wholeKey.slice(0, KEY_LENGTH_MAX)
  return kind === 'singleton' ? key : patternOf(key)
}
