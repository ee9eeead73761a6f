// Turns changes of replicated state into events for the application, timers and rumors. The store and
// the slots only return what has changed; everything that follows from it is here. Disk records are
// made once, at the end of each step, from the difference to what is on disk (disk-records.ts).

import { notify, wallMs } from '../parts.ts'
import { SHARED_CHANNEL } from '../state/feed-id.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import type { RowChange, SlotRow } from '../state/slots.ts'
import type { Change, Feed } from '../state/store.ts'
import type { SharedChange } from '../state-io.ts'
import { measureWrite } from './lag.ts'
import { bindLease, endOldLeases } from './leases.ts'
import type { StateParts } from './state-parts.ts'
import { expectExpiry, expectSync, expectTask, FORGET_EVERY_MS } from './tasks.ts'

/** Writes within this time go into one packet. */
const GATHER_MS = 5

/** Reacts to any change of a feed, received or written. */
export function react(parts: StateParts, change: Change): void {
  const { feed, keys } = change
  const { name: node, generation, channel } = feed
  parts.state.differedMs = parts.now
  if (channel === SHARED_CHANNEL) {
    parts.state.disk?.copies.note(feed, keys)
    traceSlots(parts, change)
    reportRows(parts, parts.state.slots.follow(feed.key, keys, parts.now))
    endOldLeases(parts, feed)
    expectTask(parts, 'forget', parts.now + FORGET_EVERY_MS)
  } else if (keys.length > 0) notify(parts, { kind: 'state', node, generation, changes: keys })
  expectExpiry(parts)
  traceReplica(parts, feed)
}

/** Reacts to a write of this node. Other members fetch large writes; the rest are sent to them. */
export function reactToWrite(
  parts: StateParts,
  owned: OwnFeed,
  change: Change,
  isLarge: boolean,
): void {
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
  expectTask(parts, 'tell', Math.max(now, state.spreadMs + GATHER_MS))
}

/** Reports shared keys that read differently now. */
export function reportRows(parts: StateParts, rows: readonly RowChange[]): void {
  const changes: SharedChange[] = []
  for (const change of rows) {
    const { row } = change
    const wasHidden = isHidden(parts, row)
    watchEnd(parts, change)
    bindLease(parts, row)
    const seen = changeForReaders(parts, change, wasHidden)
    if (seen !== undefined) changes.push(seen)
  }
  if (changes.length > 0) notify(parts, { kind: 'shared', changes })
}

/** Reports the shared keys that have expired. */
export function endSlots(parts: StateParts): void {
  const { slotEnds, slots } = parts.state
  const changes: SharedChange[] = []
  for (;;) {
    const due = slotEnds.take(wallMs(parts))
    if (due === undefined) break
    const row = slots.find(due.timer)
    if (row === undefined) continue
    slots.unsettle(row.slotKey, parts.now)
    if (isHidden(parts, row)) continue
    const { lattice, map, key, joined } = row
    changes.push({ kind: 'expire', lattice, map, key, joined })
  }
  if (changes.length > 0) notify(parts, { kind: 'shared', changes })
}

function isHidden({ state }: StateParts, { slotKey }: SlotRow): boolean {
  return state.leases.hiddenOf(slotKey) !== undefined
}

/** What a reader notices of a change; undefined if nothing. */
function changeForReaders(
  parts: StateParts,
  { row, before, after }: RowChange,
  wasHidden: boolean,
): SharedChange | undefined {
  const { lattice, map, key } = row
  const rules = parts.state.lattices.of(lattice, map)
  const at = wallMs(parts)
  const isThere = after !== undefined && !rules.isTombstone(after, at)
  if (isThere && !isHidden(parts, row)) return { kind: 'set', lattice, map, key, joined: after }
  if (before === undefined || wasHidden || rules.isTombstone(before, at)) return undefined
  return { kind: isThere ? 'expire' : 'delete', lattice, map, key, joined: after }
}

function watchEnd({ state }: StateParts, { row, after }: RowChange): void {
  const { lattice, map, slotKey } = row
  const endsMs =
    after === undefined ? Number.POSITIVE_INFINITY : state.lattices.of(lattice, map).endsAt(after)
  if (endsMs === Number.POSITIVE_INFINITY) state.slotEnds.clear(slotKey)
  else state.slotEnds.set(slotKey, endsMs, slotKey)
}

// ---- for checkers, with the option `trace` --------------------------------------------------

/** Reports the changed slots of a feed, before the event that follows from them. */
export function traceSlots(parts: StateParts, { feed, keys }: Change): void {
  if (!parts.config.trace || keys.length === 0) return
  const { name: node, generation } = feed
  notify(parts, { kind: 'slots', node, generation, changes: keys })
}

/** Reports up to which version this node has a feed. */
export function traceReplica(
  parts: StateParts,
  { name: node, generation, channel, replica }: Feed,
) {
  if (!parts.config.trace) return
  const { base, gcFloor } = replica
  notify(parts, { kind: 'replica', node, generation, channel, base, gcFloor })
}
