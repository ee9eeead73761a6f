// Carries out the steps of one scheduled run (run-state.ts), and feeds their outcomes back as events.
//
// This member holds the key for as long as a callback of `node.once` is pending. So the steps with the key run inside it:
//   1. `ask` or `wait` calls `once`. If that gets the key, it calls `onGranted`, which gives the event `granted`.
//   2. `onGranted` returns a promise, which `finish`, `release` or `requeue` of the key settles some steps later.
//   3. `once` then ends, which gives `returned` or `rejected`. If it never got the key, that is its only event.
//
// It uses callbacks, since each async function that awaits the job would keep about 500 bytes of heap for the whole run.

import { HearsayError, type Millis } from '../../core/index.ts'
import type { OnceOptions } from '../../host/api/once-api.ts'
import { isLeaving } from '../../host/base/is-leaving.ts'
import { jobKeyOf } from '../../host/coordination/schedules/job-record.ts'
import type { RunClaim } from '../../host/coordination/schedules/run-claim.ts'
import { type Failure, type HeldKey, type JobNode, loggerOf } from './job-node.ts'
import { beginSpan, type DueRun, fieldsOf, runJob } from './job-run.ts'
import type { MissedRuns } from './missed-runs.ts'
import type { ScheduleOptions } from './options.ts'
import {
  type Candidate,
  firstState,
  next,
  type Role,
  type RunEvent,
  type RunState,
} from './run-state.ts'

/** How long the key of a finished run stays taken; later ticks find the run in its history. */
const REMEMBERED_MS = 300_000
/** How long a tick waits for a decision. It outlasts a stall of the council, and `once` allows half of the key's time. */
const DECIDE_MS = REMEMBERED_MS / 2
/** Within this time after a tick, the key of its run has not expired at any seat. */
const RECENT_MS = REMEMBERED_MS - 60_000
/** A tick may still begin for this time after its job was stopped. */
const STOP_MS = 5000
/** The key of `noOverlap` is free almost as soon as a run has ended. */
const ALONE_TTL_MS = 1
const DONE: RunEvent = { kind: 'done' }
const REFUSED: RunEvent = { kind: 'refused' }
const REVOKED: RunEvent = { kind: 'revoked' }
/** A free key does not show that its holder has ended, so no line may simply order a run. */
const CHECK_FIRST =
  'if its process still lives, it may finish the run, so check that and the result of the job before you run it by hand'
const TEXT_BY_LOSS = {
  'no-take-over': `a scheduled job was cut off on another member; ${CHECK_FIRST}`,
  'keeps-failing': `a scheduled job was cut off again and again, and is given up; it may end or block its process, and ${CHECK_FIRST}`,
  unscheduled: `a scheduled job was cut off on another member, and no process that schedules it is left; ${CHECK_FIRST}`,
}
const REPEATED = 'a scheduled job was cut off on another member, and runs again here'
const MADE_UP = 'a scheduled job has missed its planned time, and runs now'
const FORGOTTEN =
  'this member was paused or had no quorum for minutes, and neither repeats nor reports a scheduled run of that time; check whether the job has done its work'

export interface DriverParts {
  readonly host: JobNode
  readonly options: ScheduleOptions
  readonly due: DueRun
  readonly missed: MissedRuns
  readonly candidate: () => Candidate
  /** Runs when this member begins to wait for the run. */
  readonly onWatch?: (() => void) | undefined
  readonly onEnd: (failure: Failure | undefined, hasWatched: boolean) => void
}

export class RunDriver {
  readonly #parts: DriverParts
  #state: RunState
  // The first step that needs one of these comes after the event that sets it.
  #key!: HeldKey
  #claim!: RunClaim
  readonly #askedMs: Millis
  #origin: string | undefined
  /** The job, once it has begun. */
  #job: Promise<unknown> | undefined
  #stopping: Promise<unknown> | undefined
  #isStopped = false
  /** Ends the wait of `stop` for a first try. */
  #onDecided: (() => void) | undefined

  constructor(parts: DriverParts, role: Role) {
    this.#parts = parts
    this.#askedMs = parts.host.now()
    this.#origin = parts.host.schedules.councilOrigin()
    const { intervalMs = 0 } = parts.due
    this.#state = firstState(role, parts.options.takeOver ?? true, intervalMs > 0)
  }

  /** Carries out the present step, and all that follow. */
  drive(): void {
    const outcome = this.#perform()
    if (!(outcome instanceof Promise)) return outcome && this.#handle(outcome)
    outcome.then(
      (event) => this.#handle(event),
      (error) => this.#handle({ kind: 'threw', error, isAborted: this.#isLeft }),
    )
  }

  /** Resolves when the job has ended here, or will not begin. A first try gets `STOP_MS` for its decision. */
  stop(): Promise<unknown> {
    this.#stopping ??= this.#stop()
    return this.#stopping
  }

  async #stop(): Promise<void> {
    if (this.#state.role === 'runs' && this.#job === undefined)
      await new Promise<void>((resolve) => {
        this.#onDecided = resolve
        void this.#parts.host.schedules.pause(STOP_MS).then(() => resolve())
      })
    this.#isStopped = true
    await this.#job
  }

  #handle(event: RunEvent): void {
    this.#state = next(this.#state, event)
    this.drive()
  }

  /** Undefined for a step that asks for the key or returns it: the call of `once` then gives the next event. */
  #perform(): RunEvent | Promise<RunEvent> | undefined {
    const { host, due, missed, onWatch, onEnd } = this.#parts
    const { at, past, role, pauseMs } = this.#state
    const isFirstTry = role === 'runs'
    switch (at.step) {
      case 'compare':
        return due.compare?.().then(skipOrGoOn) ?? DONE
      case 'ask':
        return this.#ask(false)
      case 'watch':
        this.#origin ??= host.schedules.councilOrigin()
        this.#onDecided?.()
        onWatch?.()
        return DONE
      case 'wait':
        return this.#ask(true)
      case 'pause':
        return host.schedules.pause(pauseMs).then(() => DONE)
      case 'count-start':
        return this.#countStart()
      case 'decline':
        return this.#claim.decline().then(() => DONE)
      case 'check-lease':
        return this.#refusal() ?? DONE
      case 'claim-interval':
        return this.#claimInterval()
      case 'announce':
        this.#warn(past === 'missed' ? MADE_UP : REPEATED)
        return DONE
      case 'run':
        return due.noOverlap ? this.#runAlone() : this.#start(this.#key.run.token)
      case 'retry':
        // The run in the way keeps its key for a moment. Asking at once would spin, and stop a simulated clock.
        return host.schedules.pause(ALONE_TTL_MS).then(() => DONE)
      case 'skip':
        host.schedules.recordSkip(due)
        return new Promise((resolve) => resolve(due.onOverlap?.())).then(() => DONE)
      case 'report-loss':
        host.counters.lostCount++
        this.#claim.recordLoss(due.runner, true)
        beginSpan(host.node, due)?.end('lost')
        this.#warn(TEXT_BY_LOSS[at.cause])
        return DONE
      case 'report-missed':
        missed.report([due.plannedMs], missed.refusalOf(due.plannedMs) ?? 'unscheduled')
        return DONE
      case 'finish':
        // A scheduler that prevents overlaps has left out the times during this run.
        if (due.isRegular && due.noOverlap && this.#job !== undefined) missed.advance()
        this.#claim.close()
        return void this.#key.finish(at.failure)
      case 'release':
        return void this.#key.release(at.failure)
      case 'forget':
        this.#warn(FORGOTTEN)
        return void this.#key.release()
      case 'pass':
      case 'withdraw':
        return void this.#key.release()
      case 'requeue':
        return void this.#key.requeue()
      case 'end':
        if (at.isOver) host.schedules.noteFinished(due, role === 'found')
        this.#onDecided?.()
        return void onEnd(at.failure, !isFirstTry)
    }
  }

  #ask(wait: boolean): undefined {
    const { host, due } = this.#parts
    const onGranted = (key: HeldKey) => {
      this.#key = key
      return key.keep(() => this.#handle(this.#granted()))
    }
    const terms = this.#terms(REMEMBERED_MS, wait, due.signal)
    host.once(jobKeyOf(due), terms, onGranted, (failure, runner) => {
      due.runner = runner
      const isCancelled = due.signal?.aborted === true
      this.#handle(failure ? { kind: 'rejected', isCancelled, ...failure } : { kind: 'returned' })
    })
  }

  /** The votes have brought the record of the job. */
  #granted(): RunEvent {
    const { host, due, missed } = this.#parts
    const isStopped = this.#isStopped && this.#state.role !== 'runs'
    // A stopped job may still report a loss.
    if (isStopped && this.#state.takeOver) return { kind: 'unfit' }
    this.#claim = host.schedules.claim(due, this.#key.run.token)
    return {
      kind: 'granted',
      ...this.#claim.status,
      candidate: isStopped ? 'not-ticked' : this.#parts.candidate(),
      isRecent: !due.isLate && host.now() < this.#askedMs + RECENT_MS,
      isSameCouncil: host.schedules.councilOrigin() === this.#origin,
      mayMakeUp: missed.refusalOf(due.plannedMs) === undefined,
    }
  }

  #countStart(): Promise<RunEvent> {
    const { host, due, missed } = this.#parts
    if (this.#state.past === 'cut-off') {
      // An interrupted run has ended its own span.
      if (this.#claim.status.latest?.result !== 'interrupted')
        beginSpan(host.node, due)?.end('lost')
      this.#claim.recordLoss(due.runner, false)
    }
    if (due.isRegular) missed.advance()
    return this.#claim.countStart(() => !this.#isLeft).then(() => DONE)
  }

  /** Undefined if the job may begin now. */
  #refusal(): RunEvent | undefined {
    if (this.#isStopped && this.#state.role === 'runs') {
      const error = new HearsayError('HEARSAY_CLOSED', 'the job was stopped before its run began')
      return { kind: 'threw', error, isAborted: true }
    }
    return this.#isStopped || this.#isLeft ? REVOKED : undefined
  }

  /** The key is lost, or the node leaves. */
  get #isLeft(): boolean {
    return this.#key.isAborted || isLeaving(this.#parts.host.node)
  }

  /** Checks the lease again, since the wait for a further key may have outlasted it. */
  #start(token: number): RunEvent | Promise<RunEvent> {
    const { host, due } = this.#parts
    const refusal = this.#refusal()
    if (refusal !== undefined) return refusal
    const job = runJob(host, due, this.#key.run, this.#claim, token)
    this.#job = job
    this.#onDecided?.()
    return job
  }

  async #claimInterval(): Promise<RunEvent> {
    const { host, options, due } = this.#parts
    const { intervalMs: ttlMs = 0 } = due
    return (await host.claim(`${due.job} interval`, { quorum: options.quorum, ttlMs }))
      ? DONE
      : REFUSED
  }

  /**
   * With `noOverlap`, all runs of the job share a second key, whose token grows in the order in which they work.
   * This resolves as soon as the job ends: an abort during the release of that key would count a finished run as cut off.
   */
  #runAlone(): Promise<RunEvent> {
    const { host, due } = this.#parts
    return new Promise((resolve, reject) => {
      const terms = this.#terms(ALONE_TTL_MS, this.#state.role !== 'runs')
      const job = ({ run }: HeldKey) => Promise.resolve(this.#start(run.token)).then(resolve)
      host.once(`${due.job} running`, terms, job, (failure) =>
        failure ? reject(failure.error) : resolve(REFUSED),
      )
    })
  }

  #terms(ttlMs: number, wait: boolean, signal?: AbortSignal): OnceOptions {
    const { quorum, leaseMs } = this.#parts.options
    if (wait) return { quorum, leaseMs, ttlMs, wait, signal }
    return { quorum, leaseMs, ttlMs, timeoutMs: DECIDE_MS }
  }

  #warn(text: string): void {
    loggerOf(this.#parts.host.node).warn(fieldsOf(this.#parts.due), text)
  }
}

function skipOrGoOn(error: Error | undefined): RunEvent {
  return error === undefined ? DONE : { kind: 'rejected', error, isCancelled: false }
}
