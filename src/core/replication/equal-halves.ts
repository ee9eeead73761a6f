// Decides which of two equal halves of a cluster has the majority: the one without the member that has
// been writing for longest. So a deployment that starts all new members before it kills the old ones
// needs no operator, and two sides of a partition still never both win. Generations say who wrote first.

import { wallMs } from '../parts.ts'
import type { Member } from '../swim/member.ts'
import { updateCounted } from './counted-members.ts'
import { openOwned } from './generations.ts'
import { NEWER_MS } from './member-changes.ts'
import { isSharing, partnerTest } from './partners.ts'
import type { StateParts } from './state-parts.ts'

/** After a failure: lowers the cluster size by one if exactly the newer half is left. */
export function breakTie(parts: StateParts, failed: Member): void {
  const { counted } = parts.state
  if (failed.hearsay) counted.checkTie(failed.seenMs ?? failed.metMs)
  // One member is never a majority of two: its writes would have no copy.
  if (counted.living.size < 2 || 2 * counted.living.size !== counted.size) return
  updateCounted(parts)
  const livingSince = Math.min(startedAt(parts), firstWrite(parts, counted.living))
  if (firstWrite(parts, counted.missing) < livingSince) counted.winTie(parts.now)
}

/** After a join: opens an empty feed if half of the members are newer, to show them the age of this node. */
export function showAge(parts: StateParts): void {
  const { state, members, config, now } = parts
  const newerFromMs = state.startedMs + NEWER_MS
  if (state.store.size === 0 || now < newerFromMs || !isSharing(parts)) return
  if (firstWrite(parts, [config.name]) < Number.POSITIVE_INFINITY) return
  const isPartner = partnerTest(parts)
  const newer = [...members.rows].filter((row) => isPartner(row) && row.metMs >= newerFromMs).length
  if (newer >= 2 && 2 * newer >= state.counted.living.size) openOwned(parts, startedAt(parts))
}

/** The lowest generation in the feeds of these members; Infinity if they have none. */
function firstWrite({ state: { store } }: StateParts, names: Iterable<string>): number {
  const feeds = [...names].flatMap((name) => [
    store.find(name) ?? [],
    store.feedsOf(name).at(-1) ?? [],
  ])
  return feeds
    .flat()
    .reduce((min, feed) => Math.min(min, feed.generation), Number.POSITIVE_INFINITY)
}

/** The wall time at which this node started. */
function startedAt(parts: StateParts): number {
  return Math.floor(wallMs(parts) - (parts.now - parts.state.startedMs))
}
