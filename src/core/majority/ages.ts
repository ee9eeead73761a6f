// Tells older members from newer ones by the generations of their feeds, which all members compare
// alike. A member without a feed shows its age with an empty one.
//
// Ages decide between two equal halves of a cluster: the half without the oldest member has the
// majority. So a deployment that starts all new members before it kills the old ones needs no
// operator. Both sides can still have a majority: if members start or restart during a partition, or
// if the size falls on one side only.

import { wallMs } from '../kernel/port/parts.ts'
import type { Member } from '../kernel/swim/member.ts'
import type { CountFacts } from './majority.ts'

/** Members that begin later than this after another one are newer than it. */
export const NEWER_MS = 60_000
/** Members that start together take at most this long each. Without this margin, every cluster would have feeds. */
const START_MS = 500
const NO_FEED = Number.POSITIVE_INFINITY

/** The lowest generation in the feeds of these members; Infinity if they have none. */
export function oldestGeneration(
  { state: { store } }: CountFacts,
  names: Iterable<string>,
): number {
  const feeds = [...names].flatMap((name) => [store.find(name), store.feedsOf(name).at(-1)])
  return feeds.reduce((min, feed) => Math.min(min, feed?.generation ?? min), NO_FEED)
}

/** Whether the age of a member is known. */
export function hasFeed(parts: CountFacts, name: string): boolean {
  return oldestGeneration(parts, [name]) !== NO_FEED
}

/** The wall time at which the oldest of these members, or this node, is known to have run. */
export function runningSince(parts: CountFacts, names: Iterable<string>): number {
  return Math.min(startedAt(parts), oldestGeneration(parts, names))
}

/** A start that is still under way is one start, however long it takes. It lasts at least `moreMs` longer. */
export function prolongStart({ state, now }: CountFacts, moreMs = 0): void {
  const endMs = state.joinedMs ?? state.startedMs
  if (now < endMs + NEWER_MS) state.joinedMs = Math.max(endMs, now + moreMs)
}

/**
 * Whether this node has no feed, and one more newcomer would make half of the members newer than it. It
 * may be dead by then.
 */
export function mayBeReplaced(parts: CountFacts): boolean {
  const { state, members, config, now } = parts
  const size = state.counted.living.size + 1
  const newerFromMs = (state.joinedMs ?? state.startedMs) + Math.min(NEWER_MS, size * START_MS)
  if (now < newerFromMs || hasFeed(parts, config.name)) return false
  const isPartner = (row: Member) => row.hearsay && !row.isGone && row !== members.self
  const newer = [...members.rows].filter((row) => isPartner(row) && row.metMs >= newerFromMs).length
  return size >= 4 && 2 * (newer + 1) >= size
}

/** The wall time at which this run started, by the present clock. */
export function startedAt(parts: CountFacts): number {
  return Math.floor(wallMs(parts) - (parts.now - parts.state.startedMs))
}

/** Whether these members are half of the cluster, and another one is older than all of them. */
export function isNewerHalf(parts: CountFacts, names: readonly string[]): boolean {
  const { living, missing, size } = parts.state.counted
  // One member is never a majority of two: its writes would have no copy.
  if (names.length < 2 || 2 * names.length !== size) return false
  const since = runningSince(parts, names)
  return oldestGeneration(parts, [...living, ...missing]) < since
}
