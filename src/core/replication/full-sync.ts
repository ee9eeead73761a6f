// The full sync: a member that lacks writes whose tombstones others have forgotten gets everything from
// one of them. First it takes all slots that it has not seen. Then it drops those that the sender has
// seen and no longer holds, each key in one step. From then on it has seen the same versions as the sender.
//
// Invariant: a full sync drops no slot and raises no base until all slots that the other member sent
// are here. So an interrupted one only adds slots. A transfer is not atomic: the sender may send a
// value, and then forget it with its tombstone. So a tombstone that arrived meanwhile stays.

import type { Millis } from '../contract/io.ts'
import type { Member } from '../kernel/swim/member.ts'
import { ALL_SIXTEENTHS } from '../state/feed-hash.ts'
import type { Feed } from '../state/feed-index.ts'
import { type FeedInventory, Inventory } from '../state/inventory.ts'
import { isExpiredFeed, noteEmptyDay } from './empty-feeds.ts'
import { startPull } from './pulls.ts'
import { reactToContext, reactToLoss } from './reactions.ts'
import type { Group } from './replication-state.ts'
import type { LocalParts, PullParts } from './state-parts.ts'
import { expectSync } from './tasks.ts'
import { forgetSlots, hasEnded } from './tombstone-gc.ts'

type Uses = Exclude<Group, 'ring'>

/** Fetches everything from a member, unless enough is being fetched. */
export function startFullSync(parts: PullParts<Uses>, member: Member, then?: () => void): void {
  const [inventory, sinceMs] = [new Inventory(), parts.now]
  const finished = () => {
    if (!mergeInventory(parts, inventory, sinceMs)) return
    parts.counters.add('state_whole_streams_taken_total', inventory.feeds.length)
    parts.state.isBehind = false
    expectSync(parts)
    // A declined feed may have replaced a write that the caller must see.
    if (then !== undefined && !inventory.hasDeclinedFeed) then()
  }
  // Any member can end `isBehind`; checksums that still differ then start another full sync. Only a
  // caller needs this member.
  const isOptional = parts.state.isBehind && then === undefined
  startPull(parts, member, { mask: ALL_SIXTEENTHS, inventory, finished, isOptional })
}

/** False, and nothing done, if something could not be taken: it may replace what would be dropped. */
export function mergeInventory(
  parts: LocalParts<Uses>,
  inventory: Inventory,
  sinceMs: Millis,
): boolean {
  const { store, slots, shared, leases } = parts.state
  const feeds = inventory.feeds.filter((feed) => !isExpiredFeed(parts, feed))
  if (!feeds.every((feed) => isHere(store.find(feed.feedKey), feed))) return false
  // The other member may have forgotten such a tombstone after it had sent the deleted value.
  const isNewTombstone = (key: string) =>
    (slots.unsettled.get(key) ?? -1) >= sinceMs && hasEnded(parts, slots.find(key))
  const needless = new Map<string, Feed[]>()
  for (const feed of feeds) {
    const known = store.find(feed.feedKey)
    const held = known ?? store.open(feed, parts.now)
    const { base, gcVersion } = held.replica
    if (held !== shared?.feed) store.update(held, (replica) => replica.catchUp(feed))
    for (const { key, version } of held.replica.entries) {
      if (version > feed.upTo || feed.versionByKey.has(key) || isNewTombstone(key)) continue
      needless.set(key, [...(needless.get(key) ?? []), held])
    }
    // Two writers of a store merge each other's logs, so a record without news would never let them rest.
    const isSame =
      held === known && held.replica.base === base && held.replica.gcVersion === gcVersion
    reactToContext(parts, held, !isSame)
  }
  const dropped = [...needless.values()].filter((held) => held.some((one) => one === shared?.feed))
  // A lease that this uncovers may need another repair, which must not wait for a calm minute again.
  const { changedMs } = leases
  for (const [key, held] of needless) forgetSlots(parts, key, held)
  leases.changedMs = changedMs
  for (const feed of feeds) noteEmptyDay(parts, feed)
  reactToLoss(parts, shared?.feed.replica.size ?? 0, dropped.length)
  return true
}

function isHere(held: Feed | undefined, { versionByKey }: FeedInventory): boolean {
  if (held === undefined) return versionByKey.size === 0
  for (const [key, version] of versionByKey) {
    const isSeen = version <= held.replica.base || (held.replica.find(key)?.version ?? 0) >= version
    if (!isSeen) return false
  }
  return true
}
