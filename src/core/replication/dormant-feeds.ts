// Leaves the own keys of members that are long gone out of routine comparisons. Members keep these keys
// for a day, but a newer member never knew their owners and refuses them. Without this, it would differ
// from the older members in every comparison of that day.

import type { Millis } from '../contract/io.ts'
import type { Member } from '../kernel/swim/member.ts'
import type { Compared } from '../state/digest.ts'
import { OWN_CHANNEL } from '../state/feed-id.ts'
import type { Feed, Scope } from '../state/feed-index.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'

/** Time for the last writes of a member to reach all others. */
const DORMANT_AFTER_MS = 600_000

/** A random salt whose lowest bit tells the other member the scope. */
export function saltFor({ random }: LocalParts, scope: Scope): number {
  const bits = random.bits()
  return (scope === 'active' ? bits | 1 : bits & ~1) >>> 0
}

/** The feeds that a comparison with this salt covers. */
export function comparedWith(
  { state }: StateFacts<'held'>,
  member: Member,
  salt: number,
): Compared {
  const isActive = salt % 2 === 1 && member.speaksV7
  return { store: state.store, scope: isActive ? 'active' : 'all', salt }
}

/** Decides anew which feeds are dormant. */
export function updateDormant(parts: StateFacts<'held' | 'sync'>): void {
  const { store } = parts.state
  store.setDormant(store.feeds.filter((feed) => isDormant(parts, feed)))
}

function isDormant({ state, members, departed, now }: StateFacts<'sync'>, feed: Feed): boolean {
  const { channel, name, changedMs } = feed
  if (channel !== OWN_CHANNEL || members.find(name) !== undefined) return false
  const goneMs = departed.find(name)?.sinceMs ?? changedMs
  return now - Math.max(changedMs, goneMs, state.wokenMs.get(feed) ?? goneMs) > DORMANT_AFTER_MS
}

/** Compares the feeds again that a returned member may have missed. One side that names them suffices. */
export function wakeFeeds({ state, now }: StateFacts<'held' | 'sync'>, goneSinceMs: Millis): void {
  for (const feed of state.store.feeds) {
    const mayLack = feed.channel === OWN_CHANNEL && feed.changedMs > goneSinceMs - DORMANT_AFTER_MS
    if (mayLack) state.wokenMs.set(feed, now)
  }
}
