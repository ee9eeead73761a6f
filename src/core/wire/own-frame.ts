// The frame of hearsay's own binary messages: E7, a type, a body of varints and bytes, and the
// CRC-32 of all before it. The checksum is needed because a damaged value would be kept for good,
// and a plain datagram has a checksum of 16 bits at best.

import { ByteReader, type ByteWriter, borrowWriter } from '../base/bytes.ts'
import { crc32 } from './crc32.ts'
import type { DropReason } from './limits.ts'
import { OWN_TAG } from './own-messages.ts'

const HEAD_BYTES = 2
/** The checksum at the end. */
export const FRAME_CRC_BYTES = 4

/** Begins a message; `endFrame` completes it. */
export function beginFrame(type: number): ByteWriter {
  const writer = borrowWriter()
  writer.u8(OWN_TAG)
  writer.u8(type)
  return writer
}

/** Returns the message with its checksum, cut after its first `length` bytes. */
export function endFrame(writer: ByteWriter, length: number = writer.length): Uint8Array {
  // The checksum is filled in afterwards, which saves a second copy of the message.
  writer.u32(0)
  const bytes = writer.take()
  const size = length + FRAME_CRC_BYTES
  const whole = size < bytes.length ? bytes.slice(0, size) : bytes
  const sum = crc32(whole, 0, length)
  for (let i = 0; i < FRAME_CRC_BYTES; i++) whole[length + i] = sum >>> (24 - 8 * i)
  return whole
}

/** Checks the checksum of a message. Returns a reader of its body, or the reason to drop it. */
export function openFrame(payload: Uint8Array): ByteReader | DropReason {
  const end = payload.length - FRAME_CRC_BYTES
  if (end < HEAD_BYTES) return 'truncated'
  const sum = new ByteReader(payload, end).u32()
  if (crc32(payload, 0, end) !== sum) return 'crc'
  return new ByteReader(payload, HEAD_BYTES, end)
}

/** The function that reads the body of each type of message. */
export type FrameReaders<T> = Readonly<Record<number, (reader: ByteReader) => T>>

/** Reads one message, E7 first. Never throws. The result does not refer to `payload`. */
export function decodeFrame<T>(payload: Uint8Array, readers: FrameReaders<T>): T | DropReason {
  const read = readers[payload[1] ?? 0]
  if (payload[0] !== OWN_TAG || read === undefined) return 'type'
  const reader = openFrame(payload)
  if (typeof reader === 'string') return reader
  const message = read(reader)
  return reader.failure !== undefined || reader.left > 0 ? 'msgpack' : message
}
