// Describes a lock for `hearsay jobs` and `hearsay doctor`.

import { ageText } from '../terminal/time.ts'
import type { LockRow } from './summary.ts'

/** The calls that the lock keeps waiting, as parts of a list. */
export function waitersText({ waiting, waitMs, timedOut }: LockRow): readonly string[] {
  const waits = waiting === 1 ? '1 call waits for' : `${waiting} calls wait for up to`
  return [
    ...(waiting > 0 ? [`${waits} ${ageText(waitMs)}`] : []),
    ...(timedOut > 0 ? [`${timedOut} timed out`] : []),
  ]
}
