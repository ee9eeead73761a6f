// All feeds that this node holds: its own, and copies of those of other members. Decides whether a
// delta is accepted: it must be of the newest generation, and there must be room. A delta is
// applied in full or not at all.

import { assert } from '../base/assert.ts'
import { Timers } from '../base/timers.ts'
import type { Delta, Place } from '../wire/state-parts.ts'
import type { KeyChange } from './entry.ts'
import { type FeedId, feedKeyOf, SHARED_CHANNEL } from './feed-id.ts'
import { comparePlaces, placeOf } from './place.ts'
import { type Piece, Replica, type Taken } from './replica.ts'
import {
  type Amount,
  exceededLimit,
  type RoomFor,
  type Shortage,
  type StoreLimits,
} from './room.ts'
import { firstNotBefore } from './search.ts'

/** Other members do not send a feed that had no room here for this long. */
const REFUSED_MS = 60_000
const UNWANTED_MAX = 256
/** Above this part of its limits a store counts as crowded. */
const CROWDED = 0.9
const NOWHERE: readonly Place[] = []
const NO_FEEDS: readonly Feed[] = []

export interface Feed extends FeedId {
  /** The `feedKeyOf` this feed. */
  readonly key: string
  readonly place: Place
  readonly replica: Replica
  /** When this node last received something new of it. */
  changedMs: number
  /** Until then, this node asks for no more of it, because there was no room. */
  fullUntilMs: number
  /** Since this day, counted from 1970, it has no entries and its writer is gone. */
  emptyDay: number | undefined
}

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

export class Store {
  readonly #limits: StoreLimits
  readonly #feedByKey = new Map<string, Feed>()
  /** Feeds of shared keys by member, ascending by generation. */
  readonly #sharedFeedsByName = new Map<string, readonly Feed[]>()
  readonly #byPlace: Feed[] = []
  #dormant: ReadonlySet<Feed> = new Set()
  /** The other feeds by place; undefined after a change. */
  #active: readonly Feed[] | undefined
  readonly #expiries = new Timers<{
    readonly feed: string
    readonly key: string
    readonly version: number
  }>()
  /** Until then, this node may lack a delta that had no room. */
  #shortUntilMs = Number.NEGATIVE_INFINITY
  /** Feeds that this node does not hold, and does not want to receive for a while. */
  readonly #unwanted = new Map<string, { readonly place: Place; readonly untilMs: number }>()
  #keys = 0
  #bytes = 0
  #aboveGaps = 0

  constructor(limits: StoreLimits) {
    this.#limits = limits
  }

  get size(): number {
    return this.#feedByKey.size
  }

  /** Keys of all feeds, including tombstones. */
  get keys(): number {
    return this.#keys
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Ranges above a gap, of all feeds. */
  get islands(): number {
    return this.#aboveGaps
  }

  get isCrowded(): boolean {
    const { keysMax, bytesMax } = this.#limits
    return this.#keys > CROWDED * keysMax || this.#bytes > CROWDED * bytesMax
  }

  get hasManyFeeds(): boolean {
    return this.size > CROWDED * this.#limits.feedsMax
  }

  /** In the order of their places. */
  get feeds(): readonly Feed[] {
    return this.#byPlace
  }

  /** The feeds that are not dormant, in the order of their places. */
  get activeFeeds(): readonly Feed[] {
    if (this.#dormant.size === 0) return this.#byPlace
    this.#active ??= this.#byPlace.filter((feed) => !this.#dormant.has(feed))
    return this.#active
  }

  /** Names the feeds that routine comparisons leave out. */
  setDormant(feeds: readonly Feed[]): void {
    this.#dormant = new Set(feeds)
    this.#active = undefined
  }

  /** When the next key expires; Infinity if none does. */
  get nextExpiryMs(): number {
    return this.#expiries.next
  }

  /** Finds a feed by its `feedKeyOf`; for a member's own keys that is its name. */
  find(key: string): Feed | undefined {
    return this.#feedByKey.get(key)
  }

  at(place: Place): Feed | undefined {
    const feed = this.#byPlace[this.#indexOf(place)]
    return feed !== undefined && comparePlaces(feed.place, place) === 0 ? feed : undefined
  }

  /** The feeds of shared keys that a member wrote, ascending by generation. */
  feedsOf(name: string): readonly Feed[] {
    return this.#sharedFeedsByName.get(name) ?? NO_FEEDS
  }

  /** Adds an empty feed. It replaces the one with the same key. */
  open({ name, generation, channel }: FeedId, nowMs: number): Feed {
    const key = feedKeyOf({ name, generation, channel })
    this.drop(key)
    const feed: Feed = {
      name,
      generation,
      channel,
      key,
      place: placeOf(key),
      replica: new Replica(),
      changedMs: nowMs,
      fullUntilMs: Number.NEGATIVE_INFINITY,
      emptyDay: undefined,
    }
    this.#feedByKey.set(key, feed)
    this.#byPlace.splice(this.#indexOf(feed.place), 0, feed)
    this.#active = undefined
    if (channel === SHARED_CHANNEL) this.#noteSharedFeeds(name, [...this.feedsOf(name), feed])
    return feed
  }

  /** Applies a delta, if it is not outdated and there is room. */
  admit(delta: Delta, nowMs: number, roomFor: RoomFor = 'write'): Admission {
    const { generation } = delta
    const key = feedKeyOf(delta)
    const held = this.#feedByKey.get(key)
    if (held !== undefined && held.generation > generation) return { kind: 'outdated' }
    const current = held?.generation === generation ? held : undefined
    const what = this.#shortage(delta, held, roomFor)
    if (what !== undefined) {
      this.refuse(key, nowMs)
      this.#shortUntilMs = nowMs + REFUSED_MS
      return { kind: 'full', what }
    }
    if (current !== undefined) return this.#take(current, delta, nowMs)
    const feed = this.open(delta, nowMs)
    const taken = this.#take(feed, delta, nowMs)
    if (held === undefined) return taken
    return { ...taken, change: { feed, keys: [...lostOf(held, feed), ...taken.change.keys] } }
  }

  /** Whether a delta had no room during the last minute. */
  isShort(nowMs: number): boolean {
    return nowMs < this.#shortUntilMs
  }

  /** Whether there is no room for a delta. */
  lacksRoomFor(delta: Delta, roomFor: RoomFor): boolean {
    const held = this.#feedByKey.get(feedKeyOf(delta))
    return this.#shortage(delta, held, roomFor) !== undefined
  }

  /** Asks other members not to send this feed for a while. */
  refuse(key: string, nowMs: number, forMs: number = REFUSED_MS): void {
    const untilMs = nowMs + forMs
    const held = this.#feedByKey.get(key)
    if (held !== undefined) {
      held.fullUntilMs = untilMs
      return
    }
    if (this.#unwanted.size >= UNWANTED_MAX) this.#unwanted.clear()
    this.#unwanted.set(key, { place: placeOf(key), untilMs })
  }

  /** Ends `refuse` early. */
  welcome(key: string): void {
    this.#unwanted.delete(key)
    const held = this.#feedByKey.get(key)
    if (held !== undefined) held.fullUntilMs = Number.NEGATIVE_INFINITY
  }

  /** Whether the feed at this place is refused now. */
  isUnwanted(place: Place, nowMs: number): boolean {
    for (const { place: one, untilMs } of this.#unwanted.values()) {
      if (comparePlaces(one, place) === 0) return untilMs > nowMs
    }
    return false
  }

  /** The places of refused feeds that are not in this store. */
  unwanted(nowMs: number): readonly Place[] {
    if (this.#unwanted.size === 0) return NOWHERE
    for (const [key, { untilMs }] of this.#unwanted) {
      if (untilMs <= nowMs) this.#unwanted.delete(key)
    }
    return [...this.#unwanted.values()].map(({ place }) => place)
  }

  /** Removes a feed. Returns its keys as deleted. */
  drop(feedKey: string): readonly KeyChange[] {
    const feed = this.#feedByKey.get(feedKey)
    if (feed === undefined) return []
    this.#feedByKey.delete(feedKey)
    this.#byPlace.splice(this.#indexOf(feed.place), 1)
    this.#active = undefined
    if (feed.channel === SHARED_CHANNEL) {
      const others = this.feedsOf(feed.name).filter((other) => other !== feed)
      this.#noteSharedFeeds(feed.name, others)
    }
    this.#keys -= feed.replica.size
    this.#bytes -= feed.replica.bytes
    this.#aboveGaps -= feed.replica.islands.length
    for (const { key } of feed.replica.entries) this.#expiries.clear(expiryKey(feedKey, key))
    return lostOf(feed, undefined)
  }

  /** Runs a change of a replica, and updates the totals of the store. */
  update<T>(feed: Feed, change: (replica: Replica) => T): T {
    const { key, replica } = feed
    assert(this.#feedByKey.get(key)?.replica === replica, 'a feed that changes is in the store')
    const { size, bytes, base } = replica
    const islands = replica.islands.length
    const result = change(replica)
    this.#keys += replica.size - size
    this.#bytes += replica.bytes - bytes
    this.#aboveGaps += replica.islands.length - islands
    if (replica.size > 0 || replica.base > base) feed.emptyDay = undefined
    return result
  }

  /** Changes keys of a feed of this node. */
  write(feed: Feed, change: (replica: Replica) => readonly KeyChange[]): Change {
    const keys = this.update(feed, change)
    this.#watchExpiry({ feed, keys })
    return { feed, keys }
  }

  /** Sets or clears the expiry timers of changed keys. */
  #watchExpiry({ feed: { key: feedKey, replica }, keys }: Change): void {
    for (const { kind, key, version } of keys) {
      const expiresMs = replica.find(key)?.expiresMs ?? Number.POSITIVE_INFINITY
      const timerKey = expiryKey(feedKey, key)
      if (kind !== 'set' || expiresMs === Number.POSITIVE_INFINITY) this.#expiries.clear(timerKey)
      else this.#expiries.set(timerKey, expiresMs, { feed: feedKey, key, version })
    }
  }

  /** Expires the next key that is due, if there is one. */
  expireNext(nowMs: number): Change | undefined {
    for (;;) {
      const due = this.#expiries.take(nowMs)
      if (due === undefined) return undefined
      const { key, version } = due.timer
      const feed = this.#feedByKey.get(due.timer.feed)
      if (feed === undefined) continue
      const change = this.update(feed, (replica) => replica.expire(key, version))
      if (change !== undefined) return { feed, keys: [change] }
    }
  }

  /** The limit that writing a key would exceed; `sizeBytes` is that of key and value. */
  shortageOf(feed: Feed, key: string, sizeBytes: number, roomFor: RoomFor): Shortage | undefined {
    const held = feed.replica.find(key)
    const size = feed.replica.size + (held === undefined ? 1 : 0)
    const bytes = feed.replica.bytes + sizeBytes - (held?.sizeBytes ?? 0)
    return this.#excess(feed, { size, bytes }, roomFor)
  }

  #noteSharedFeeds(name: string, feeds: readonly Feed[]): void {
    const sorted = [...feeds].sort((one, other) => one.generation - other.generation)
    if (feeds.length === 0) this.#sharedFeedsByName.delete(name)
    else this.#sharedFeedsByName.set(name, sorted)
  }

  #shortage(delta: Delta, held: Feed | undefined, roomFor: RoomFor): Shortage | undefined {
    if (held === undefined && this.size >= this.#limits.feedsMax) return 'streams'
    const replica = held?.generation === delta.generation ? held.replica : EMPTY_REPLICA
    return this.#excess(held, replica.forecast(delta), roomFor)
  }

  /** The limit that is exceeded once `held` has this size. */
  #excess(held: Feed | undefined, after: Amount, roomFor: RoomFor): Shortage | undefined {
    const before = held?.replica ?? EMPTY_REPLICA
    const total = { size: this.#keys, bytes: this.#bytes }
    return exceededLimit(this.#limits, { before, after, total }, roomFor)
  }

  #take(feed: Feed, piece: Piece, nowMs: number): Extract<Admission, { kind: 'taken' }> {
    const rangesLeft = this.#limits.islandsMax - this.#aboveGaps
    const { isNews, changes }: Taken = this.update(feed, (replica) =>
      replica.take(piece, nowMs, replica.islands.length + rangesLeft),
    )
    if (isNews) feed.changedMs = nowMs
    feed.fullUntilMs = Number.NEGATIVE_INFINITY
    const change = { feed, keys: changes }
    this.#watchExpiry(change)
    return { kind: 'taken', isNews, change }
  }

  #indexOf(place: Place): number {
    return firstNotBefore(this.#byPlace, (feed) => comparePlaces(feed.place, place) < 0)
  }
}

const EMPTY_REPLICA = new Replica()

function expiryKey(feedKey: string, key: string): string {
  return `${feedKey}\n${key}`
}

/** The keys that disappear when `next` replaces a feed. */
function lostOf(feed: Feed, next: Feed | undefined): readonly KeyChange[] {
  const lost: KeyChange[] = []
  for (const { kind, key } of feed.replica.entries) {
    if (kind !== 'set' || next?.replica.find(key)?.kind === 'set') continue
    lost.push({ kind: 'delete', key, version: 0, value: new Uint8Array(0) })
  }
  return lost
}
