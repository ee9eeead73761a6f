// Lets the table of scheduled jobs work beside releases before 0.9, which keep the notes of a job but no record.
//
// They read a row as a list of notes. So the record travels in a last entry, which to them is a note that has
// expired. Since they drop it, the row also goes to the three nearest members that keep records.

import type { MemberView, Millis } from '../../../core/index.ts'
import { fieldsOf } from '../../base/fields.ts'
import { releaseOf } from '../../base/member-release.ts'
import type { Rendezvous } from '../../base/rendezvous.ts'
import { mayKeep } from '../hand-over/roster.ts'
import type { JobRecord } from './job-record.ts'
import { readRecord, writeRecord } from './record-format.ts'
import { type Note, REPLICAS, readNotes, writeNotes } from './run-notes.ts'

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

/** Release 0.5.0 answers a question about one run with all its open notes. */
export function notesOfRun(answers: readonly Note[], run: Note): readonly Note[] {
  return answers.filter(({ job, plannedMs }) => job === run.job && plannedMs === run.plannedMs)
}

export class RecordKeepers {
  /** The members that keep notes, but no records. */
  readonly #earlier = new Set<string>()
  readonly #onChange: () => void

  /** An upgrade changes which members keep a record, but not its owners. So `onChange` must send all records again. */
  constructor(onChange: () => void) {
    this.#onChange = onChange
  }

  memberChanged(member: MemberView): void {
    const isEarlier = mayKeep(member) && !releaseOf(member).keepsJobHistory
    if (isEarlier === this.#earlier.has(member.name)) return
    if (isEarlier) this.#earlier.add(member.name)
    else this.#earlier.delete(member.name)
    this.#onChange()
  }

  has(member: string): boolean {
    return !this.#earlier.has(member)
  }

  /** At least the `count` nearest members that keep records, if there are so many. */
  nearest(job: string, count: number, ranking: Pick<Rendezvous, 'nearest'>): readonly string[] {
    return ranking.nearest(job, count + this.#earlier.size).filter((name) => this.has(name))
  }

  /** The members that keep a record in place of owners of an earlier release. */
  beyondOwners(job: string, ranking: Rendezvous): readonly string[] {
    if (this.#earlier.size === 0) return []
    const owners = ranking.nearest(job, REPLICAS)
    return this.nearest(job, REPLICAS, ranking)
      .slice(0, REPLICAS)
      .filter((name) => !owners.includes(name))
  }
}
