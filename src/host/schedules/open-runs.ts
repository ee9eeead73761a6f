// Remembers which runs of scheduled jobs have begun and not ended, for members that did not see them begin.
// Three members keep the notes of a job, whether they schedule it or not, and hand them over. A member that
// schedules the job asks for them: at once, and then at growing intervals.
//
// A note is only a hint to wait for the key of the run; that key decides whether the run is repeated.
// Invariant: a note expires before the key of a finished run does. Only members that run the job or wait
// for its key renew the note. So a note whose end was lost cannot repeat a finished run.

import { backOffMs } from '../../core/base/back-off.ts'
import type { Millis } from '../../core/index.ts'
import type { Node } from '../api/node-api.ts'
import type { Alarm } from '../base/clock.ts'
import { Deadline } from '../base/deadline.ts'
import type { Part } from '../base/part.ts'
import type { HandOver } from '../hand-over/hand-over.ts'
import type { TableHost } from '../hand-over/table.ts'
import type { Tables } from '../hand-over/tables.ts'
import {
  JOBS_MAX,
  type JobRow,
  NOTE_MS,
  type Note,
  type PlannedRun,
  RunNotes,
  readNotes,
  writeNotes,
} from './run-notes.ts'

/** The property of a node with its open runs. A bundler may give an adapter another copy of this file. */
export const OPEN_RUNS: unique symbol = Symbol.for('hearsay.open-runs')

const TABLE = 'hearsay:schedule-rows'
const REQUEST = 'hearsay:schedule-runs'
const COPIES = 3
const RENEW_MS = 60_000
/** The pause between two questions doubles between these times. */
const PAUSE_MS_MIN = 100
const PAUSE_MS_MAX = 60_000
const ASK_MS = 2000
/** How long a new keeper waits for its notes before it answers. */
const FILL_MS = 1000

/** Keeps the note of a run open, while this node runs it or waits for it. */
export interface Hold {
  /** False if this process was paused for so long that the members may have forgotten the end of the run. */
  readonly isCurrent: () => boolean
  /** Ends the hold. With `isOver`, the run needs no further attention from any member. */
  readonly end: (isOver: boolean) => void
}

export class OpenRuns implements Part {
  readonly #host: TableHost
  readonly #notes = new RunNotes()
  readonly #handOver: HandOver<JobRow>
  readonly #onEvicted: (jobs: number) => void
  readonly #listenerByJob = new Map<string, (run: PlannedRun) => void>()
  readonly #renewals = new Set<Alarm>()
  readonly #nextQuestion: Deadline
  #questions = 0
  #isAsking = false
  #isStopped = false

  constructor(tables: Tables) {
    const { clock, onRequest, request } = tables.host
    const { rows } = this.#notes
    this.#host = tables.host
    this.#nextQuestion = new Deadline(clock, () => void this.#askKeepers())
    this.#onEvicted = tables.overflow(
      `this node keeps the runs of ${JOBS_MAX} scheduled jobs and forgets the oldest; give runOnce fewer names`,
    )
    this.#handOver = tables.add<JobRow>({
      name: TABLE,
      keys: () => rows.keys(clock.now()),
      get: (job) => rows.get(job, clock.now()),
      copies: () => COPIES,
      write: (_, { notes }) => writeNotes(notes, clock.now()),
      merge: (written) =>
        readNotes(written, clock.now()).filter((note) => this.#keep(note))[0]?.job,
      drop: (job) => rows.delete(job),
      // No earlier release has this table, and its refusal says so.
      sendLegacy: (to, _, waiting) => request(to, TABLE, {}, waiting),
    })
    onRequest(REQUEST, async () => writeNotes(await this.#openHere(), clock.now()))
  }

  /** Passes each open run of this job to the listener, again and again. It replaces an earlier listener. */
  follow(job: string, listener: (run: PlannedRun) => void): void {
    const listeners = this.#listenerByJob
    const isNew = !listeners.delete(job)
    listeners.set(job, listener)
    const [oldest = job] = listeners.keys()
    if (listeners.size > JOBS_MAX) listeners.delete(oldest)
    if (!isNew) return
    this.#questions = 0
    this.#planQuestion()
  }

  /** `runs`: the run begins here. `waits`: this node saw it begin elsewhere. `found`: it has only the note. */
  hold(run: PlannedRun, role: 'runs' | 'waits' | 'found'): Hold {
    const { clock } = this.#host
    let renewedMs = clock.now()
    // Most runs end before the first renewal, and then only their runner writes.
    let reportsEnd = role !== 'waits'
    const isCurrent = () => clock.now() < renewedMs + NOTE_MS
    const renew = () => {
      if (!isCurrent()) return
      renewedMs = clock.now()
      reportsEnd = true
      this.#write(run, false)
      renewal.set(renewedMs + RENEW_MS)
    }
    const renewal = clock.alarm(renew)
    if (this.#isStopped) return { isCurrent, end: () => {} }
    this.#renewals.add(renewal)
    if (role === 'runs') renew()
    else renewal.set(renewedMs + RENEW_MS)
    const end = (isOver: boolean) => {
      renewal.clear()
      if (this.#renewals.delete(renewal) && isOver && reportsEnd) this.#write(run, true)
    }
    return { isCurrent, end }
  }

  stop(): void {
    this.#isStopped = true
    this.#nextQuestion.stop()
    for (const renewal of this.#renewals) renewal.clear()
    this.#renewals.clear()
  }

  #write({ job, plannedMs, noOverlap }: PlannedRun, isOver: boolean): void {
    this.#handOver.open()
    this.#keep({ job, plannedMs, noOverlap, isOver, untilMs: this.#host.clock.now() + NOTE_MS })
    this.#handOver.spread(job)
  }

  /** Returns whether the other keepers may lack this news. */
  #keep(note: Note): boolean {
    const { clock, roster } = this.#host
    const { isNews, evicted } = this.#notes.merge(note, clock.now())
    if (evicted > 0) this.#onEvicted(evicted)
    roster.announceBootId()
    return isNews
  }

  async #openHere(): Promise<readonly Note[]> {
    this.#handOver.open()
    await this.#handOver.filled(FILL_MS)
    return this.#notes.open(this.#host.clock.now())
  }

  #planQuestion(): void {
    const pauseMs: Millis = backOffMs(this.#questions, PAUSE_MS_MIN, PAUSE_MS_MAX)
    if (!this.#isAsking) this.#nextQuestion.by(this.#host.clock.now() + pauseMs)
  }

  async #askKeepers(): Promise<void> {
    this.#isAsking = true
    // Only the end of the node rejects the wait.
    await this.#host.ready({}).catch(() => {})
    this.#questions++
    const own = await this.#openHere()
    const jobs = [...this.#listenerByJob.keys()]
    const keepers = new Set(
      await Promise.all(jobs.map((job) => this.#handOver.confirmedOwner(job))),
    )
    keepers.delete(this.#host.selfName)
    this.#pass(own)
    await Promise.all([...keepers].map(async (keeper) => this.#pass(await this.#ask(keeper))))
    this.#isAsking = false
    this.#planQuestion()
  }

  async #ask(keeper: string): Promise<readonly Note[]> {
    const { clock, request } = this.#host
    try {
      const { text } = await request(keeper, REQUEST, '', { timeoutMs: ASK_MS })
      return readNotes(JSON.parse(text), clock.now())
    } catch {
      this.#handOver.passOver(keeper)
      return []
    }
  }

  #pass(notes: readonly Note[]): void {
    if (!this.#isStopped) for (const note of notes) this.#listenerByJob.get(note.job)?.(note)
  }
}

/** Undefined for an object that only wraps a node. */
export function openRunsOf(node: Node): OpenRuns | undefined {
  return (node as { readonly [OPEN_RUNS]?: OpenRuns })[OPEN_RUNS]
}
