// Keeps the note of one run open, by renewing it while this member runs it or waits for it. The holder of the run's
// key also counts starts and leaves in the note, and adds the start, skip or loss of the run to the job's history.
// `hearsay/once` of other copies of the package calls these methods too, so they keep their names.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadlines, type Expiring } from '../../base/deadline.ts'
import type { Histories } from './histories.ts'
import type { EndRun } from './own-runs.ts'
import {
  joined,
  NOTE_MS,
  type Note,
  type PlannedRun,
  RENEW_MS,
  RETRY_MS,
  type RunStatus,
} from './run-notes.ts'

/** `runs`: the run begins here. `waits`: this node saw it begin elsewhere. `found`: it has only the note. */
export type Role = 'runs' | 'waits' | 'found'

export interface HoldParts {
  readonly clock: Clock
  readonly selfName: string
  readonly histories: Histories
  /** The holds that have not ended. */
  readonly holds: Set<Hold>
  readonly isLeaving: () => boolean
  /** Whether this node may miss the end of a key, since it finds no quorum. */
  readonly isCutOff: () => boolean
  readonly write: (note: Note) => void
  /** Resolves when most replicas have the note, with their notes of the same run. */
  readonly exchange: (note: Note) => Promise<readonly Note[]>
  /** Resolves when a working storage has what was written. */
  readonly flush: () => Promise<unknown> | undefined
}

const OPEN = { starts: 0, leaves: 0, declined: 0, isOver: false, isLost: false, untilMs: 0 }

export class Hold implements Expiring {
  heapIndex = 0
  /** When the note needs its next renewal. */
  deadlineMs: Millis
  readonly #parts: HoldParts
  readonly #deadlines: Deadlines
  #note: Note
  #renewedMs: Millis
  #isRunning = false
  /** A waiting member reports the end only if it has written the note. Most runs end before that, which saves its messages. */
  #reportsEnd: boolean

  constructor(parts: HoldParts, run: PlannedRun, role: Role) {
    const { job, plannedMs, noOverlap, dueMs, runner: other } = run
    // The note names a runner so that its loss can be recorded.
    const runner = role === 'runs' ? parts.selfName : other
    this.#parts = parts
    this.#note = { job, plannedMs, noOverlap, dueMs, runner, ...OPEN }
    this.#reportsEnd = role !== 'waits'
    this.#renewedMs = parts.clock.now()
    this.deadlineMs = this.#renewedMs + RENEW_MS
    this.#deadlines = Deadlines.of(parts.clock)
    this.#deadlines.add(this)
    parts.holds.add(this)
    if (role === 'runs') this.#write({})
  }

  /** False if this process was paused or cut off for so long that the members may have forgotten the end of the run. */
  isCurrent(): boolean {
    return this.#parts.clock.now() < this.#renewedMs + NOTE_MS
  }

  /** Asks the replicas what has happened to the run. */
  async history(): Promise<RunStatus> {
    const notes = await this.#parts.exchange(this.#renewed())
    this.#note = notes.reduce(joined, this.#note)
    return this.#note
  }

  /** Resolves when most replicas have counted a start here, and it is stored. The job may end this process with its first statement. */
  async countStart(): Promise<void> {
    const { histories, selfName } = this.#parts
    if (this.#note.starts > this.#note.declined) histories.recordLoss(this.#note)
    this.#isRunning = true
    this.#write({ starts: this.#note.starts + 1, runner: selfName })
    if (this.#parts.isLeaving()) this.leave()
    await Promise.all([this.history(), this.#parts.flush()])
  }

  /** Resolves when most replicas know that the job has not begun after the start that was counted here. */
  async decline(): Promise<void> {
    this.#write({ declined: this.#note.starts })
    await this.history()
  }

  /** This node begins to leave, so the end of its process will be no crash. */
  leave(): void {
    if (this.#isRunning) this.#write({ leaves: this.#note.leaves + 1 })
    this.#isRunning = false
  }

  /** Adds a start on this member to the history of the job. */
  record(token: number, basis?: string): EndRun {
    const { job, plannedMs, starts: attempt } = this.#note
    const end = this.#parts.histories.ownRuns.begin(job, { plannedMs, attempt, token, basis })
    // After a long full stop, only this record shows that the run was cut off.
    void this.#parts.flush()
    return end
  }

  /** Adds to the history that `noOverlap` has skipped this run. */
  markSkipped(): void {
    this.#parts.histories.recordSkip(this.#note)
  }

  markLost(): void {
    this.#parts.histories.recordLoss(this.#note)
    this.#write({ isOver: true, isLost: true })
  }

  /** With `isOver`, the run needs no further attention from any member. */
  end(isOver: boolean): void {
    this.#deadlines.remove(this)
    if (isOver && this.#reportsEnd) this.#write({ isOver })
    this.#parts.holds.delete(this)
  }

  /** Renews the note. Across a long partition, it would otherwise outlast the key of a run that has finished elsewhere. */
  expire(): void {
    const { clock, holds, isCutOff } = this.#parts
    if (!holds.has(this) || !this.isCurrent()) return
    const mayRenew = !isCutOff()
    this.deadlineMs = clock.now() + (mayRenew ? RENEW_MS : RETRY_MS)
    this.#deadlines.add(this)
    if (!mayRenew) return
    this.#renewedMs = clock.now()
    this.#write({})
  }

  #write(change: Partial<Note>): void {
    this.#note = { ...this.#note, ...change }
    if (this.#parts.holds.has(this)) this.#parts.write(this.#renewed())
  }

  #renewed(): Note {
    this.#reportsEnd = true
    return { ...this.#note, untilMs: this.#parts.clock.now() + NOTE_MS }
  }
}
