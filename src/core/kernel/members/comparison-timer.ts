// Schedules the comparison of member tables that follows a change; periodic-repair.ts runs it.

import type { Parts } from '../port/parts.ts'

/** The member table must be unchanged for this long before its checksum is compared. */
export const COMPARE_QUIET_MS = 100
const EXCHANGE_MIN_MS = 1000
const EXCHANGE_SPREAD_MS = 2000

/**
 * Schedules a comparison of member tables after a change, since either side may have missed a
 * message. Our own changes count too, because no other member compares with our neighbour. It
 * starts later if the neighbour cannot compare by packet, because it then costs a stream.
 */
export function scheduleComparison(parts: Parts): void {
  const { config, timers, members, now } = parts
  parts.changedMs = now
  if (config.strict || config.pushPullIntervalMs === 0 || parts.membership.leaving) return
  if (timers.has('early-push-pull')) return
  parts.changesSinceMs = now
  const [successor] = members.neighbours((row) => row.status === 'alive')
  const delay =
    successor?.hearsay === true
      ? COMPARE_QUIET_MS
      : EXCHANGE_MIN_MS + parts.random.fraction() * EXCHANGE_SPREAD_MS
  timers.set('early-push-pull', now + delay, { kind: 'early-push-pull' })
}
