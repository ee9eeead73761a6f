// Fetches state that does not fit into packets, over TCP streams: one question, one part of at most
// 256 KiB, and again while there is more. Small feeds come first, so they never wait for a large one. A feed
// that needs several parts is applied once it is complete.

import { isBy, signedFor } from '../authors.ts'
import { EMPTY } from '../base/bytes.ts'
import { openPull } from '../dialling.ts'
import type { Purpose } from '../exchanges.ts'
import { drop } from '../parts.ts'
import {
  baseOf,
  compare,
  noRecord,
  recordOf,
  recordsIn,
  sixteenthBit,
  WHOLE_SPACE,
} from '../state/digest.ts'
import { OWN_CHANNEL } from '../state/feed-id.ts'
import { deltaOf } from '../state/own-feed.ts'
import { comparePlaces, placeOf } from '../state/place.ts'
import { PIECES_MAX, type Pull } from '../state/pulls.ts'
import type { Feed } from '../state/store.ts'
import type { Member } from '../swim/member.ts'
import { withoutAuthor } from '../wire/authors.ts'
import { encodeMessage, type StreamMessage } from '../wire/messages.ts'
import { CHUNK_BYTES_MAX, CHUNK_ENTRIES_MAX, STREAMS_HELD_MAX } from '../wire/state-limits.ts'
import {
  decodeStateMessage,
  encodeChunk,
  encodePull,
  type Resume,
  type StateChunk,
  type StatePull,
} from '../wire/state-messages.ts'
import { type Delta, encodeDelta, type FeedRecord } from '../wire/state-parts.ts'
import { acknowledgementOf, isForUs, noteAcknowledgement } from './acknowledgements.ts'
import { NO_RANGE } from './deltas.ts'
import { withEmptyDay } from './empty-feeds.ts'
import { isSharing } from './partners.ts'
import { applyFetched } from './slicing.ts'
import type { StateParts } from './state-parts.ts'
import { isUnknownOwner } from './unknown-members.ts'

// ---- asking ---------------------------------------------------------------------------------

/** Fetches what this node lacks in some sixteenths of the space, unless too many fetches run. */
export function startPull(parts: StateParts, member: Member, pull: Omit<Pull, 'piecesLeft'>): void {
  askForPiece(parts, member, { ...pull, piecesLeft: PIECES_MAX })
}

function askForPiece(parts: StateParts, member: Member, pull: Pull): void {
  const { pulls, overload } = parts.state
  // The parts that have arrived are kept, and a later fetch continues there.
  if (!isSharing(parts) || overload.isOn(parts.now) || !pulls.begin(member.name, pull)) return
  const { staged, refused = [] } = pull
  const held = staged === undefined ? heldIn(parts, pull) : [...ownKeys(parts), ...staged.records]
  const records = [...held, ...refused].slice(0, STREAMS_HELD_MAX)
  const resume = pulls.resume(member.name, parts.now)
  const payload = encodePull({ name: parts.config.name, mask: pull.mask, records, resume })
  parts.counters.add('state_pulls_total')
  openPull(parts, member, encodeMessage({ kind: 'userStream', payload }))
}

function heldIn({ state, now }: StateParts, { mask, unknownOwners }: Pull): readonly FeedRecord[] {
  const refusedMax = unknownOwners === true ? 0 : STREAMS_HELD_MAX
  const records = recordsIn(state.store, WHOLE_SPACE, now, refusedMax)
  return records.filter(({ place }) => (mask & sixteenthBit(place)) !== 0)
}

/** A whole exchange asks for all shared keys, but only for the own keys that are missing. */
function ownKeys({ state, now }: StateParts): readonly FeedRecord[] {
  const feeds = state.store.feeds.filter(({ channel }) => channel === OWN_CHANNEL)
  return feeds.map((feed) => recordOf(feed, now))
}

/** Applies a part, then asks for the next one. */
export function receivePart(
  parts: StateParts,
  { name }: Extract<Purpose, { kind: 'pull' }>,
  message: StreamMessage,
): void {
  const { pulls } = parts.state
  const payload = message.kind === 'userStream' ? message.payload : EMPTY
  const chunk = isBy(parts.members, name, payload)
    ? decodeStateMessage(withoutAuthor(payload))
    : 'stranger'
  if (typeof chunk === 'string' || chunk.kind !== 'chunk') {
    pulls.end(name)
    pulls.discard(name)
    return drop(parts, typeof chunk === 'string' ? chunk : 'type')
  }
  if (isForUs(parts, chunk.acknowledged)) noteAcknowledgement(parts, name, chunk.acknowledged)
  const pull = pulls.of(name)
  const spreads = pull?.spreads === true
  const deltas = completeDeltas(parts, name, chunk).map((delta) => {
    if (pull?.staged === undefined || delta.channel === OWN_CHANNEL) return delta
    pull.staged.note(delta)
    return { ...delta, ...NO_RANGE }
  })
  const unknownOwners = pull?.unknownOwners === true
  applyFetched(parts, {
    deltas,
    spreads,
    unknownOwners,
    roomFor: pull?.staged === undefined ? 'delta' : 'exchange',
    finished: () => goOn(parts, name, chunk),
  })
}

/** Asks for the next part, if there is one. */
function goOn(parts: StateParts, name: string, { more, segments }: StateChunk): void {
  const pull = parts.state.pulls.end(name)
  const member = parts.members.find(name)
  if (pull === undefined) return
  if (!more) return pull.finished?.()
  if (segments.length === 0) return
  const piecesLeft = pull.piecesLeft - 1
  const refused = [...(pull.refused ?? []), ...refusedIn(parts, pull, segments)]
  if (member?.isGone === false && piecesLeft > 0)
    askForPiece(parts, member, { ...pull, piecesLeft, refused })
}

/** Records that decline the own keys of unknown members. Without them, each part would be the same. */
function refusedIn(parts: StateParts, pull: Pull, deltas: readonly Delta[]): readonly FeedRecord[] {
  if (pull.unknownOwners === true) return []
  return deltas
    .filter(({ name, channel }) => channel === OWN_CHANNEL && isUnknownOwner(parts, name))
    .map(({ name }) => noRecord(placeOf(name), true))
}

/** The deltas that are complete with this part. The others wait for the next one. */
function completeDeltas(parts: StateParts, name: string, chunk: StateChunk): readonly Delta[] {
  const { pulls } = parts.state
  if (!chunk.goesOn) pulls.discard(name)
  return chunk.segments.flatMap((part, index) => {
    const goesOn = chunk.goesOn && index === 0
    const isPart = chunk.isCut && index === chunk.segments.length - 1
    if (isPart) pulls.stage(name, part, { goesOn, nowMs: parts.now })
    const delta = isPart ? undefined : goesOn ? pulls.complete(name, part) : part
    return delta === undefined ? [] : [delta]
  })
}

// ---- answering ------------------------------------------------------------------------------

export interface PullAnswer {
  /** The member that asked. */
  readonly to: string
  /** A message for its TCP stream. */
  readonly answer: Uint8Array
}

/** The answer to another member's question; undefined if it gets none. */
export function answerPull(parts: StateParts, payload: Uint8Array): PullAnswer | undefined {
  const pull = decodeStateMessage(payload)
  if (typeof pull === 'string' || pull.kind !== 'pull') {
    drop(parts, typeof pull === 'string' ? pull : 'type')
    return undefined
  }
  const member = parts.members.find(pull.name)
  if (member === undefined || member.isGone || !member.hearsay || !isSharing(parts)) {
    drop(parts, 'stranger')
    return undefined
  }
  if (!parts.state.answeredPulls.hasRoomFor(member.name)) {
    drop(parts, 'state_pulls_busy')
    return undefined
  }
  if (parts.state.catchUp.nextAt(parts.now) > parts.now) {
    drop(parts, 'state_pulls')
    return undefined
  }
  const piece = pieceFor(parts, pull)
  const acknowledged = acknowledgementOf(parts, member.name)
  const deltas = piece.segments.map((delta) => encodeDelta(withEmptyDay(parts, delta, member)))
  const chunk = encodeChunk({ ...piece, acknowledged }, deltas)
  parts.state.catchUp.charge(parts.now, chunk.length)
  parts.counters.add('state_chunks_sent_total')
  parts.counters.add('state_chunk_bytes_sent_total', chunk.length)
  const named = signedFor(member, chunk, parts.members.self)
  return { to: member.name, answer: encodeMessage({ kind: 'userStream', payload: named }) }
}

interface Building {
  readonly parts: StateParts
  readonly segments: Delta[]
  bytesLeft: number
  entriesLeft: number
  more: boolean
  isCut: boolean
  /** The number of feeds that did not fit. */
  misses: number
}

/** After so many feeds that do not fit, the rest waits for the next part. */
const MISSES_MAX = 8

/** Builds the next part for a member. */
function pieceFor(parts: StateParts, pull: StatePull): Omit<StateChunk, 'kind' | 'acknowledged'> {
  const building: Building = {
    parts,
    segments: [],
    bytesLeft: CHUNK_BYTES_MAX,
    entriesLeft: CHUNK_ENTRIES_MAX,
    more: false,
    isCut: false,
    misses: 0,
  }
  const { resume } = pull
  const resumed = resume && resumable(parts, resume)
  if (resume !== undefined && resumed !== undefined) addPart(building, resumed, resume)
  for (const { feed, base } of lackingOf(parts, pull)) {
    if (feed !== resumed) addFeed(building, feed, base)
    if (building.isCut || building.misses >= MISSES_MAX) break
  }
  const { segments, more, isCut } = building
  return { segments, more: more || isCut, isCut, goesOn: resumed !== undefined }
}

/** A feed can continue only if no tombstone was forgotten meanwhile: deleted keys would return. */
function resumable({ state }: StateParts, resume: Resume): Feed | undefined {
  const feed = state.store.at(resume.place)
  if (feed?.generation !== resume.generation) return undefined
  return feed.replica.gcFloor === resume.gcFloor ? feed : undefined
}

/** Feeds of which the other member lacks something, the smallest first. */
function lackingOf(
  { state }: StateParts,
  { mask, records }: StatePull,
): readonly { readonly feed: Feed; readonly base: number }[] {
  const sorted = [...records].sort((one, other) => comparePlaces(one.place, other.place))
  const lacking: { readonly feed: Feed; readonly base: number }[] = []
  let at = 0
  for (const feed of state.store.feeds) {
    if ((mask & sixteenthBit(feed.place)) === 0) continue
    while (isBefore(sorted[at], feed)) at++
    const record = sorted[at]
    const isNamed = record !== undefined && comparePlaces(record.place, feed.place) === 0
    if (!isNamed) lacking.push({ feed, base: 0 })
    else if (!record.isFull && compare(feed, record).theyLack) {
      lacking.push({ feed, base: baseOf(feed, record) })
    }
  }
  return lacking.sort((one, other) => one.feed.replica.bytes - other.feed.replica.bytes)
}

function isBefore(record: FeedRecord | undefined, { place }: Feed): boolean {
  return record !== undefined && comparePlaces(record.place, place) < 0
}

/** Adds the missing part of a feed, or its beginning, or notes that there is more. */
function addFeed(building: Building, feed: Feed, base: number): void {
  const { parts, bytesLeft, entriesLeft } = building
  const options = { nowMs: parts.now, bytesMax: bytesLeft, entriesMax: entriesLeft }
  const piece = entriesLeft > 0 ? feed.replica.deltaAbove(base, options) : undefined
  if (piece !== undefined) return add(building, deltaOf(feed, piece))
  building.more = true
  building.misses++
  // Only a feed that has nearly the whole part for itself is cut.
  if (bytesLeft < CHUNK_BYTES_MAX / 2 || entriesLeft < CHUNK_ENTRIES_MAX / 2) return
  const above = base >= feed.replica.gcFloor ? base : 0
  addPart(building, feed, { above, after: above })
}

function addPart(
  building: Building,
  feed: Feed,
  where: { readonly above: number; readonly after: number },
): void {
  const { parts, bytesLeft, entriesLeft } = building
  const { piece, isLast } = feed.replica.pieceAbove(where, {
    nowMs: parts.now,
    bytesMax: bytesLeft,
    entriesMax: entriesLeft,
  })
  add(building, deltaOf(feed, piece))
  building.isCut = !isLast
}

function add(building: Building, delta: Delta): void {
  building.segments.push(delta)
  building.entriesLeft -= delta.entries.length
  for (const { key, value } of delta.entries) {
    building.bytesLeft -= key.length + value.length + ENTRY_BYTES
  }
  building.bytesLeft -= ENTRY_BYTES
}

/** About the size of an entry or a delta without its keys and values. */
const ENTRY_BYTES = 20
