// The history and the open runs of scheduled jobs, as tables that outlast a full stop. They are copies, since the
// member that writes the store needs the rows of all owners.
//
// An open note is kept beyond its time, because a full stop may last longer. Invariant: it opens again only after a full
// stop, and only if the history has no end of its run and no later run. So it repeats no finished run.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import type { StoredRow, StoredRows } from '../../state/storage/stored-rows.ts'
import { type JobRecord, RECORD_MS } from './job-record.ts'
import { JobRecords } from './job-records.ts'
import { readRecord, writeRecord } from './record-format.ts'
import { JOBS_MAX, joined, NOTE_MS, type Note, readNotes, writeNotes } from './run-notes.ts'

interface NoteRow extends StoredRow {
  readonly note: Note
}

interface HistoryRow extends StoredRow {
  readonly record: JobRecord
}

export interface StoredSchedulesParts {
  readonly clock: Clock
  readonly rows: StoredRows
  /** These bring a row to the owners of its job. */
  readonly writeNote: (note: Note) => void
  readonly writeRecord: (record: JobRecord) => void
}

export class StoredSchedules {
  readonly #parts: StoredSchedulesParts
  readonly #records = new JobRecords()
  readonly #noteByRun = new BoundedMap<string, Note>(JOBS_MAX)
  readonly #noteChanged: (row: NoteRow) => void
  readonly #recordChanged: (row: HistoryRow) => void

  constructor(parts: StoredSchedulesParts) {
    const { rows } = parts
    this.#parts = parts
    this.#recordChanged = rows.add<HistoryRow>({
      name: 'history',
      all: (nowMs) => this.#records.list(nowMs).map(historyRow),
      write: ({ record }, nowMs) => writeRecord(record, nowMs),
      merge: (written, atMs) => this.keepRecord(readRecord(written, atMs)),
      ofJobKey: (key, nowMs) => {
        const record = this.#records.get(key.slice(0, key.lastIndexOf(' ')), nowMs)
        return record && historyRow(record)
      },
      restored: () => this.#passOn(),
    })
    this.#noteChanged = rows.add<NoteRow>({
      name: 'note',
      all: () => this.#notes().map(noteRow),
      write: ({ note }, nowMs) => writeNotes([note], nowMs),
      merge: (written, atMs) => readNotes(written, atMs).map((note) => this.keepNote(note)),
      resumeAfterFullStop: () => this.#reopen(),
    })
  }

  keepRecord(news: JobRecord): void {
    const { clock, rows } = this.#parts
    if (!rows.isStored) return
    this.#records.merge(news, clock.now())
    const record = this.#records.get(news.job, clock.now())
    if (record !== undefined) this.#recordChanged(historyRow(record))
  }

  keepNote(news: Note): void {
    if (!this.#parts.rows.isStored) return
    const known = this.#noteByRun.get(keyOf(news))
    const note = known ? joined(known, news) : news
    this.#noteByRun.setNewest(keyOf(note), note)
    this.#noteChanged(noteRow(note))
  }

  /** The notes that still count. Drops the others. */
  #notes(): readonly Note[] {
    const nowMs = this.#parts.clock.now()
    for (const [key, note] of [...this.#noteByRun])
      if (note.untilMs <= nowMs && !this.#wasCutOff(note, nowMs)) this.#noteByRun.delete(key)
    return [...this.#noteByRun.values()]
  }

  #wasCutOff({ isOver, job, plannedMs }: Note, nowMs: Millis): boolean {
    const runs = this.#records.get(job, nowMs)?.runs ?? []
    const hasEnded = ({ result }: (typeof runs)[number]) =>
      result === 'succeeded' || result === 'failed'
    const relevant = runs.filter((run) => run.plannedMs >= plannedMs)
    return (
      !isOver &&
      relevant.length > 0 &&
      relevant.every((run) => run.plannedMs === plannedMs && !hasEnded(run))
    )
  }

  /** The owners ignore a note that has expired. */
  #passOn(): void {
    const nowMs = this.#parts.clock.now()
    for (const { placed: _, ...record } of this.#records.list(nowMs))
      this.#parts.writeRecord(record)
    for (const note of this.#notes()) if (note.untilMs > nowMs) this.#parts.writeNote(note)
  }

  #reopen(): void {
    const nowMs = this.#parts.clock.now()
    for (const note of this.#notes())
      if (this.#wasCutOff(note, nowMs)) this.#parts.writeNote({ ...note, untilMs: nowMs + NOTE_MS })
  }
}

const keyOf = ({ job, plannedMs }: Note) => `${plannedMs} ${job}`

const noteRow = (note: Note): NoteRow => ({
  key: keyOf(note),
  untilMs: note.untilMs + (note.isOver ? 0 : RECORD_MS),
  note,
})

const historyRow = (record: JobRecord): HistoryRow => ({
  key: record.job,
  untilMs: record.untilMs,
  record,
})
