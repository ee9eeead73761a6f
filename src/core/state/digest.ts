// The digests that members compare for anti-entropy. A record says how far a feed is held. A
// fingerprint is a salted sum over all records in a range of hashes, so that equal ranges cost
// seven bytes, however many feeds lie in them (range-based set reconciliation, Meyer 2022).

import { mix } from '../base/hash.ts'
import type { Reach } from '../wire/acknowledgement.ts'
import type { Fingerprint, HashRange } from '../wire/state-messages.ts'
import type { FeedHash, FeedRecord } from '../wire/state-parts.ts'
import { isIn, sixteenthsOf, WHOLE_SPACE } from './feed-hash.ts'
import { SHARED_CHANNEL } from './feed-id.ts'
import type { Feed, FeedIndex, Scope } from './feed-index.ts'
import type { FeedSummary } from './packed-feeds.ts'
import type { Store } from './store.ts'

const TWO_32 = 4_294_967_296

/** The feeds that a comparison covers, and the salt of its fingerprints. */
export interface Compared {
  readonly store: FeedIndex
  readonly scope: Scope
  readonly salt: number
}

/** Says to other members how far this node holds a feed. */
export function recordOf(feed: FeedSummary, nowMs: number): FeedRecord {
  const { hash, generation, replica, fullUntilMs } = feed
  const { base, gcVersion, gapChecksum } = replica
  return { hash, generation, base, gcVersion, gapChecksum, isDeclined: fullUntilMs > nowMs }
}

/** The generation and base of a feed; zeros if there is none. */
export function reachOf(feed: Feed | undefined): Reach {
  return { generation: feed?.generation ?? 0, base: feed?.replica.base ?? 0 }
}

/** Says that this node holds nothing of the feed with this hash. */
export function noRecord(hash: FeedHash, isDeclined: boolean): FeedRecord {
  return { hash, generation: 0, base: 0, gcVersion: 0, gapChecksum: 0, isDeclined }
}

/** The records of all feeds in a range; then of refused ones, up to `countMax` in all. */
export function recordsIn(
  store: Store,
  range: HashRange,
  nowMs: number,
  countMax: number,
  scope: Scope = 'all',
): readonly FeedRecord[] {
  const held = store.summariesIn(range, scope).map((feed) => recordOf(feed, nowMs))
  const refused = store
    .unwanted(nowMs)
    .filter((hash) => isIn(hash, range) && store.at(hash) === undefined)
    .slice(0, Math.max(0, countMax - held.length))
  return [...held, ...refused.map((hash) => noRecord(hash, true))]
}

/** Fingerprints of the sixteen parts of a range; undefined for a part without feeds. */
export function fingerprintsOf(compared: Compared, range: HashRange) {
  const fingerprints = sixteenthsOf(range).map((part) => fingerprintOf(compared, part))
  return fingerprints.map((one) => (one.count === 0 ? undefined : one))
}

/** One fingerprint of all feeds in a range. */
export function fingerprintOf({ store, scope, salt }: Compared, range: HashRange): Fingerprint {
  const feeds = store.summariesIn(range, scope)
  let high = 0
  let low = 0
  for (const feed of feeds) {
    const mixed = saltedHashOf(feed, salt)
    high = (high + mixed) | 0
    low = (low + mix(mixed ^ salt)) & 0xffff
  }
  return { count: feeds.length, high: high >>> 0, low }
}

function saltedHashOf({ hash, generation, replica }: FeedSummary, salt: number): number {
  const mixed = withNumber(mix(mix(hash.high ^ salt) + hash.low), generation)
  return mix(mix(withNumber(mixed, replica.base) + replica.gcVersion) + replica.gapChecksum)
}

/** Adds a number of up to 53 bits to a hash. */
function withNumber(mixed: number, number: number): number {
  return mix(mixed + number + Math.floor(number / TWO_32) * 31)
}

/** A checksum of the causal context: how far this node has seen each feed of shared keys. */
export function contextSumOf(store: FeedIndex, salt: number): number {
  let sum = 0
  for (const { channel, hash, generation, replica } of store.summariesIn(WHOLE_SPACE)) {
    if (channel !== SHARED_CHANNEL || replica.base === 0) continue
    const mixed = mix(mix(hash.high ^ salt) + hash.low + (generation % TWO_32))
    sum = (sum + mix(withNumber(mixed, replica.base) + replica.gapChecksum)) >>> 0
  }
  return sum
}

export function sameFingerprint(one?: Fingerprint, other?: Fingerprint): boolean {
  return one?.count === other?.count && one?.high === other?.high && one?.low === other?.low
}

/** How far another member holds a feed: 0, if its record is of another generation. */
export function baseOf({ generation }: FeedSummary, record: FeedRecord): number {
  return record.generation === generation ? record.base : 0
}

/** Which side lacks something of a feed, this node or another member; it can be both. */
export function compare(
  ours: FeedSummary,
  theirs: FeedRecord,
): Record<'weLack' | 'theyLack', boolean> {
  const { base, gcVersion, gapChecksum } = ours.replica
  const lead = ours.generation - theirs.generation || base - theirs.base
  if (lead !== 0) return { weLack: lead < 0, theyLack: lead > 0 }
  // A checksum cannot say which side holds more above the same base, so both send what they have.
  const differs = gapChecksum !== theirs.gapChecksum
  return {
    weLack: theirs.gcVersion > gcVersion || (differs && theirs.gapChecksum !== 0),
    theyLack: gcVersion > theirs.gcVersion || (differs && gapChecksum !== 0),
  }
}
