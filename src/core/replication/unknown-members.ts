// Tells members from unknown names, and drops the own keys of a member that became unknown.

import { OWN_CHANNEL } from '../state/feed-id.ts'
import type { Feed } from '../state/feed-index.ts'
import { reactToDrop, updateLeases } from './reactions.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'

type Uses = 'held' | 'own' | 'time' | 'skew' | 'gc' | 'push' | 'sync' | 'stats'

/** Whether a name is that of a member, or of a departed one that is still remembered. */
export function isKnown({ members, departed }: StateFacts, name: string): boolean {
  return members.find(name) !== undefined || departed.find(name) !== undefined
}

/** Drops the own keys of a member once the member is unknown. */
export function dropOwnKeys(parts: LocalParts<Uses>, name: string): void {
  const { store, owned, shared, invalidMessages, early, sharedEarly } = parts.state
  for (const table of [owned, shared, invalidMessages, early, sharedEarly]) table?.forget(name)
  updateLeases(parts, name)
  const feed = store.find(name)
  if (feed === undefined || isKnown(parts, name)) return
  reactToDrop(parts, store.drop(feed))
}

/** The own keys of unknown members. `sync()` fetches them from members that knew their owners. */
export function orphanedFeeds(parts: StateFacts<'held'>): readonly Feed[] {
  return parts.state.store.feeds.filter(
    ({ channel, name }) => channel === OWN_CHANNEL && !isKnown(parts, name),
  )
}

/** How long the owner of own keys has been gone, at least. */
export function ownerAbsentMs(
  { state, members, departed, now }: StateFacts<'gc'>,
  feed: Feed,
): number {
  const row = members.find(feed.name) ?? departed.find(feed.name)
  if (row === undefined) return now - (state.goneMs.get(feed) ?? feed.changedMs)
  return row.status === 'dead' || row.status === 'left' ? now - row.sinceMs : 0
}
