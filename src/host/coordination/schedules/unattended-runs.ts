// Keeps the note of a cut-off run open while no member has its job, as when a single worker is down.
//
// The owners of the note renew it in place of those members. The end of a finished run may have reached only the voters,
// so an owner first asks for the run's key, and frees it at once. A finished key closes the note.
// Invariant: each answer arrives before the note expires, and so before the voters forget a finished key.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline } from '../../base/deadline.ts'
import { Lease } from '../leases/caller/lease.ts'
import type { Leases } from '../leases/caller/leases.ts'
import { isFinished } from '../leases/protocol/claims.ts'
import { RECORD_MS } from './job-record.ts'
import { jobKeyOf, NOTE_MS, type Note, RENEW_MS, RETRY_MS, type RunNotes } from './run-notes.ts'

/** A note with less time left has missed its renewal by the members that run or await the job. */
const UNATTENDED_MS = NOTE_MS - 1.5 * RENEW_MS

export interface UnattendedRunsParts {
  readonly clock: Clock
  readonly leases: Pick<Leases, 'acquire'>
  readonly notes: RunNotes
  readonly write: (note: Note) => void
}

export class UnattendedRuns {
  readonly #parts: UnattendedRunsParts
  readonly #nextCheck: Deadline
  #isChecking = false

  constructor(parts: UnattendedRunsParts) {
    this.#parts = parts
    this.#nextCheck = new Deadline(parts.clock, () => void this.#checkAll())
  }

  /** Plans the check of a note that this member keeps. */
  watch({ isOver, untilMs }: Note): void {
    if (isOver || this.#isChecking) return
    this.#nextCheck.by(Math.max(untilMs - UNATTENDED_MS, this.#parts.clock.now() + RETRY_MS))
  }

  stop(): void {
    this.#nextCheck.stop()
  }

  /** Checks one note at a time, which leaves the budget of calls to the application. */
  async #checkAll(): Promise<void> {
    const { clock, notes } = this.#parts
    const open = () =>
      notes.open(clock.now()).filter(({ dueMs }) => clock.now() < dueMs + RECORD_MS)
    this.#isChecking = true
    for (const note of open())
      if (note.untilMs - UNATTENDED_MS <= clock.now()) await this.#check(note)
    this.#isChecking = false
    for (const note of open()) this.watch(note)
  }

  async #check(run: Note): Promise<void> {
    const { clock, notes, write } = this.#parts
    const askedMs = clock.now()
    const isOver = await this.#isKeyFinished(jobKeyOf(run), run.untilMs - askedMs)
    const note = notes.find(run, clock.now())
    if (isOver === undefined || note === undefined || note.isOver) return
    write({ ...note, isOver, untilMs: askedMs + NOTE_MS })
  }

  /** Undefined if the voters do not decide in this time, or this node stops. */
  async #isKeyFinished(key: string, timeoutMs: Millis): Promise<boolean | undefined> {
    if (timeoutMs <= 0) return undefined
    const call = { kind: 'once', name: key, key, timeoutMs } as const
    const taken = await this.#parts.leases.acquire(call, NOTE_MS).catch(() => undefined)
    if (!(taken instanceof Lease)) return taken && isFinished(taken)
    taken.release()
    return false
  }
}
