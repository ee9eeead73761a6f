// Writes the snapshot with which each state file begins. The head gives its size, so a file that ends within it is known to be cut.

import { ByteWriter, concat } from '../base/bytes.ts'
import {
  DISK_FORMAT,
  type DiskOwner,
  encodeRecord,
  type HeadRecord,
  type KeptCopy,
  type KeptRecord,
  type RowRecord,
  writeRecord,
} from './records.ts'

type Head = DiskOwner & Pick<HeadRecord, 'generation' | 'ceilingMs'>

export function encodeSnapshot(
  head: Head,
  lists: readonly Iterable<KeptRecord | RowRecord>[],
): Uint8Array {
  const body = new ByteWriter()
  for (const list of lists) for (const record of list) writeRecord(body, record)
  const snapshotBytes = body.length
  const first = encodeRecord({ record: 'head', format: DISK_FORMAT, ...head, snapshotBytes })
  return concat(first, body.view())
}

/** A file that a process of any name can take over: it has no own keys, and no numbers of a member. */
export function sharedSnapshot(
  owner: DiskOwner,
  copies: readonly KeptCopy[],
  rows: Iterable<RowRecord>,
): Uint8Array {
  return encodeSnapshot({ ...owner, generation: 0, ceilingMs: 0 }, [
    ...copies.map(copyRecords),
    rows,
  ])
}

/** The records from which the copy of a shared feed is read again. */
export function* copyRecords(feed: KeptCopy): Generator<KeptRecord> {
  const { name, generation, base, gcFloor, emptyDay } = feed
  const copy = { name, generation }
  for (const entry of feed.entries) yield { record: 'slot', copy, entry }
  yield { record: 'seen', copy, base, gcFloor, emptyDay }
}

/** The last row of each key in a file. */
export class LatestRows {
  readonly #rowByKey = new Map<string, RowRecord>()

  add(row: RowRecord): void {
    this.#rowByKey.set(`${row.table} ${row.key}`, row)
  }

  /** The rows that have not expired. */
  at(wallMs: number): readonly RowRecord[] {
    return [...this.#rowByKey.values()].filter(({ endsMs }) => endsMs > wallMs)
  }
}
