// The known feeds of events, by author and process run. Of a feed that has been silent for days,
// one number stays: its author may be behind a partition, and then continues where it was.

import { BoundedMap } from '../../base/bounded-map.ts'
import { fnv, mix } from '../../base/hash.ts'
import type { FeedName } from '../../wire/event-messages.ts'
import { EventFeed } from './event-feed.ts'

const FEEDS_MAX = 16_384
/** A feed with an event within this time is kept, unless the others are as recent. */
const YOUNG_MS = 600_000
const LOOKS_MAX = 8
/** Until then, digests name a feed after a partition, even if its author has ended. */
const PACKED_AFTER_MS = 2 * 86_400_000
const PACKED_MAX = 1024

export class EventFeeds {
  /** Feeds that were found too recent to drop are moved to the end. */
  readonly #feeds = new Map<string, EventFeed>()
  readonly #packedByKey = new BoundedMap<number, number>(PACKED_MAX)

  find(name: FeedName): EventFeed | undefined {
    return this.#feeds.get(keyOf(name))
  }

  /** The feed of this name; created if there is none. */
  of(name: FeedName, nowMs: number): EventFeed {
    const key = keyOf(name)
    const present = this.#feeds.get(key)
    if (present !== undefined) return present
    if (this.#feeds.size >= FEEDS_MAX) this.#makeRoom(nowMs)
    const feed = new EventFeed(name.author, name.generation, nowMs)
    feed.unpack(this.#packedByKey.get(packedKeyOf(name)) ?? 0)
    this.#packedByKey.delete(packedKeyOf(name))
    this.#feeds.set(key, feed)
    return feed
  }

  packSilent(nowMs: number, mayPack: (feed: EventFeed) => boolean): void {
    for (const [key, feed] of this.#feeds) {
      const isSilent = nowMs - Math.max(feed.sinceMs, feed.movedMs) > PACKED_AFTER_MS
      if (!isSilent || feed.isIncomplete || !mayPack(feed)) continue
      this.#feeds.delete(key)
      if (feed.packed !== 0) this.#packedByKey.set(packedKeyOf(feed), feed.packed)
    }
  }

  [Symbol.iterator](): IterableIterator<EventFeed> {
    return this.#feeds.values()
  }

  #makeRoom(nowMs: number): void {
    for (let look = 1; ; look++) {
      const [oldest] = this.#feeds
      if (oldest === undefined) return
      const [key, feed] = oldest
      this.#feeds.delete(key)
      if (look === LOOKS_MAX || nowMs - feed.lastMs > YOUNG_MS) return
      this.#feeds.set(key, feed)
    }
  }
}

/** Smaller than the text. With 32 random bits and 21 of the name, feeds of two authors match once in 2⁵³ times. */
function packedKeyOf({ author, generation }: FeedName): number {
  return generation * 2 ** 21 + (mix(fnv(author)) >>> 11)
}

function keyOf({ author, generation }: FeedName): string {
  return `${generation} ${author}`
}
