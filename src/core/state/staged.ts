// What has arrived of a whole exchange: how far the other member holds each feed of shared keys,
// and which keys it still has there. It is used only when the exchange is complete.

import type { Delta, FeedRecord, VersionRange } from '../wire/state-parts.ts'
import { type FeedId, feedKeyOf } from './feed-id.ts'
import { placeOf } from './place.ts'
import { checksumOf } from './replica.ts'

export interface StagedFeed extends FeedId {
  readonly key: string
  upTo: number
  gcFloor: number
  islands: readonly VersionRange[]
  /** The checksum of the entries above `upTo`. */
  fringe: number
  emptyDay?: number | undefined
  readonly versionByKey: Map<string, number>
}

export class Staged {
  readonly #feedByKey = new Map<string, StagedFeed>()

  get feeds(): Iterable<StagedFeed> {
    return this.#feedByKey.values()
  }

  /** How far each feed has arrived. The next request continues there. */
  get records(): readonly FeedRecord[] {
    return [...this.#feedByKey.values()].map(({ key, generation, upTo, gcFloor, fringe }) => ({
      ...{ place: placeOf(key), generation, base: upTo, gcFloor, fringe, isFull: false },
    }))
  }

  /** Adds a complete delta, which may continue an earlier one of the same feed. */
  note(delta: Delta): void {
    const { name, generation, channel, upTo, gcFloor, islands, entries } = delta
    const key = feedKeyOf(delta)
    const feed: StagedFeed = this.#feedByKey.get(key) ?? {
      ...{ name, generation, channel, key, upTo, gcFloor, islands, fringe: 0 },
      versionByKey: new Map<string, number>(),
    }
    this.#feedByKey.set(key, feed)
    feed.upTo = Math.max(feed.upTo, upTo)
    feed.gcFloor = Math.max(feed.gcFloor, gcFloor)
    feed.islands = islands
    feed.fringe = checksumOf(entries.filter(({ version }) => version > upTo))
    feed.emptyDay = delta.emptyDay
    for (const entry of entries) feed.versionByKey.set(entry.key, entry.version)
  }
}
