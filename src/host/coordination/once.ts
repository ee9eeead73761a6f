// `once` and `claim`: runs a job on one of all members that ask to run it.

import { HearsayError, type Millis } from '../../core/index.ts'
import type { NodeOnce, OnceOptions, OnceRun } from '../api/once-api.ts'
import { isEventKind } from '../base/arguments.ts'
import { remaining } from '../base/async/waiting.ts'
import { warnOfNames } from '../base/option-names.ts'
import { warnOfReserved } from '../base/reserved-names.ts'
import { warnOnce } from '../base/warning-limit.ts'
import type { Activity } from '../reports/activity/activity.ts'
import { type EndJob, ON_LEASE, UNCOUNTED } from '../reports/activity/jobs.ts'
import { checkClaim, checkOnce } from './checks.ts'
import { isKeyOfLock } from './leases/caller/call.ts'
import { Lease } from './leases/caller/lease.ts'
import type { Leases } from './leases/caller/leases.ts'
import type { Claim } from './leases/protocol/claims.ts'

/** How long a key stays taken by default: after `claim`, and after the end of a job. */
const CLAIM_MS = 30_000
const DONE_MS = 3_600_000
/** A call with `wait` rejects after so many aborted runs. A job that outlasts each lease would never end otherwise. */
const ABORTED_RUNS_MAX = 3

export class Once implements Pick<NodeOnce, 'once' | 'claim'> {
  readonly #leases: Leases
  readonly #activity: Activity

  constructor(leases: Leases, activity: Activity) {
    this.#activity = activity
    this.#leases = leases
  }

  readonly claim: NodeOnce['claim'] = async (key, options = {}) => {
    checkClaim(key, options)
    warnOfNames('claim', options, this.#leases.host.logger)
    if (isKeyOfLock(key)) warnOfReserved(this.#leases.host.logger, 'job', key)
    const { ttlMs = CLAIM_MS, quorum, signal, timeoutMs } = options
    return await this.#leases.claim(
      { kind: 'claim', name: key, key, quorum, signal, timeoutMs },
      ttlMs,
    )
  }

  /** Users of `EventEmitter` expect `once` to add a listener. */
  #warnOfEventKind(key: string): void {
    if (!isEventKind(key)) return
    warnOnce(
      this.#leases.host.logger,
      { key },
      `once('${key}', fn) runs fn now as a job on one member, and adds no listener; use on('${key}', fn) for the event, or rename the job`,
    )
  }

  readonly once: NodeOnce['once'] = async (key, job, options = {}) => {
    checkOnce(key, job, options)
    this.#warnOfEventKind(key)
    const { host, pauses } = this.#leases
    warnOfNames('once', options, host.logger)
    if (isKeyOfLock(key)) warnOfReserved(host.logger, 'job', key)
    const { ttlMs = DONE_MS, wait = false } = options
    const waiting = remaining(host.clock, options)
    for (let abortedRuns = 1; ; abortedRuns++) {
      // A spread would make new hidden classes for each call, which its lease keeps.
      const call = Object.assign({}, options, waiting(), { kind: 'once', name: key, key } as const)
      const taken = await (wait ? this.#leases.awaitEnd(call) : this.#leases.acquire(call, ttlMs))
      if (!(taken instanceof Lease)) {
        if (wait && taken.hasFailed) throw failedElsewhere(taken, host.clock.now())
        return { ran: false, by: taken.holder }
      }
      Reflect.get(options, ON_LEASE)?.(taken)
      const end = UNCOUNTED in options ? () => {} : this.#activity.jobs.beginRun('once', key)
      const { value, isFinished } = await runJob(job, taken, { ttlMs, wait }, end)
      if (isFinished || !wait || taken.isDeclined) return { ran: true, by: host.selfName, value }
      if (abortedRuns === ABORTED_RUNS_MAX || pauses.ended !== undefined) throw taken.signal.reason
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
  { ttlMs, wait }: Pick<OnceOptions, 'wait'> & { readonly ttlMs: Millis },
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
