// Answers the pulls of other members (pulls.ts) with one part of at most 256 KiB. Small feeds come first,
// so they never wait for a large one. This node keeps nothing between two parts.

import { signedFor } from '../authors.ts'
import { utf8Length } from '../base/text.ts'
import { drop } from '../parts.ts'
import { baseOf, compare, sixteenthBit } from '../state/digest.ts'
import { deltaOf } from '../state/own-feed.ts'
import { comparePlaces } from '../state/place.ts'
import type { Feed } from '../state/store.ts'
import { encodeMessage } from '../wire/messages.ts'
import { CHUNK_BYTES_MAX, CHUNK_ENTRIES_MAX } from '../wire/state-limits.ts'
import {
  decodeStateMessage,
  encodeChunk,
  type Resume,
  type StateChunk,
  type StatePull,
} from '../wire/state-messages.ts'
import {
  DELTA_OVERHEAD_BYTES,
  type Delta,
  ENTRY_OVERHEAD_BYTES,
  encodeDelta,
  type FeedRecord,
} from '../wire/state-parts.ts'
import { acknowledgementOf } from './acknowledgements.ts'
import { withEmptyDay } from './empty-feeds.ts'
import { isSharing } from './partners.ts'
import type { StateParts } from './state-parts.ts'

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

type Source = Pick<StateParts, 'state' | 'now'>

interface Building {
  readonly parts: Source
  /** The first delta continues one of the previous part. */
  readonly goesOn: boolean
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
export function pieceFor(
  parts: Source,
  pull: StatePull,
): Omit<StateChunk, 'kind' | 'acknowledged'> {
  const { resume } = pull
  const resumed = resume && resumable(parts, resume)
  const building: Building = {
    parts,
    goesOn: resumed !== undefined,
    segments: [],
    bytesLeft: CHUNK_BYTES_MAX,
    entriesLeft: CHUNK_ENTRIES_MAX,
    more: false,
    isCut: false,
    misses: 0,
  }
  if (resume !== undefined && resumed !== undefined) addPart(building, resumed, resume)
  for (const { feed, base } of lackingOf(parts, pull)) {
    // Only the last delta may be cut: the receiver takes all others as complete.
    if (building.isCut || building.misses >= MISSES_MAX) break
    if (feed !== resumed) addFeed(building, feed, base)
  }
  const { segments, more, isCut, goesOn } = building
  return { segments, more: more || isCut, isCut, goesOn }
}

/** A feed can continue only if no tombstone was forgotten meanwhile: deleted keys would return. */
function resumable({ state }: Source, resume: Resume): Feed | undefined {
  const feed = state.store.at(resume.place)
  if (feed?.generation !== resume.generation) return undefined
  return feed.replica.gcFloor === resume.gcFloor ? feed : undefined
}

/** Feeds of which the other member lacks something, the smallest first. */
function lackingOf(
  { state }: Source,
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
  const piece =
    entriesLeft > 0 && bytesLeft > 0 ? feed.replica.deltaAbove(base, options) : undefined
  if (piece !== undefined) return add(building, deltaOf(feed, piece))
  building.more = true
  building.misses++
  if (building.goesOn) return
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
    building.bytesLeft -= utf8Length(key) + value.length + ENTRY_OVERHEAD_BYTES
  }
  building.bytesLeft -= utf8Length(delta.name) + DELTA_OVERHEAD_BYTES
}
