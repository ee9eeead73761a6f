// Shows the records on this member to the metrics, and to the reports behind `hearsay jobs`, `doctor` and the dashboard.
// It sends nothing: the agent asks all members for their `report`, and merges those with `collect`.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis } from '../../../core/index.ts'
import type { JobHistory, JobRun } from '../../api/history-api.ts'
import { listOf } from '../../base/fields.ts'
import { type HistoryReads, isFailing, type NamedHistory } from '../../reports/activity/jobs.ts'
import { NAMES_MAX, patternOf } from '../../reports/activity/rows.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Council } from '../council/council.ts'
import { lacksVoters } from '../council/state.ts'
import { isShown, type JobRecord, lastOf, merged, type RunRow } from './job-record.ts'
import { type JobRecords, RECORDS_MAX } from './job-records.ts'
import { readRecord, writeRecord } from './record-format.ts'
import { countOf } from './skips.ts'

/** A run shows as lost after this time without a sign of life. */
const SILENT_MS = 240_000

export interface HistoryParts {
  readonly host: CoordinationHost
  readonly council: Pick<Council, 'state'>
  readonly records: JobRecords
}

export class HistoryReports implements HistoryReads {
  /** The jobs that this process has had, each with the Unix time since when. Only its scheduler knows whether it still does. */
  readonly #ownJobs = new BoundedMap<string, Millis>(RECORDS_MAX + 1)
  readonly #parts: HistoryParts

  constructor(parts: HistoryParts) {
    this.#parts = parts
  }

  addOwnJob(job: string, unixMs: Millis): void {
    if (!this.#ownJobs.has(job)) this.#ownJobs.set(job, unixMs)
  }

  ownSinceMs(job: string): Millis | undefined {
    return this.#ownJobs.get(job)
  }

  /** Limits the cardinality of metrics: one-time jobs, such as `mail 4711`, have series only while they are few. */
  series(): readonly NamedHistory[] {
    const records = this.#parts.records.list()
    const regular = records.filter(({ job, isRecurring }) => isRecurring || patternOf(job) === job)
    const oneTimeCount = records.length - regular.length
    return historiesOf(this.#parts, oneTimeCount > NAMES_MAX ? regular : records)
  }

  /** A report has room for `NAMES_MAX` jobs. The failing ones come first, and `list` has put the recurring ones next. */
  report(prefix: string): ReturnType<HistoryReads['report']> {
    const nowMs = this.#parts.host.clock.now()
    const records = this.#parts.records.list().filter(({ job }) => job.startsWith(prefix))
    if (records.length === 0) return undefined
    const failing = historiesOf(this.#parts, records).filter(isFailing)
    const first = new Set(failing.map(({ name }) => name))
    const sorted = records.toSorted((a, b) => Number(first.has(b.job)) - Number(first.has(a.job)))
    const write = (record: JobRecord) => ({ ...writeRecord(record, nowMs), plan: undefined })
    return { records: sorted.slice(0, NAMES_MAX).map(write), hasMore: records.length > NAMES_MAX }
  }

  /** Undefined if there were too many to remember, since an incomplete list would make a job look unscheduled. */
  ownJobs(prefix: string): string[] | undefined {
    if (this.#ownJobs.size > RECORDS_MAX) return undefined
    return [...this.#ownJobs.keys()].filter((job) => job.startsWith(prefix))
  }

  /** Merges the reports of several members into histories. */
  collect(): ReturnType<HistoryReads['collect']> {
    const { clock } = this.#parts.host
    const all: JobRecord[] = []
    return {
      add: (records) =>
        all.push(...listOf(records, NAMES_MAX).map((one) => readRecord(one, clock.now()))),
      end: () => ({
        atMs: Math.round(clock.now() + clock.wallOffset()),
        list: historiesOf(this.#parts, all),
      }),
    }
  }
}

/** Merges the records of each job, and shows them as this member sees them now. */
export function historiesOf(
  { council: { state }, host: { clock, roster } }: HistoryParts,
  records: readonly JobRecord[],
): readonly NamedHistory[] {
  const nowMs = clock.now()
  const recordByJob = new Map<string, JobRecord>()
  for (const one of records) {
    const known = recordByJob.get(one.job)
    recordByJob.set(one.job, known ? merged(known, one, nowMs) : one)
  }
  const hasFailed = (member: string) => roster.view(member)?.status === 'dead'
  const isCutOff = state.obstacle !== undefined || lacksVoters(state)
  const view = { nowMs, wallOffsetMs: clock.wallOffset(), hasFailed, isCutOff }
  return [...recordByJob].map(([name, record]) => ({
    name,
    ...historyOf(record, view),
    skipped: record.skips ? countOf(record.skips) : 0,
  }))
}

/** The member that shows a record. */
export interface Viewpoint {
  readonly nowMs: Millis
  readonly wallOffsetMs: Millis
  readonly hasFailed: (member: string) => boolean
  /** A run that it has no news of may have ended behind a partition. */
  readonly isCutOff?: boolean
}

/** Shows a run as lost also if no member that schedules its job is left to report that. */
export function historyOf(record: JobRecord, view: Viewpoint): JobHistory {
  const unixMs = (ms: Millis) => Math.round(ms + view.wallOffsetMs)
  const isLost = ({ member, result, startMs, forMs = 0 }: RunRow) =>
    result === 'started' && (view.nowMs > startMs + forMs + SILENT_MS || view.hasFailed(member))
  const runs = record.runs.map(
    (run): RunRow => (!view.isCutOff && isLost(run) ? { ...run, result: 'lost' } : run),
  )
  const shown = (run: RunRow & Pick<JobRun, 'result'>): JobRun => {
    const { member, plannedMs, startMs, forMs = 0, result, errorType } = run
    return {
      ...{ member, plannedMs, result },
      startMs: unixMs(startMs),
      ...(result !== 'started' && result !== 'lost' && { durationMs: Math.round(forMs) }),
      ...(errorType !== undefined && { errorType }),
    }
  }
  const last = lastOf(runs)
  const success = lastOf(runs, ['succeeded'])
  const failure = lastOf(runs, ['failed', 'interrupted', 'lost'])
  // The tick of another member may have waited for the end of the same stall.
  const hasRun = runs.some((run) => isShown(run) && run.plannedMs === record.missed?.plannedMs)
  return {
    sinceMs: unixMs(record.sinceMs),
    ...(last && { last: shown(last) }),
    ...(success && { lastSuccess: shown(success) }),
    ...(failure && { lastFailure: shown(failure) }),
    ...(record.missed && !hasRun && { missed: record.missed }),
  }
}
