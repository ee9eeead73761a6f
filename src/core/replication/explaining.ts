// Explains the value of a shared key: all slots with their values, which others cover them, and which
// members do not hold ours.

import type { Hidden, SlotView } from '../io.ts'
import { wallMs } from '../parts.ts'
import { leaseHolder, type SlotPlace, slotKey } from '../state/lattices/index.ts'
import type { SlotRow } from '../state/slots.ts'
import type { Feed } from '../state/store.ts'
import { partnerNames } from './partners.ts'
import type { StateParts } from './state-parts.ts'

/** The slots of a key, by member and generation; empty if there are none. */
export function slotViews(parts: StateParts, place: SlotPlace): readonly SlotView[] {
  const row = parts.state.slots.find(slotKey(place))
  if (row === undefined) return []
  return [...row.bytesByFeed]
    .flatMap(([key, bytes]) => {
      const feed = parts.state.store.find(key)
      return feed === undefined ? [] : [viewOf(parts, row, { feed, bytes })]
    })
    .sort((one, other) =>
      one.node === other.node ? one.generation - other.generation : one.node < other.node ? -1 : 1,
    )
}

interface Slot {
  readonly feed: Feed
  readonly bytes: Uint8Array
}

function viewOf(parts: StateParts, row: SlotRow, { feed, bytes }: Slot): SlotView {
  const { lattices, shared } = parts.state
  const { name: node, generation, replica } = feed
  const version = replica.find(row.slotKey)?.version ?? 0
  const isOurs = feed === shared?.feed
  return {
    node,
    generation,
    version,
    sizeBytes: bytes.length,
    isOurs,
    value: lattices.of(row.lattice, row.map).read(bytes, wallMs(parts)),
    hidden: hiddenOf(parts, row, bytes),
    coveredBy: coveringOf(parts, row, { feed, bytes }),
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

/** Members whose slots contain all that this one does. */
function coveringOf(parts: StateParts, row: SlotRow, { feed, bytes }: Slot): readonly string[] {
  const { lattices, store } = parts.state
  const lattice = lattices.of(row.lattice, row.map)
  return [...row.bytesByFeed].flatMap(([key, other]) => {
    const holder = store.find(key)
    const isOther = holder !== undefined && holder !== feed
    return isOther && lattice.covers(other, bytes) ? [holder.name] : []
  })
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
