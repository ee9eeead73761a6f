// The scheduled jobs of one node. It gives `hearsay/once` the claims to planned times, and passes each job of this
// process the runs that it did not see begin: those that were cut off, and those that no member could start.
//
// The seats keep the record of each job. This member reads it from a quorum when it gets the job, and whenever the job
// asks for that. It also polls one seat for open runs: at once, and then at growing intervals.
// Other copies of the package call this class too.

import { backOffMs } from '../../../core/base/back-off.ts'
import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Millis } from '../../../core/index.ts'
import type { Node } from '../../api/node-api.ts'
import { ENDED } from '../../base/async/on-abort.ts'
import { pause } from '../../base/async/waiting.ts'
import { type Budget, COST_BYTES } from '../../base/budget.ts'
import { requiredPart } from '../../base/copies.ts'
import { Deadline, Deadlines, type Expiring } from '../../base/deadline.ts'
import type { Part } from '../../base/part.ts'
import { warnOnce } from '../../base/warning-limit.ts'
import type { StoredRows } from '../../state/storage/stored-rows.ts'
import type { CoordinationHost } from '../base/host.ts'
import type { Council } from '../council/council.ts'
import type { VoterClient } from '../leases/protocol/voter-client.ts'
import { type Follower, Followers } from './followers.ts'
import { HistoryQuery } from './history-query.ts'
import { HistoryReports } from './history-reports.ts'
import { jobKeyOf, jobOf, openOf, type PlannedRun } from './job-record.ts'
import { JOBS_MAX, type JobRecords } from './job-records.ts'
import { RecordExchange } from './record-exchange.ts'
import { RunClaim, type RunClaimParts } from './run-claim.ts'
import { storeRecords } from './stored-schedules.ts'

/** The property of a node with its scheduled jobs. A bundler may give an adapter another copy of this file. */
export const SCHEDULES: unique symbol = Symbol.for('hearsay.schedules')

/** The pause between two polls doubles between these times. */
const PAUSE_MS_MIN = 100
const PAUSE_MS_MAX = 60_000
/** How often a member confirms the jobs that it schedules, so that their records do not expire. */
const CONFIRM_MS = 86_400_000
/** How long `jobs_recently_lost` shows a run. */
const RECENT_MS = 240_000
const ABANDONED =
  'a scheduled run is unfinished, and no member stays to repeat or report it; it may still end in a stopping process, so check its effects after the exit, before you run it by hand'
const STORED =
  'a scheduled run is unfinished, and no member stays; the next start with the same stored state repeats or reports it'

export interface SchedulesParts {
  readonly host: CoordinationHost
  readonly budget: Budget
  readonly client: VoterClient
  readonly council: Council
  readonly records: JobRecords
  readonly rows: StoredRows
}

export class Schedules implements Part {
  readonly host: CoordinationHost
  readonly records: JobRecords
  readonly exchange: RecordExchange
  readonly followers = new Followers()
  readonly history: HistoryQuery
  readonly reports: HistoryReports
  /** The ticks that `noOverlap` has skipped on this member. */
  #skippedCount = 0
  readonly #budget: Budget
  readonly #council: Council
  readonly #rows: StoredRows
  readonly #claimParts: RunClaimParts
  /** The jobs that wait for their record from a quorum. */
  readonly #stale = new BoundedMap<string, true>(JOBS_MAX)
  readonly #wakeByJob = new Map<string, Expiring>()
  readonly #stopped = new AbortController()
  readonly #nextPoll: Deadline
  #confirmedMs: Millis
  #polls = 0
  #isPolling = false
  #isLeaving = false

  constructor({ host, budget, client, council, records, rows }: SchedulesParts) {
    const pause = (ms: Millis) => this.pause(ms)
    const exchange = new RecordExchange({ host, client, council, pause })
    const [isLeaving, flush] = [() => this.#isLeaving, () => rows.flush()]
    this.host = host
    this.records = records
    this.exchange = exchange
    this.history = new HistoryQuery({ host, council, exchange, pause, records })
    this.reports = new HistoryReports({ host, council, records })
    this.#budget = budget.part()
    this.#council = council
    this.#rows = rows
    this.#claimParts = { host, records, exchange, running: new Set(), isLeaving, flush }
    this.#confirmedMs = host.clock.now()
    this.#nextPoll = new Deadline(host.clock, () => void this.#poll())
    storeRecords({ clock: host.clock, rows, records, onRestored: () => council.shareRestored() })
    council.onState(() => this.#stale.size > 0 && this.#pollSoon())
  }

  /** The Unix time on the clock of this node. */
  wallMs(): Millis {
    return this.host.clock.now() + this.host.clock.wallOffset()
  }

  /** Changes when a roll call founds a council, which may lack the keys of finished runs. */
  councilOrigin(): string | undefined {
    return this.#council.term?.origin
  }

  /** Resolves after this time, or when the node stops. */
  pause(ms: Millis): Promise<unknown> {
    return pause(this.host.clock, ms, this.#stopped.signal)
  }

  /** Adds a job of this process. The reference is weak, so a job that its scheduler drops is forgotten. */
  follow(job: string, follower: Follower): void {
    if (!this.followers.add(job, follower, this.host.clock.now())) return
    this.reports.addOwnJob(job, this.wallMs())
    this.records.write(job)
    this.refresh(job)
  }

  /** Lets the job review its planned times as soon as a quorum has sent its record. */
  refresh(job: string): void {
    if (this.#stale.has(job)) return
    this.#stale.set(job, true)
    this.#pollSoon()
  }

  /** For the member that has just got the key of this planned time. */
  claim(run: PlannedRun, token: number): RunClaim {
    return new RunClaim(this.#claimParts, run, token)
  }

  /** Closes a run whose key is finished. The seats have it open only if this member has found it there. */
  noteFinished(run: PlannedRun, tellsSeats: boolean): void {
    const before = this.records.get(run.job)
    this.records.finish(jobKeyOf(run))
    if (tellsSeats && this.records.get(run.job) !== before) this.exchange.tell(run.job)
  }

  recordSkip({ job, plannedMs }: PlannedRun): void {
    this.#skippedCount++
    this.records.write(job, { skips: { ticks: [plannedMs] } })
  }

  /** Adds one run, or the wait for it, to the node's memory budget. Returns the function that removes it again. */
  count(): () => void {
    this.#budget.add(COST_BYTES.scheduledRun)
    return () => this.#budget.remove(COST_BYTES.scheduledRun)
  }

  /** A deployment may end the process that counted a loss before the next scrape. The record outlasts it. */
  counters(): Readonly<Record<string, number>> {
    const isRecent = ({ givenUpMs = Number.NaN }) => Math.abs(this.wallMs() - givenUpMs) < RECENT_MS
    const lost = this.records.list().flatMap(({ runs }) => runs.filter(isRecent))
    return { jobs_recently_lost: lost.length, jobs_skipped_total: this.#skippedCount }
  }

  // ---- the end of the node ------------------------------------------------------------------

  leave(): void {
    this.#isLeaving = true
    this.#nextPoll.stop()
    for (const claim of this.#claimParts.running) claim.leave()
  }

  /** The records for the trustees of this process after it has left: those of its runs at work, and of these keys. */
  writeDeparted(endedKeys: readonly string[], isRenewal: boolean): readonly object[] {
    const running = isRenewal ? [...this.#claimParts.running] : []
    for (const claim of running) claim.renew()
    const jobs = [...running.map(({ run }) => run.job), ...endedKeys.map(jobOf)]
    return this.records.sentWith(jobs.map((job) => ({ job }))) ?? []
  }

  receiveDeparted(written: readonly unknown[]): void {
    this.records.merge(written)
    for (const one of written) this.exchange.tell((one as { readonly job: string }).job)
  }

  stop(): void {
    this.#logAbandoned()
    this.#stopped.abort(ENDED)
    this.#nextPoll.stop()
    for (const wake of this.#wakeByJob.values()) Deadlines.of(this.host.clock).remove(wake)
    for (const claim of this.#claimParts.running) claim.stop()
  }

  /** Another member usually repeats or reports an open run. If none stays, the last trace of it is this node's log. */
  #logAbandoned(): void {
    const { clock, logger, roster, selfName } = this.host
    const hasKeptSeat = this.#isLeaving && this.#council.isSeat
    if (roster.hasOthers && !hasKeptSeat) return
    for (const { job, runs } of this.records.list())
      for (const { member, plannedMs, result } of openOf(runs, clock.now())) {
        // A living runner may still finish, and otherwise logs its run itself.
        const lives = member !== selfName && (roster.names.has(member) || roster.leaves.has(member))
        if (lives && result === 'started') continue
        const plannedFor = new Date(plannedMs).toISOString()
        const text = this.#rows.isStored ? STORED : ABANDONED
        warnOnce(logger, { job, plannedFor }, text, `${job} ${plannedFor}`)
      }
  }

  // ---- following the seats ------------------------------------------------------------------

  #pollSoon(): void {
    this.#polls = 0
    this.#planPoll()
  }

  #planPoll(): void {
    const pauseMs: Millis = backOffMs(this.#polls, PAUSE_MS_MIN, PAUSE_MS_MAX)
    if (!this.#isPolling) this.#nextPoll.by(this.host.clock.now() + pauseMs)
  }

  async #poll(): Promise<void> {
    const { clock, ready } = this.host
    this.#isPolling = true
    // Only the end of the node rejects the wait.
    await ready({}).catch(() => {})
    this.#polls++
    const askedMs = clock.now()
    if (askedMs >= this.#confirmedMs + CONFIRM_MS) this.#confirmJobs()
    await Promise.all([this.exchange.poll(), ...[...this.#stale.keys()].map(this.#fetch)])
    for (const job of this.followers.jobs()) this.#review(job, false)
    // A new job has now received its open runs, so the garbage collector may take it if its scheduler has dropped it.
    if (this.#stale.size === 0) this.followers.weakenNew(askedMs)
    this.#isPolling = false
    this.#planPoll()
  }

  #confirmJobs(): void {
    this.#confirmedMs = this.host.clock.now()
    for (const job of this.followers.jobs()) {
      this.records.write(job)
      this.#stale.set(job, true)
    }
  }

  readonly #fetch = async (job: string): Promise<void> => {
    if ((await this.exchange.round(job)) !== 'quorum') return
    this.#stale.delete(job)
    this.#review(job, true)
  }

  /** Lets a job look at its record, and again at its next planned time. */
  #review(job: string, isFresh: boolean): void {
    const follower = this.followers.of(job)
    if (follower === undefined || this.#isLeaving || this.#stopped.signal.aborted) return
    const { needsFresh, nextMs } = follower.review(isFresh)
    if (needsFresh) this.refresh(job)
    this.wakeAt(job, nextMs)
    const runs = this.#stale.has(job) ? [] : (this.records.get(job)?.runs ?? [])
    for (const { plannedMs, dueMs, noOverlap } of openOf(runs, this.host.clock.now()))
      follower.found({ job, plannedMs, dueMs, noOverlap })
  }

  /** Plans the next review of a job for a Unix time. A review that comes late shows the job that this process was paused. */
  wakeAt(job: string, unixMs: Millis | undefined): void {
    const { clock } = this.host
    const [deadlines, before] = [Deadlines.of(clock), this.#wakeByJob.get(job)]
    if (before !== undefined) deadlines.remove(before)
    this.#wakeByJob.delete(job)
    if (unixMs === undefined || this.#stopped.signal.aborted) return
    const expire = () => {
      if (this.#wakeByJob.get(job) === wake) this.#wakeByJob.delete(job)
      this.#review(job, false)
    }
    const wake = { deadlineMs: unixMs + 1 - clock.wallOffset(), heapIndex: -1, expire }
    this.#wakeByJob.set(job, wake)
    deadlines.add(wake)
  }
}

export function schedulesOf(node: Node): Schedules {
  return requiredPart(node, SCHEDULES)
}
