// The wait of one call for its key: behind other calls, in a line, and during a vote.
//
// Invariant: after the join, each of these steps goes through `settle`, and so ends at the call's time limit and
// at its signal. The step then undoes what it has begun. Nothing here ends a job or section that has its key.

import type { Millis } from '../../../../core/index.ts'
import {
  type Begin,
  isTimeout,
  type Limits,
  remaining,
  type Settle,
  settleWithin,
  type WaitGroup,
} from '../../../base/async/waiting.ts'
import type { Clock } from '../../../base/clock.ts'
import { type CouncilState, problemOf } from '../../council/state.ts'
import type { Call } from './call.ts'
import { AWAITED, type DelayCause, timedOut, UNANSWERED } from './misses.ts'

/** A key that was busy counts as unanswered once the members have been asked for this time. */
const SILENT_MS = 500
/** It also takes this share of the call's wait, up to a limit. Among busy members, the last vote of a long wait may just be slow. */
const SILENT_SHARE = 0.2
const SILENT_MS_MAX = 3000
/** A turn allows for three round trips (lines.ts). A waiting call needs two: one to get its turn, and one to vote. */
const NEEDED_TURN_SHARE = 2 / 3
/** A failing queue needs this many times the limit. Callers that retry can still work off a shorter one. */
const FAILING_QUEUE_LIMITS = 2
/** It also has at least this many calls. With a short limit, a few calls that retry would otherwise lose their turns. */
const FAILING_CALLS_MIN = 7

/** The calls of this process for one lock share this, since only the first of them asks. */
export interface Delay {
  /** The last reason why the key was not granted. */
  cause?: DelayCause
  /** Since when the members have been asked without a result. */
  askedMs?: Millis | undefined
  /** The calls that wait, including the first. */
  readonly calls?: ReadonlySet<unknown>
}

interface WaitParts {
  readonly host: { readonly clock: Clock }
  readonly council: { readonly state: CouncilState }
}

interface Step {
  readonly waiting?: Limits
  readonly group?: WaitGroup
  /** The cause that a timeout names, in place of the last one noted. */
  readonly cause?: DelayCause
}

export class CallWait {
  readonly call: Call
  readonly sinceMs: Millis
  /** Gives the rest of the call's limits. */
  rest: () => Limits
  /** This call has waited behind others of this process, and a call for its lock has timed out lately (deputy.ts). */
  hasBacklog = false
  readonly #clock: Clock
  readonly #council: WaitParts['council']
  readonly #delay: Delay

  constructor({ host: { clock }, council }: WaitParts, call: Call, delay: Delay = {}) {
    this.call = call
    this.sinceMs = clock.now()
    this.rest = remaining(clock, call)
    this.#clock = clock
    this.#council = council
    this.#delay = delay
  }

  /**
   * With `timeoutMs: 0`, a call still awaits one vote. So does a job that is repeated after its limit,
   * for as long as that limit.
   */
  get voteLimits(): Limits {
    const { signal, timeoutMs, wholeMs } = this.call
    return timeoutMs === 0 ? { signal, timeoutMs: wholeMs || undefined } : this.rest()
  }

  /** Awaits one step. The function that `begin` returns is called at its end. */
  until<T>(begin: Begin<T>, step?: Step): Promise<T> {
    return new Promise((resolve, reject) => this.settle(begin, { resolve, reject }, step))
  }

  /** The same without a promise. */
  settle<T>(begin: Begin<T>, { resolve, reject }: Settle<T>, step: Step = {}): void {
    const { waiting = this.rest(), group, cause } = step
    const limitMs = waiting.wholeMs ?? waiting.timeoutMs
    const fail = (error: unknown) =>
      reject(this.isLimit(error) ? timedOut(this.call, cause ?? this.#cause, limitMs) : error)
    const parts = { clock: this.#clock, waiting, what: this.call.kind, group, begin }
    settleWithin(parts, { resolve, reject: fail })
  }

  /** Whether the time limit has caused this error. The reason of a signal can be a timeout too. */
  isLimit(error: unknown): boolean {
    return isTimeout(error) && error !== this.call.signal?.reason
  }

  /** Whether this call is about to time out, and its queue needs far more turns than fit into its limit. */
  isFailing(turnMs: Millis): boolean {
    const { timeoutMs = Number.POSITIVE_INFINITY } = this.call
    const calls = this.#delay.calls?.size ?? 0
    if (calls < FAILING_CALLS_MIN) return false
    const queueMs = calls * turnMs
    const restMs = this.rest().timeoutMs ?? timeoutMs
    return queueMs > FAILING_QUEUE_LIMITS * timeoutMs && restMs < NEEDED_TURN_SHARE * turnMs
  }

  noteAsking(): void {
    this.#delay.askedMs ??= this.#clock.now()
  }

  noteDelay(cause: DelayCause): void {
    const delay = this.#delay
    // That other calls wait says less than what they have learned.
    if (cause === AWAITED && (delay.cause !== undefined || delay.askedMs !== undefined)) return
    delay.cause = cause
    delay.askedMs = undefined
  }

  get #cause(): DelayCause {
    // A call in a line has no vote of its own that would show this.
    const problem = problemOf(this.#council.state)
    if (problem !== undefined) return { reason: 'silent', text: problem }
    const { askedMs = Number.POSITIVE_INFINITY, cause = UNANSWERED } = this.#delay
    const nowMs = this.#clock.now()
    const shareMs = Math.min(SILENT_MS_MAX, SILENT_SHARE * (nowMs - this.sinceMs))
    const isSilent = nowMs >= askedMs + Math.max(SILENT_MS, shareMs)
    return isSilent && cause.reason === 'busy' ? UNANSWERED : cause
  }
}
