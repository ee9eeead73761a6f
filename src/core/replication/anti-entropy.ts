// Anti-entropy: once a second, each member compares its state with one other, in a shuffled order. Equal
// stores exchange one packet each way. Where they differ, the two narrow the difference down to single feeds
// and send each other the missing deltas, in packets or over a TCP stream. Neither keeps anything between
// two messages of a comparison.

import { drop } from '../parts.ts'
import {
  ALL_SIXTEENTHS,
  baseOf,
  compare,
  feedsIn,
  fingerprintOf,
  fingerprintsOf,
  noRecord,
  partOf,
  recordOf,
  recordsIn,
  sameFingerprint,
  sixteenthBit,
  WHOLE_SPACE,
} from '../state/digest.ts'
import { deltaOf } from '../state/own-feed.ts'
import type { Feed } from '../state/store.ts'
import type { Member } from '../swim/member.ts'
import {
  deltaItem,
  encodeItem,
  encodeSync,
  type Fingerprint,
  type PlaceRange,
  type StateSync,
  SYNC_HEAD_BYTES,
  type SyncItem,
} from '../wire/state-messages.ts'
import { encodeDelta, type FeedRecord, RECORD_BYTES } from '../wire/state-parts.ts'
import { acknowledgementOf, isForUs, noteAcknowledgement } from './acknowledgements.ts'
import { noteEqualRange, noteRecords } from './agreeing.ts'
import { applyDelta } from './deltas.ts'
import { comparedFeeds, type Scope, saltFor } from './dormant-feeds.ts'
import { withEmptyDay } from './empty-feeds.ts'
import { replaceFormerFeed } from './generations.ts'
import { noteGeneration } from './leases.ts'
import { startPull } from './pulls.ts'
import { deltaRoom, payloadRoom, sendState } from './rumor-packets.ts'
import type { StateParts } from './state-parts.ts'
import { hurry, isLikelyEqual } from './sync-schedule.ts'
import { exchangeWhole } from './whole-exchange.ts'

/** Up to so many feeds are listed at once: a checksum would take as many bytes. */
const NAMED_AT_ONCE = 6
/** Ranges with at most so many feeds are answered with a list. */
const RECORDS_IN_RANGE = 32
const PACKETS_MAX = 8
/** After so many messages, the next comparison continues. */
const HOPS_MAX = 6

// ---- beginning -------------------------------------------------------------------------------

/** Begins a comparison. Returns its salt, which the answer repeats. */
export function compareWith(parts: StateParts, member: Member, scope: Scope = 'active'): number {
  parts.counters.add('state_syncs_total')
  const salt = saltFor(parts, scope)
  const feeds = comparedFeeds(parts, member, salt)
  const item: SyncItem =
    scope === 'active' && isLikelyEqual(parts, member)
      ? { kind: 'total', fingerprint: fingerprintOf(feeds, salt) }
      : digestOf(parts, feeds, salt)
  const { agreement } = parts.state
  parts.state.opening = agreement && { salt, name: member.name, agreement }
  answer(parts, member, { ...NO_MASKS, hops: 0, salt, items: [encodeItem(item)] })
  return salt
}

/**
 * Asks a member for an acknowledgement and its generation, with an empty comparison. Returns its salt,
 * which the answer repeats.
 */
export function askForAcknowledgement(parts: StateParts, member: Member): number {
  const salt = parts.random.bits()
  answer(parts, member, { ...NO_MASKS, hops: 0, salt, items: [] })
  return salt
}

const NO_MASKS = { equalMask: 0, pullMask: 0 }

function digestOf(
  parts: StateParts,
  feeds: readonly Feed[],
  salt: number,
): Exclude<SyncItem, { kind: 'segment' }> {
  const { store } = parts.state
  const range = WHOLE_SPACE
  if (feeds.length > NAMED_AT_ONCE) {
    return { kind: 'fingerprints', range, parts: fingerprintsOf({ feeds }, range, salt) }
  }
  return {
    kind: 'records',
    range,
    records: recordsIn(store, range, parts.now, recordsMax(parts), feeds),
  }
}

// ---- answering ------------------------------------------------------------------------------

/** The contents of an answer so far. */
interface Gathering {
  readonly parts: StateParts
  readonly member: Member
  readonly salt: number
  /** The feeds that this comparison covers. */
  readonly feeds: readonly Feed[]
  readonly items: Uint8Array[]
  readonly wants: FeedRecord[]
  /** Feeds that the other member lacks, and the version it has. */
  readonly lacking: Map<Feed, number>
  /** Ranges of one message do not overlap, so they have at most this many feeds in all. */
  feedsLeft: number
  pullMask: number
  /** Sixteenths of the space in which the two differ. */
  differMask: number
  /** The message covers all of the space. */
  isWhole: boolean
}

/** Handles a message of a comparison, and answers it. */
export function receiveSync(parts: StateParts, sync: StateSync, member: Member): void {
  const { salt, acknowledged, pullMask, hops } = sync
  if (!isForUs(parts, acknowledged)) return drop(parts, 'state_astray')
  noteAcknowledgement(parts, member.name, acknowledged)
  if (hops === 1) noteGeneration(parts, member.name, sync)
  noteEqual(parts, sync, member)
  let hasNews = false
  for (const item of sync.items) {
    if (item.kind === 'segment') hasNews = applyDelta(parts, item.segment) || hasNews
  }
  if (parts.state.isBehind) exchangeWhole(parts, member)
  if (sync.items.length === 0 && pullMask === 0) {
    // An empty comparison asks for an acknowledgement alone.
    if (hops === 0) answer(parts, member, { hops: 1, salt, items: [], equalMask: 0, pullMask: 0 })
    return
  }
  if (!parts.state.answers.spend(parts.now)) return drop(parts, 'state_answers')
  const gathering: Gathering = {
    parts,
    member,
    salt,
    feeds: comparedFeeds(parts, member, salt),
    items: [],
    wants: [],
    lacking: new Map(),
    feedsLeft: parts.state.store.size,
    pullMask: 0,
    differMask: 0,
    isWhole: false,
  }
  for (const item of sync.items) consider(gathering, item)
  if (pullMask !== 0) startPull(parts, member, { mask: pullMask, spreads: false })
  const { wants, lacking } = gathering
  parts.counters.add('state_streams_differing_total', wants.length + lacking.size)
  if (hops >= HOPS_MAX) return
  addWants(gathering, member)
  addDeltas(gathering)
  const { items } = gathering
  if (hasNews || items.length > 0 || gathering.pullMask !== 0) hurry(parts)
  // The first message always gets an answer. So does news: its writer waits for the acknowledgement
  // before it forgets tombstones.
  const isSilent = items.length === 0 && gathering.pullMask === 0
  if (isSilent && hops > 0 && !hasNews) return
  const equalMask = gathering.isWhole ? ALL_SIXTEENTHS & ~gathering.differMask : 0
  const { pullMask: lacked } = gathering
  answer(parts, member, { hops: hops + 1, salt, items, equalMask, pullMask: lacked })
}

/** Notes for the agreement where the other member holds the same. */
function noteEqual(
  parts: StateParts,
  { hops, salt, equalMask }: StateSync,
  { name }: Member,
): void {
  const { opening, agreement } = parts.state
  const isAnswer = hops === 1 && opening?.salt === salt && opening.name === name
  if (!isAnswer || agreement === undefined || opening.agreement !== agreement) return
  for (let index = 0; index < 16; index++) {
    if ((equalMask & (1 << index)) !== 0) noteEqualRange(parts, name, partOf(WHOLE_SPACE, index))
  }
}

function consider(gathering: Gathering, item: SyncItem): void {
  if ('range' in item) {
    gathering.feedsLeft -= feedsIn(gathering.parts.state.store, item.range).length
    if (gathering.feedsLeft < 0) return
  }
  switch (item.kind) {
    case 'total':
      return considerTotal(gathering, item.fingerprint)
    case 'fingerprints':
      return considerFingerprints(gathering, item)
    case 'records':
      return considerRecords(gathering, item)
    case 'ask':
      return addRecords(gathering, item.range)
    case 'want':
      for (const record of item.records) considerWant(gathering, record)
      return
    case 'segment':
      return
  }
}

/** Answers a different total with a digest. Only the first total of a message counts. */
function considerTotal(gathering: Gathering, theirs: Fingerprint): void {
  const { parts, member, feeds, salt, isWhole } = gathering
  if (isWhole) return
  gathering.isWhole = true
  const isEqual = sameFingerprint(fingerprintOf(feeds, salt), theirs)
  if (isEqual) return noteEqualRange(parts, member.name, WHOLE_SPACE)
  gathering.differMask = ALL_SIXTEENTHS
  gathering.items.push(encodeItem(digestOf(parts, feeds, salt)))
}

/** Narrows down ranges that differ: to a list where there are few feeds, otherwise to sixteenths. */
function considerFingerprints(
  gathering: Gathering,
  { range, parts: theirs }: Extract<SyncItem, { kind: 'fingerprints' }>,
): void {
  const ours = fingerprintsOf(gathering, range, gathering.salt)
  if (range.depth === 0) gathering.isWhole = true
  for (let index = 0; index < 16; index++) {
    const [our, their] = [ours[index], theirs[index]]
    const part = partOf(range, index)
    if (sameFingerprint(our, their)) {
      noteEqualRange(gathering.parts, gathering.member.name, part)
      continue
    }
    if (range.depth === 0) gathering.differMask |= 1 << index
    if ((our?.count ?? 0) <= recordsMax(gathering.parts)) addRecords(gathering, part)
    else if ((their?.count ?? 0) <= recordsMax(gathering.parts)) {
      gathering.items.push(encodeItem({ kind: 'ask', range: part }))
    } else if (part.depth < 7) {
      const fingerprints = fingerprintsOf(gathering, part, gathering.salt)
      gathering.items.push(encodeItem({ kind: 'fingerprints', range: part, parts: fingerprints }))
    }
  }
}

/** The list of one range must fit into one message, as a missing feed counts as unknown. */
function recordsMax(parts: StateParts): number {
  const room = payloadRoom(parts) - SYNC_HEAD_BYTES - 16
  return Math.min(RECORDS_IN_RANGE, Math.floor(room / RECORD_BYTES))
}

function addRecords(gathering: Gathering, range: PlaceRange): void {
  const { state, now } = gathering.parts
  const records = recordsIn(state.store, range, now, recordsMax(gathering.parts), gathering.feeds)
  gathering.items.push(encodeItem({ kind: 'records', range, records }))
}

function considerRecords(
  gathering: Gathering,
  { range, records }: Extract<SyncItem, { kind: 'records' }>,
): void {
  const { store } = gathering.parts.state
  const named = new Set<Feed>()
  for (const record of records) {
    const feed = store.at(record.place)
    if (feed === undefined) {
      if (record.isFull) continue
      gathering.differMask |= sixteenthBit(record.place)
      want(gathering, noRecord(record.place, false))
      continue
    }
    named.add(feed)
    considerRecord(gathering, feed, record)
  }
  for (const feed of feedsIn(gathering, range)) {
    if (named.has(feed)) continue
    gathering.differMask |= sixteenthBit(feed.place)
    gathering.lacking.set(feed, 0)
  }
  if (range.depth === 0) gathering.isWhole = true
  noteRecords(gathering.parts, gathering.member.name, { range, records })
}

function considerRecord(gathering: Gathering, feed: Feed, record: FeedRecord): void {
  const { parts, lacking } = gathering
  const { weLack, theyLack } = compare(feed, record)
  if (weLack || theyLack) gathering.differMask |= sixteenthBit(feed.place)
  const { owned, shared, store } = parts.state
  if (weLack && feed === shared?.feed && record.generation === feed.generation) {
    // Others have forgotten writes that this node has replaced itself.
    const { gcFloor } = record
    store.update(feed, (replica) => replica.catchUp({ upTo: 0, gcFloor, islands: [] }))
  }
  if (weLack && (feed === owned?.feed || feed === shared?.feed)) {
    return replaceFormerFeed(parts, { ...record, channel: feed.channel })
  }
  if (weLack && feed.fullUntilMs <= parts.now) want(gathering, recordOf(feed, parts.now))
  if (theyLack && !record.isFull) lacking.set(feed, baseOf(feed, record))
}

function considerWant({ parts, lacking }: Gathering, record: FeedRecord): void {
  const feed = parts.state.store.at(record.place)
  if (feed === undefined || record.generation > feed.generation) return
  lacking.set(feed, baseOf(feed, record))
}

function want({ parts, wants }: Gathering, record: FeedRecord): void {
  if (!parts.state.store.isUnwanted(record.place, parts.now)) wants.push(record)
}

// ---- the answer -----------------------------------------------------------------------------

/** Asks for missing feeds, over a TCP stream if there are many. */
function addWants({ parts, wants, items }: Gathering, member: Member): void {
  if (wants.length === 0) return
  const fit = Math.floor((payloadRoom(parts) - SYNC_HEAD_BYTES - 4) / RECORD_BYTES)
  if (wants.length <= fit) {
    items.push(encodeItem({ kind: 'want', records: wants }))
    return
  }
  let mask = 0
  for (const { place } of wants) mask |= sixteenthBit(place)
  startPull(parts, member, { mask, spreads: false })
}

/** Adds the deltas that fit, small ones first. The other member fetches the rest. */
function addDeltas(gathering: Gathering): void {
  const { parts, member, lacking, items } = gathering
  const room = deltaRoom(parts)
  let left = PACKETS_MAX * room
  const bySize = [...lacking].sort(([one], [other]) => one.replica.bytes - other.replica.bytes)
  for (const [feed, base] of bySize) {
    const options = { nowMs: parts.now, bytesMax: Math.min(room, left), entriesMax: ENTRIES_MAX }
    const piece = feed.replica.deltaAbove(base, options)
    const bytes = piece && deltaItem(encodeDelta(withEmptyDay(parts, deltaOf(feed, piece), member)))
    if (bytes === undefined || bytes.length > payloadRoom(parts) - SYNC_HEAD_BYTES) {
      gathering.pullMask |= sixteenthBit(feed.place)
      continue
    }
    left -= bytes.length
    items.push(bytes)
  }
}

/** Most entries of one delta in a packet. */
const ENTRIES_MAX = 1000

interface Answer {
  readonly hops: number
  readonly salt: number
  readonly items: readonly Uint8Array[]
  readonly equalMask: number
  readonly pullMask: number
}

/** Sends the items in as few packets as possible, within the budget. */
function answer(parts: StateParts, member: Member, { items, ...head }: Answer): void {
  const acknowledged = acknowledgementOf(parts, member.name)
  const room = payloadRoom(parts) - SYNC_HEAD_BYTES
  let packets = 0
  let at = 0
  do {
    const some: Uint8Array[] = []
    let left = room
    for (; at < items.length; at++) {
      const item = items[at]
      if (item === undefined || item.length > left) break
      left -= item.length
      some.push(item)
    }
    if (some.length === 0 && at < items.length) at++
    const masks = packets === 0 ? {} : NO_MASKS
    const payload = encodeSync({ ...head, ...masks, acknowledged }, some)
    if (!parts.state.egress.spend(parts.now, payload.length)) return
    parts.counters.add('state_sync_bytes_sent_total', payload.length)
    sendState(parts, member, payload)
    packets++
  } while (at < items.length && packets < PACKETS_MAX)
}
