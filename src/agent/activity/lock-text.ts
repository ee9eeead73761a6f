// Describes a lock for `hearsay jobs` and `hearsay doctor`.

import { ageText } from '../terminal/time.ts'
import type { LockRow } from './summary.ts'

/** The calls that the lock keeps waiting, as parts of a list. A single refused try is normal. */
export function waitersText({
  waiting,
  waitMs,
  timedOut,
  refused = 0,
}: LockRow): readonly string[] {
  const waits = waiting === 1 ? '1 call waits for' : `${waiting} calls wait for up to`
  return [
    ...(waiting > 0 ? [`${waits} ${ageText(waitMs)}`] : []),
    ...(timedOut > 0 ? [`${timedOut} timed out`] : []),
    ...(refused > 1 ? [`${refused} tries refused`] : []),
  ]
}
