// Reads a state file. All records count up to the first incomplete or damaged one. Of the readable
// ones behind that, only generations and limits for stamps count, because the node must never use
// those numbers again. A file without a valid head is refused, and stays as it is.

import { FileContents } from './contents.ts'
import { frameEnd, readFrame } from './frames.ts'
import { DISK_FORMAT, type DiskOwner, type DiskRecord, decodeRecord } from './records.ts'
import { LatestRows, snapshotSpan } from './snapshot.ts'
import { isTornEnd } from './torn-end.ts'

/** The result of reading a state file. */
export type Recovery =
  | {
      readonly kind: 'sound'
      readonly book: FileContents
      readonly rows: LatestRows
      readonly records: number
      /** Records follow its snapshot, so a cut would go unnoticed. */
      readonly mayBeCut: boolean
      /** Its size, with what is missing of its snapshot. */
      readonly fileBytes: number
      /** Bytes behind the last valid record. After a crash there may be some. */
      readonly lostBytes: number
      /** Those bytes are more than the torn end that a crash leaves, or the snapshot is incomplete. */
      readonly isDamaged: boolean
    }
  /** The head cannot be read. */
  | { readonly kind: 'damaged' }
  /** A later release wrote it, in a format that this one does not know. */
  | { readonly kind: 'newer'; readonly format: number }
  /** It belongs to another member or cluster. */
  | { readonly kind: 'foreign'; readonly found: DiskOwner }

/** Reads the state file of `owner`, or of any member. Never throws. */
export function recover(bytes: Uint8Array, owner?: DiskOwner): Recovery {
  const first = readFrame(bytes, 0)
  const head = first && decodeRecord(first.frame)
  if (first === undefined || head?.record !== 'head') return { kind: 'damaged' }
  const { format, label, name } = head
  if (format > DISK_FORMAT) return { kind: 'newer', format }
  if (owner !== undefined && (label !== owner.label || name !== owner.name))
    return { kind: 'foreign', found: { label, name } }
  const [book, rows] = [new FileContents({ label, name }, head), new LatestRows()]
  const { start, end: snapshotEnd } = snapshotSpan(bytes, first.end, format)
  let [at, records] = [start, 1]
  for (let next = readGroup(bytes, at); next !== undefined; next = readGroup(bytes, at)) {
    for (const record of next.records) {
      if (record.record === 'row') rows.add(record)
      else book.apply(record)
    }
    at = next.end
    records += next.records.length
  }
  recoverNumbers(book, bytes, at)
  const isDamaged = at < snapshotEnd || !isTornEnd(bytes, at)
  const fileBytes = Math.max(bytes.length, snapshotEnd)
  const [lostBytes, mayBeCut] = [fileBytes - at, format > 2 && bytes.length > snapshotEnd]
  return { kind: 'sound', book, rows, records, mayBeCut, fileBytes, lostBytes, isDamaged }
}

/** Reads a single record, or all of a group; undefined if one is incomplete or damaged. */
function readGroup(bytes: Uint8Array, from: number) {
  const records: DiskRecord[] = []
  let end = from
  for (let left = 1; left > 0; left--) {
    const next = readFrame(bytes, end)
    const record = next && decodeRecord(next.frame)
    if (next === undefined || record === undefined || record.record === 'head') return undefined
    if (record.record === 'group') left += record.count
    records.push(record)
    end = next.end
  }
  return { records, end }
}

/** Applies only the generations and the limits for stamps of the records from `from` on. */
function recoverNumbers(contents: FileContents, bytes: Uint8Array, from: number): void {
  for (let at: number | undefined = from; at !== undefined; at = frameEnd(bytes, at)) {
    const next = readFrame(bytes, at)
    const record: Partial<DiskRecord> = (next && decodeRecord(next.frame)) ?? {}
    if ('generation' in record) contents.apply({ record: 'life', generation: record.generation })
    if ('ceilingMs' in record) contents.apply({ record: 'clock', ceilingMs: record.ceilingMs })
  }
}
