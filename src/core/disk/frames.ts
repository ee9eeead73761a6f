// The frame of each record in a state file: the length of the payload (32 bits), a CRC-32C of type
// and payload (32 bits), the type (one byte), the payload. records.ts encodes the payloads.

import { ByteReader, type ByteWriter } from '../base/bytes.ts'
import { crc32c } from '../wire/crc32.ts'

/** Length, checksum and type. */
export const FRAME_HEAD_BYTES = 9
/** More than the largest record: a value of 64 KiB with its key and header. */
export const PAYLOAD_BYTES_MAX = 70_000

export interface Frame {
  readonly type: number
  readonly payload: Uint8Array
}

/** Appends one frame, whose payload the function writes. `type` is 1 … 255. */
export function writeFrame(writer: ByteWriter, type: number, writePayload: () => void): void {
  const from = writer.length
  writer.u64(0)
  writer.u8(type)
  writePayload()
  const bytes = writer.view(from)
  writeU32(bytes, 0, bytes.length - FRAME_HEAD_BYTES)
  writeU32(bytes, 4, crc32c(bytes, 8))
}

function writeU32(bytes: Uint8Array, at: number, value: number): void {
  for (let i = 0; i < 4; i++) bytes[at + i] = value >>> (24 - 8 * i)
}

/** The end of the frame at `at` by its length, without a check; undefined if that is impossible. */
export function frameEnd(bytes: Uint8Array, at: number): number | undefined {
  if (at + FRAME_HEAD_BYTES > bytes.length) return undefined
  const size = new ByteReader(bytes, at).u32()
  const end = at + FRAME_HEAD_BYTES + size
  return size > PAYLOAD_BYTES_MAX || end > bytes.length ? undefined : end
}

/** Reads the frame at `at`; undefined if it is incomplete or damaged. */
export function readFrame(
  bytes: Uint8Array,
  at: number,
): { readonly frame: Frame; readonly end: number } | undefined {
  const end = frameEnd(bytes, at)
  if (end === undefined) return undefined
  if (crc32c(bytes, at + 8, end) !== new ByteReader(bytes, at + 4).u32()) return undefined
  const payload = bytes.subarray(at + FRAME_HEAD_BYTES, end)
  return { frame: { type: bytes[at + 8] ?? 0, payload }, end }
}
