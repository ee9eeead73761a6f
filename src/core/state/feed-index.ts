// Finds the feeds of a node: by key, by writer, by hash, and by range of hashes. Empty feeds may be
// packed (packed-feeds.ts). A lookup by key or hash opens them again; summaries and counts do not.

import { firstNotBefore } from '../base/search.ts'
import type { HashRange } from '../wire/state-messages.ts'
import type { FeedHash } from '../wire/state-parts.ts'
import { compareHashes, endOf, hashOfKey, rangeAround } from './feed-hash.ts'
import { type FeedId, feedKeyOf, SHARED_CHANNEL } from './feed-id.ts'
import { type FeedSummary, PackedFeeds } from './packed-feeds.ts'
import { Replica } from './replica.ts'

const NO_FEEDS: readonly Feed[] = []

export interface Feed extends FeedId, FeedSummary {
  /** The `feedKeyOf` this feed. */
  readonly key: string
  readonly replica: Replica
  /** When this node last received a write of it. */
  changedMs: number
  /** Until then, this node asks for no more of it, because there was no room. */
  fullUntilMs: number
  /** Since this day, counted from 1970, it has no entries and its writer is gone. */
  emptyDay: number | undefined
}

/** Whether a comparison leaves out dormant feeds, or includes them. */
export type Scope = 'active' | 'all'

export class FeedIndex {
  readonly #feedByKey = new Map<string, Feed>()
  /** Feeds of shared keys by member, ascending by generation. */
  readonly #sharedFeedsByName = new Map<string, Feed[]>()
  #byHash: Feed[] = []
  readonly #packed = new PackedFeeds()
  #dormant: ReadonlySet<Feed> = new Set()
  /** The other feeds by hash; undefined after a change. */
  #active: readonly Feed[] | undefined

  /** The number of all feeds. */
  get size(): number {
    return this.#feedByKey.size + this.#packed.size
  }

  /** The feeds that are not packed, in the order of their hashes. */
  get feeds(): readonly Feed[] {
    return this.#byHash
  }

  get packed(): Pick<PackedFeeds, 'size' | 'oldestDay' | 'countIn'> {
    return this.#packed
  }

  /** Finds a feed by its `feedKeyOf`; for a member's own keys that is its name. */
  find(key: string): Feed | undefined {
    if (this.#packed.size > 0 && !this.#feedByKey.has(key)) this.#unpackAt(hashOfKey(key))
    return this.#feedByKey.get(key)
  }

  /** The feeds with these keys, without unknown ones. */
  findAll(keys: Iterable<string>): Feed[] {
    return [...keys].flatMap((key) => this.find(key) ?? [])
  }

  /** Up to which version this node has seen all shared writes of a process run. */
  seen(name: string, generation: number): number {
    return this.find(feedKeyOf({ name, generation, channel: SHARED_CHANNEL }))?.replica.base ?? 0
  }

  at(hash: FeedHash): Feed | undefined {
    if (this.#packed.size > 0) this.#unpackAt(hash)
    const feed = this.#byHash[this.#indexOf(hash)]
    return feed !== undefined && compareHashes(feed.hash, hash) === 0 ? feed : undefined
  }

  /** The open feeds of shared keys that a member wrote, ascending by generation. */
  feedsOf(name: string): readonly Feed[] {
    return this.#sharedFeedsByName.get(name) ?? NO_FEEDS
  }

  /** The feeds of a range, in the order of their hashes. */
  feedsIn(range: HashRange, scope: Scope = 'all'): readonly Feed[] {
    this.unpack(range)
    return this.openIn(range, scope)
  }

  /** The feeds of a range that are not packed. */
  openIn(range: HashRange, scope: Scope): readonly Feed[] {
    const feeds = scope === 'all' || this.#dormant.size === 0 ? this.#byHash : this.#activeFeeds()
    if (range.depth === 0) return feeds
    const firstAt = (high: number) => firstNotBefore(feeds, ({ hash }) => hash.high < high)
    return feeds.slice(firstAt(range.prefix), firstAt(endOf(range)))
  }

  /** All feeds of a range in no order, without opening any. */
  summariesIn(range: HashRange, scope: Scope = 'all'): readonly FeedSummary[] {
    const open = this.openIn(range, scope)
    return this.#packed.size === 0 ? open : this.#packed.summariesIn(range).concat(open)
  }

  countIn(range: HashRange, scope: Scope = 'all'): number {
    return this.openIn(range, scope).length + this.#packed.countIn(range)
  }

  /** Packs feeds that `PackedFeeds.fits`. Callers must not use these objects afterwards. */
  pack(feeds: readonly Feed[]): void {
    if (feeds.length === 0) return
    for (const feed of feeds) this.remove(feed)
    this.#packed.add(feeds)
    // An array keeps the memory of removed items; its copy does not.
    this.#byHash = this.#byHash.slice()
  }

  /** Opens the packed feeds of a range. */
  unpack(range: HashRange): void {
    for (const packed of this.#packed.take(range)) {
      const { base, gcVersion } = packed.replica
      const feed = this.add(packed, Number.NEGATIVE_INFINITY)
      feed.replica.catchUp({ upTo: base, gcVersion, aboveGaps: [] })
      feed.emptyDay = packed.emptyDay
    }
  }

  /** Opens the newest packed feed of a member, so that `feedsOf` has it. A name may have thousands. */
  unpackNewestOf(name: string): void {
    const newest = this.#packed.newestOf(name)
    if (newest !== undefined) this.#unpackAt(newest.hash)
  }

  /** Names the feeds that routine comparisons leave out. */
  setDormant(feeds: readonly Feed[]): void {
    this.#dormant = new Set(feeds)
    this.#active = undefined
  }

  /** Adds an empty feed. No other one may have its key. */
  protected add({ name, generation, channel }: FeedId, changedMs: number): Feed {
    const key = feedKeyOf({ name, generation, channel })
    const feed: Feed = {
      name,
      generation,
      channel,
      key,
      hash: hashOfKey(key),
      replica: new Replica(),
      changedMs,
      fullUntilMs: Number.NEGATIVE_INFINITY,
      emptyDay: undefined,
    }
    this.#feedByKey.set(key, feed)
    this.#byHash.splice(this.#indexOf(feed.hash), 0, feed)
    this.#active = undefined
    if (channel === SHARED_CHANNEL) this.#spliceByName(feed, 0, feed)
    return feed
  }

  protected remove(feed: Feed): void {
    this.#feedByKey.delete(feed.key)
    this.#byHash.splice(this.#indexOf(feed.hash), 1)
    this.#active = undefined
    if (feed.channel === SHARED_CHANNEL) this.#spliceByName(feed, 1)
  }

  /** Removes or adds at the position of a feed among those of its writer. */
  #spliceByName({ name, generation }: Feed, removed: number, ...added: Feed[]): void {
    const feeds = this.#sharedFeedsByName.get(name) ?? []
    const at = firstNotBefore(feeds, (feed) => feed.generation < generation)
    feeds.splice(at, removed, ...added)
    if (feeds.length === 0) this.#sharedFeedsByName.delete(name)
    else this.#sharedFeedsByName.set(name, feeds)
  }

  /** Opens the feed with this hash, and its neighbours: one by one, many lookups would be slow. */
  #unpackAt(hash: FeedHash): void {
    if (this.#packed.countIn(rangeAround(hash, 8)) > 0) this.unpack(rangeAround(hash, 2))
  }

  #activeFeeds(): readonly Feed[] {
    this.#active ??= this.#byHash.filter((feed) => !this.#dormant.has(feed))
    return this.#active
  }

  #indexOf(hash: FeedHash): number {
    return firstNotBefore(this.#byHash, (feed) => compareHashes(feed.hash, hash) < 0)
  }
}
