// Writes entries into the two feeds of this node: own keys, and shared keys. Each entry gets the next
// version, and goes to other members in a packet if it fits; state/write-pace.ts decides when.

import { ENTRY_OVERHEAD_BYTES } from '../base/limits.ts'
import { utf8Length } from '../base/text.ts'
import type { Quorum } from '../contract/io.ts'
import { log } from '../kernel/port/parts.ts'
import type { OwnFeed, Write } from '../state/own-feed.ts'
import type { RoomFor, Shortage } from '../state/room.ts'
import { OWN_BYTES_WARNED, PACKET_VALUE_BYTES_MAX } from '../wire/state-limits.ts'
import { writeBefore } from './disk-records.ts'
import { reactToWrite } from './reactions.ts'
import { deltaRoom, queueUnsent } from './rumor-packets.ts'
import type { LocalParts } from './state-parts.ts'
import { expectTask } from './tasks.ts'

type Uses = 'held' | 'own' | 'time' | 'gc' | 'push' | 'sync' | 'stats' | 'count'

/** How often tombstones of own keys are checked. */
export const COLLECT_EVERY_MS = 30_000

/** Writes an entry. Returns the limit that leaves no room for it, if so. */
export function writeEntry(
  parts: LocalParts<Uses>,
  owned: OwnFeed,
  write: Write,
  roomFor: RoomFor = 'write',
): Shortage | undefined {
  const { store } = parts.state
  const { key, value } = write
  const sizeBytes = utf8Length(key) + value.length
  const what = store.shortageOf(owned.feed, key, sizeBytes, roomFor, parts.state.slots.further)
  if (what !== undefined) return what
  // Other members have no room for another feed, so the write would stay on this node.
  if (roomFor === 'write' && store.isFullOfFeeds && !owned.isAcknowledged) return 'streams'
  writeBefore(parts, owned, key)
  const isLarge = value.length > PACKET_VALUE_BYTES_MAX
  sealUnlessFits(parts, owned, isLarge ? Number.POSITIVE_INFINITY : sizeBytes)
  const change = store.write(owned.feed, () => owned.set(write, parts.now))
  if (change.keys.length > 0) reactToWrite(parts, owned, change, isLarge)
  warnIfLarge(parts, owned)
  return undefined
}

/** Deletes an entry that is set. */
export function deleteEntry(parts: LocalParts<Uses>, owned: OwnFeed, key: string): void {
  const { store } = parts.state
  writeBefore(parts, owned, key)
  sealUnlessFits(parts, owned, utf8Length(key))
  const change = store.write(owned.feed, () => owned.delete(key, parts.now))
  reactToWrite(parts, owned, change, false)
  expectTask(parts, 'collect', parts.now + COLLECT_EVERY_MS)
}

/** A write that waits for no other member resolves before it is sent. */
export function markIfResolved(owned: OwnFeed | undefined, acks: Quorum | undefined): void {
  if (acks === undefined || acks.needed === 1) owned?.mark()
}

/**
 * Queues the waiting writes as a delta if one more would not fit. A delta must end at the last version,
 * so this comes before the next write.
 */
function sealUnlessFits(parts: LocalParts<'push'>, owned: OwnFeed, sizeBytes: number): void {
  const total = owned.unsentBytes + sizeBytes + ENTRY_OVERHEAD_BYTES
  if (owned.hasUnsent && total > deltaRoom(parts)) queueUnsent(parts, owned)
}

/** Presence has a limit of its own, and does not count. */
function warnIfLarge(parts: LocalParts, { feed: { replica } }: OwnFeed): void {
  const bytes = replica.bytes - replica.pages.bytes
  if (bytes <= OWN_BYTES_WARNED) return
  const text = 'the own state is large, and every member holds a copy: store references instead'
  log(parts, 'warn', 'state-size', text, { bytes })
}
