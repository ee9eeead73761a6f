// The notes about the runs of scheduled jobs, as one member keeps and sends them. Time comes in as an argument.
//
// A note is open, then over. Invariant: "over" wins a merge, so a late copy does not open a run again.

import { DATE_MS_MAX } from '../../core/base/limits.ts'
import type { Millis } from '../../core/index.ts'
import { ExpiringRows } from '../hand-over/expiring-rows.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../hand-over/fields.ts'
import type { Placed } from '../hand-over/table.ts'
import { KEY_LENGTH_MAX } from '../once/claim-messages.ts'

/** One run of a scheduled job. */
export interface PlannedRun {
  readonly job: string
  /** Unix time. */
  readonly plannedMs: Millis
  /** A repeat must wait until no other run of the job is at work. */
  readonly noOverlap: boolean
}

export interface Note extends PlannedRun {
  readonly isOver: boolean
  readonly untilMs: Millis
}

/** The notes of one job. */
export interface JobRow extends Placed {
  readonly notes: readonly Note[]
  readonly untilMs: Millis
}

/** How long a note lasts after it was written or renewed. */
export const NOTE_MS = 240_000
export const JOBS_MAX = 10_000
/** The most notes of a job, and of an answer. */
const OPEN_MAX = 100
const OVER_MAX = 8
const NOTES_MAX = 10_000

export class RunNotes {
  readonly rows = new ExpiringRows<JobRow>(JOBS_MAX)

  /** Returns whether a run has opened or ended by that, and how many jobs had to make room. */
  merge(note: Note, nowMs: Millis): { readonly isNews: boolean; readonly evicted: number } {
    if (note.untilMs <= nowMs) return { isNews: false, evicted: 0 }
    const row = this.rows.get(note.job, nowMs)
    const before = row?.notes.filter(({ untilMs }) => untilMs > nowMs) ?? []
    const known = before.find(({ plannedMs }) => plannedMs === note.plannedMs)
    const isOver = note.isOver || known?.isOver === true
    const merged = { ...note, isOver, untilMs: Math.max(note.untilMs, known?.untilMs ?? 0) }
    const notes = latestOf([merged, ...before.filter((one) => one !== known)])
    const untilMs = Math.max(merged.untilMs, row?.untilMs ?? 0)
    const isNews = isOver ? known?.isOver === false : known === undefined && notes.includes(merged)
    // The hand-over marks the row that it has sent, so a renewal keeps the object.
    const next = Object.assign(row ?? { placed: undefined }, { notes, untilMs })
    return { isNews, evicted: this.rows.setEvicting(note.job, next, nowMs) }
  }

  open(nowMs: Millis): readonly Note[] {
    return this.rows
      .keys(nowMs)
      .flatMap((job) => this.rows.get(job, nowMs)?.notes ?? [])
      .filter(({ isOver, untilMs }) => !isOver && untilMs > nowMs)
      .slice(-NOTES_MAX)
  }
}

function latestOf(notes: readonly Note[]): readonly Note[] {
  const sorted = notes.toSorted((one, other) => other.untilMs - one.untilMs)
  return [
    ...sorted.filter(({ isOver }) => !isOver).slice(0, OPEN_MAX),
    ...sorted.filter(({ isOver }) => isOver).slice(0, OVER_MAX),
  ]
}

/** The notes as JSON, with the time that is left, because the clocks of members differ. */
export function writeNotes(notes: readonly Note[], nowMs: Millis): object[] {
  return notes.map(({ job, plannedMs, noOverlap, isOver, untilMs }) => {
    const ttlMs = Math.min(Math.max(0, Math.floor(untilMs - nowMs)), NOTE_MS)
    return { job, plannedMs, noOverlap, isOver, ttlMs }
  })
}

/** Throws if the value is no list of notes. */
export function readNotes(value: unknown, nowMs: Millis): readonly Note[] {
  return listOf(value, NOTES_MAX).map((note) => {
    const { job, plannedMs, noOverlap, isOver, ttlMs } = fieldsOf(note)
    return {
      job: textOf(job, KEY_LENGTH_MAX),
      plannedMs: numberOf(plannedMs, -DATE_MS_MAX, DATE_MS_MAX),
      noOverlap: noOverlap === true,
      isOver: isOver === true,
      untilMs: nowMs + numberOf(ttlMs, 0, NOTE_MS),
    }
  })
}
