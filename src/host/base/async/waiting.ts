// Promises that can be cancelled: by an AbortSignal (rejects with its reason) or after a time
// (rejects with `HEARSAY_TIMEOUT`). Every end of a wait removes its listeners and alarms.
//
// A wait is open, and ends once: by its outcome, its time or its signal. Invariant: the function that
// `begin` returns is called once, after that end. `begin` may settle the wait before it has returned
// that function, so `wait` then calls it itself.

import type { Waiting } from '../../api/waiting-api.ts'
import type { Clock } from '../clock.ts'
import { abortReason } from '../signals.ts'
import { codeOf } from '../thrown.ts'
import { LimitedWait, type Limits, type Settle } from './limited-wait.ts'

export type { Settle }

export interface WaitParts<T> {
  readonly clock: Clock
  readonly waiting: Waiting | undefined
  /** The name of the awaited thing in the error: `ready`. */
  readonly what: string
  /** Text for the timeout error: how far the wait came, and why no further. */
  readonly late?: () => string
  /** Starts the wait. The returned function undoes it, and is called once, at the end. */
  readonly begin: (settle: Settle<T>) => () => void
}

class NamedWait<T> extends LimitedWait<T> {
  onEnd: (() => void) | undefined
  readonly #what: string
  readonly #late: (() => string) | undefined

  constructor({ what, late }: Omit<WaitParts<T>, 'begin'>, settle: Settle<T>) {
    super(settle)
    this.#what = what
    this.#late = late
  }

  protected describe() {
    return [this.#what, this.#late?.()] as const
  }

  protected undo(): void {
    this.onEnd?.()
  }
}

export function wait<T>(parts: WaitParts<T>): Promise<T> {
  const { clock, waiting = {}, begin } = parts
  if (waiting.signal?.aborted) return Promise.reject(abortReason(waiting.signal))
  return new Promise((resolve, reject) => {
    const one = new NamedWait<T>(parts, { resolve, reject })
    one.onEnd = begin(bound(one))
    // If `begin` has settled at once, the wait ended before it had this function to call.
    if (one.hasEnded) one.onEnd()
    else one.limit(clock, waiting)
  })
}

/** Callers may pass `resolve` and `reject` on alone. */
function bound<T>(settle: Settle<T>): Settle<T> {
  return { resolve: (value) => settle.resolve(value), reject: (error) => settle.reject(error) }
}

/** Whether a wait has ended because its time was over. */
export function isTimeout(error: unknown): boolean {
  return codeOf(error) === 'HEARSAY_TIMEOUT'
}

/** For an outcome that no caller waits for. */
export const IGNORED: Settle<unknown> & Settle<void> = { resolve: () => {}, reject: () => {} }

/** Passes the outcome of `begin` on to `settle`, unless the time or the signal ends the wait first. */
export function settleWithin<T>(
  parts: Omit<WaitParts<T>, 'begin'>,
  begin: (settle: Settle<T>) => void,
  settle: Settle<T>,
): void {
  const one = new NamedWait(parts, settle)
  one.limit(parts.clock, parts.waiting ?? {})
  if (!one.hasEnded) begin(bound(one))
}

/** Resolves when the promise settles, the time is over or the signal aborts. Never rejects. */
export function waitAtMost(
  clock: Clock,
  waiting: Waiting,
  promise: Promise<unknown>,
): Promise<unknown> {
  return new Promise((resolve) => {
    const begin = (settle: Settle<unknown>) => void promise.then(settle.resolve, settle.reject)
    settleWithin({ clock, waiting, what: 'wait' }, begin, { resolve, reject: resolve })
  })
}

/** Resolves after this time, or when the signal aborts. */
export function pause(clock: Clock, timeoutMs: number, signal?: AbortSignal): Promise<unknown> {
  return waitAtMost(clock, { timeoutMs, signal }, new Promise(() => {}))
}

/** Resolves in the next iteration of the event loop, after packets have been read and written. */
export function nextIteration(clock: Clock): Promise<void> {
  return new Promise((resolve) => clock.soon(resolve))
}

/** Returns a function that gives the same limits, less the time that has passed since now. */
export function remaining(clock: Clock, limits: Limits): () => Limits {
  const { signal, timeoutMs, wholeMs = timeoutMs } = limits
  if (timeoutMs === undefined) return () => ({ signal })
  const endMs = clock.now() + timeoutMs
  return () => ({ signal, wholeMs, timeoutMs: Math.max(0, Math.round(endMs - clock.now())) })
}

export interface Deferred {
  readonly promise: Promise<void>
  readonly resolve: () => void
}

/** Stands in for `Promise.withResolvers`, which Node.js 20 lacks. */
export function deferred(): Deferred {
  let resolve = () => {}
  const promise = new Promise<void>((given) => {
    resolve = given
  })
  return { promise, resolve }
}
