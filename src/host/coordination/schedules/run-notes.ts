// The notes about the runs of scheduled jobs, as one member keeps and sends them. Time comes in as an argument.
//
// A note is open, then over. Invariant: "over" wins a merge, so a late copy does not open a run again.
// Its counts only grow, since only the holder of the run's key raises them.

import { DATE_MS_MAX } from '../../../core/base/limits.ts'
import type { Millis } from '../../../core/index.ts'
import { ExpiringRows } from '../../base/expiring-rows.ts'
import { fieldsOf, listOf, numberOf, textOf } from '../../base/fields.ts'
import type { Placed } from '../hand-over/placement.ts'
import { KEY_LENGTH_MAX } from '../leases/protocol/claim-messages.ts'

/** One run of a scheduled job. */
export interface PlannedRun {
  readonly job: string
  /** Unix time. */
  readonly plannedMs: Millis
  /** A repeat must wait until no other run of the job is at work. */
  readonly noOverlap: boolean
  /** The planned time on the steady clock of this node. */
  readonly dueMs: Millis
  /** The member of its latest start. */
  readonly runner?: string | undefined
}

/** The counts that limit the repeats of a run. */
interface RunCounts {
  /** How often a member was about to begin it. */
  readonly starts: number
  /** How often its process called `leave()` while it was at work. */
  readonly leaves: number
  /** The latest of the starts whose member gave the key back before the job began; 0 if none has. */
  readonly declined: number
}

/** What the replicas know of a run. */
export interface RunStatus extends RunCounts, Pick<PlannedRun, 'runner'> {
  readonly isOver: boolean
  /** Set in answers: the record of the job has this run, or may have dropped it. Notes of ended runs are dropped sooner. */
  readonly mayHaveRun?: true | undefined
  /** Set in answers: the record has this run as finished. */
  readonly hasRun?: true | undefined
}

export interface Note extends PlannedRun, RunStatus {
  /** It is over, and has never finished. */
  readonly isLost: boolean
  readonly untilMs: Millis
}

/** The notes of one job. */
interface JobRow extends Placed {
  readonly notes: readonly Note[]
  readonly untilMs: Millis
}

/** How long a note lasts after it was written or renewed. */
export const NOTE_MS = 240_000
/** How often a note, and the record of a run at work, are renewed. */
export const RENEW_MS = 60_000
/** A cut-off node looks for a quorum at this interval, so that a stall uses up no more of the note than it lasts. */
export const RETRY_MS = 5000
/** How many members own the row of a job. */
export const REPLICAS = 3
export const JOBS_MAX = 10_000
/** The most notes of a job, and of an answer. */
const OPEN_MAX = 100
const OVER_MAX = 8
const NOTES_MAX = 10_000
const NEWS = ['isOver', 'isLost', 'starts', 'leaves', 'declined'] as const

/** The job key that decides who runs a planned time. */
export const jobKeyOf = ({ job, plannedMs }: PlannedRun) =>
  `${job} ${new Date(plannedMs).toISOString()}`

export class RunNotes {
  readonly rows = new ExpiringRows<JobRow>(JOBS_MAX)

  /** Returns whether a run has opened, changed or ended by that, and how many jobs had to make room. */
  merge(note: Note, nowMs: Millis): { readonly isNews: boolean; readonly evicted: number } {
    if (note.untilMs <= nowMs) return { isNews: false, evicted: 0 }
    const row = this.rows.get(note.job, nowMs)
    const before = row?.notes.filter(({ untilMs }) => untilMs > nowMs) ?? []
    const known = before.find(({ plannedMs }) => plannedMs === note.plannedMs)
    const merged = known === undefined ? note : joined(known, note)
    const notes = latestOf([merged, ...before.filter((one) => one !== known)])
    const untilMs = Math.max(merged.untilMs, row?.untilMs ?? 0)
    const isNews =
      known === undefined
        ? (!note.isOver || note.isLost) && notes.includes(merged)
        : NEWS.some((field) => known[field] !== merged[field])
    // The hand-over marks the row that it has sent, so a renewal keeps the object.
    const next = Object.assign(row ?? { placed: undefined }, { notes, untilMs })
    return { isNews, evicted: this.rows.setEvicting(note.job, next, nowMs) }
  }

  find({ job, plannedMs }: PlannedRun, nowMs: Millis): Note | undefined {
    const notes = this.rows.get(job, nowMs)?.notes
    return notes?.find((note) => note.plannedMs === plannedMs && note.untilMs > nowMs)
  }

  open(nowMs: Millis): readonly Note[] {
    return this.#all(nowMs)
      .filter(({ isOver }) => !isOver)
      .slice(-NOTES_MAX)
  }

  lostCount(nowMs: Millis): number {
    return this.#all(nowMs).filter(({ isLost }) => isLost).length
  }

  #all(nowMs: Millis): readonly Note[] {
    return this.rows
      .keys(nowMs)
      .flatMap((job) => this.rows.get(job, nowMs)?.notes ?? [])
      .filter(({ untilMs }) => untilMs > nowMs)
  }
}

/** Merges two notes of one run. */
export function joined(known: Note, note: Note): Note {
  const latest = [note, known].filter(({ starts }) => starts >= Math.max(known.starts, note.starts))
  return {
    ...note,
    runner: latest.find(({ runner }) => runner !== undefined)?.runner,
    dueMs: known.dueMs,
    starts: Math.max(known.starts, note.starts),
    leaves: Math.max(known.leaves, note.leaves),
    declined: Math.max(known.declined, note.declined),
    isOver: known.isOver || note.isOver,
    isLost: known.isLost || note.isLost,
    mayHaveRun: known.mayHaveRun ?? note.mayHaveRun,
    hasRun: known.hasRun ?? note.hasRun,
    untilMs: Math.max(known.untilMs, note.untilMs),
  }
}

function latestOf(notes: readonly Note[]): readonly Note[] {
  const sorted = notes.toSorted((one, other) => other.untilMs - one.untilMs)
  return [
    ...sorted.filter(({ isOver }) => !isOver).slice(0, OPEN_MAX),
    ...sorted.filter(({ isOver, isLost }) => isOver && !isLost).slice(0, OVER_MAX),
    ...sorted.filter(({ isLost }) => isLost).slice(0, OVER_MAX),
  ]
}

/** The notes as JSON, with durations in place of times, because the clocks of members differ. */
export function writeNotes(notes: readonly Note[], nowMs: Millis): object[] {
  return notes.map(({ dueMs, untilMs, ...rest }) => {
    const ttlMs = Math.min(Math.max(0, Math.floor(untilMs - nowMs)), NOTE_MS)
    const ageMs = Math.max(0, Math.floor(nowMs - dueMs))
    return { ttlMs, ageMs, ...rest }
  })
}

/** Throws if the value is no list of notes. */
export function readNotes(value: unknown, nowMs: Millis): readonly Note[] {
  return listOf(value, NOTES_MAX).map((note) => {
    const { job, plannedMs, noOverlap, isOver, ttlMs } = fieldsOf(note)
    const {
      ageMs = 0,
      isLost,
      mayHaveRun,
      hasRun,
      runner,
      starts = 0,
      leaves = 0,
      declined = 0,
    } = fieldsOf(note)
    return {
      job: textOf(job, KEY_LENGTH_MAX),
      plannedMs: numberOf(plannedMs, -DATE_MS_MAX, DATE_MS_MAX),
      noOverlap: noOverlap === true,
      dueMs: nowMs - numberOf(ageMs, 0, DATE_MS_MAX),
      runner: runner === undefined ? undefined : textOf(runner),
      starts: numberOf(starts, 0, Number.MAX_SAFE_INTEGER),
      leaves: numberOf(leaves, 0, Number.MAX_SAFE_INTEGER),
      declined: numberOf(declined, 0, Number.MAX_SAFE_INTEGER),
      isOver: isOver === true,
      isLost: isOver === true && isLost === true,
      mayHaveRun: mayHaveRun === true || undefined,
      hasRun: hasRun === true || undefined,
      untilMs: nowMs + numberOf(ttlMs, 0, NOTE_MS),
    }
  })
}
