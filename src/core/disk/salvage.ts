// Reads what is left of a damaged state file: each record whose checksum holds, also behind the damage.
//
// Invariant: these records never enter a node as they are. Their feeds claim versions that were lost, and other members
// would take those for deleted. So they only show what other members must hold, or are written as new feeds.

import { SHARED_CHANNEL } from '../state/feed-id.ts'
import { leaseHolder, slotPlace } from '../state/lattices/index.ts'
import { FileContents, type KeptCopy } from './contents.ts'
import { readFrame } from './frames.ts'
import { copyIdOf } from './joined-copies.ts'
import { type DiskOwner, decodeRecord, type KeptEntry } from './records.ts'
import { copyRecords, encodeSnapshot, LatestRows } from './snapshot.ts'
import { hasTypeAt } from './torn-end.ts'

const SALVAGED = 'hearsay:salvaged'

export interface Remains {
  readonly book: FileContents
  readonly rows: LatestRows
}

/** `owner` stands in for a head that cannot be read. */
export function readPastDamage(bytes: Uint8Array, owner: DiskOwner): Remains {
  let book = new FileContents(owner, { generation: 0, ceilingMs: 0 })
  const rows = new LatestRows()
  for (let at = 0; at < bytes.length;) {
    const next = hasTypeAt(bytes, at) ? readFrame(bytes, at) : undefined
    const record = next && decodeRecord(next.frame)
    if (record?.record === 'row') rows.add(record)
    else if (record?.record === 'head' && at === 0)
      book = new FileContents({ label: record.label, name: record.name }, record)
    else if (record !== undefined) book.apply(record)
    at = next?.end ?? at + 1
  }
  return { book, rows }
}

/** Whether the feeds `held` have seen each write that the feeds of a damaged file show. */
export function holdsAll(held: readonly KeptCopy[], damaged: readonly KeptCopy[]): boolean {
  const copyById = new Map(held.map((copy) => [copyIdOf(copy), copy]))
  return damaged.every((copy) => {
    const { base = 0, entries = [] } = copyById.get(copyIdOf(copy)) ?? {}
    const versionByKey = new Map(entries.map(({ key, version }) => [key, version]))
    const isSeen = ({ key, version }: KeptEntry) =>
      version <= Math.max(base, versionByKey.get(key) ?? 0)
    return (copy.base <= base || copy.emptyDay !== undefined) && copy.entries.every(isSeen)
  })
}

/** A sound file with the remaining shared values and rows. It has no own keys and no ephemeral ones. */
export function salvage({ book, rows }: Remains, wallMs: number): Uint8Array {
  const isLasting = ({ key, kind, value }: KeptEntry) =>
    kind === 'set' && (slotPlace(key)?.lattice !== 'register' || leaseHolder(value) === undefined)
  const lists = book.copies.map(({ entries }) => entries.filter(isLasting))
  const copies = lists
    .filter(({ length }) => length > 0)
    .map((entries, at) => ({
      name: SALVAGED,
      generation: Math.floor(wallMs) - at,
      channel: SHARED_CHANNEL,
      base: entries.length,
      gcFloor: 0,
      entries: entries.map((entry, index) => ({ ...entry, version: index + 1 })),
    }))
  const { owner, generation, ceilingMs } = book
  const head = { ...owner, generation, ceilingMs }
  return encodeSnapshot(head, [...copies.map(copyRecords), rows.at(wallMs)])
}
