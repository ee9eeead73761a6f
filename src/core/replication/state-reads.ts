// Implements the reads of replicated state: the present values.

import type {
  OwnStream,
  SharedItem,
  SpaceView,
  StateItem,
  StateReads,
  StateStats,
} from '../contract/io.ts'
import { wallMs } from '../kernel/port/parts.ts'
import type { Entry } from '../state/entry.ts'
import { OWN_CHANNEL } from '../state/feed-id.ts'
import { isLease, valueView } from '../state/lattices/register.ts'
import type { OwnFeed } from '../state/own-feed.ts'
import type { SlotRow } from '../state/slots.ts'
import { agreementViewOf } from './agreeing.ts'
import { rejectedBy } from './clock-ahead.ts'
import { slotViews } from './explaining.ts'
import { laggardsOf } from './lag.ts'
import {
  arrivalBehind,
  arrivalOf,
  heldMarks,
  holdsMark,
  isHeldBy,
  marksCount,
  ownMarks,
} from './marks.ts'
import { expiryClockMs, type StateFacts } from './state-parts.ts'
import { copiesOf } from './stored-copies.ts'
import { tombstonesOf } from './tombstone-gc.ts'

type Uses = 'held' | 'own' | 'time' | 'skew' | 'gc' | 'push' | 'stats' | 'count' | 'pull'

/** The most names in the statistics. */
const NAMED_MAX = 1000

/** The reads of the replicated state of a core. */
export function readsOf(parts: StateFacts<Uses>): StateReads {
  const { store, slots, leases } = parts.state
  const isHidden = (row: SlotRow) => leases.isHidden(row.slotKey)
  const sharedItem = (row: SlotRow | undefined) => sharedItemOf(parts, row)
  const visibleKey = (row: SlotRow) => (isVisible(parts, row) ? row.key : undefined)
  return {
    get: (node, key) => itemOf(store.find(node)?.replica.find(key)),
    items: (node, prefix) =>
      seenOf(store.find(node)?.replica.entries ?? [], (entry) =>
        entry.key.startsWith(prefix) ? itemOf(entry) : undefined,
      ),
    nodes: () =>
      store.feeds.filter(({ channel }) => channel === OWN_CHANNEL).map(({ name }) => name),
    slot: (lattice, map, key) => sharedItem(slots.at({ lattice, map, key })),
    valueView(map, key) {
      const joined = shownJoin(parts, slots.at({ lattice: 'register', map, key }))
      return joined && valueView(joined, expiryClockMs(parts))
    },
    map: (lattice, map, prefix) => seenOf(slots.of({ lattice, map }, prefix), sharedItem),
    keys: (lattice, map, prefix) => seenOf(slots.of({ lattice, map }, prefix), visibleKey),
    size: (map) => slots.count(map, expiryClockMs(parts), leases.hidden > 0 ? isHidden : undefined),
    seen: (name, generation) => store.seen(name, generation),
    marks: (scope) => ownMarks(parts, scope),
    marksCount: (scope) => marksCount(parts, scope),
    heldMarks: (name) => heldMarks(parts, name),
    holds: (mark) => holdsMark(parts, mark),
    isHeldBy: (name, mark) => isHeldBy(parts, name, mark),
    arrivalOf: (key, mark) => arrivalOf(parts, key, mark),
    arrivalBehind: (mark) => arrivalBehind(parts, mark),
    hasLastingValue() {
      for (const row of slots.rows) if (isVisible(parts, row) && !isLeased(row)) return true
      return false
    },
    copies: () => copiesOf(parts),
    spaces: () => spacesOf(parts),
    laggards: () => laggardsOf(parts),
    sweep: () => agreementViewOf(parts),
    slots: (place) => slotViews(parts, place),
    isFetching: (isSource = () => true) => parts.state.pulls.sources.some(isSource),
    lacksRoom: () => store.lacksValues(parts.now),
    stats: () => statsOf(parts),
  }
}

const isLeased = ({ joined, lattice }: SlotRow) =>
  lattice === 'register' && joined !== undefined && isLease(joined)

function itemOf(entry: Entry | undefined): StateItem | undefined {
  if (entry?.kind !== 'set') return undefined
  const { key, value, version, expiresMs } = entry
  return { key, value, version, expiresMs }
}

/** The items of the rows that readers see. */
function seenOf<Row, Item>(
  rows: Iterable<Row>,
  itemOf: (row: Row) => Item | undefined,
): readonly Item[] {
  const items: Item[] = []
  for (const row of rows) {
    const item = itemOf(row)
    if (item !== undefined) items.push(item)
  }
  return items
}

/** The join of a row, unless it is a hidden lease. */
function shownJoin(parts: StateFacts<'held'>, row: SlotRow | undefined): Uint8Array | undefined {
  if (row?.joined === undefined) return undefined
  return isLease(row.joined) && parts.state.leases.isHidden(row.slotKey) ? undefined : row.joined
}

function sharedItemOf(
  parts: StateFacts<'held' | 'time'>,
  row: SlotRow | undefined,
): SharedItem | undefined {
  const joined = shownJoin(parts, row)
  if (row === undefined || joined === undefined) return undefined
  const value = row.rules.read(joined, expiryClockMs(parts))
  return value && { key: row.key, value, joined, slots: row.size }
}

/** Whether a key is neither deleted, expired nor a hidden lease. */
function isVisible(parts: StateFacts<'held' | 'time'>, row: SlotRow): boolean {
  const joined = shownJoin(parts, row)
  return joined !== undefined && !row.rules.isTombstone(joined, expiryClockMs(parts))
}

type Counted = { -readonly [Name in keyof SpaceView]: SpaceView[Name] }

/** The shared maps, counters, sets and so on that have keys which readers see. */
function spacesOf(parts: StateFacts<'held' | 'time'>): readonly SpaceView[] {
  const countedByName = new Map<string, Counted>()
  let last: Counted | undefined
  for (const row of parts.state.slots.rows) {
    if (!isVisible(parts, row)) continue
    const { lattice, map, slotKey, joined } = row
    // Keys of one map often follow each other.
    if (last?.map !== map || last.lattice !== lattice) {
      const name = `${lattice} ${map}`
      last = countedByName.get(name) ?? { lattice, map, keys: 0, sizeBytes: 0 }
      countedByName.set(name, last)
    }
    last.keys++
    last.sizeBytes += slotKey.length + (joined?.length ?? 0)
  }
  return [...countedByName.values()]
}

function statsOf(parts: StateFacts<Uses>): StateStats {
  const { store, rumors, owned, shared, slots, leases, clock, stability, ahead } = parts.state
  const { removable, missingCount } = parts.state.counted
  return {
    streams: store.size,
    packedFeeds: store.packed.size,
    keys: store.keys,
    bytes: store.bytes,
    graves: store.feeds.reduce((sum, { replica }) => sum + replica.tombstones, 0),
    islands: store.gaps,
    rumors: rumors.size,
    rumorBytes: rumors.bytes,
    rumorAgeMs: rumors.ageMs(parts.now),
    clockAheadMs: Math.max(0, clock.last.ms - wallMs(parts)),
    laggards: laggardsOf(parts).length,
    stabilityLagMs: stability.lagMs(parts.now),
    unheardBy: rejectedBy(parts),
    own: ownFeedOf(owned),
    shared: ownFeedOf(shared),
    sharedKeys: slots.size,
    leases: leases.size,
    leasesHidden: leases.hidden,
    tombstones: tombstonesOf(parts),
    sweepWaitsFor: agreementViewOf(parts)?.waitingFor.length ?? 0,
    waitingFor: removable.slice(0, NAMED_MAX),
    gone: missingCount,
    stampsAheadMs: ahead.at(parts.now),
  }
}

function ownFeedOf(owned: OwnFeed | undefined): OwnStream | undefined {
  if (owned === undefined) return undefined
  const { generation, replica } = owned.feed
  return { generation, version: replica.base, gcFloor: replica.gcVersion }
}
