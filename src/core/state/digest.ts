// The digests that members compare for anti-entropy. A record says how far a feed is held. A
// fingerprint is a salted sum over all records in a range of places, so that equal ranges cost
// seven bytes, however many feeds lie in them (range-based set reconciliation, Meyer 2022).

import type { Fingerprint, PlaceRange } from '../wire/state-messages.ts'
import type { FeedRecord, Place } from '../wire/state-parts.ts'
import { SHARED_CHANNEL } from './feed-id.ts'
import { mix } from './place.ts'
import { firstNotBefore } from './search.ts'
import type { Feed, Store } from './store.ts'

export const WHOLE_SPACE: PlaceRange = { depth: 0, prefix: 0 }
/** The mask of all sixteen parts of a range. */
export const ALL_SIXTEENTHS = 0xffff
const TWO_32 = 4_294_967_296

/** One of the sixteen parts of a range. */
export function partOf({ depth, prefix }: PlaceRange, index: number): PlaceRange {
  return { depth: depth + 1, prefix: (prefix + index * 2 ** (28 - 4 * depth)) % TWO_32 }
}

/** The index of the sixteenth of the whole space in which a place lies. */
export function sixteenthOf({ high }: Place): number {
  return high >>> 28
}

/** The bit of a place's sixteenth in a mask of sixteenths. */
export function sixteenthBit(place: Place): number {
  return 1 << sixteenthOf(place)
}

/** Says to other members how far this node holds a feed. */
export function recordOf(feed: Feed, nowMs: number): FeedRecord {
  const { place, generation, replica, fullUntilMs } = feed
  const { base, gcFloor, fringe } = replica
  return { place, generation, base, gcFloor, fringe, isFull: fullUntilMs > nowMs }
}

/** Says that this node holds nothing of the feed at a place. */
export function noRecord(place: Place, isFull: boolean): FeedRecord {
  return { place, generation: 0, base: 0, gcFloor: 0, fringe: 0, isFull }
}

/** The records of all feeds in a range; then of refused ones, up to `countMax` in all. */
export function recordsIn(
  store: Store,
  range: PlaceRange,
  nowMs: number,
  countMax: number,
  feeds: readonly Feed[] = store.feeds,
): readonly FeedRecord[] {
  const held = feedsIn({ feeds }, range).map((feed) => recordOf(feed, nowMs))
  const refused = store
    .unwanted(nowMs)
    .filter((place) => isIn(place, range) && store.at(place) === undefined)
    .slice(0, Math.max(0, countMax - held.length))
  return [...held, ...refused.map((place) => noRecord(place, true))]
}

export function isIn({ high }: Place, { depth, prefix }: PlaceRange): boolean {
  return depth === 0 || (high >= prefix && high < prefix + 2 ** (32 - 4 * depth))
}

/** The feeds of a range, in the order of their places. */
export function feedsIn(
  { feeds }: Pick<Store, 'feeds'>,
  { depth, prefix }: PlaceRange,
): readonly Feed[] {
  if (depth === 0) return feeds
  const from = firstAt(feeds, prefix)
  const to = firstAt(feeds, prefix + 2 ** (32 - 4 * depth))
  return feeds.slice(from, to)
}

function firstAt(feeds: readonly Feed[], high: number): number {
  return firstNotBefore(feeds, ({ place }) => place.high < high)
}

/** Fingerprints of the sixteen parts of a range; undefined for a part without feeds. */
export function fingerprintsOf(
  store: Pick<Store, 'feeds'>,
  range: PlaceRange,
  salt: number,
): readonly (Fingerprint | undefined)[] {
  return Array.from({ length: 16 }, (_, index) => {
    const feeds = feedsIn(store, partOf(range, index))
    return feeds.length === 0 ? undefined : fingerprintOf(feeds, salt)
  })
}

/** One fingerprint of all these feeds. */
export function fingerprintOf(feeds: readonly Feed[], salt: number): Fingerprint {
  let high = 0
  let low = 0
  for (const feed of feeds) {
    const hash = hashOf(feed, salt)
    high = (high + hash) | 0
    low = (low + mix(hash ^ salt)) & 0xffff
  }
  return { count: feeds.length, high: high >>> 0, low }
}

function hashOf({ place, generation, replica }: Feed, salt: number): number {
  const { base, gcFloor, fringe } = replica
  let hash = mix(place.high ^ salt)
  hash = mix(hash + place.low)
  hash = mix(hash + generation + Math.floor(generation / TWO_32) * 31)
  hash = mix(hash + base + Math.floor(base / TWO_32) * 31)
  hash = mix(hash + gcFloor)
  return mix(hash + fringe)
}

/** A checksum of the causal context: how far this node has seen each feed of shared keys. */
export function contextSumOf({ feeds }: Store, salt: number): number {
  let sum = 0
  for (const { channel, place, generation, replica } of feeds) {
    if (channel !== SHARED_CHANNEL || replica.base === 0) continue
    const { base, fringe } = replica
    const hash = mix(mix(place.high ^ salt) + place.low + (generation % TWO_32))
    sum = (sum + mix(mix(hash + base + Math.floor(base / TWO_32) * 31) + fringe)) >>> 0
  }
  return sum
}

export function sameFingerprint(
  one: Fingerprint | undefined,
  other: Fingerprint | undefined,
): boolean {
  return one?.count === other?.count && one?.high === other?.high && one?.low === other?.low
}

/** How far another member holds a feed: 0, if its record is of another generation. */
export function baseOf({ generation }: Feed, record: FeedRecord): number {
  return record.generation === generation ? record.base : 0
}

/** Which side lacks something of a feed; it can be both. */
export interface Comparison {
  readonly weLack: boolean
  readonly theyLack: boolean
}

const NOTHING: Comparison = { weLack: false, theyLack: false }

/** Compares how far this node and another member hold a feed. */
export function compare(ours: Feed, theirs: FeedRecord): Comparison {
  if (ours.generation !== theirs.generation) {
    const weLack = theirs.generation > ours.generation
    return { weLack, theyLack: !weLack }
  }
  const { base, gcFloor, fringe } = ours.replica
  if (base === theirs.base && gcFloor === theirs.gcFloor && fringe === theirs.fringe) return NOTHING
  if (base !== theirs.base) return { weLack: theirs.base > base, theyLack: base > theirs.base }
  // A checksum cannot say which side holds more above the same base, so both send what they have.
  return {
    weLack: theirs.gcFloor > gcFloor || (theirs.fringe !== 0 && theirs.fringe !== fringe),
    theyLack: gcFloor > theirs.gcFloor || (fringe !== 0 && fringe !== theirs.fringe),
  }
}
