// Remembers which runs of scheduled jobs have begun and not ended, for members that did not see them begin.
// A run has a note in the row of its job (schedule-table.ts). A member that schedules the job asks the owners
// for the open notes: at once, and then at growing intervals. Other copies of the package call this class too.
//
// A note is only a hint to wait for the key of the run; that key decides whether the run is repeated.
// Invariant: a note expires before the key of a finished run does. A member renews the note only with a quorum, and while
// it holds the key, waits for it (hold.ts) or has just asked for it (unattended-runs.ts).
// So a note whose end was lost cannot repeat a finished run.

import { backOffMs } from '../../../core/base/back-off.ts'
import type { Millis } from '../../../core/index.ts'
import type { Node } from '../../api/node-api.ts'
import { ENDED } from '../../base/async/on-abort.ts'
import { pause } from '../../base/async/waiting.ts'
import { type Budget, COST_BYTES } from '../../base/budget.ts'
import { requiredPart } from '../../base/copies.ts'
import { Deadline } from '../../base/deadline.ts'
import type { Part } from '../../base/part.ts'
import { warnOnce } from '../../base/warning-limit.ts'
import type { StoredRows } from '../../state/storage/stored-rows.ts'
import type { CoordinationHost } from '../base/host.ts'
import { ASK_MS } from '../base/times.ts'
import { lacksVoters } from '../council/state.ts'
import type { Tables } from '../hand-over/tables.ts'
import type { Leases } from '../leases/caller/leases.ts'
import { type Follower, Followers } from './followers.ts'
import { Histories } from './histories.ts'
import { Hold, type HoldParts, type Role } from './hold.ts'
import { hasFinished, mayHaveRun } from './job-record.ts'
import { type Note, type PlannedRun, REPLICAS, readNotes, writeNotes } from './run-notes.ts'
import { ScheduleTable } from './schedule-table.ts'
import { UnattendedRuns } from './unattended-runs.ts'

/** The property of a node with its open runs. A bundler may give an adapter another copy of this file. */
export const OPEN_RUNS: unique symbol = Symbol.for('hearsay.open-runs')

/** With a note, it asks an owner to merge that note and return the result. With no text, it asks for all open notes. */
const REQUEST = 'hearsay:schedule-runs'
/** The pause between two questions doubles between these times. */
const PAUSE_MS_MIN = 100
const PAUSE_MS_MAX = 60_000
const ABANDONED =
  'a scheduled run is unfinished, and no member stays to repeat or report it; it may still end in a stopping process, so check its effects after the exit, before you run it by hand'
const STORED =
  'a scheduled run is unfinished, and no member stays; the next start with the same stored state repeats or reports it'

export class OpenRuns implements Part {
  readonly table: ScheduleTable
  readonly histories: Histories
  readonly #host: CoordinationHost
  readonly #budget: Budget
  readonly #council: Leases['council']
  /** The next start finds the open notes. */
  readonly #isStored: boolean
  readonly #holdParts: HoldParts
  readonly #unattended: UnattendedRuns
  readonly #followers = new Followers()
  readonly #holds = new Set<Hold>()
  readonly #stopped = new AbortController()
  readonly #nextQuestion: Deadline
  #questions = 0
  #isAsking = false

  constructor(
    tables: Tables,
    rows: StoredRows,
    leases: Pick<Leases, 'acquire' | 'budget' | 'council'>,
  ) {
    const { budget, council } = leases
    const { clock, onRequest, selfName } = tables.host
    this.#host = tables.host
    this.#budget = budget.part()
    this.#council = council
    this.#nextQuestion = new Deadline(clock, () => void this.#askOwners())
    const onLeave = () => {
      for (const hold of this.#holds) hold.leave()
    }
    const onNote = (note: Note) => this.#unattended.watch(note)
    const write = (note: Note) => this.table.writeNote(note)
    this.table = new ScheduleTable(tables, rows, { onLeave, onNote })
    this.#unattended = new UnattendedRuns({ clock, leases, notes: this.table.notes, write })
    this.#isStored = rows.isStored
    const areSeatsSilent = () => lacksVoters(council.state)
    const isCutOff = () => council.state.obstacle !== undefined || areSeatsSilent()
    this.histories = new Histories({ areSeatsSilent, isCutOff, ...tables.host }, this.table)
    this.#holdParts = {
      clock,
      selfName,
      histories: this.histories,
      holds: this.#holds,
      isLeaving: () => this.table.handOver.isLeaving,
      isCutOff: () => council.state.obstacle !== undefined,
      write,
      exchange: (note) => this.#exchange(note),
      flush: () => rows.flush(),
    }
    onRequest(REQUEST, async ({ text }) => {
      const [note] = text === '' ? [] : readNotes(JSON.parse(text), clock.now())
      return writeNotes(await (note ? this.#mergeHere(note) : this.#openHere()), clock.now())
    })
  }

  /** The time on the steady clock of this node. */
  now(): Millis {
    return this.#host.clock.now()
  }

  /** Changes when a roll call founds a council, which may lack the keys of finished runs. */
  councilOrigin(): string | undefined {
    return this.#council.term?.origin
  }

  /** Resolves after this time, or when the node stops. */
  pause(ms: Millis): Promise<unknown> {
    return pause(this.#host.clock, ms, this.#stopped.signal)
  }

  /** Passes the open runs of a job to its `ScheduledJob`. The reference is weak, so a job that its scheduler drops is forgotten. */
  follow(job: string, follower: Follower): void {
    if (!this.#followers.add(job, follower, this.now())) return
    this.histories.schedule(job)
    this.#questions = 0
    this.#planQuestion()
  }

  /** Keeps the note of a run open while this member runs it or waits for it. Undefined after the node has stopped. */
  hold(run: PlannedRun, role: Role): Hold | undefined {
    return this.#stopped.signal.aborted ? undefined : new Hold(this.#holdParts, run, role)
  }

  /** Adds one run, or the wait for it, to the node's memory budget. Returns the function that removes it again. */
  count(): () => void {
    this.#budget.add(COST_BYTES.scheduledRun)
    return () => this.#budget.remove(COST_BYTES.scheduledRun)
  }

  /** A deployment may end the process that counted a loss before the next scrape. The note outlasts it. */
  counters(): Readonly<Record<string, number>> {
    return {
      jobs_recently_lost: this.table.notes.lostCount(this.now()),
      jobs_skipped_total: this.histories.skippedCount,
    }
  }

  stop(): void {
    this.#logAbandoned()
    this.#stopped.abort(ENDED)
    this.#nextQuestion.stop()
    this.#unattended.stop()
    this.histories.ownRuns.stop()
    for (const hold of this.#holds) hold.end(false)
  }

  /** Another member usually repeats or reports an open run. If none stays, the last trace of it is this node's log. */
  #logAbandoned(): void {
    const { logger, roster, selfName } = this.#host
    const { handOver, notes, records } = this.table
    // A living runner may still finish, and otherwise logs its run itself.
    const isElsewhere = ({ runner = selfName }: Note) =>
      runner !== selfName && (roster.names.has(runner) || roster.leaves.has(runner))
    // A member that was cut off can bring back the note of a run that has finished.
    const isFinished = ({ job, plannedMs }: Note) => {
      const record = records.get(job, this.now())
      return record !== undefined && hasFinished(record, plannedMs)
    }
    const noted = notes.open(this.now()).filter((note) => !isElsewhere(note) && !isFinished(note))
    // A runner has dropped its note if other members own the row.
    const unfinished = [...noted, ...this.histories.ownRuns.open()]
    for (const { job, plannedMs } of unfinished) {
      if (handOver.placement.owners(job, REPLICAS).some((name) => name !== selfName)) continue
      const plannedFor = new Date(plannedMs).toISOString()
      warnOnce(
        logger,
        { job, plannedFor },
        this.#isStored ? STORED : ABANDONED,
        `${job} ${plannedFor}`,
      )
    }
  }

  // ---- questions to the owners ------------------------------------------------------------

  /** Sends a note to its owners, and returns theirs. It waits for a majority, since any two of those overlap, or until all have answered or failed. */
  async #exchange(note: Note): Promise<readonly Note[]> {
    const notes = [...(await this.#mergeHere(note))]
    const owners = this.table.handOver.placement.owners(note.job, REPLICAS)
    const text = JSON.stringify(writeNotes([note], this.now()))
    let answers = 0
    await new Promise((resolve) => {
      const asking = owners.map(async (owner) => {
        const answer = owner === this.#host.selfName ? [] : await this.#ask(owner, text)
        notes.push(...(answer ?? []))
        if (answer !== undefined && ++answers > owners.length / 2) resolve(undefined)
      })
      void Promise.all(asking).then(resolve)
    })
    return notes
  }

  async #mergeHere(note: Note): Promise<readonly Note[]> {
    this.table.writeNote(note)
    await this.table.arrived()
    const merged = this.table.notes.find(note, this.now()) ?? note
    const record = this.table.records.get(note.job, this.now())
    if (record === undefined || !mayHaveRun(record, note.plannedMs)) return [merged]
    const hasRun = hasFinished(record, note.plannedMs) || undefined
    return [{ ...merged, mayHaveRun: true, hasRun }]
  }

  async #openHere(): Promise<readonly Note[]> {
    await this.table.arrived()
    return this.table.notes.open(this.#host.clock.now())
  }

  #planQuestion(): void {
    const pauseMs: Millis = backOffMs(this.#questions, PAUSE_MS_MIN, PAUSE_MS_MAX)
    if (!this.#isAsking) this.#nextQuestion.by(this.#host.clock.now() + pauseMs)
  }

  /** Asks the first owner of each followed job for its open notes, and plans the next round. */
  async #askOwners(): Promise<void> {
    this.#isAsking = true
    // Only the end of the node rejects the wait.
    await this.#host.ready({}).catch(() => {})
    this.#questions++
    const askedMs = this.now()
    const own = await this.#openHere()
    const jobs = this.#followers.jobs()
    this.histories.confirmWhenDue(jobs)
    const { membership } = this.table.handOver
    const owners = new Set(await Promise.all(jobs.map((job) => membership.confirmedOwner(job))))
    owners.delete(this.#host.selfName)
    this.#notify(own)
    await Promise.all([...owners].map(async (owner) => this.#notify(await this.#ask(owner))))
    // A new job has now received its open runs, so the garbage collector may take it if its scheduler has dropped it.
    this.#followers.weakenNew(askedMs)
    this.#isAsking = false
    this.#planQuestion()
  }

  async #ask(owner: string, question = ''): Promise<readonly Note[] | undefined> {
    const { clock, request } = this.#host
    try {
      const { text } = await request(owner, REQUEST, question, { timeoutMs: ASK_MS })
      return readNotes(JSON.parse(text), clock.now())
    } catch {
      this.table.handOver.membership.passOver(owner)
      return undefined
    }
  }

  #notify(notes: readonly Note[] = []): void {
    if (this.#stopped.signal.aborted) return
    for (const note of notes) this.#followers.of(note.job)?.found(note)
  }
}

export function openRunsOf(node: Node): OpenRuns {
  return requiredPart(node, OPEN_RUNS)
}
