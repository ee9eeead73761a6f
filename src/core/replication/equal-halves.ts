// Decides which of two equal halves of a cluster has the majority: the one without the member that has
// been writing for longest. So a deployment that starts all new members before it kills the old ones
// needs no operator, and two sides of a partition still never both win. Generations say who wrote first.

import { majorityOf } from '../majority.ts'
import { wallMs } from '../parts.ts'
import type { Member } from '../swim/member.ts'
import { recounted, updateCounted } from './counted-members.ts'
import { openOwned } from './generations.ts'
import { isSharing, partnerTest } from './partners.ts'
import type { StateFacts, StateParts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

/** Members that join later than this after our start are newer than this node. */
export const NEWER_MS = 60_000
/** A command waits this long for more than half of the members. Then the newer half is enough. */
const HALF_AFTER_MS = 500

/** Whether a command has waited so long that the newer half is enough. */
export function hasWaitedForMore({ now }: StateFacts, wait: { readonly sinceMs: number }): boolean {
  return now >= wait.sinceMs + HALF_AFTER_MS
}

/**
 * Whether the members that have answered are a majority. A half counts here only until the silent members
 * are found dead. Then `breakTie` decides once, so that later changes in a half cannot make it the newer one.
 */
export function isMajority(parts: StateParts, names: readonly string[]): boolean {
  const { living, size } = recounted(parts)
  return (
    names.length >= majorityOf(size) || (living.size > names.length && isNewerHalf(parts, names))
  )
}

/** After a failure: lowers the cluster size by one if exactly the newer half is left. */
export function breakTie(parts: StateParts, failed: Member): void {
  const { counted } = parts.state
  if (failed.hearsay) counted.checkTie(failed.seenMs ?? failed.metMs)
  if (2 * counted.living.size !== counted.size) return
  updateCounted(parts)
  if (isNewerHalf(parts, [...counted.living])) counted.winTie(parts.now)
}

/** Whether these members are half of the cluster, and another one is older than all of them. */
function isNewerHalf(parts: StateFacts, names: readonly string[]): boolean {
  const { living, missing, size } = parts.state.counted
  // One member is never a majority of two: its writes would have no copy.
  if (names.length < 2 || 2 * names.length !== size) return false
  const since = Math.min(startedAt(parts), firstWrite(parts, names))
  return firstWrite(parts, [...living, ...missing]) < since
}

/** After a join: opens an empty feed if half of the members are newer, to show them the age of this node. */
export function showAge(parts: StateParts): void {
  const { state, members, config, now } = parts
  const newerFromMs = state.startedMs + NEWER_MS
  if (now < newerFromMs || !isSharing(parts)) return
  if (firstWrite(parts, [config.name]) < Number.POSITIVE_INFINITY) return
  const isPartner = partnerTest(parts)
  const newer = [...members.rows].filter((row) => isPartner(row) && row.metMs >= newerFromMs).length
  if (newer < 2 || 2 * newer < state.counted.living.size) return
  openOwned(parts, startedAt(parts))
  expectTask(parts, 'spread', now)
}

/** The lowest generation in the feeds of these members; Infinity if they have none. */
function firstWrite({ state: { store } }: StateFacts, names: Iterable<string>): number {
  const feeds = [...names].flatMap((name) => [
    store.find(name) ?? [],
    store.feedsOf(name).at(-1) ?? [],
  ])
  return feeds
    .flat()
    .reduce((min, feed) => Math.min(min, feed.generation), Number.POSITIVE_INFINITY)
}

/** The wall time at which this node started. */
function startedAt(parts: StateFacts): number {
  return Math.floor(wallMs(parts) - (parts.now - parts.state.startedMs))
}
