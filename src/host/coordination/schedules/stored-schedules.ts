// The records of scheduled jobs as a table that outlasts a full stop.
//
// Stored data of release 0.11 has the open runs in a second table, as notes. A note becomes an open run only after a
// full stop, and only if the history has no end of its run: until then, an old member may still finish that.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import type { StoredRows } from '../../state/storage/stored-rows.ts'
import { readCount } from '../council/messages.ts'
import { KEY_LENGTH_MAX } from '../leases/protocol/claim-messages.ts'
import { dueRow, type JobRecord, jobOf, type RunRow } from './job-record.ts'
import { JOBS_MAX, type JobRecords } from './job-records.ts'
import { readRecord, writeRecord } from './record-format.ts'
import { readTime } from './skips.ts'

export interface StoredRecordsParts {
  readonly clock: Clock
  readonly rows: StoredRows
  readonly records: JobRecords
  /** The table has records that the seats may lack. */
  readonly onRestored: () => void
}

const rowOf = (record: JobRecord) => ({ key: record.job, untilMs: record.untilMs, record })

export function storeRecords(parts: StoredRecordsParts): void {
  const { onRestored, records, rows } = parts
  let hasChanged = false
  const changed = rows.add({
    name: 'history',
    all: () => records.list().map(rowOf),
    write: ({ record }, nowMs) => writeRecord(record, nowMs),
    merge(written, atMs) {
      const news = readRecord(written, atMs)
      const before = records.get(news.job)
      records.keep(news)
      hasChanged ||= records.get(news.job) !== before
    },
    ofJobKey(key) {
      const record = records.get(jobOf(key))
      return record && rowOf(record)
    },
    restored() {
      if (hasChanged) onRestored()
      hasChanged = false
    },
  })
  records.onChange = (record) => changed(rowOf(record))
  migrateNotes(parts)
}

interface Note {
  readonly job: string
  readonly run: RunRow
  readonly untilMs: Millis
}

function migrateNotes({ clock, onRestored, records, rows }: StoredRecordsParts): void {
  const noteByRun = new BoundedMap<string, Note>(JOBS_MAX)
  const keep = (note: Note) => {
    const key = `${note.run.plannedMs} ${note.job}`
    const known = noteByRun.get(key)?.run
    if (!known?.isOver && (note.run.isOver || note.run.attempt >= (known?.attempt ?? 0)))
      noteByRun.setNewest(key, note)
  }
  /** The end of an expired note may have been lost, so the history must show that its run is the last one. */
  const isCutOff = ({ job, run, untilMs }: Note) => {
    const since = records.get(job)?.runs.filter(({ plannedMs }) => plannedMs >= run.plannedMs) ?? []
    const isLast = since.length > 0 && since.every(({ plannedMs }) => plannedMs === run.plannedMs)
    return !run.isOver && (isLast || untilMs > clock.now())
  }
  rows.add({
    name: 'note',
    all: () => [],
    write: () => [],
    merge: (written, atMs) => listOf(written, 1).map((one) => keep(readNote(one, atMs, clock))),
    resumeAfterFullStop() {
      const open = [...noteByRun.values()].filter(isCutOff)
      for (const { job, run } of open) records.write(job, { runs: [run] })
      noteByRun.clear()
      if (open.length > 0) onRestored()
    },
  })
}

function readNote(value: unknown, atMs: Millis, clock: Clock): Note {
  const { job, plannedMs, noOverlap, isOver, ttlMs, ageMs = 0, runner = '' } = fieldsOf(value)
  const { starts = 0, leaves = 0, declined = 0 } = fieldsOf(value)
  const startMs = atMs - numberOf(ageMs, 0)
  const dueMs = Math.floor(startMs + clock.wallOffset())
  const planned = { plannedMs: readTime(plannedMs), dueMs, noOverlap: noOverlap === true }
  const run: RunRow = {
    ...dueRow(planned, 1, startMs),
    member: textOf(runner),
    result: starts === declined && starts !== 0 ? 'declined' : 'counted',
    attempt: readCount(starts),
    leaves: readCount(leaves),
    isOver: isOver === true,
  }
  return { job: textOf(job, KEY_LENGTH_MAX), run, untilMs: atMs + numberOf(ttlMs, 0) }
}
