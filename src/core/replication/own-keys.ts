// Sets, deletes and expires the own keys of this node, and forgets their tombstones once all members
// have acknowledged them.
//
// A key is set, then a tombstone, then forgotten. If room is short, tombstones go without
// acknowledgements. The GC version rises either way, so a member that missed a deletion gets the whole
// feed in place of its copy. With a data folder, the host gets the record of a tombstone first, or a
// restart would restore the key.

import { utf8Length } from '../base/text.ts'
import type { Command, CommandId, Outcome } from '../contract/io.ts'
import {
  DELETED_KEYS_MAX,
  DELETED_KEYS_PRESSING,
  KEY_BYTES_MAX,
  VALUE_BYTES_MAX,
} from '../wire/state-limits.ts'
import { refusedProblem } from './clock-ahead.ts'
import { updateCounted } from './counted-members.ts'
import { openOwned } from './generations.ts'
import { COLLECT_EVERY_MS, deleteEntry, markIfResolved, writeEntry } from './own-writes.ts'
import { isSharing, partnerNames } from './partners.ts'
import { finishWrite, refuseWrite } from './quorum.ts'
import { endSlots, react } from './reactions.ts'
import type { Group } from './replication-state.ts'
import { queueUnsent } from './rumor-packets.ts'
import type { LocalParts, StateFacts } from './state-parts.ts'
import { expectExpiry, expectTask } from './tasks.ts'

type Uses = Exclude<Group, 'ring'>

type Given<Kind> = Extract<Command, { kind: Kind }>

/** Sets an own key. */
export function setOwn(
  parts: LocalParts<Uses>,
  { acks, ...write }: Given<'state-set'>,
  id: CommandId,
) {
  const problem =
    sizeProblem(write.key, write.value) ??
    sharingProblem(parts) ??
    refusedProblem(parts, parts.state.owned, acks !== undefined)
  if (problem !== undefined) return refuseWrite(parts, id, problem)
  const owned = openOwned(parts)
  let what = writeEntry(parts, owned, write)
  if (what !== undefined && owned.feed.replica.tombstones > 0) {
    collectTombstones(parts, [])
    what = writeEntry(parts, owned, write)
  }
  if (what !== undefined) return refuseWrite(parts, id, { kind: 'no-room', what })
  markIfResolved(owned, acks)
  finishWrite(parts, id, owned, acks)
}

/** Deletes an own key. Succeeds if there is none. */
export function deleteOwn(
  parts: LocalParts<Uses>,
  { key, acks }: Given<'state-delete'>,
  id: CommandId,
) {
  const { owned } = parts.state
  const problem = sharingProblem(parts) ?? refusedProblem(parts, owned, acks !== undefined)
  if (problem !== undefined) return refuseWrite(parts, id, problem)
  if (owned?.feed.replica.find(key)?.kind === 'set') {
    deleteEntry(parts, owned, key)
    if (owned.feed.replica.tombstones >= DELETED_KEYS_MAX) collectTombstones(parts, [])
  }
  markIfResolved(owned, acks)
  finishWrite(parts, id, owned, acks)
}

/** Why a key or a value cannot be written, if so. */
function sizeProblem(key: string, value: Uint8Array): Outcome | undefined {
  const keyBytes = utf8Length(key)
  if (keyBytes < 1 || keyBytes > KEY_BYTES_MAX) {
    return { kind: 'too-large', what: 'key', sizeBytes: keyBytes, maxBytes: KEY_BYTES_MAX }
  }
  if (value.length <= VALUE_BYTES_MAX) return undefined
  return { kind: 'too-large', what: 'value', sizeBytes: value.length, maxBytes: VALUE_BYTES_MAX }
}

/** Why this node cannot write anything now, if so. */
export function sharingProblem(parts: StateFacts<'waits'>): Outcome | undefined {
  if (parts.membership.leaving || parts.state.handover?.isLast) return { kind: 'leaving' }
  return isSharing(parts) ? undefined : { kind: 'unannounced' }
}

// ---- forgetting -----------------------------------------------------------------------------

/**
 * Forgets the tombstones that all members hold. With many tombstones it does not wait for failed
 * members, and in a crowded store it waits for none: members that lack the deletions then get all keys.
 */
export function collectTombstones(parts: LocalParts<Uses>, waited = waitedFor(parts)): void {
  const { state, now } = parts
  const { owned, store, disk } = state
  if (owned === undefined || owned.feed.replica.tombstones === 0) return
  // Without the tombstone on disk, a restart would restore the deleted key.
  if (disk?.hasAllOf(owned.feed) === false) return expectTask(parts, 'collect', now + KEPT_SOON_MS)
  queueUnsent(parts, owned)
  if (store.update(owned.feed, () => owned.collect(waited))) {
    owned.feed.changedMs = now
    react(parts, { feed: owned.feed, keys: [] })
  }
  if (owned.feed.replica.tombstones > 0) expectTask(parts, 'collect', now + COLLECT_EVERY_MS)
}

/** The records of a step are written at its end. */
const KEPT_SOON_MS = 10

function waitedFor(parts: LocalParts<Uses>): readonly string[] {
  updateCounted(parts)
  const { owned, counted, store } = parts.state
  if (store.isCrowded) return []
  const present = partnerNames(parts)
  const isPressed = (owned?.feed.replica.tombstones ?? 0) >= DELETED_KEYS_PRESSING
  return isPressed ? present : [...present, ...counted.missing]
}

/** Expires the keys of all members whose time has come. */
export function expireKeys(parts: LocalParts<Uses>): void {
  const { store, owned } = parts.state
  for (let due = store.expireNext(parts.now); due; due = store.expireNext(parts.now)) {
    react(parts, due)
    if (due.feed === owned?.feed) expectTask(parts, 'collect', parts.now + COLLECT_EVERY_MS)
  }
  endSlots(parts)
  expectExpiry(parts)
}
