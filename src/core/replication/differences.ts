// Compares the items of one anti-entropy message with the store, and collects the differences. Ranges
// that differ are narrowed down: to a list where there are few feeds, otherwise to sixteenths.
// anti-entropy.ts sends the answer.
//
// Invariant: a list has all compared feeds of its range, since the reader takes an unlisted feed as
// lacking. `equalMask` is set only for a message that covers the whole space: `sync()` and agreements
// rely on it.

import * as digest from '../state/digest.ts'
import { ALL_SIXTEENTHS, sixteenthBit, sixteenthsOf, WHOLE_SPACE } from '../state/feed-hash.ts'
import { OWN_CHANNEL } from '../state/feed-id.ts'
import type { Feed } from '../state/feed-index.ts'
import {
  encodeItem,
  type HashRange,
  SYNC_HEAD_BYTES,
  type SyncItem,
} from '../wire/state-messages.ts'
import { type FeedRecord, RECORD_BYTES } from '../wire/state-parts.ts'
import { noteRecords } from './agreeing.ts'
import { replaceFormerFeed } from './generations.ts'
import { payloadRoom } from './rumor-packets.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'

type Uses = 'held' | 'own' | 'time' | 'gc' | 'push' | 'sync' | 'stats' | 'count'

/** Up to so many feeds are listed at once: fingerprints would take as many bytes. */
const LISTED_AT_ONCE = 6
/** Ranges with at most so many feeds are answered with a list. */
const RECORDS_IN_RANGE = 32
/** A member that lacks more packed feeds fetches them: opening thousands would delay pings. */
const UNPACKED_MAX = 256

type Item<Kind> = Extract<SyncItem, { kind: Kind }>

/** The encoded digest of all compared feeds. */
export function digestOf(parts: StateFacts<'held'>, compared: digest.Compared): Uint8Array {
  const isLong = compared.store.countIn(WHOLE_SPACE, compared.scope) > LISTED_AT_ONCE
  return isLong
    ? fingerprintsItem(compared, WHOLE_SPACE)
    : recordsItem(parts, compared, WHOLE_SPACE)
}

function fingerprintsItem(compared: digest.Compared, range: HashRange): Uint8Array {
  return encodeItem({ kind: 'fingerprints', range, parts: digest.fingerprintsOf(compared, range) })
}

function recordsItem(
  parts: StateFacts<'held'>,
  { scope }: digest.Compared,
  range: HashRange,
): Uint8Array {
  const records = digest.recordsIn(parts.state.store, range, parts.now, recordsMax(parts), scope)
  return encodeItem({ kind: 'records', range, records })
}

/** The list of one range must fit into one message, as a missing feed counts as unknown. */
function recordsMax(parts: StateFacts): number {
  const room = payloadRoom(parts) - SYNC_HEAD_BYTES - 16
  return Math.min(RECORDS_IN_RANGE, Math.floor(room / RECORD_BYTES))
}

export class Differences {
  /** The encoded digests of ranges that differ. */
  readonly items: Uint8Array[] = []
  /** Feeds of which this node lacks something. */
  readonly wants: FeedRecord[] = []
  /** Feeds of which the other member lacks something, and the version that it has. */
  readonly lacking = new Map<Feed, number>()
  /** Sixteenths of the space in which it lacks too many feeds to list them. */
  pullMask = 0
  readonly #parts: LocalParts<Uses>
  readonly #member: string
  readonly #compared: digest.Compared
  /** Ranges of one message do not overlap, so they have at most this many feeds in all. */
  #feedsLeft: number
  /** Sixteenths of the space in which the two differ. */
  #differMask = 0
  /** The message covers all of the space. */
  #isWhole = false

  constructor(parts: LocalParts<Uses>, member: string, compared: digest.Compared) {
    this.#parts = parts
    this.#member = member
    this.#compared = compared
    this.#feedsLeft = compared.store.size
  }

  /** The sixteenths of the space that are known to be equal. */
  get equalMask(): number {
    return this.#isWhole ? ALL_SIXTEENTHS & ~(this.#differMask | this.pullMask) : 0
  }

  add(item: SyncItem): void {
    const { store } = this.#compared
    if ('range' in item) this.#feedsLeft -= store.countIn(item.range)
    if ('range' in item && this.#feedsLeft < 0) return
    if (item.kind === 'total') this.#compareTotal(item)
    if (item.kind === 'fingerprints') this.#compareFingerprints(item)
    if (item.kind === 'records') this.#compareRecords(item)
    if (item.kind === 'ask') this.items.push(recordsItem(this.#parts, this.#compared, item.range))
    for (const record of item.kind === 'want' ? item.records : []) {
      const feed = store.at(record.hash)
      if (feed === undefined || record.generation > feed.generation) continue
      this.lacking.set(feed, digest.baseOf(feed, record))
    }
  }

  /** Answers a different total with a digest. Only the first total of a message counts. */
  #compareTotal({ fingerprint }: Item<'total'>): void {
    if (this.#isWhole) return
    this.#isWhole = true
    const ours = digest.fingerprintOf(this.#compared, WHOLE_SPACE)
    if (digest.sameFingerprint(ours, fingerprint)) return this.#confirm(WHOLE_SPACE)
    this.#differMask = ALL_SIXTEENTHS
    this.items.push(digestOf(this.#parts, this.#compared))
  }

  #compareFingerprints({ range, parts: theirs }: Item<'fingerprints'>): void {
    const ours = digest.fingerprintsOf(this.#compared, range)
    this.#isWhole ||= range.depth === 0
    for (const [at, part] of sixteenthsOf(range).entries()) {
      const isEqual = digest.sameFingerprint(ours[at], theirs[at])
      if (isEqual) this.#confirm(part)
      else this.#narrow(part, ours[at]?.count, theirs[at]?.count)
      if (!isEqual && range.depth === 0) this.#differMask |= 1 << at
    }
  }

  /** Goes on with a range that differs, by the number of feeds that each side has there. */
  #narrow(range: HashRange, ours = 0, theirs = 0): void {
    const most = recordsMax(this.#parts)
    if (ours <= most) this.items.push(recordsItem(this.#parts, this.#compared, range))
    else if (theirs <= most) this.items.push(encodeItem({ kind: 'ask', range }))
    else if (range.depth < 7) this.items.push(fingerprintsItem(this.#compared, range))
  }

  #confirm(range: HashRange): void {
    this.#parts.state.agreement?.confirm(this.#member, range)
  }

  #compareRecords(item: Item<'records'>): void {
    const { store, scope } = this.#compared
    const { range } = item
    const isLarge = store.packed.countIn(range) > UNPACKED_MAX
    if (isLarge) this.pullMask |= range.depth === 0 ? ALL_SIXTEENTHS : 1 << (range.prefix >>> 28)
    const unlisted = new Set(isLarge ? store.openIn(range, scope) : store.feedsIn(range, scope))
    for (const record of item.records) {
      const feed = store.at(record.hash)
      if (feed !== undefined) {
        unlisted.delete(feed)
        this.#compareRecord(feed, record)
      } else if (!record.isDeclined) this.#want(digest.noRecord(record.hash, false))
    }
    for (const feed of unlisted) {
      this.#differMask |= sixteenthBit(feed.hash)
      this.lacking.set(feed, 0)
    }
    this.#isWhole ||= range.depth === 0
    if (!isLarge) noteRecords(this.#parts, this.#member, item)
  }

  #compareRecord(feed: Feed, record: FeedRecord): void {
    const { state, now } = this.#parts
    const { generation, base, gcVersion, isDeclined } = record
    // A newcomer refuses the own keys of members that it never met. That must not stall its agreement.
    const isRefused = isDeclined && generation === 0 && feed.channel === OWN_CHANNEL
    if (isRefused && this.#compared.scope === 'active') return
    const { weLack, theyLack } = digest.compare(feed, record)
    if (weLack || theyLack) this.#differMask |= sixteenthBit(feed.hash)
    if (weLack && feed === state.shared?.feed && generation === feed.generation) {
      // Others have forgotten writes that this node has replaced itself.
      state.store.update(feed, (replica) => replica.catchUp({ upTo: 0, gcVersion, aboveGaps: [] }))
    }
    if (weLack && feed === state.ownFeed(feed.channel)?.feed) {
      return replaceFormerFeed(this.#parts, { channel: feed.channel, generation }, base)
    }
    if (weLack && feed.fullUntilMs <= now) this.#want(digest.recordOf(feed, now))
    if (theyLack && !isDeclined) this.lacking.set(feed, digest.baseOf(feed, record))
  }

  #want(record: FeedRecord): void {
    const { state, now } = this.#parts
    this.#differMask |= sixteenthBit(record.hash)
    if (!state.store.isUnwanted(record.hash, now)) this.wants.push(record)
  }
}
