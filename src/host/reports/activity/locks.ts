// The state of this process's locks, as metrics and reports show it.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { type Durations, patternOf, Rows } from './rows.ts'

/** E-mail addresses, and the random part of ids such as `cus_9s6XKzkNRiz8i3`. */
const CUSTOMERS =
  /(?<![^\s:/])[^\s:/@]+@[^\s:/@.]+\.[^\s:/]+|(?<=_)(?=[a-zA-Z]*(?:\d|[A-Z]{2}))[a-zA-Z\d]{14,}/g

export interface LockState {
  readonly name: string
  /** For how long this process has held the lock; undefined if it does not. */
  readonly heldMs: Millis | undefined
  /** Its calls that wait for the lock, and the time for which the first has. */
  readonly waiting: number
  readonly waitMs: Millis
  /** Its calls that have lately reached their time limit while the lock was busy. Tries do not count. */
  readonly timedOut: number
  /** Its tries that the lock has lately refused, if any. */
  readonly refused?: number
}

export interface LockReads {
  /** All calls that have reached their time limit, without tries. */
  readonly timeouts: number
  /** Locks whose `ttlMs` was over before their release. */
  readonly expired: number
  /** Includes those of jobs and singletons. */
  readonly lostLeases: number
  /** The waits of all calls that have ended, with or without the lock. */
  readonly waits?: Durations
  readonly states: () => readonly LockState[]
}

export function totalsOf(states: readonly LockState[]) {
  const totals = { held: 0, heldMs: 0, waiting: 0, waitMs: 0, timedOut: 0 }
  for (const { heldMs, waiting, waitMs, timedOut } of states) {
    if (heldMs !== undefined) totals.held++
    totals.heldMs = Math.max(totals.heldMs, heldMs ?? 0)
    totals.waiting += waiting
    totals.timedOut += timedOut
    totals.waitMs = Math.max(totals.waitMs, waitMs)
  }
  return totals
}

/** Sorts the locks first that have been held or awaited for longest. */
export function byAge(one: LockState, other: LockState): number {
  const ageMs = ({ heldMs = 0, waitMs }: LockState) => Math.max(heldMs, waitMs)
  return ageMs(other) - ageMs(one)
}

/** Returns a function that gives a lock the name of its series. Among many names, only the first word of a new one counts. */
export function seriesNames(clock: Clock): (lock: string) => string {
  const shorten = (name: string) => name.replace(/(?<=.[\s:/_.-]).+/s, '*')
  const rows = new Rows(clock, (name) => ({ name }), shorten)
  return (lock) => rows.of(patternOf(lock.replace(CUSTOMERS, '*'))).name
}
