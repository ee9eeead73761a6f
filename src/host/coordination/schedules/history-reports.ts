// Shows the records on this member to the metrics, and to the reports behind `hearsay jobs`, `doctor` and the dashboard.
// It sends nothing: the agent asks all members for their `report`, and merges those with `collect`.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import { listOf } from '../../base/fields.ts'
import { type HistoryReads, isFailing, type NamedHistory } from '../../reports/activity/jobs.ts'
import { NAMES_MAX, patternOf } from '../../reports/activity/rows.ts'
import type { CoordinationHost } from '../base/host.ts'
import { historyOf, type JobRecord, merged } from './job-record.ts'
import { type JobRecords, RECORDS_MAX } from './job-records.ts'
import { readRecord, writeRecord } from './record-format.ts'
import { countOf } from './skips.ts'

export interface HistoryHost extends CoordinationHost {
  /** Whether this node finds no quorum. It cannot tell then what has become of the runs of others. */
  readonly isCutOff: () => boolean
  /** Whether it may be behind a partition. Unlike `isCutOff`, that does not hold during a start. */
  readonly areSeatsSilent: () => boolean
}

export class HistoryReports implements HistoryReads {
  /** The jobs that this process has had. Whether it still schedules one is known only to its scheduler. */
  readonly #ownJobs = new BoundedMap<string, true>(RECORDS_MAX + 1)
  readonly #host: HistoryHost
  readonly #records: JobRecords

  constructor(host: HistoryHost, records: JobRecords) {
    this.#host = host
    this.#records = records
  }

  addOwnJob(job: string): void {
    this.#ownJobs.set(job, true)
  }

  /** Limits the cardinality of metrics: one-time jobs, such as `mail 4711`, have series only while they are few. */
  series(): readonly NamedHistory[] {
    const records = this.#records.list(this.#host.clock.now())
    const regular = records.filter(({ job, isRecurring }) => isRecurring || patternOf(job) === job)
    const oneTimeCount = records.length - regular.length
    return historiesOf(this.#host, oneTimeCount > NAMES_MAX ? regular : records)
  }

  /** A report has room for `NAMES_MAX` jobs. The failing ones come first, and `list` has put the recurring ones next. */
  report(prefix: string): ReturnType<HistoryReads['report']> {
    const nowMs = this.#host.clock.now()
    const records = this.#records.list(nowMs).filter(({ job }) => job.startsWith(prefix))
    if (records.length === 0) return undefined
    const failing = historiesOf(this.#host, records).filter(isFailing)
    const first = new Set(failing.map(({ name }) => name))
    const sorted = records.toSorted((a, b) => Number(first.has(b.job)) - Number(first.has(a.job)))
    // The field `earlier` of a written record has the runs that no history shows, so a report needs none.
    const write = (record: JobRecord) => ({ ...writeRecord(record, nowMs), earlier: undefined })
    return { records: sorted.slice(0, NAMES_MAX).map(write), hasMore: records.length > NAMES_MAX }
  }

  /** Undefined if there were too many to remember, since an incomplete list would make a job look unscheduled. */
  ownJobs(prefix: string): string[] | undefined {
    if (this.#ownJobs.size > RECORDS_MAX) return undefined
    return [...this.#ownJobs.keys()].filter((job) => job.startsWith(prefix))
  }

  /** Merges the reports of several members into histories. */
  collect(): ReturnType<HistoryReads['collect']> {
    const { clock } = this.#host
    const all: JobRecord[] = []
    return {
      add: (records) =>
        all.push(...listOf(records, NAMES_MAX).map((one) => readRecord(one, clock.now()))),
      end: () => ({
        atMs: Math.round(clock.now() + clock.wallOffset()),
        list: historiesOf(this.#host, all),
      }),
    }
  }
}

/** Merges the records of each job, and shows them as this member sees them now. */
export function historiesOf(
  { clock, isCutOff, roster }: HistoryHost,
  records: readonly JobRecord[],
): readonly NamedHistory[] {
  const nowMs = clock.now()
  const recordByJob = new Map<string, JobRecord>()
  for (const one of records) {
    const known = recordByJob.get(one.job)
    recordByJob.set(one.job, known ? merged(known, one, nowMs) : one)
  }
  const hasFailed = (member: string) => roster.view(member)?.status === 'dead'
  const view = { nowMs, wallOffsetMs: clock.wallOffset(), hasFailed, isCutOff: isCutOff() }
  return [...recordByJob].map(([name, record]) => ({
    name,
    ...historyOf(record, view),
    skipped: record.skips ? countOf(record.skips) : 0,
  }))
}
