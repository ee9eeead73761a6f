// `once` and `claim`: runs a job on one of all members that ask to run it.

import { HearsayError, type Millis } from '../../core/index.ts'
import type { NodeOnce, OnceOptions, OnceRun } from '../api/once-api.ts'
import { remaining } from '../base/async/waiting.ts'
import type { Activity } from '../reports/activity/activity.ts'
import { type EndJob, ON_LEASE, UNCOUNTED } from '../reports/activity/jobs.ts'
import { checkClaim, checkOnce } from './checks.ts'
import { Lease } from './leases/caller/lease.ts'
import type { Leases } from './leases/caller/leases.ts'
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
    return await this.#leases.claim(
      { kind: 'claim', name: key, key, quorum, signal, timeoutMs },
      ttlMs,
    )
  }

  readonly once: NodeOnce['once'] = async (key, job, options) => {
    checkOnce(key, job, options)
    const { host, pauses } = this.#leases
    const { ttlMs, wait = false } = options
    const waiting = remaining(host.clock, options)
    for (let abortedRuns = 0; ;) {
      // A spread would make new hidden classes for each call, which its lease keeps.
      const call = Object.assign({}, options, waiting(), { kind: 'once', name: key, key } as const)
      const taken = await (wait ? this.#leases.awaitEnd(call) : this.#leases.acquire(call, ttlMs))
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
      const end = UNCOUNTED in options ? () => {} : this.#activity.jobs.beginRun('once', key)
      const { value, isFinished } = await runJob(job, taken, { ttlMs, wait }, end)
      if (isFinished || !wait || taken.isDeclined) return { ran: true, by: host.selfName, value }
      if (++abortedRuns === ABORTED_RUNS_MAX || pauses.ended !== undefined)
        throw taken.signal.reason
    }
  }
}

function failedElsewhere({ key, holder, untilMs }: Claim, nowMs: Millis): HearsayError {
  const seconds = Math.ceil((untilMs - nowMs) / 1000)
  const text = `once ${key}: the job threw on ${holder}, and its key stays taken for ${seconds} s; see the log there, and pass wait in all calls to have it repeated`
  return new HearsayError('HEARSAY_JOB_FAILED', text)
}

/** Runs a job and ends its lease. An abort cannot have shortened a job that never took its signal. */
async function runJob<T>(
  job: (run: OnceRun) => T | Promise<T>,
  lease: Lease,
  { ttlMs, wait }: Pick<OnceOptions, 'ttlMs' | 'wait'>,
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
    if (isFinished() && !(wait && hasFailed)) await lease.finish(ttlMs, hasFailed)
    else lease.release()
  }
}
