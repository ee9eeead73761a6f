// Tells members from unknown names, and drops the own keys of a member that became unknown.

import { reactToDrop, updateLeases } from './reactions.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'

/** Whether a name is that of a member, or of a departed one that is still remembered. */
export function isKnown({ members, departed }: StateFacts, name: string): boolean {
  return members.find(name) !== undefined || departed.find(name) !== undefined
}

/** Drops the own keys of a member once the member is unknown. */
export function dropOwnKeys(parts: LocalParts, name: string): void {
  const { store, owned, shared, invalidMessages, early, sharedEarly } = parts.state
  for (const table of [owned, shared, invalidMessages, early, sharedEarly]) table?.forget(name)
  updateLeases(parts, name)
  const feed = store.find(name)
  if (feed === undefined || isKnown(parts, name)) return
  reactToDrop(parts, store.drop(feed))
}
