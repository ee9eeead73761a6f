// Lists the shared keys that the sender of a full sync holds, feed by feed. The receiver stores the
// values as they arrive; the inventory has only their keys and versions. After the last chunk,
// replication/full-sync.ts drops each slot that the sender has seen and that is not listed here.
//
// A feed arrives as a snapshot (a delta with `whole`), which later deltas may extend. If the sender
// forgets a tombstone that it has not sent yet, no delta can show that deletion. It then sends a new
// snapshot, which must replace the list: otherwise the deleted key would stay.

import type { Delta, FeedRecord } from '../wire/state-parts.ts'
import { hashOfKey } from './feed-hash.ts'
import { feedKeyOf } from './feed-id.ts'
import { checksumOf } from './replica.ts'

/** The keys that the sender holds of one feed, and the versions that it has seen. */
export interface FeedInventory extends Omit<Delta, 'entries' | 'whole'> {
  readonly feedKey: string
  readonly versionByKey: Map<string, number>
  /** The checksum of the entries above `upTo`. */
  readonly gapChecksum: number
  readonly snapshotCount: number
}

/**
 * The receiver declines a feed after this many snapshots. A feed at its size limit forgets tombstones
 * all the time. Of two such feeds, each would need a new snapshot while the other arrives, for ever.
 */
const SNAPSHOTS_MAX = 3

export class Inventory {
  readonly #feedByKey = new Map<string, FeedInventory>()

  get feeds(): readonly FeedInventory[] {
    return [...this.#feedByKey.values()]
  }

  /** For the next request: where the sender shall continue each feed, and which ones it shall skip. */
  get records(): readonly FeedRecord[] {
    return this.feeds.map(recordOf)
  }

  /** If true, the sender may hold later writes of a feed than the inventory lists. */
  get hasDeclinedFeed(): boolean {
    return this.feeds.some(isDeclined)
  }

  /** Adds a delta whose chunks have all arrived. */
  add({ entries, whole: isSnapshot, ...delta }: Delta): void {
    const feedKey = feedKeyOf(delta)
    const listed = this.#feedByKey.get(feedKey)
    const kept = isSnapshot ? undefined : listed
    const versionByKey = kept?.versionByKey ?? new Map<string, number>()
    for (const { key, version } of entries) versionByKey.set(key, version)
    this.#feedByKey.set(feedKey, {
      ...delta,
      feedKey,
      versionByKey,
      upTo: Math.max(kept?.upTo ?? 0, delta.upTo),
      gcVersion: Math.max(kept?.gcVersion ?? 0, delta.gcVersion),
      gapChecksum: checksumOf(entries.filter(({ version }) => version > delta.upTo)),
      snapshotCount: (listed?.snapshotCount ?? 0) + (isSnapshot ? 1 : 0),
    })
  }
}

function isDeclined({ snapshotCount }: FeedInventory): boolean {
  return snapshotCount >= SNAPSHOTS_MAX
}

function recordOf(feed: FeedInventory): FeedRecord {
  const { generation, upTo: base, gcVersion, gapChecksum } = feed
  const hash = hashOfKey(feed.feedKey)
  return { hash, generation, base, gcVersion, gapChecksum, isDeclined: isDeclined(feed) }
}
