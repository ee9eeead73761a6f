// All feeds that this node holds: its own, and copies of those of other members. Decides whether a
// delta is accepted: it must be of the newest generation, and there must be room. A delta is
// applied in full or not at all.

import { assert } from '../base/assert.ts'
import { EMPTY } from '../base/bytes.ts'
import { Timers } from '../base/timers.ts'
import type { Delta, FeedHash } from '../wire/state-parts.ts'
import { isCompacted } from './compaction.ts'
import type { KeyChange } from './entry.ts'
import { compareHashes, hashOfKey } from './feed-hash.ts'
import { channelOf, type FeedId, feedKeyOf, OWN_CHANNEL } from './feed-id.ts'
import { type Feed, FeedIndex } from './feed-index.ts'
import { Replica } from './replica.ts'
import {
  type Amount,
  atMost,
  exceeded,
  isPage,
  minus,
  NO_AMOUNT,
  plus,
  type RoomFor,
  type Shortage,
  type StoreLimits,
} from './room.ts'

/** Other members do not send a feed that had no room here for this long. */
const REFUSED_MS = 60_000
const UNWANTED_MAX = 256
/** Above this part of its limits a store counts as crowded. */
const CROWDED = 0.9
/** So many slots, as a share of the limit, may repeat keys without counting. Members accept twice the limit from others. */
const FURTHER = 0.6
/** Room beyond the limit for compacted feeds, which free many others. */
const SPARE_FEEDS = 1000
const EMPTY_REPLICA = new Replica()

/** A changed feed, with the keys that have changed in it. */
export interface Change {
  readonly feed: Feed
  readonly keys: readonly KeyChange[]
}

export type Admission =
  | { readonly kind: 'taken'; readonly isNews: boolean; readonly change: Change }
  /** The delta is of an earlier generation than the one that is held. */
  | { readonly kind: 'outdated' }
  | { readonly kind: 'full'; readonly what: Shortage }

export class Store extends FeedIndex {
  readonly #limits: StoreLimits
  readonly #expiries = new Timers<{ feed: string; key: string; version: number }>()
  /** Until then, this node may lack a delta that had no room. */
  #shortUntilMs = Number.NEGATIVE_INFINITY
  /** The feeds of shared values that had no room, by key. */
  readonly #lacking = new Map<string, { readonly upTo: number; readonly untilMs: number }>()
  /** Feeds that this node does not hold, and does not want to receive for a while. */
  readonly #unwanted = new Map<string, { readonly hash: FeedHash; readonly untilMs: number }>()
  #keys = 0
  #bytes = 0
  #gaps = 0
  #pages = NO_AMOUNT

  constructor(limits: StoreLimits) {
    super()
    this.#limits = limits
  }

  /** Keys of all feeds, including tombstones. */
  get keys(): number {
    return this.#keys
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Ranges above a gap, of all feeds. */
  get gaps(): number {
    return this.#gaps
  }

  get isCrowded(): boolean {
    return this.isAbove(CROWDED)
  }

  /** Whether shared values fill more than this share of the limits. */
  isAbove(share: number): boolean {
    return this.#fills(minus(this.#total, this.#pages), share)
  }

  /** Whether presence fills more than half of its room. */
  get hasManyPages(): boolean {
    return this.#fills(this.#pages, 0.5)
  }

  get #total(): Amount {
    return { size: this.#keys, bytes: this.#bytes }
  }

  #fills({ size, bytes }: Amount, share: number): boolean {
    return size > share * this.#limits.keysMax || bytes > share * this.#limits.bytesMax
  }

  get hasManyFeeds(): boolean {
    return this.size > CROWDED * this.#limits.feedsMax
  }

  get isFullOfFeeds(): boolean {
    return this.size >= this.#limits.feedsMax
  }

  /** When the next key expires; Infinity if none does. */
  get nextExpiryMs(): number {
    return this.#expiries.next
  }

  /** Adds an empty feed. It replaces the one with the same key. */
  open(id: FeedId, nowMs: number): Feed {
    const before = this.find(feedKeyOf(id))
    if (before !== undefined) this.drop(before)
    return this.add(id, nowMs)
  }

  /** Applies a delta, if it is not outdated and there is room. */
  admit(delta: Delta, nowMs: number, roomFor: RoomFor = 'write'): Admission {
    const held = this.find(feedKeyOf(delta))
    if (held !== undefined && held.generation > delta.generation) return { kind: 'outdated' }
    const what = this.#shortage(delta, held, roomFor)
    if (what !== undefined) {
      this.refuse(feedKeyOf(delta), nowMs)
      this.#shortUntilMs = nowMs + REFUSED_MS
      if (delta.channel !== OWN_CHANNEL) this.#noteLack(delta, nowMs)
      return { kind: 'full', what }
    }
    const feed = held?.generation === delta.generation ? held : this.open(delta, nowMs)
    const gapsMax = feed.replica.aboveGaps.length + this.#limits.gapsMax - this.#gaps
    const { isNews, hasGrown, changes } = this.update(feed, (replica) =>
      replica.take(delta, nowMs, gapsMax),
    )
    if (hasGrown) feed.changedMs = nowMs
    feed.fullUntilMs = Number.NEGATIVE_INFINITY
    this.#watchExpiry(feed, changes)
    const keys = held === undefined || held === feed ? changes : [...lostOf(held, feed), ...changes]
    return { kind: 'taken', isNews, change: { feed, keys } }
  }

  /** Whether a delta had no room during the last minute. */
  isShort(nowMs: number): boolean {
    return nowMs < this.#shortUntilMs
  }

  /** Members offer a feed again after its refusal has ended, so a lack that lasts is noted anew in time. */
  #noteLack(delta: Delta, nowMs: number): void {
    // Frees the rows that have ended.
    this.lacksValues(nowMs)
    const key = feedKeyOf(delta)
    const upTo = Math.max(delta.upTo, this.#lacking.get(key)?.upTo ?? 0)
    if (this.#lacking.size < UNWANTED_MAX || this.#lacking.has(key))
      this.#lacking.set(key, { upTo, untilMs: nowMs + 2 * REFUSED_MS })
  }

  /** Whether shared values had no room, and have not arrived since. */
  lacksValues(nowMs: number): boolean {
    if (this.#lacking.size === 0) return false
    for (const [key, { upTo, untilMs }] of this.#lacking) {
      if (nowMs < untilMs && (this.find(key)?.replica.base ?? 0) < upTo) return true
      this.#lacking.delete(key)
    }
    return false
  }

  /** Whether there is no room for a delta. */
  lacksRoomFor(delta: Delta, roomFor: RoomFor): boolean {
    return this.#shortage(delta, this.find(feedKeyOf(delta)), roomFor) !== undefined
  }

  /** Asks other members not to send this feed for a while. */
  refuse(key: string, nowMs: number, forMs: number = REFUSED_MS): void {
    const held = this.find(key)
    if (held === undefined && this.#unwanted.size >= UNWANTED_MAX) this.#unwanted.clear()
    if (held !== undefined) held.fullUntilMs = nowMs + forMs
    else this.#unwanted.set(key, { hash: hashOfKey(key), untilMs: nowMs + forMs })
  }

  /** Ends `refuse` early. */
  welcome(key: string): void {
    this.#unwanted.delete(key)
    const held = this.find(key)
    if (held !== undefined) held.fullUntilMs = Number.NEGATIVE_INFINITY
  }

  /** Whether the feed with this hash is refused now. */
  isUnwanted(hash: FeedHash, nowMs: number): boolean {
    return this.unwanted(nowMs).some((one) => compareHashes(one, hash) === 0)
  }

  /** Whether a feed that was refused, and is not in this store, has own keys. */
  refusesOwnKeysAt(hash: FeedHash): boolean {
    return [...this.#unwanted].some(
      ([key, one]) => compareHashes(one.hash, hash) === 0 && channelOf(key) === OWN_CHANNEL,
    )
  }

  /** The hashes of refused feeds that were not in this store. */
  unwanted(nowMs: number): readonly FeedHash[] {
    for (const [key, { untilMs }] of this.#unwanted) {
      if (untilMs <= nowMs) this.#unwanted.delete(key)
    }
    return [...this.#unwanted.values()].map(({ hash }) => hash)
  }

  /** Removes a feed. Returns its keys as deleted. */
  drop(feed: Feed): Change {
    this.remove(feed)
    this.#keys -= feed.replica.size
    this.#bytes -= feed.replica.bytes
    this.#pages = minus(this.#pages, feed.replica.pages)
    this.#gaps -= feed.replica.aboveGaps.length
    for (const { key } of feed.replica.entries) this.#expiries.clear(expiryKey(feed.key, key))
    return { feed, keys: lostOf(feed, undefined) }
  }

  /** Runs a change of a replica, and updates the totals of the store. */
  update<T>(feed: Feed, change: (replica: Replica) => T): T {
    const { key, replica } = feed
    assert(this.find(key)?.replica === replica, 'a feed that changes is in the store')
    const { size, bytes, base, pages } = replica
    const gaps = replica.aboveGaps.length
    const result = change(replica)
    this.#keys += replica.size - size
    this.#bytes += replica.bytes - bytes
    if (replica.pages !== pages) this.#pages = plus(this.#pages, minus(replica.pages, pages))
    this.#gaps += replica.aboveGaps.length - gaps
    if (replica.size > 0 || replica.base > base) feed.emptyDay = undefined
    return result
  }

  /** Writes or forgets keys of a feed. */
  write(feed: Feed, change: (replica: Replica) => readonly KeyChange[]): Change {
    const keys = this.update(feed, change)
    this.#watchExpiry(feed, keys)
    return { feed, keys }
  }

  /** Sets or clears the expiry timers of changed keys. */
  #watchExpiry({ key: feedKey, replica }: Feed, keys: readonly KeyChange[]): void {
    for (const { kind, key, version } of keys) {
      const expiresMs = replica.find(key)?.expiresMs ?? Number.POSITIVE_INFINITY
      if (kind === 'set' && expiresMs < Number.POSITIVE_INFINITY) {
        this.#expiries.set(expiryKey(feedKey, key), expiresMs, { feed: feedKey, key, version })
      } else if (this.#expiries.size > 0) this.#expiries.clear(expiryKey(feedKey, key))
    }
  }

  /** Expires the next key that is due, if there is one. */
  expireNext(nowMs: number): Change | undefined {
    for (let due = this.#expiries.take(nowMs); due; due = this.#expiries.take(nowMs)) {
      const { key, version } = due.timer
      const feed = this.find(due.timer.feed)
      const change = feed && this.update(feed, (replica) => replica.expire(key, version))
      if (feed !== undefined && change !== undefined) return { feed, keys: [change] }
    }
    return undefined
  }

  /** The limit that writing a key would exceed; `sizeBytes` is that of key and value. `further` slots of keys count only in part. */
  shortageOf(
    feed: Feed,
    key: string,
    sizeBytes: number,
    roomFor: RoomFor,
    further = 0,
  ): Shortage | undefined {
    const { replica } = feed
    const held = replica.find(key)
    const added = { size: held === undefined ? 1 : 0, bytes: sizeBytes - (held?.sizeBytes ?? 0) }
    const before = isPage(key) ? replica.pages : minus(replica, replica.pages)
    const spare = { size: Math.min(further, FURTHER * this.#limits.keysMax), bytes: 0 }
    const total = isPage(key) ? this.#pages : minus(this.#total, plus(this.#pages, spare))
    return exceeded(this.#limits, { before, after: plus(before, added), total }, roomFor)
  }

  #shortage(delta: Delta, held: Feed | undefined, roomFor: RoomFor): Shortage | undefined {
    const spare = isCompacted(delta.name) ? SPARE_FEEDS : 0
    if (held === undefined && this.size >= this.#limits.feedsMax + spare) return 'streams'
    const replica = held?.generation === delta.generation ? held.replica : EMPTY_REPLICA
    return this.#excess(held, replica.forecast(delta), roomFor)
  }

  /** The limit that is exceeded once `held` has this size. Presence counts only beyond its own room. */
  #excess(held: Feed | undefined, size: Amount, roomFor: RoomFor): Shortage | undefined {
    const { feedKeysMax, feedBytesMax, keysMax, bytesMax } = this.#limits
    const replica = held?.replica ?? EMPTY_REPLICA
    const pages = atMost(replica.pages, feedKeysMax, feedBytesMax)
    const [before, after] = [minus(replica, pages), minus(size, pages)]
    const total = minus(this.#total, atMost(this.#pages, keysMax, bytesMax))
    return exceeded(this.#limits, { before, after, total }, roomFor)
  }
}

function expiryKey(feedKey: string, key: string): string {
  return `${feedKey}\n${key}`
}

/** The keys that disappear when `next` replaces a feed. */
function lostOf(feed: Feed, next: Feed | undefined): readonly KeyChange[] {
  return [...feed.replica.entries]
    .filter(({ kind, key }) => kind === 'set' && next?.replica.find(key)?.kind !== 'set')
    .map(({ key }) => ({ kind: 'delete', key, version: 0, value: EMPTY }))
}
