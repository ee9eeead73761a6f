// Follows the size of the cluster as members join, fail and leave.

import type { Millis } from '../io.ts'
import type { StateParts } from './state-parts.ts'

/** Members that join later than this after our start are newer than this node. */
export const NEWER_MS = 60_000
/** A newer member that fails within this time was short-lived. */
const SHORT_LIFE_MS = 600_000

/** A member has joined, failed or left. */
export function noteMemberChange(parts: StateParts, name: string): void {
  const { counted, store } = parts.state
  const { now } = parts
  const isNewer = now >= parts.state.startedMs + NEWER_MS
  const member = parts.members.find(name)
  const isHere = name === parts.config.name || member?.isGone === false
  const hasLeft = member?.status === 'left'
  if (!isHere) counted.drop(name, { hasLeft, nowMs: now, keepMs: keepMs(parts) })
  else if (member?.hearsay !== false) counted.join(name, isNewer ? now + SHORT_LIFE_MS : undefined)
  if (isHere) store.unpackFeedsOf(name)
  parts.state.countedMs = Number.NEGATIVE_INFINITY
}

/** How long a failed member counts. */
export function keepMs({ config }: StateParts): Millis {
  return config.stateEvictAfterMs || Number.POSITIVE_INFINITY
}
