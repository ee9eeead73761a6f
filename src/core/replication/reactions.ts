// Turns changes of replicated state into events for the application, timers, rumors and work for the
// disk. The store, the slots and the leases only return what has changed; everything that follows from
// it is here. disk-records.ts encodes the noted changes once, at the end of each step.

import type { Notice } from '../contract/io.ts'
import type { SharedChange } from '../contract/state-io.ts'
import { notify } from '../kernel/port/parts.ts'
import { isCompacted } from '../state/compaction.ts'
import { SHARED_CHANNEL } from '../state/feed-id.ts'
import type { Feed } from '../state/feed-index.ts'
import type { LeaseRun } from '../state/leases.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import type { RowChange } from '../state/slots.ts'
import type { Change } from '../state/store.ts'
import type { Delta, StateEntry } from '../wire/state-parts.ts'
import { measureWrite } from './lag.ts'
import {
  bindLease,
  endsOlderLeases,
  hasCaughtUp,
  isEndedLease,
  judgeLeases,
  type LeaseVerdict,
} from './leases.ts'
import { expiryClockMs, type LocalParts, type StateFacts } from './state-parts.ts'
import { expectExpiry, expectSpread, expectSync, expectTask, FORGET_EVERY_MS } from './tasks.ts'

type Uses = 'held' | 'own' | 'time' | 'gc' | 'push' | 'sync' | 'stats'

/** Reacts to any change of a feed, received or written. `isUnconfirmed`: its writer may have ended. */
export function react(parts: LocalParts<Uses>, change: Change, isUnconfirmed = false): void {
  const { feed, keys } = change
  const { name: node, generation, channel } = feed
  parts.state.differedMs = parts.now
  if (channel === SHARED_CHANNEL) {
    parts.state.disk?.copies.note(feed, keys)
    traceSlots(parts, change)
    reportRows(parts, parts.state.slots.follow(feed.key, keys, parts.now), isUnconfirmed)
    if (endsOlderLeases(parts, feed) || hasCaughtUp(parts, feed)) updateLeases(parts, node)
    expectTask(parts, 'forget', parts.now + FORGET_EVERY_MS)
  } else if (keys.length > 0) notify(parts, { kind: 'state', node, generation, changes: keys })
  expectExpiry(parts)
  traceReplica(parts, feed)
}

/** Reacts to a delta of another member. */
export function reactToDelta(
  parts: LocalParts<Uses>,
  change: Change,
  { channel, entries, hidesLeases }: Delta,
): void {
  const { disk, newlyCompacted } = parts.state
  if (isCompacted(change.feed.name) && change.keys.length > 0) newlyCompacted.add(change.feed)
  // Feeds from files of format 1 may withdraw slots. Readers see no change if this node never held them.
  const isWithdrawn = ({ kind }: StateEntry) => kind !== 'set'
  if (channel === SHARED_CHANNEL) disk?.copies.note(change.feed, entries.filter(isWithdrawn))
  react(parts, change, hidesLeases)
  expectSync(parts)
}

/** Reacts to a forgotten slot. Readers get one event for all slots of its key, from `reportRows`. */
export function reactToForgetting(parts: LocalParts<'held'>, change: Change): void {
  parts.counters.add('state_withdrawals_total')
  parts.state.disk?.copies.note(change.feed, change.keys)
  traceSlots(parts, change)
}

/** Reacts to a change of the causal context, which readers do not see. */
export function reactToContext(parts: LocalParts<'held'>, feed: Feed, needsRecord = true): void {
  if (needsRecord) parts.state.disk?.copies.note(feed)
  traceReplica(parts, feed)
}

/** Reacts to the end of a feed: an empty one of shared keys, or the own keys of an unknown member. */
export function reactToDrop(parts: LocalParts<'held'>, { feed, keys }: Change): void {
  const { name: node, generation, channel } = feed
  if (keys.length > 0) notify(parts, { kind: 'state', node, generation, changes: keys })
  if (channel !== SHARED_CHANNEL) return
  parts.state.disk?.copies.note(feed)
  if (parts.config.trace) notify(parts, { kind: 'dropped', node, generation })
}

/** Reacts to a write of this node. Other members fetch large writes; the rest are sent to them. */
export function reactToWrite(
  parts: LocalParts<Uses>,
  owned: OwnFeed,
  change: Change,
  isLarge: boolean,
) {
  const { state, now } = parts
  owned.feed.changedMs = now
  parts.counters.add('state_writes_total')
  measureWrite(parts)
  react(parts, change)
  if (isLarge) {
    owned.skipDelta()
    state.rumors.announce(owned.feed.key)
  }
  expectSync(parts)
  owned.pace.schedule(parts.members.size - 1, now)
  if (owned.pace.dueMs <= now) owned.mark()
  expectSpread(parts, owned)
}

/** Reports shared keys that read differently now. */
export function reportRows(
  parts: LocalParts<Uses>,
  rows: readonly RowChange[],
  isUnconfirmed = false,
): void {
  const changes: SharedChange[] = []
  for (const change of rows) {
    const { row } = change
    const wasHidden = parts.state.leases.isHidden(row.slotKey)
    watchEnd(parts, change)
    if (bindLease(parts, row, isUnconfirmed))
      expectTask(parts, 'leases', parts.state.leases.due.next)
    if (isEndedLease(parts, row)) parts.state.slots.unsettle(row.slotKey, parts.now)
    const seen = changeForReaders(parts, change, wasHidden)
    if (seen !== undefined) changes.push(seen)
  }
  if (changes.length > 0) notify(parts, { kind: 'shared', changes })
}

/** Reports the shared keys that have expired. */
export function endSlots(parts: LocalParts<'held' | 'time'>): void {
  const { slotEnds, slots } = parts.state
  const changes: SharedChange[] = []
  for (const slotKey of slotEnds.takeAll(expiryClockMs(parts))) {
    const row = slots.find(slotKey)
    if (row === undefined) continue
    slots.unsettle(row.slotKey, parts.now)
    if (parts.state.leases.isHidden(row.slotKey)) continue
    const { lattice, map, key, joined } = row
    changes.push({ kind: 'expire', lattice, map, key, joined })
  }
  if (changes.length > 0) notify(parts, { kind: 'shared', changes })
}

/** Shows or hides the leases of a member that has joined, failed, left or restarted. */
export function updateLeases(parts: LocalParts<Uses>, name: string): void {
  reactToLeases(parts, judgeLeases(parts, name))
}

/** Shows or hides leases as judged. */
export function reactToLeases(
  parts: LocalParts<'held' | 'time'>,
  verdicts: readonly LeaseVerdict[],
): void {
  const { state, now } = parts
  for (const [run, hidden] of verdicts) {
    const isSame = (run.hidden === undefined) === (hidden === undefined)
    run.hidden = hidden
    if (hidden !== 'returned') run.askedSalt = run.awaitedVersion = undefined
    run.wasShown ||= hidden === undefined
    // A lease of an ended run can be forgotten like a deletion.
    if (hidden !== undefined) for (const key of run.slotKeys) state.slots.unsettle(key, now)
    if (!isSame) reportLeases(parts, run)
  }
  expectTask(parts, 'leases', state.leases.due.next)
}

function reportLeases(parts: LocalParts<'held' | 'time'>, { slotKeys, hidden }: LeaseRun): void {
  const { slots, leases } = parts.state
  leases.changedMs = parts.now
  const changes: SharedChange[] = []
  for (const slotKey of slotKeys) {
    const row = slots.find(slotKey)
    // An expiry was reported already.
    if (row?.joined === undefined || row.rules.isTombstone(row.joined, expiryClockMs(parts)))
      continue
    const { lattice, map, key, joined } = row
    changes.push({ kind: hidden === undefined ? 'set' : 'expire', lattice, map, key, joined })
  }
  if (changes.length === 0) return
  const counter = hidden === undefined ? 'state_leases_shown_total' : 'state_leases_hidden_total'
  parts.counters.add(counter, changes.length)
  notify(parts, { kind: 'shared', changes })
}

/** Reports that writes of this node are gone, so that the application can repeat them. */
export function reactToLoss(parts: LocalParts, kept: number, dropped: number): void {
  if (dropped > 0) notify(parts, { kind: 'resync', kept, dropped })
}

type Reason = Extract<Notice, { kind: 'evicted' }>['reason']

/** Reports that a missing member no longer counts. */
export function reactToEviction(parts: LocalParts<'held'>, node: string, reason: Reason): void {
  const generation = parts.state.store.feedsOf(node).at(-1)?.generation ?? 0
  notify(parts, { kind: 'evicted', node, generation, reason, by: parts.config.name })
}

/** What a reader notices of a change; undefined if nothing. */
function changeForReaders(
  parts: StateFacts<'held' | 'time'>,
  change: RowChange,
  wasHidden: boolean,
): SharedChange | undefined {
  const { row, before, after } = change
  const { lattice, map, key, rules } = row
  const at = expiryClockMs(parts)
  const isThere = after !== undefined && !rules.isTombstone(after, at)
  if (isThere && !parts.state.leases.isHidden(row.slotKey))
    return { kind: 'set', lattice, map, key, joined: after }
  if (before === undefined || wasHidden || rules.isTombstone(before, at)) return undefined
  return { kind: isThere ? 'expire' : 'delete', lattice, map, key, joined: after }
}

function watchEnd({ state }: StateFacts<'held'>, { row, after }: RowChange): void {
  const endsMs = after === undefined ? Number.POSITIVE_INFINITY : row.rules.endsAt(after)
  if (endsMs === Number.POSITIVE_INFINITY) state.slotEnds.clear(row.slotKey)
  else state.slotEnds.set(row.slotKey, endsMs, row.slotKey)
}

// ---- for checkers, with the option `trace` --------------------------------------------------

/** Reports the changed slots of a feed, before the event that follows from them. */
function traceSlots(parts: LocalParts, { feed, keys }: Change): void {
  if (!parts.config.trace || keys.length === 0) return
  const { name: node, generation } = feed
  notify(parts, { kind: 'slots', node, generation, changes: keys })
}

/** Reports up to which version this node has a feed. */
function traceReplica(parts: LocalParts, { name: node, generation, channel, replica }: Feed): void {
  if (!parts.config.trace) return
  const { base, gcVersion: gcFloor } = replica
  notify(parts, { kind: 'replica', node, generation, channel, base, gcFloor })
}
