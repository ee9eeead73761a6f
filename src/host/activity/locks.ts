// The state of this process's locks, as metrics and reports show it.

import type { Millis } from '../../core/index.ts'

export interface LockState {
  readonly name: string
  /** For how long this process has held the lock; undefined if it does not. */
  readonly heldMs: Millis | undefined
  /** Its calls that wait for the lock, and the time for which the first has. */
  readonly waiting: number
  readonly waitMs: Millis
  /** Its calls that have lately reached their time limit while the lock was busy. Tries do not count. */
  readonly timedOut: number
}

export interface LockReads {
  /** All calls that have reached their time limit, without tries. */
  readonly timeouts: number
  readonly states: () => readonly LockState[]
}

export function totalsOf(states: readonly LockState[]) {
  const totals = { held: 0, heldMs: 0, waiting: 0, waitMs: 0 }
  for (const { heldMs, waiting, waitMs } of states) {
    if (heldMs !== undefined) totals.held++
    totals.heldMs = Math.max(totals.heldMs, heldMs ?? 0)
    totals.waiting += waiting
    totals.waitMs = Math.max(totals.waitMs, waitMs)
  }
  return totals
}

/** Sorts the locks first that have been held or awaited for longest. */
export function byAge(one: LockState, other: LockState): number {
  const ageMs = ({ heldMs = 0, waitMs }: LockState) => Math.max(heldMs, waitMs)
  return ageMs(other) - ageMs(one)
}
