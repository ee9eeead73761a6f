// Writes the snapshot with which each state file begins. Its size follows the head, so a file that ends within it is known to be cut.

import { ByteWriter, concat } from '../base/bytes.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
import { readWhole } from '../state/lattices/form.ts'
import { readFrame, writeFrame } from './frames.ts'
import {
  DISK_FORMAT,
  type DiskOwner,
  type HeadRecord,
  type KeptCopy,
  type KeptRecord,
  type RowRecord,
  writeRecord,
} from './records.ts'

const SIZE_TYPE = 14

type Head = DiskOwner & Pick<HeadRecord, 'generation' | 'ceilingMs'>

export function encodeSnapshot(
  head: Head,
  lists: readonly Iterable<KeptRecord | RowRecord>[],
): Uint8Array {
  const body = new ByteWriter()
  for (const list of lists) for (const record of list) writeRecord(body, record)
  const front = new ByteWriter()
  writeRecord(front, { record: 'head', format: DISK_FORMAT, ...head })
  writeFrame(front, SIZE_TYPE, () => writeVarint(front, body.length))
  return concat(front.view(), body.view())
}

/** Where the snapshot behind a head begins and ends. If its size cannot be read, the file lacks at least that. */
export function snapshotSpan(bytes: Uint8Array, headEnd: number, format: number) {
  if (format < 3) return { start: headEnd, end: headEnd }
  const next = readFrame(bytes, headEnd)
  const size =
    next?.frame.type === SIZE_TYPE ? readWhole(next.frame.payload, readVarint) : undefined
  if (next === undefined || size === undefined) return { start: headEnd, end: headEnd + 1 }
  return { start: next.end, end: next.end + size }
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
