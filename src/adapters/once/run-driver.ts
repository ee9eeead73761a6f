// Carries out the steps of one scheduled run (run-state.ts), and feeds their outcomes back as events.
//
// This member holds the key for as long as a callback of `node.once` is pending. So the steps with the key run inside it:
//   1. `ask` or `wait` calls `once`. If that gets the key, it calls `onGranted`, which gives the event `granted`.
//   2. `onGranted` returns a promise, which `finish`, `release` or `requeue` of the key settles some steps later.
//   3. `once` then ends, which gives `returned` or `rejected`. If it never got the key, that is its only event.
//
// It uses callbacks, since each async function that awaits the job would keep about 500 bytes of heap for the whole run.

import type { OnceOptions } from '../../host/api/once-api.ts'
import type { Role } from '../../host/coordination/schedules/hold.ts'
import { type Failure, type HeldKey, type JobNode, loggerOf, type RunHold } from './job-node.ts'
import { beginSpan, type DueRun, fieldsOf, keyOf, runJob } from './job-run.ts'
import type { ScheduleOptions } from './options.ts'
import { type Candidate, firstState, next, type RunEvent, type RunState } from './run-state.ts'

/** How long members remember that a run has ended; their clocks may differ by as much. It must exceed `NOTE_MS`. */
const REMEMBERED_MS = 300_000
/** The key of `noOverlap` is free almost as soon as a run has ended. */
const ALONE_TTL_MS = 1
const DONE: RunEvent = { kind: 'done' }
const REFUSED: RunEvent = { kind: 'refused' }
const TEXT_BY_LOSS = {
  'no-take-over':
    'a scheduled job was cut off on another member; run it by hand, or set takeOver to have it repeated',
  'keeps-failing':
    'a scheduled job was cut off again and again, and is given up; check whether it ends or blocks its process, then run it by hand',
  unscheduled:
    'a scheduled job was cut off on another member, and no process that schedules it is left; run it by hand',
}

export interface DriverParts {
  readonly host: JobNode
  readonly options: ScheduleOptions
  readonly due: DueRun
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
  /** Keeps the note of the run open, and writes to its history. */
  #note!: RunHold

  constructor(parts: DriverParts, role: Role) {
    this.#parts = parts
    const { intervalMs = 0 } = parts.due
    this.#state = firstState(role, Boolean(parts.options.takeOver), intervalMs > 0)
  }

  /** Carries out the present step, and all that follow. */
  drive(): void {
    const outcome = this.#perform()
    if (!(outcome instanceof Promise)) return outcome && this.#handle(outcome)
    outcome.then(
      (event) => this.#handle(event),
      (error) => this.#handle({ kind: 'threw', error, isAborted: this.#key.isAborted }),
    )
  }

  #handle(event: RunEvent): void {
    this.#state = next(this.#state, event)
    this.drive()
  }

  /** Undefined for a step that asks for the key or returns it: the call of `once` then gives the next event. */
  #perform(): RunEvent | Promise<RunEvent> | undefined {
    const { host, options, due, onWatch, onEnd } = this.#parts
    const { at, role, pauseMs } = this.#state
    const isFirstTry = role === 'runs'
    switch (at.step) {
      case 'ask':
        return this.#ask(false)
      case 'watch':
        this.#note = host.hold(due, role)
        onWatch?.()
        return DONE
      case 'wait':
        return this.#ask(true)
      case 'pause':
        return host.pause(pauseMs).then(() => DONE)
      case 'read-counts': {
        const candidate = this.#parts.candidate()
        return this.#note.history().then((counts) => ({ kind: 'counts', counts, candidate }))
      }
      case 'count-start':
        return this.#note.countStart().then(() => DONE)
      case 'check-lease': {
        // A job that listens to its signal would miss an abort from before its start. Other first tries outlast a leave.
        const heedsAbort = options.withSignal || !isFirstTry
        return (heedsAbort ? this.#key.isAborted : this.#key.isLost) ? REFUSED : DONE
      }
      case 'claim-interval':
        return this.#claimInterval()
      case 'repeat':
        this.#warn('a scheduled job was cut off on another member, and runs again here')
        return DONE
      case 'run':
        return due.noOverlap ? this.#runAlone() : runJob(host, due, this.#key.run, this.#note)
      case 'retry':
        // The run in the way keeps its key for a moment. Asking at once would spin, and stop a simulated clock.
        return host.pause(ALONE_TTL_MS).then(() => DONE)
      case 'skip':
        this.#note.markSkipped()
        return new Promise((resolve) => resolve(due.onOverlap?.())).then(() => DONE)
      case 'report-loss':
        host.counters.lostCount++
        this.#note.markLost()
        beginSpan(host.node, due)?.end('lost')
        this.#warn(TEXT_BY_LOSS[at.cause])
        return DONE
      case 'finish':
      case 'release':
        // A first try renews the note only while it has the key. A waiting member does so until the end.
        if (isFirstTry) this.#note.end(at.step === 'finish')
        return void this.#key[at.step](at.failure)
      case 'pass':
      case 'withdraw':
        return void this.#key.release()
      case 'requeue':
        return void this.#key.requeue()
      case 'end':
        if (!isFirstTry) this.#note.end(at.isOver)
        return void onEnd(at.failure, !isFirstTry)
    }
  }

  #ask(wait: boolean): undefined {
    const { host, due } = this.#parts
    const onGranted = (key: HeldKey) => {
      this.#key = key
      if (!wait) this.#note = host.hold(due, 'runs')
      return key.keep(() => this.#handle({ kind: 'granted', isStale: !this.#note.isCurrent() }))
    }
    const terms = this.#terms(REMEMBERED_MS, wait, due.signal)
    host.once(keyOf(due), terms, onGranted, (failure, runner) => {
      due.runner = runner
      const isCancelled = due.signal?.aborted === true
      this.#handle(failure ? { kind: 'rejected', isCancelled, ...failure } : { kind: 'returned' })
    })
  }

  async #claimInterval(): Promise<RunEvent> {
    const { host, options, due } = this.#parts
    const terms = { quorum: options.quorum, ttlMs: due.intervalMs }
    return (await host.node.claim(`${due.job} interval`, terms)) ? DONE : REFUSED
  }

  /**
   * With `noOverlap`, all runs of the job share a second key. This resolves as soon as the job ends:
   * an abort during the release of that key would count a finished run as cut off.
   */
  #runAlone(): Promise<RunEvent> {
    const { host, due } = this.#parts
    return new Promise((resolve, reject) => {
      const terms = this.#terms(ALONE_TTL_MS, this.#state.role !== 'runs')
      const job = () => runJob(host, due, this.#key.run, this.#note).then(resolve)
      host.once(`${due.job} running`, terms, job, (failure) =>
        failure ? reject(failure.error) : resolve(REFUSED),
      )
    })
  }

  #terms(ttlMs: number, wait: boolean, signal?: AbortSignal): OnceOptions {
    const { quorum, leaseMs } = this.#parts.options
    return wait ? { quorum, leaseMs, ttlMs, wait, signal } : { quorum, leaseMs, ttlMs }
  }

  #warn(text: string): void {
    loggerOf(this.#parts.host.node).warn(fieldsOf(this.#parts.due), text)
  }
}
