// The row of a scheduled job on the wire: its notes, and then its record in the form of an expired note.

import type { Millis } from '../../../core/index.ts'
import { fieldsOf } from '../../base/fields.ts'
import type { JobRecord } from './job-record.ts'
import { readRecord, writeRecord } from './record-format.ts'
import { type Note, readNotes, writeNotes } from './run-notes.ts'

interface Row {
  readonly notes: readonly Note[]
  readonly record: JobRecord | undefined
}

export function writeRow({ notes, record }: Row, nowMs: Millis): object[] {
  if (record === undefined) return writeNotes(notes, nowMs)
  const asNote = { job: record.job, record: writeRecord(record, nowMs), plannedMs: 0, ttlMs: 0 }
  return [...writeNotes(notes, nowMs), asNote]
}

/** Throws if the value is no row. */
export function readRow(written: unknown, nowMs: Millis): Row {
  const notes = readNotes(written, nowMs)
  const { record } = fieldsOf((written as unknown[]).at(-1) ?? {})
  if (record === undefined) return { notes, record }
  return { notes: notes.slice(0, -1), record: readRecord(record, nowMs) }
}
