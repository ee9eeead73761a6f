// Promises that can be cancelled: by an AbortSignal (rejects with its reason) or after a time
// (rejects with `HEARSAY_TIMEOUT`). Every end of a wait removes its listeners and alarms.

import { HearsayError } from '../core/index.ts'
import type { Waiting } from './api.ts'
import type { Clock } from './clock.ts'
import { onAbort } from './on-abort.ts'

export interface Settle<T> {
  readonly resolve: (value: T) => void
  readonly reject: (error: unknown) => void
}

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

export function wait<T>({ clock, waiting = {}, what, late, begin }: WaitParts<T>): Promise<T> {
  const { signal, timeoutMs } = waiting
  if (signal?.aborted) return Promise.reject(signal.reason)
  return new Promise((resolve, reject) => {
    const undo: (() => void)[] = []
    let settled = false
    const end = (then: () => void) => {
      settled = true
      for (const one of undo.splice(0)) one()
      then()
    }
    const fail = (error: unknown) => end(() => reject(error))
    undo.push(begin({ resolve: (value) => end(() => resolve(value)), reject: fail }))
    if (settled) return end(() => {})
    if (signal !== undefined) undo.push(onAbort(signal, () => fail(signal.reason)))
    if (timeoutMs === undefined) return
    const expire = () => {
      if (settled) return
      const more = late === undefined ? '' : `: ${late()}`
      fail(new HearsayError('HEARSAY_TIMEOUT', `${what}: not within ${timeoutMs} ms${more}`))
    }
    // If this process stood still, what it waits for may have arrived already.
    const alarm = clock.alarm(() => clock.soon(expire))
    alarm.set(clock.now() + timeoutMs)
    undo.push(() => alarm.clear())
  })
}

/** Whether a wait has ended because its time was over. */
export function isTimeout(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'HEARSAY_TIMEOUT'
}
