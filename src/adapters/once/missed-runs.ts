// Finds the planned times of one job that no member could start. All times are Unix times on the node's clock.
//
// Each run stores the next planned times in the job's record, because a new process learns its schedule only from its
// first tick. A stored time that has passed without a run is *missed* if this process could not have started it: it did
// not have the job yet, it was paused, or its tick found no quorum. The latest missed time becomes an open run, which
// members then attend to like one that was cut off. The others are reported.
//
// Otherwise the scheduler had its chance, and left the time out. So a changed or stopped schedule makes up nothing.

import type { Review } from '../../host/coordination/schedules/followers.ts'
import {
  dueRow,
  type JobRecord,
  nextSerial,
  PLAN_TIMES_MAX,
} from '../../host/coordination/schedules/job-record.ts'
import type { Schedules } from '../../host/coordination/schedules/schedules.ts'
import type { ScheduleOptions } from './options.ts'
import type { Schedule } from './schedules.ts'

const MAKE_UP_MS = 3_600_000
/** The stored times cover a long weekend. Some schedulers need milliseconds to compute each. */
const PLAN_MS = 3 * 86_400_000
/** node-cron leaves out a tick that is a second late. */
const PAUSE_MS = 500
/** A time that the scheduler has left out stays stored for this long, since the job may have stopped for a restart. */
const RESTART_MS = 180_000
const MISSED = 'a scheduled job has missed runs, which are not made up'
const WHY = {
  later: 'only the latest missed run is made up',
  off: 'takeOver is false',
  unscheduled: 'no process that schedules the job is left',
  late: 'they are later than makeUpWithinMs allows; no scheduler fires for them either if the schedule has changed',
}

export interface MissedRunsParts {
  readonly schedules: Schedules
  readonly job: string
  readonly options: ScheduleOptions
  /** Whether this member runs this planned time, or waits for it. */
  readonly isAttended: (plannedMs: number) => boolean
}

export class MissedRuns {
  readonly #parts: MissedRunsParts
  /** When this process got the job, and the offset of the wall clock then. */
  readonly #since: { readonly ms: number; readonly offsetMs: number }
  /** The times in which this process had the job, and could not start it. */
  readonly #gaps: (readonly [fromMs: number, toMs: number])[] = []
  /** Undefined until a scheduler has shown its times. */
  #schedule: Schedule | undefined
  #upcoming: number[] = []
  /** When the next review is due: at a planned time, or at once until a quorum has sent the record. */
  #awaitedMs: number | undefined
  #hasRecord = false

  constructor(parts: MissedRunsParts) {
    const { job, schedules } = parts
    this.#parts = parts
    // A job that is removed and added again has missed nothing in between.
    const ms = schedules.reports.ownSinceMs(job) ?? schedules.wallMs()
    this.#since = { ms, offsetMs: schedules.host.clock.wallOffset() }
    this.#awaitedMs = schedules.wallMs()
  }

  /** A clock that is set back passes the times before the start again, and those are not missed. */
  get #sinceMs(): number {
    const { ms, offsetMs } = this.#since
    return ms + Math.min(0, this.#parts.schedules.host.clock.wallOffset() - offsetMs)
  }

  get #record(): JobRecord | undefined {
    return this.#parts.schedules.records.get(this.#parts.job)
  }

  /** Learns the schedule. Its times are a proposal, which loses against those that any run has stored. */
  learn(schedule: Schedule, tickMs?: number): void {
    if (schedule.planned === undefined) return
    this.#schedule = schedule
    if (this.#record?.plan !== undefined) return
    this.#store([...(tickMs === undefined ? [] : [tickMs]), ...this.#ownTimes()], 0)
  }

  /** Notes a tick that has ended without a decision. */
  noteUndecided(plannedMs: number): void {
    this.#addGap(plannedMs, plannedMs)
    this.#parts.schedules.refresh(this.#parts.job)
  }

  couldNotStart(ms: number): boolean {
    return ms < this.#sinceMs || this.#gaps.some(([fromMs, toMs]) => fromMs <= ms && ms <= toMs)
  }

  /** Why a run of this time is not made up now; undefined if it is. */
  refusalOf(plannedMs: number): 'off' | 'late' | undefined {
    if (this.#parts.options.takeOver === false) return 'off'
    return this.#parts.schedules.wallMs() > plannedMs + this.#withinMs ? 'late' : undefined
  }

  get #withinMs(): number {
    return this.#parts.options.makeUpWithinMs ?? MAKE_UP_MS
  }

  review(isFresh: boolean): Review {
    const nowMs = this.#parts.schedules.wallMs()
    this.#notePause(nowMs)
    // A process that has never had a tick may have no scheduler. It leaves the run to one that starts in time.
    const waitMs = this.#schedule ? RESTART_MS : Math.max(RESTART_MS, this.#withinMs)
    const lastMs = this.#passed(nowMs).findLast(
      (ms) => this.couldNotStart(ms) || ms + waitMs < nowMs,
    )
    if (isFresh && lastMs !== undefined) {
      const later = this.#record?.plan?.times.filter((ms) => ms > lastMs) ?? []
      this.#settle(lastMs, this.#isScheduled ? this.#nextTimes(nowMs) : later)
      this.#parts.schedules.exchange.tell(this.#parts.job)
    }
    const nextMs = this.#record?.plan?.times.find((ms) => ms > nowMs)
    this.#hasRecord ||= isFresh
    this.#awaitedMs = this.#hasRecord ? nextMs : nowMs
    return { needsFresh: !isFresh && lastMs !== undefined, nextMs }
  }

  /** For a tick that has its key, and so a fresh record: deals with the earlier times, and stores the next ones. */
  advance(): void {
    const { job, schedules } = this.#parts
    const nowMs = schedules.wallMs()
    if (this.#schedule === undefined) return
    if (this.#settle(nowMs, this.#nextTimes(nowMs))) schedules.refresh(job)
  }

  /** Reports planned times, in ascending order, that will not run. */
  report(times: readonly number[], why: keyof typeof WHY): void {
    const { job, schedules } = this.#parts
    const [firstMs, plannedMs] = [times[0], times.at(-1)]
    if (firstMs === undefined || plannedMs === undefined) return
    const { missed, runs = [] } = this.#record ?? {}
    const isInRow =
      missed && !runs.some((run) => run.attempt > 0 && run.plannedMs > missed.plannedMs)
    const count = times.length + (isInRow && missed.plannedMs < firstMs ? missed.count : 0)
    schedules.records.write(job, {
      missed: { count, plannedMs, foundMs: Math.round(schedules.wallMs()) },
    })
    const plannedFor = times.map((ms) => new Date(ms).toISOString())
    schedules.host.logger.warn({ job, plannedFor, why: WHY[why] }, MISSED)
  }

  /** Deals with the stored times up to `untilMs`, and stores `next` in their place. Returns whether a run has opened. */
  #settle(untilMs: number, next: readonly number[]): boolean {
    const { job, schedules } = this.#parts
    const record = this.#record
    const missed = this.#passed(untilMs).filter((ms) => this.#isMissed(ms))
    const plannedMs = missed.at(-1)
    const refusal = plannedMs === undefined ? undefined : this.refusalOf(plannedMs)
    const opens = record !== undefined && plannedMs !== undefined && refusal === undefined
    this.report(opens ? missed.slice(0, -1) : missed, refusal ?? 'later')
    if (opens) {
      const run = { plannedMs, dueMs: plannedMs, noOverlap: record.plan?.noOverlap === true }
      const row = dueRow(run, nextSerial(record), schedules.host.clock.now())
      schedules.records.write(job, { runs: [row] })
    }
    this.#store(next, (record?.plan?.version ?? 0) + 1)
    return opens
  }

  /** The stored times up to this one for which no member has begun a run. */
  #passed(untilMs: number): readonly number[] {
    const { plan, runs = [] } = this.#record ?? {}
    const hasRun = (ms: number) => runs.some(({ plannedMs }) => plannedMs === ms)
    return (
      plan?.times.filter((ms) => ms <= untilMs && !hasRun(ms) && !this.#parts.isAttended(ms)) ?? []
    )
  }

  #isMissed(ms: number): boolean {
    if (this.#schedule === undefined) return true
    return this.#isScheduled && this.couldNotStart(ms) && (this.#isShared || this.#isPlanned(ms))
  }

  get #isScheduled(): boolean {
    return this.#schedule !== undefined && this.#schedule.isStopped?.() !== true
  }

  /** Whether this process has several schedules under the job's name. */
  get #isShared(): boolean {
    return this.#parts.schedules.followers.countOf(this.#parts.job) > 1
  }

  #isPlanned(ms: number): boolean {
    return this.#schedule?.planned?.(ms - 1) === ms
  }

  #nextTimes(nowMs: number): readonly number[] {
    const others = this.#isShared ? (this.#record?.plan?.times ?? []) : []
    const times = new Set([...this.#ownTimes(), ...others.filter((ms) => ms > nowMs)])
    return [...times].sort((one, other) => one - other)
  }

  /** Computes only the times that the last call lacks, unless the schedule has changed. */
  #ownTimes(): readonly number[] {
    const nowMs = this.#parts.schedules.wallMs()
    const next = (afterMs: number) => this.#schedule?.planned?.(afterMs)
    const known = this.#upcoming.filter((ms) => ms > nowMs)
    const firstMs = next(nowMs)
    const times = known[0] === firstMs ? known : firstMs === undefined ? [] : [firstMs]
    for (let lastMs = times.at(-1); lastMs !== undefined && lastMs < nowMs + PLAN_MS;) {
      lastMs = times.length < PLAN_TIMES_MAX ? next(lastMs) : undefined
      if (lastMs !== undefined) times.push(lastMs)
    }
    this.#upcoming = times
    return times
  }

  #store(times: readonly number[], version: number): void {
    const { job, options, schedules } = this.#parts
    const known = this.#schedule?.noOverlap ?? this.#record?.plan?.noOverlap
    const noOverlap = options.noOverlap ?? known === true
    const plan = { version, times: [...new Set(times)].slice(0, PLAN_TIMES_MAX), noOverlap }
    schedules.records.write(job, { plan })
    this.#awaitedMs = times.find((ms) => ms > schedules.wallMs())
    schedules.wakeAt(job, this.#awaitedMs)
  }

  /** A review is due at each planned time, so a late one shows a pause. */
  #notePause(nowMs: number): void {
    if (nowMs > (this.#awaitedMs ?? nowMs) + PAUSE_MS) this.#addGap(this.#awaitedMs ?? nowMs, nowMs)
  }

  #addGap(fromMs: number, toMs: number): void {
    if (this.#gaps.push([fromMs, toMs]) > PLAN_TIMES_MAX) this.#gaps.shift()
  }
}
