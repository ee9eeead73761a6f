// Follows the size of the cluster as members join, fail and leave.

import type { Millis } from '../io.ts'
import type { StateParts } from './state-parts.ts'

/** A member has joined, failed or left. */
export function noteMemberChange(parts: StateParts, name: string): void {
  const { counted, store } = parts.state
  const member = parts.members.find(name)
  const isHere = name === parts.config.name || member?.isGone === false
  const hasLeft = member?.status === 'left'
  if (!isHere) counted.drop(name, { hasLeft, nowMs: parts.now, keepMs: keepMs(parts) })
  else if (member?.hearsay !== false) counted.join(name)
  if (isHere) store.unpackFeedsOf(name)
  parts.state.countedMs = Number.NEGATIVE_INFINITY
}

/** How long a failed member counts. */
export function keepMs({ config }: StateParts): Millis {
  return config.stateEvictAfterMs || Number.POSITIVE_INFINITY
}
