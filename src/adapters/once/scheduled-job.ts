// Decides whether this member runs a job that its scheduler has started. One member gets the key of
// the planned time, and then applies the rules that the scheduler can only apply to one process.
// The others wait for the end of its run, so that one of them notices if the run is cut off.
// A member that starts later finds the run in the notes of `host/schedules`, and waits for it too.
//
// Each async function that awaits the job keeps about 500 bytes of heap for the whole run, so there are few of them.

import { HearsayError } from '../../core/index.ts'
import { activityOf } from '../../host/activity/activity.ts'
import { ON_LEASE, UNCOUNTED } from '../../host/activity/jobs.ts'
import type { Logger, Node } from '../../host/api/node-api.ts'
import type { OnceOptions, OnceRun } from '../../host/api/once-api.ts'
import { bindContext } from '../../host/async/context.ts'
import { catchRejection } from '../../host/async/listeners.ts'
import { isObject } from '../../host/base/arguments.ts'
import { realClock } from '../../host/base/clock.ts'
import { checkNode } from '../../host/base/texts.ts'
import { codeOf } from '../../host/base/thrown.ts'
import { visible } from '../../host/base/visible.ts'
import { TABLES, tablesOf } from '../../host/hand-over/tables.ts'
import type { Lease } from '../../host/once/caller/lease.ts'
import type { Follower } from '../../host/schedules/followers.ts'
import type { Hold, Role } from '../../host/schedules/hold.ts'
import { type OpenRuns, openRunsOf } from '../../host/schedules/open-runs.ts'
import type { PlannedRun } from '../../host/schedules/run-notes.ts'
import { reportError, warn } from '../warn.ts'
import {
  beginSpan,
  type DueRun,
  fieldsOf,
  type Result,
  runJob,
  type Start,
  storedName,
  timeOf,
} from './job-run.ts'
import type { ScheduleOptions } from './options.ts'
import { delayMs, mayBeTooLate, plannedMs } from './planned-time.ts'
import { type Schedule, scheduleOf } from './schedules.ts'
import { type Standing, type Turn, Turns } from './turns.ts'

/** How long members remember that a run has ended; their clocks may differ by as much. It must exceed `NOTE_MS`. */
const REMEMBERED_MS = 300_000
/** The key of an interval ends this much earlier, so that it is free for the next run. */
const INTERVAL_SLACK_MS = 500
/** A wait ends with these if this node stops. */
const STOP_CODES: readonly unknown[] = ['HEARSAY_LEFT', 'HEARSAY_CLOSED']
const OUTDATED = new Error('this process was paused while it waited for a run')
const PASSED = new Error('this process leaves the run to another one')
const NO_HISTORY = { starts: 0, leaves: 0 }
const NOT_TAKEN_OVER: Turn = {
  kind: 'lost',
  why: 'a scheduled job was cut off on another member; run it by hand, or set takeOver to have it repeated',
}

const clock = realClock()
const wallMs = () => clock.now() + clock.wallOffset()

/** An object that only wraps a node has no logger, so its warnings go to the process. */
export function loggerOf(node: Node): Logger {
  if (!isObject(node)) checkNode(node, 'once')
  if (TABLES in node) return tablesOf(node).host.logger
  const log = (fields: object, text: string) => void warn(text, JSON.stringify(fields))
  return { trace() {}, debug() {}, info() {}, warn: log, error: log }
}

/** How to start a run for which the scheduler of this process gave no tick. */
interface WithoutTick {
  readonly start: Start
  readonly isActive?: () => boolean
}

export class ScheduledJob implements Follower {
  readonly sharesState = true
  readonly #node: Node
  readonly #name: string
  readonly #options: ScheduleOptions
  readonly #withoutTick: WithoutTick
  readonly #openRuns: OpenRuns | undefined
  /** When this process got the job, on the clock of the node. */
  readonly #sinceMs: number
  /** The planned times that this member runs or waits for. It can abort the wait for a run that it only found. */
  readonly #abortByPlannedMs = new Map<number, AbortController | undefined>()
  /** Makes a call in the async context in which the job was set up. */
  readonly #inContext = bindContext((call: () => void) => call())
  /** The Unix time of the latest call, or else of the setup. */
  #calledMs = wallMs()
  #lastPlannedMs: number | undefined
  #latestTickMs = Number.NEGATIVE_INFINITY
  #isHiddenReported = false

  constructor(node: Node, name: string, options: ScheduleOptions, withoutTick: WithoutTick) {
    this.#node = node
    this.#name = storedName(name)
    this.#options = options
    this.#withoutTick = withoutTick
    this.#openRuns = openRunsOf(node)
    this.#sinceMs = this.#now()
    this.#openRuns?.follow(this.#name, this)
  }

  /** Also waits for the runs that the scheduler of this process has not started, while the job is active. */
  found(run: PlannedRun): void {
    const { start, isActive } = this.#withoutTick
    if (!this.#abortByPlannedMs.has(run.plannedMs) && isActive?.() !== false)
      this.#inContext(() => void this.#adopt(run, start))
  }

  /** Errors of the job reach the scheduler, and those of the cluster go to `onSkip`. */
  async run(fromScheduler: readonly unknown[], start: Start): Promise<void> {
    const nowMs = wallMs()
    let schedule = scheduleOf(fromScheduler, { nowMs, sinceMs: this.#calledMs })
    this.#calledMs = nowMs
    if (schedule.pendingAtMs) schedule = { ...schedule, atMs: await schedule.pendingAtMs }
    const due = this.#dueRun(schedule, nowMs, start)
    const { takeOver } = this.#options
    const end = this.#attend(due.plannedMs)
    let watching: Promise<void> | undefined
    try {
      if (!(await this.#try(due, schedule))) watching = this.#watch(due, 'waits').finally(end)
      if (takeOver) await watching
      else watching?.catch(warnOfUnwatched)
    } catch (error) {
      if (!(error instanceof HearsayError)) throw error
      beginSpan(this.#node, due)?.end('skipped', error)
      this.#skip(error)
    } finally {
      if (watching === undefined) end()
    }
    if (due.errors.length > 0) throw due.errors[0]
  }

  #dueRun(schedule: Schedule, nowMs: number, start: Start): DueRun {
    this.#warnOfExtraRuns(schedule, nowMs)
    const { noOverlap = schedule.noOverlap === true } = this.#options
    const atMs = this.#timeOf(schedule, nowMs)
    const dueMs = this.#now() - delayMs(atMs, wallMs())
    return { job: this.#name, plannedMs: atMs, dueMs, noOverlap, start, errors: [] }
  }

  /** Notes a tick, and counts its run in the budget. Returns the function that ends both. */
  #attend(atMs: number): () => void {
    this.#latestTickMs = Math.max(this.#latestTickMs, atMs)
    // A clock that is behind starts a run that this member has found already.
    this.#abortByPlannedMs.get(atMs)?.abort()
    this.#abortByPlannedMs.set(atMs, undefined)
    const uncount = this.#openRuns?.count?.()
    return () => {
      uncount?.()
      this.#abortByPlannedMs.delete(atMs)
    }
  }

  /** No scheduler waits for this run, so only the log has its error. */
  async #adopt(run: PlannedRun, start: Start): Promise<void> {
    const { job, plannedMs, dueMs, noOverlap, runner } = run
    const abort = new AbortController()
    const { signal } = abort
    const due: DueRun = { job, plannedMs, dueMs, noOverlap, runner, start, errors: [], signal }
    const uncount = this.#openRuns?.count?.()
    this.#abortByPlannedMs.set(plannedMs, abort)
    await this.#watch(due, 'found').catch(warnOfUnwatched)
    if (!signal.aborted) this.#abortByPlannedMs.delete(plannedMs)
    uncount?.()
  }

  /** Reports why the cluster may run this job more often than one process would. */
  #warnOfExtraRuns(schedule: Schedule, nowMs: number): void {
    if (Number.isFinite(schedule.runsMax)) {
      warn(
        'a process that starts later adds runs to maxRuns or maxExecutions',
        `${this.#name}; end the job at a date instead`,
        this.#name,
      )
    }
    if (schedule.isUnaligned) {
      warn(
        'this croner counts an interval from the start of each process, so each of them may run the job',
        `${this.#name}; install croner 9.1 or later`,
        this.#name,
      )
    }
    if (schedule.next === undefined && schedule.atMs === undefined) {
      this.#isHiddenReported ||= warn(
        'runOnce sees no schedule, so only calls within the same second run once',
        `${this.#name}; pass it directly to a current version of croner, node-cron, or cron without a context`,
        this.#name,
      )
    } else if (mayBeTooLate(schedule, nowMs, this.#lastPlannedMs)) {
      warn(
        'a job began over four minutes after its planned time, so it may run twice',
        `${this.#name}; unless it was started by hand, check what paused this process`,
        this.#name,
      )
    }
  }

  /** A second call for one planned time was made by hand, and counts for the present second. */
  #timeOf(schedule: Schedule, nowMs: number): number {
    const atMs = plannedMs(schedule, nowMs)
    if (atMs === this.#lastPlannedMs) return plannedMs({}, nowMs)
    if (atMs <= Math.ceil(nowMs)) this.#lastPlannedMs = atMs
    return atMs
  }

  /** Asks once for the key. Resolves with whether the run has come to its end here. */
  #try(due: DueRun, schedule: Schedule): Promise<boolean> {
    const intervalMs = (schedule.intervalMs ?? 0) - INTERVAL_SLACK_MS
    let isOver = false
    const trying = this.#once(timeOf(due), async (lease, held) => {
      const hold = this.#hold(due, 'runs')
      let isCutOff = false
      try {
        // A late tick finds the key free if the run was cut off before, so this start counts too.
        const turn = this.#options.takeOver
          ? await takeTurn(new Turns(), 'scheduler', hold)
          : undefined
        if (turn?.kind === 'lost') return this.#reportLoss(due, turn.why, hold)
        // A job would miss the event of a signal that has aborted during that wait.
        const isTooLate = this.#options.withSignal ? held?.signal.aborted : held?.loss !== undefined
        // Reading the signal makes `once` count the run as cut off.
        isCutOff = isTooLate === true && lease.signal.aborted
        if (isCutOff || (intervalMs > 0 && !(await this.#claimInterval(intervalMs)))) return
        const result = await this.#startAlone(due, lease, false)
        isCutOff = result === 'interrupted'
        if (result === undefined) await schedule.onOverlap?.()
      } catch (error) {
        // The job has not begun, because a leaving node gets no second key.
        if (this.#options.takeOver) isCutOff = lease.signal.aborted
        throw error
      } finally {
        isOver = !isCutOff
        hold?.end(isOver)
      }
    })
    return trying.then((outcome) => {
      // A stand-in for a node in a test may resolve with nothing.
      due.runner = outcome?.by
      return isOver
    })
  }

  /** False if another run has begun within this time. */
  #claimInterval(ttlMs: number): Promise<boolean> {
    return this.#node.claim(`${this.#name} interval`, { quorum: this.#options.quorum, ttlMs })
  }

  /**
   * Undefined if another run is in the way. Resolves as soon as the job ends: an abort during the release of
   * the second key would count a finished run as cut off.
   */
  #startAlone(due: DueRun, lease: OnceRun, wait: boolean): Promise<Result | undefined> {
    if (!due.noOverlap) return runJob(this.#node, due, lease)
    return new Promise((resolve, reject) => {
      const job = () => runJob(this.#node, due, lease).then(resolve)
      this.#once('running', job, { ttlMs: 1, wait }).then(() => resolve(undefined), reject)
    })
  }

  /** Waits for the run of another member. If that never ends, one of the waiting members reacts. */
  async #watch(due: DueRun, role: 'waits' | 'found'): Promise<void> {
    const hold = this.#hold(due, role)
    const turns = new Turns()
    let hasReacted = false
    let isOver = true
    let pauseMs = 0
    const react = async (lease: OnceRun, held?: Lease) => {
      // The key may be free only because it has expired. The error passes it on to other members.
      if (hold?.isCurrent() === false) throw OUTDATED
      const turn = this.#options.takeOver
        ? await takeTurn(turns, this.#standing(due, role), hold)
        : NOT_TAKEN_OVER
      if (turn.kind === 'pass') {
        pauseMs = turn.pauseMs
        throw PASSED
      }
      hasReacted = true
      if (turn.kind === 'lost') return this.#reportLoss(due, turn.why, hold)
      // The keepers may have taken long, and the job must not begin without its key.
      if (held?.signal.aborted) throw PASSED
      await this.#repeat(due, lease)
    }
    try {
      const terms = { wait: true, signal: due.signal }
      while (await hasPassed(this.#once(timeOf(due), react, terms)))
        await this.#openRuns?.pause(pauseMs)
    } catch (error) {
      const hasFailedElsewhere = codeOf(error) === 'HEARSAY_JOB_FAILED'
      const hasStopped =
        error === OUTDATED || due.signal?.aborted || STOP_CODES.includes(codeOf(error))
      // After three aborted repeats this member gives up, and must not find the run again.
      isOver = hasFailedElsewhere || (hasReacted && !hasStopped)
      if (!hasFailedElsewhere && !hasStopped) throw error
    } finally {
      hold?.end(isOver)
    }
  }

  #hold(due: DueRun, role: Role): Hold | undefined {
    due.hold = this.#openRuns?.hold(due, role)
    return due.hold
  }

  #standing({ plannedMs, dueMs }: DueRun, role: 'waits' | 'found'): Standing {
    if (role === 'waits') return 'scheduler'
    const hadJob = this.#sinceMs <= (dueMs ?? plannedMs - clock.wallOffset())
    return hadJob && this.#latestTickMs < plannedMs ? 'bystander' : 'newcomer'
  }

  async #repeat(due: DueRun, lease: OnceRun): Promise<void> {
    this.#log(due, 'a scheduled job was cut off on another member, and runs again here')
    // The wait for the second key also ends when the run in the way has just finished.
    while ((await this.#startAlone(due, lease, true)) === undefined);
  }

  #reportLoss(due: DueRun, why: string, hold: Hold | undefined): void {
    const activity = activityOf(this.#node)
    if (activity !== undefined) activity.jobs.lostCount++
    hold?.markLost()
    beginSpan(this.#node, due)?.end('lost')
    this.#log(due, why)
  }

  #now(): number {
    return (this.#openRuns ?? clock).now()
  }

  #log(due: DueRun, text: string): void {
    loggerOf(this.#node).warn(fieldsOf(due), text)
  }

  #once(what: string, job: (lease: OnceRun, held?: Lease) => unknown, terms: OnceOptions = {}) {
    const { quorum, leaseMs } = this.#options
    let held: Lease | undefined
    const keep = (lease: Lease) => {
      held = lease
    }
    const options = {
      [ON_LEASE]: keep,
      quorum,
      leaseMs,
      ttlMs: REMEMBERED_MS,
      ...terms,
      [UNCOUNTED]: true,
    }
    const key = `${this.#name} ${what}`
    // A stand-in for a node in a test may return no promise.
    return Promise.resolve(this.#node.once(key, (lease) => job(lease, held), options))
  }

  #skip(error: Error): void {
    const report = (thrown: unknown) => reportError(this.#node, `onSkip ${this.#name}`, thrown)
    if (this.#options.onSkip) catchRejection(this.#options.onSkip(error), report)
    else {
      const why = `${visible(error.message, 1000)} (job ${visible(this.#name)})`
      console.warn(`hearsay: a scheduled job did not run here: ${why}`)
    }
  }
}

/** Decides with the history of the run, and has a start counted before it returns that. */
async function takeTurn(turns: Turns, standing: Standing, hold: Hold | undefined): Promise<Turn> {
  const turn = turns.next(standing, (await hold?.history()) ?? NO_HISTORY)
  if (turn.kind === 'run') await hold?.countStart()
  return turn
}

function hasPassed(turn: Promise<unknown>): Promise<boolean> {
  return turn.then(
    () => false,
    (error) => error === PASSED || Promise.reject(error),
  )
}

const warnOfUnwatched = (error: unknown) => warn('a lost run of a job may go unreported', error)
