// The table of scheduled jobs on this member. The row of a job has the notes of its open runs (run-notes.ts) and the
// record of its latest ones (job-record.ts). Three members own each row, whether they schedule the job or not.
//
// Any member writes a change to its own table. The hand-over sends the row to its owners, which merge it, and then
// drops it here unless this member is one of them.

import { warnEachMinute, warnOnce } from '../../base/warning-limit.ts'
import type { StoredRows } from '../../state/storage/stored-rows.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { TableHandOver } from '../hand-over/hand-over.ts'
import type { Tables } from '../hand-over/tables.ts'
import { type JobRecord, secondRunsOf } from './job-record.ts'
import { JobRecords, RECORDS_MAX } from './job-records.ts'
import { readRow, writeRow } from './row-format.ts'
import { JOBS_MAX, type Note, REPLICAS, RunNotes } from './run-notes.ts'
import { StoredSchedules } from './stored-schedules.ts'

const TABLE = 'hearsay:schedule-rows'
/** How long a new owner waits for its rows before it answers. */
const ARRIVAL_MS = 1000
const NOTES_FULL = `this node keeps the runs of ${JOBS_MAX} scheduled jobs and forgets the oldest; give runOnce fewer names`
const RECORDS_FULL = `this node keeps the history of ${RECORDS_MAX} scheduled jobs and forgets the oldest; give runOnce fewer names`
const SECOND_RUN =
  'a scheduled job has run more than once for one planned time; check its effects, and what paused or cut off these members'

interface Listeners {
  readonly onLeave: () => void
  /** Receives each note that is written or arrives here. */
  readonly onNote: (note: Note) => void
}

export class ScheduleTable {
  readonly notes = new RunNotes()
  readonly records = new JobRecords()
  readonly handOver: TableHandOver
  readonly #host: CoordinationHost
  readonly #stored: StoredSchedules
  readonly #onEvicted: (jobs: number) => void
  readonly #onNote: Listeners['onNote']

  constructor(tables: Tables, rows: StoredRows, { onLeave, onNote }: Listeners) {
    const { clock } = tables.host
    this.#stored = new StoredSchedules({
      clock,
      rows,
      writeNote: (note) => this.writeNote(note),
      writeRecord: (record) => this.writeRecord(record),
    })
    const notesOf = (job: string) => this.notes.rows.get(job, clock.now())
    const recordOf = (job: string) => this.records.get(job, clock.now())
    const noted = () => this.notes.rows.keys(clock.now())
    const recorded = () => this.records.list(clock.now()).map(({ job }) => job)
    this.#host = tables.host
    this.#onNote = onNote
    this.#onEvicted = tables.overflow(NOTES_FULL)
    this.handOver = tables.add({
      name: TABLE,
      keys: () => [...new Set([...noted(), ...recorded()])],
      // The hand-over notes on this object where the row is. A record outlasts the notes.
      get: (job) => recordOf(job) ?? notesOf(job),
      replicas: REPLICAS,
      write: (job) =>
        writeRow({ notes: notesOf(job)?.notes ?? [], record: recordOf(job) }, clock.now()),
      merge: (written) => this.#merge(written),
      drop: (job) => {
        this.notes.rows.delete(job)
        this.records.delete(job)
      },
      onLeave,
      // A history is no work of the application.
      isOptional: (job) => notesOf(job) === undefined,
      // Records then share the round trip that announces the leave. Another one costs a busy member seconds.
      sendsAtOnce: () => this.handOver.isLeaving && noted().length === 0,
    })
  }

  /** Await this before a read, since rows may be on their way to this member. */
  arrived(): Promise<void> | undefined {
    this.handOver.open()
    return this.handOver.arrivals.wait(ARRIVAL_MS)
  }

  writeNote(note: Note): void {
    this.handOver.open()
    this.#keepNote(note)
    this.handOver.rebalancer.replicate(note.job)
  }

  writeRecord(record: JobRecord): void {
    this.handOver.open()
    this.#keepRecord(record)
    // The error of a job without `catch` ends the process in this iteration of the event loop.
    if (record.runs.some(({ result }) => result === 'failed'))
      this.handOver.rebalancer.sendNow(record.job)
    this.handOver.rebalancer.replicate(record.job)
  }

  /** Returns the job if the other owners may lack this news. */
  #merge(written: unknown): string | undefined {
    const { notes, record } = readRow(written, this.#host.clock.now())
    const [newNote] = notes.filter((note) => this.#keepNote(note))
    if (record === undefined) return newNote?.job
    this.#host.roster.announceBootId()
    return this.#keepRecord(record) ? record.job : newNote?.job
  }

  /** Returns whether the note is news. */
  #keepNote(note: Note): boolean {
    const { isNews, evicted } = this.notes.merge(note, this.#host.clock.now())
    this.#stored.keepNote(note)
    this.#onNote(note)
    if (evicted > 0) this.#onEvicted(evicted)
    this.#host.roster.announceBootId()
    return isNews
  }

  #keepRecord(record: JobRecord): boolean {
    this.#logSecondRuns(record)
    this.#stored.keepRecord(record)
    const { isNews, hasEvicted } = this.records.merge(record, this.#host.clock.now())
    if (hasEvicted) warnOnce(this.#host.logger, { job: record.job }, RECORDS_FULL)
    return isNews
  }

  /** No runner can see the other run, so the member at which their records meet reports it. */
  #logSecondRuns(news: JobRecord): void {
    const { job } = news
    const known = this.records.get(job, this.#host.clock.now())
    for (const runs of known ? secondRunsOf(known, news) : []) {
      const plannedFor = new Date(runs[0]?.plannedMs ?? 0).toISOString()
      const members = runs.map(({ member }) => member)
      warnEachMinute(this.#host, { job, plannedFor, members }, SECOND_RUN, `${job} ${plannedFor}`)
    }
  }
}
