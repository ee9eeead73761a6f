// `once` and `claim`: runs a job on one of all members that ask to run it.

import { HearsayError, type Millis } from '../../core/index.ts'
import type { NodeOnce, OnceOptions, OnceRun } from '../api/once-api.ts'
import { remaining } from '../base/async/waiting.ts'
import { warnEachMinute } from '../base/warning-limit.ts'
import type { Activity } from '../reports/activity/activity.ts'
import { type EndJob, ON_LEASE, SCHEDULED } from '../reports/activity/jobs.ts'
import { checkClaim, checkOnce } from './checks.ts'
import type { Call } from './leases/caller/call.ts'
import { Lease } from './leases/caller/lease.ts'
import type { Leases } from './leases/caller/leases.ts'
import { storageError } from './leases/caller/misses.ts'
import type { Claim } from './leases/protocol/claims.ts'

/** A call with `wait` rejects after so many aborted runs. A job that outlasts each lease would never end otherwise. */
const ABORTED_RUNS_MAX = 3

export class Once implements Pick<NodeOnce, 'once' | 'claim'> {
  readonly #leases: Leases
  readonly #activity: Activity

  constructor(leases: Leases, activity: Activity) {
    this.#activity = activity
    this.#leases = leases
  }

  readonly claim: NodeOnce['claim'] = async (key, options) => {
    checkClaim(key, options)
    const { ttlMs, quorum, signal, timeoutMs } = options
    const isScheduled = SCHEDULED in options
    return await this.#leases.claim(
      { kind: 'claim', name: key, key, quorum, signal, timeoutMs, ttlMs, isScheduled },
      ttlMs,
    )
  }

  readonly once: NodeOnce['once'] = async (key, job, options) => {
    checkOnce(key, job, options)
    const { host, pauses } = this.#leases
    const { ttlMs, wait = false } = options
    const waiting = remaining(host.clock, options)
    const isScheduled = SCHEDULED in options
    const own = { kind: 'once', name: key, key, isScheduled } as const
    for (let abortedRuns = 0; ;) {
      // A spread would make new hidden classes for each call, which its lease keeps.
      const call = Object.assign({}, options, waiting(), own)
      const taken = await (wait
        ? this.#leases.lineCalls.awaitEnd(call)
        : this.#leases.acquire(call, ttlMs))
      if (!(taken instanceof Lease)) {
        if (taken.hasFailed) throw failedElsewhere(taken, host.clock.now())
        return { ran: false, by: taken.holder }
      }
      // A job that has won together with this one may have blocked the process, or called `leave()`.
      if (taken.loss !== undefined || pauses.ended !== undefined) {
        taken.release()
        continue
      }
      Reflect.get(options, ON_LEASE)?.(taken)
      const end = isScheduled ? () => {} : this.#activity.jobs.beginRun('once', key)
      const { value, isFinished } = await this.#run(job, taken, call, end)
      if (isFinished || !wait || taken.isDeclined) return { ran: true, by: host.selfName, value }
      if (++abortedRuns === ABORTED_RUNS_MAX || pauses.ended !== undefined)
        throw taken.signal.reason
    }
  }

  /** Runs a job and ends its lease. An abort cannot have shortened a job that never took its signal. */
  async #run<T>(
    job: (run: OnceRun) => T | Promise<T>,
    lease: Lease,
    call: Call & Pick<OnceOptions, 'ttlMs' | 'wait'>,
    end: EndJob,
  ): Promise<{ readonly value: T; readonly isFinished: boolean }> {
    let hasSignal = false
    let hasFailed = true
    const isFinished = () => !lease.isDeclined && (!hasSignal || !lease.wasAborted)
    try {
      const value = await job({
        token: lease.token,
        get signal() {
          hasSignal = true
          return lease.signal
        },
      })
      hasFailed = false
      return { value, isFinished: isFinished() }
    } finally {
      if (hasFailed) end('failed')
      else end(isFinished() ? 'succeeded' : 'interrupted')
      if (isFinished() && !(call.wait && hasFailed))
        await lease
          .finish(call.ttlMs, hasFailed)
          .catch((error) => this.#unstored(call, error, hasFailed))
      else lease.release()
    }
  }

  /** The error of a job that has thrown goes first. */
  #unstored(call: Call, error: Error, hasFailed: boolean): void {
    const { faults, host } = this.#leases
    faults.count('writes', 'ends of jobs')
    const err = storageError(
      call,
      error,
      'the job has run, and may run again after a stop of all members',
    )
    if (!call.isScheduled && !hasFailed) throw err
    warnEachMinute(host, { err }, 'a job has run, but its end is not stored')
  }
}

function failedElsewhere({ key, holder, untilMs }: Claim, nowMs: Millis): HearsayError {
  const seconds = Math.ceil((untilMs - nowMs) / 1000)
  const text = `once ${key}: the job threw on ${holder}, and its key stays taken for ${seconds} s; see the log there, and pass wait in all calls to have it repeated`
  return new HearsayError('HEARSAY_JOB_FAILED', text)
}
