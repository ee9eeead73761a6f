// Tells the torn end of a state file from damage. A crash, or a copy of a file in use, ends within
// one write. After a power failure, zeros may also stand for sectors that were not written. Every
// other unreadable byte was changed after it had been written. A copy that was cut looks torn too.

import { ByteReader } from '../base/bytes.ts'
import { FRAME_HEAD_BYTES, PAYLOAD_BYTES_MAX, readFrame } from './frames.ts'
import { decodeRecord, isRecordType } from './records.ts'

const SECTOR_BYTES = 512

/** Whether the bytes from `from` on, which recovery leaves out, are the beginning of a write. */
export function isTornEnd(bytes: Uint8Array, from: number): boolean {
  let at = from
  // The complete records of a group that lacks its last ones.
  for (let next = readFrame(bytes, at); next !== undefined; next = readFrame(bytes, at)) {
    const record = decodeRecord(next.frame)
    if (record === undefined || record.record === 'head') return false
    at = next.end
  }
  const written = writtenEnd(bytes, at)
  if (written - at < FRAME_HEAD_BYTES) return true
  const size = new ByteReader(bytes, at).u32()
  const isIncomplete = size <= PAYLOAD_BYTES_MAX && at + FRAME_HEAD_BYTES + size > written
  // A damaged length can point beyond the end too, but then records follow.
  return isIncomplete && hasTypeAt(bytes, at) && !hasFrameIn(bytes, at, written)
}

/** The end of the file without unwritten zeros. They begin at the record at `from`, or at a sector. */
function writtenEnd(bytes: Uint8Array, from: number): number {
  const end = bytes.findLastIndex((byte) => byte !== 0) + 1
  return end <= from ? from : Math.min(bytes.length, Math.ceil(end / SECTOR_BYTES) * SECTOR_BYTES)
}

function hasFrameIn(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at++) {
    if (hasTypeAt(bytes, at) && readFrame(bytes, at) !== undefined) return true
  }
  return false
}

export function hasTypeAt(bytes: Uint8Array, at: number): boolean {
  return isRecordType(bytes[at + FRAME_HEAD_BYTES - 1] ?? 0)
}
