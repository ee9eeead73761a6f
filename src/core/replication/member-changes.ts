// Reacts to members that join, change, fail and leave: updates the size of the cluster, and shows or hides leases.

import type { Member } from '../kernel/swim/member.ts'
import { NEWER_MS } from './ages.ts'
import { hasSeenReplacement } from './deployments.ts'
import { breakTie } from './equal-halves.ts'
import { keepMs } from './partners.ts'
import { updateLeases } from './reactions.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'
import { expectTask, FORGET_EVERY_MS } from './tasks.ts'

/** A newer member that fails within this time was short-lived. */
const SHORT_LIFE_MS = 600_000

export function reactToMember(
  parts: LocalParts,
  change: 'join' | 'update' | 'failed' | 'leave',
  member: Member,
): void {
  // A member may have returned with tags that do not announce hearsay. It can be asked only once they do.
  if (change === 'update') return updateLeases(parts, member.name)
  count(parts, member)
  updateLeases(parts, member.name)
  if (change === 'failed') breakTie(parts, member)
  if (hasSeenReplacement(parts)) expectTask(parts, 'forget', parts.now + FORGET_EVERY_MS)
}

function count(parts: StateFacts, member: Member): void {
  const { name, isGone, status, hearsay, aliveSinceMs } = member
  const { counted, store, startedMs } = parts.state
  const { now } = parts
  const isNewer = now >= startedMs + NEWER_MS
  const hasLeft = status === 'left'
  const isHere = name === parts.config.name || !isGone
  if (!isHere) counted.drop(name, { hasLeft, aliveSinceMs, nowMs: now, keepMs: keepMs(parts) })
  else if (hearsay) counted.join(name, now, isNewer ? now + SHORT_LIFE_MS : undefined)
  if (isHere) store.unpackNewestOf(name)
  parts.state.countedMs = Number.NEGATIVE_INFINITY
}
