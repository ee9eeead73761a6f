// Explains the value of a shared key: all slots with their values, which others cover them, and which
// members do not hold ours.

import type { Hidden, SlotView } from '../io.ts'
import { wallMs } from '../parts.ts'
import { leaseHolder, type SlotPlace, slotKey } from '../state/lattices/index.ts'
import type { SlotRow } from '../state/slots.ts'
import type { Feed } from '../state/store.ts'
import { coveringCandidates } from './forgetting.ts'
import { partnerNames } from './partners.ts'
import type { StateParts } from './state-parts.ts'

/** Pairs of slots that are compared: all of them up to 100 writers. */
const PAIRS = 10_000

/** The slots of a key, by member and generation; empty if there are none. */
export function slotViews(parts: StateParts, place: SlotPlace): readonly SlotView[] {
  const { store, shared } = parts.state
  const row = parts.state.slots.find(slotKey(place))
  if (row === undefined) return []
  const slots = [...row.bytesByFeed].flatMap(([key, bytes]) => {
    const feed = store.find(key)
    return feed === undefined ? [] : [{ feed, bytes }]
  })
  const likely = new Map(coveringCandidates(row, Math.floor(PAIRS / slots.length)))
  const candidates = slots.filter(({ feed }) => likely.has(feed.key) || feed === shared?.feed)
  return slots
    .map((slot) => viewOf(parts, row, slot, candidates))
    .sort((one, other) =>
      one.node === other.node ? one.generation - other.generation : one.node < other.node ? -1 : 1,
    )
}

interface Slot {
  readonly feed: Feed
  readonly bytes: Uint8Array
}

function viewOf(
  parts: StateParts,
  row: SlotRow,
  { feed, bytes }: Slot,
  candidates: readonly Slot[],
): SlotView {
  const { lattices, shared } = parts.state
  const { name: node, generation, replica } = feed
  const version = replica.find(row.slotKey)?.version ?? 0
  const isOurs = feed === shared?.feed
  const rules = lattices.of(row.lattice, row.map)
  const covering = candidates.filter((one) => one.feed !== feed && rules.covers(one.bytes, bytes))
  return {
    node,
    generation,
    version,
    sizeBytes: bytes.length,
    isOurs,
    value: rules.read(bytes, wallMs(parts)),
    hidden: hiddenOf(parts, row, bytes),
    coveredBy: covering.map((one) => one.feed.name),
    unheard: isOurs ? membersLacking(parts, feed, version) : [],
  }
}

function hiddenOf(
  { state }: StateParts,
  { lattice }: SlotRow,
  bytes: Uint8Array,
): Hidden | undefined {
  const holder = lattice === 'register' ? leaseHolder(bytes) : undefined
  return holder && state.leases.find(holder)?.hidden
}

function membersLacking(
  parts: StateParts,
  { generation }: Feed,
  version: number,
): readonly string[] {
  const { sharedAcknowledged, counted } = parts.state
  const present = partnerNames(parts)
  return [...present, ...counted.missing].filter(
    (name) => sharedAcknowledged.of(name, generation) < version,
  )
}
