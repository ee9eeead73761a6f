// Reacts to members that join, fail and leave: updates the size of the cluster, and shows or hides leases.

import type { Member } from '../swim/member.ts'
import { mayBeReplaced, NEWER_MS, showAge } from './ages.ts'
import { breakTie } from './equal-halves.ts'
import { keepMs } from './partners.ts'
import { updateLeases } from './reactions.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'

/** A newer member that fails within this time was short-lived. */
const SHORT_LIFE_MS = 600_000

export function reactToMember(
  parts: LocalParts,
  change: 'join' | 'failed' | 'leave',
  member: Member,
): void {
  count(parts, member)
  updateLeases(parts, member.name)
  if (change === 'join' && mayBeReplaced(parts)) showAge(parts)
  if (change === 'failed') breakTie(parts, member)
}

function count(parts: StateFacts, { name, isGone, status, hearsay }: Member): void {
  const { counted, store, startedMs } = parts.state
  const { now } = parts
  const isNewer = now >= startedMs + NEWER_MS
  const isHere = name === parts.config.name || !isGone
  if (!isHere) counted.drop(name, { hasLeft: status === 'left', nowMs: now, keepMs: keepMs(parts) })
  else if (hearsay) counted.join(name, isNewer ? now + SHORT_LIFE_MS : undefined)
  if (isHere) store.unpackFeedsOf(name)
  parts.state.countedMs = Number.NEGATIVE_INFINITY
}
