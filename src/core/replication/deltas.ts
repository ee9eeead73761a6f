// Checks the deltas of other members and applies them to the store. Sends nothing.
//
// A delta is refused, taken, or taken without its range. The last happens if the sender has forgotten
// versions of shared keys that this node never saw. One of them may have deleted a slot in another
// feed, which is still here. With a higher base, this node would seem to have seen that deletion. So
// the base stays, and a full sync follows (full-sync.ts).

import { equalBytes } from '../base/bytes.ts'
import { drop, log } from '../kernel/port/parts.ts'
import type { ReceivedEntry } from '../state/entry.ts'
import { feedKeyOf, OWN_CHANNEL, SHARED_CHANNEL } from '../state/feed-id.ts'
import { deletionsIn } from '../state/lattices/index.ts'
import type { RoomFor, Shortage } from '../state/room.ts'
import type { Delta } from '../wire/state-parts.ts'
import { isExpiredFeed, noteEmptyDay } from './empty-feeds.ts'
import { replaceFormerFeed } from './generations.ts'
import { countDelay } from './lag.ts'
import { reactToDelta } from './reactions.ts'
import type { Group } from './replication-state.ts'
import { type Checked, checkSlots, isFutureGeneration, noteEarly } from './slot-checks.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'
import { makeRoom } from './tombstone-gc.ts'
import { isKnown } from './unknown-members.ts'

type Uses = Exclude<Group, 'waits' | 'ring'>

/** The conditions under which a delta is accepted. */
export interface Acceptance {
  /** Accepts own keys of unknown members as well. */
  readonly unknownOwners: boolean
  readonly roomFor: RoomFor
}

const IN_PACKET: Acceptance = { unknownOwners: false, roomFor: 'delta' }

/** Checks and applies a delta; true if it contained news. */
export function applyDelta(parts: LocalParts<Uses>, delta: Delta, acceptance = IN_PACKET): boolean {
  const checked = checkDelta(parts, delta, acceptance)
  return checked !== undefined && applyChecked(parts, delta, acceptance.roomFor, checked)
}

/** Applies a delta that was checked. A slice of one comes without `checked`. */
export function applyChecked(
  parts: LocalParts<Uses>,
  delta: Delta,
  roomFor: RoomFor,
  checked?: Checked,
): boolean {
  const { state } = parts
  if (isOurs(parts, delta)) {
    replaceFormerFeed(parts, delta, delta.upTo)
    return false
  }
  if (isExpiredFeed(parts, delta)) return false
  const safe = withDeletions(parts, withTrustedRange(parts, delta))
  // Tombstones stay longer while this node receives or sends a transfer: their values may be on the way.
  const isReceiving = state.chunks.length > 0 || state.isBehind
  const limit = isReceiving || state.answeredPulls.isTransferring(parts.now) ? roomFor : 'write'
  if (state.slots.unsettled.size > 0 && state.store.lacksRoomFor(safe, limit)) makeRoom(parts)
  const admission = state.store.admit(safe, parts.now, roomFor)
  if (admission.kind === 'outdated') drop(parts, 'state_outdated')
  if (admission.kind === 'full') logShortage(parts, delta.name, admission.what)
  if (admission.kind !== 'taken') return false
  noteEmptyDay(parts, delta)
  if (!admission.isNews) return false
  if (checked?.latest !== undefined) {
    state.clock.observe(checked.latest)
    state.receivedStampMs = Math.max(state.receivedStampMs, checked.latest.ms)
    countDelay(parts, delta, checked.latest)
  }
  // This feed is of an earlier run of this node. A new one tells the others that it has ended.
  if (delta.name === parts.config.name) replaceFormerFeed(parts, delta, delta.upTo)
  if (checked !== undefined) parts.counters.add('state_segments_taken_total')
  if (delta.whole) parts.counters.add('state_whole_streams_taken_total')
  reactToDelta(parts, admission.change, delta)
  return true
}

/**
 * Adds to the newer version of each slot the deletions in the other one, whichever arrived first. Its writer
 * may have forgotten them, while this node holds or will receive what they delete.
 */
function withDeletions({ state }: StateFacts<'held'>, delta: Delta): Delta {
  const held = delta.channel === SHARED_CHANNEL ? state.store.find(feedKeyOf(delta)) : undefined
  if (held === undefined) return delta
  const entries = delta.entries.map((entry): ReceivedEntry => {
    const before = entry.version > held.replica.base ? held.replica.find(entry.key) : undefined
    const row = before?.kind === 'set' ? state.slots.find(entry.key) : undefined
    if (before === undefined || row === undefined || entry.kind !== 'set') return entry
    const [older, newer] = before.version < entry.version ? [before, entry] : [entry, before]
    const deletions = deletionsIn(row.lattice, older.value)
    if (deletions === undefined) return entry
    const value = row.rules.merge(newer.value, deletions)
    if (!row.rules.isSlot(value)) return entry
    return { ...entry, version: newer.version, value, isMerged: !equalBytes(value, before.value) }
  })
  return { ...delta, entries }
}

/**
 * Limits what a delta claims to be complete. If its sender has forgotten deletions that this node lacks,
 * only the entries count, and a full sync follows.
 */
function withTrustedRange({ state }: StateFacts<'held' | 'pull'>, delta: Delta): Delta {
  if (delta.channel !== SHARED_CHANNEL || !delta.whole) return delta
  const base = state.store.seen(delta.name, delta.generation)
  if (delta.gcVersion <= base) return { ...delta, whole: false }
  state.isBehind = true
  return { ...delta, ...NO_RANGE }
}

/** A delta with this claims no complete versions. */
export const NO_RANGE = { whole: false, gcVersion: 0, above: 0, upTo: 0, aboveGaps: [] }

/** Checks the feed of a delta and its entries. Undefined if it is refused. */
export function checkDelta(
  parts: LocalParts<Uses>,
  delta: Delta,
  rules: Acceptance,
): Checked | undefined {
  if (!checkFeed(parts, delta, rules)) return undefined
  return delta.channel === SHARED_CHANNEL ? checkSlots(parts, delta) : { latest: undefined }
}

/** Whether a feed is accepted now, whatever it contains. Counts it if not. */
export function checkFeed(
  parts: LocalParts<'held' | 'skew'>,
  delta: Delta,
  rules: Acceptance,
): boolean {
  const { name, channel, generation } = delta
  const isUnknown = () => parts.state.store.find(name) === undefined && !isKnown(parts, name)
  if (isFutureGeneration(parts, generation)) {
    if (name !== parts.config.name) noteEarly(parts, delta, generation)
    drop(parts, 'state_generation')
  } else if (channel === OWN_CHANNEL && !rules.unknownOwners && isUnknown()) {
    parts.state.store.refuse(name, parts.now)
    drop(parts, 'state_owner')
  } else if (channel > SHARED_CHANNEL) drop(parts, 'state_channel')
  else return true
  return false
}

/** Whether only this run may write the feed. */
function isOurs(
  { config, state }: StateFacts<'own'>,
  { name, channel, generation }: Delta,
): boolean {
  if (name !== config.name) return false
  return channel === OWN_CHANNEL || generation === state.shared?.feed.generation
}

function logShortage(parts: LocalParts, name: string, what: Shortage): void {
  drop(parts, 'state_full')
  const text =
    'no room for new state of a member: reads of shared values may fail; delete keys to make room'
  log(parts, 'warn', 'state-full', text, { member: name, limit: what })
}
