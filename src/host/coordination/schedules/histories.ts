// Writes what happens to scheduled jobs into their records: that a job exists, a loss, a skipped tick, and the last
// runs of a process that has left. own-runs.ts writes the runs of this process, and schedule-table.ts replicates all.
// history-query.ts and history-reports.ts read the records.

import type { Millis } from '../../../core/index.ts'
import type { JobHistory } from '../../api/history-api.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import { listOf } from '../../base/fields.ts'
import { HistoryQuery } from './history-query.ts'
import { type HistoryHost, HistoryReports } from './history-reports.ts'
import { type Run, recordOf } from './job-record.ts'
import { RECORDS_MAX } from './job-records.ts'
import { OwnRuns } from './own-runs.ts'
import { readRecord, writeRecord } from './record-format.ts'
import type { Note } from './run-notes.ts'
import type { ScheduleTable } from './schedule-table.ts'

/** How often a member confirms the jobs that it schedules, so that their records do not expire. */
const CONFIRM_MS = 86_400_000

export class Histories {
  readonly ownRuns: OwnRuns
  readonly reports: HistoryReports
  /** The ticks that `noOverlap` has skipped on this member. */
  skippedCount = 0
  readonly #query: HistoryQuery
  readonly #host: HistoryHost
  readonly #table: ScheduleTable
  #confirmedMs: Millis

  constructor(host: HistoryHost, table: ScheduleTable) {
    const { clock, selfName } = host
    this.#host = host
    this.#table = table
    this.#confirmedMs = clock.now()
    this.ownRuns = new OwnRuns({
      clock,
      selfName,
      isLeaving: () => table.handOver.isLeaving,
      write: (record) => table.writeRecord(record),
    })
    this.reports = new HistoryReports(host, table.records)
    this.#query = new HistoryQuery(host, table)
  }

  /** Gives a job that this process schedules a record, even if it never runs. */
  schedule(job: string): void {
    this.reports.addOwnJob(job)
    this.#table.writeRecord(recordOf(job, this.#host.clock.now()))
  }

  confirmWhenDue(jobs: readonly string[]): void {
    const nowMs = this.#host.clock.now()
    if (nowMs < this.#confirmedMs + CONFIRM_MS) return
    this.#confirmedMs = nowMs
    for (const job of jobs) this.schedule(job)
  }

  /** Records the latest start in a note as lost. Its runner may never have recorded it, so `startMs` is an estimate. */
  recordLoss({ job, plannedMs, dueMs, runner, starts }: Note): void {
    if (runner === undefined) return
    const nowMs = this.#host.clock.now()
    const run = { member: runner, plannedMs, attempt: starts, startMs: dueMs }
    this.#table.writeRecord(recordOf(job, nowMs, { forMs: undefined, result: 'lost', ...run }))
  }

  recordSkip({ job, plannedMs }: Note): void {
    this.skippedCount++
    const record = recordOf(job, this.#host.clock.now())
    this.#table.writeRecord({ ...record, skips: { ticks: [plannedMs] } })
  }

  /** The runs of this process, for its trustees after it has left: all, or those that have these keys. */
  writeDeparted(keys?: readonly string[]): readonly object[] {
    const nowMs = this.#host.clock.now()
    const isWanted = (job: string) => keys?.some((key) => key.startsWith(`${job} `)) ?? true
    const records = this.ownRuns.records(isWanted).slice(0, RECORDS_MAX)
    return records.map((record) => writeRecord(record, nowMs))
  }

  receiveDeparted(written: unknown): void {
    for (const one of listOf(written, RECORDS_MAX))
      this.#table.writeRecord(readRecord(one, this.#host.clock.now()))
  }

  recentRuns(job: string): Promise<readonly Run[]> {
    return this.#query.recentRuns(job)
  }

  /** For `jobHistory`. Other copies of the package call this too. */
  read(job: string, options: Waiting): Promise<JobHistory | undefined> {
    return this.#query.read(job, options)
  }
}
