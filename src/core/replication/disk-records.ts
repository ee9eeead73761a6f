// Restores the feeds of earlier runs from disk, and gives the host the records for what has changed.
//
// Invariant: the host gets the records of a step before its messages and outcomes. When they reach the
// disk depends on the durability (disk/write-queue.ts). If copies have changed, the records form a
// group that counts only as a whole. A crash could otherwise leave a deleted value without its
// tombstone.

import type { Kept, KeptCopy } from '../disk/contents.ts'
import type { KeptRecord } from '../disk/records.ts'
import { log, wallMs } from '../kernel/port/parts.ts'
import type { Feed } from '../state/feed-index.ts'
import { COUNTER_MAX, DAY_MS } from '../state/lattices/clock.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import type { Delta } from '../wire/state-parts.ts'
import { DiskProgress } from './disk-progress.ts'
import { openOwned, openShared } from './generations.ts'
import { dateRestoredLeases } from './lease-ages.ts'
import { isSharing } from './partners.ts'
import { react } from './reactions.ts'
import { isFutureGeneration, latestStamp } from './slot-checks.ts'
import { type LocalParts, machineWallMs, type StateFacts } from './state-parts.ts'
import { expectSync } from './tasks.ts'

type Uses = 'held' | 'own' | 'time' | 'gc' | 'push' | 'sync' | 'stats' | 'count'

/** Takes what the host has read from disk, before the start. */
export function restore(parts: StateFacts<Uses>, kept: Kept | undefined): void {
  parts.state.disk = new DiskProgress(kept)
  if (kept === undefined) return
  // The first stamp of this run must be above all stamps of earlier runs.
  parts.state.clock.observe({ ms: kept.ceilingMs, counter: COUNTER_MAX })
  parts.state.counted.raise(kept.company)
}

/** Restores the feeds of earlier runs, at the start. */
export function restoreFeeds(parts: LocalParts<Uses>): void {
  const { disk, store } = parts.state
  if (disk === undefined || !isSharing(parts)) return
  disk.isRestored = true
  if (isFutureGeneration(parts, disk.generation)) logFutureGeneration(parts, disk.generation)
  const keys = disk.formerKeys(machineWallMs(parts)).length
  // This also writes the own keys of earlier runs again.
  if (keys > 0) openOwned(parts)
  const feeds = disk.takeFormerShared()
  const { name } = parts.config
  for (const feed of feeds) restoreShared(parts, { ...feed, name })
  for (const copy of disk.copies.unrestored.values()) restoreShared(parts, copy)
  dateRestoredLeases(parts)
  expectSync(parts)
  // Its first version tells the others that the leases of the former run have ended.
  if (feeds.length > 0) openShared(parts)
  if (store.size === 0) return
  const slots = store.keys - keys
  log(parts, 'info', 'state-revived', 'state was read from disk', { keys, slots })
}

/** Generations never go back, and other members refuse one from the future. */
function logFutureGeneration(parts: LocalParts, generation: number): void {
  const days = Math.round((generation - wallMs(parts)) / DAY_MS)
  const text =
    'the data folder was written while the clock was days ahead: other members reject the writes of ' +
    'this node until then; correct the clock, or start with another folder'
  log(parts, 'error', 'state-future', text, { days })
}

/** Restores a feed of shared keys as far as it is on disk. One that is left out stays there. */
function restoreShared(parts: LocalParts<Uses>, kept: KeptCopy): void {
  const feed = admitStored(parts, deltaFromDisk(kept))
  if (feed === undefined) return
  feed.emptyDay = kept.emptyDay
  parts.state.disk?.copies.noteRestored(feed)
}

/** Applies a delta that was read from a disk. Returns its feed, unless it is left out. */
export function admitStored(parts: LocalParts<Uses>, delta: Delta): Feed | undefined {
  const { state, config, now } = parts
  const found = latestStamp(parts, delta)
  const latest = found === 'invalid' ? undefined : found
  const isOurs = delta.name === config.name
  // Only its writer can correct such a stamp, and until then this node could not write.
  const isEarly = !isOurs && isFutureGeneration(parts, latest?.ms ?? 0)
  const admission = isEarly ? undefined : state.store.admit(delta, now, 'restoring')
  if (admission?.kind !== 'taken') {
    log(parts, 'warn', 'state-left-out', isEarly ? TOO_EARLY : NO_ROOM, { member: delta.name })
    return undefined
  }
  if (latest !== undefined) state.clock.observe(latest)
  if (!isOurs) state.receivedStampMs = Math.max(state.receivedStampMs, latest?.ms ?? 0)
  react(parts, admission.change, true)
  return admission.change.feed
}

const NO_ROOM = 'there is no room for all shared values that are on disk'
const TOO_EARLY =
  'shared values on disk are over a day in the future, and are left out: check the clock, and restart'

export function deltaFromDisk({ base, gcFloor: gcVersion, entries, ...feed }: KeptCopy): Delta {
  const slots = entries.map(({ endsMs: _, ...entry }) => ({ ttlMs: undefined, ...entry }))
  return { ...feed, above: 0, upTo: base, gcVersion, whole: true, aboveGaps: [], entries: slots }
}

/** Records the size of the cluster. */
export function keepClusterSize(parts: LocalParts<'held' | 'count'>): void {
  const { disk, counted } = parts.state
  writeAhead(parts, disk?.newsOfClusterSize(counted.size) ?? [])
}

/**
 * Makes the records of this step before it overwrites a key. Otherwise a disk that fails in
 * between would have neither value, although it claims to hold all versions up to there.
 */
export function writeBefore(parts: LocalParts<Uses>, { feed }: OwnFeed, key: string): void {
  if (parts.state.disk?.lacks(feed, key) === true) writeFeeds(parts)
}

/** Makes the records for all changes of own keys and of shared feeds. */
export function writeFeeds(parts: LocalParts<Uses>): void {
  const { disk, owned, shared, store, clock, machineOffsetMs } = parts.state
  if (disk === undefined) return
  const records = disk.copies.takeRecords(store, shared?.feed)
  const hasCopies = records.length > 0
  if (owned !== undefined && disk.isOwn) records.push(...disk.newsOf(owned.feed, machineOffsetMs))
  const slots = shared === undefined ? [] : disk.newsOf(shared.feed, machineOffsetMs)
  const clocks = { wallMs: wallMs(parts), clockMs: clock.last.ms }
  if (slots.length > 0) records.push(...disk.newsOfClock(clocks), ...slots)
  if (owned !== undefined) records.push(...disk.release())
  // Half of a step could have a deleted value without its tombstone.
  if (hasCopies) records.unshift({ record: 'group', count: records.length })
  writeAhead(parts, records)
}

/** Puts records before all other effects of this step. */
function writeAhead({ effects }: LocalParts, records: readonly KeptRecord[]): void {
  if (records.length === 0) return
  const at = effects.findIndex(({ kind }) => kind !== 'keep')
  effects.splice(at < 0 ? effects.length : at, 0, { kind: 'keep', records })
}
