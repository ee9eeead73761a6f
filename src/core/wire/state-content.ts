// The message with checksums of shared maps and the sender's time. It shows two members that have
// seen the same writes but read different values, and members whose clock is wrong.

import type { ByteReader } from '../base/bytes.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
import { beginFrame, endFrame } from './own-frame.ts'
import { TYPE } from './state-parts.ts'

export interface StateContent {
  readonly kind: 'content'
  /** The salt of `context`. */
  readonly salt: number
  /** A checksum of the writes that the sender has seen. */
  readonly context: number
  /** A checksum of the permanent values that it reads. */
  readonly values: number
  /** A checksum of the leases that it reads; undefined if one has just changed. */
  readonly leases: number | undefined
  /** The sender's wall clock. */
  readonly wallMs: number
  /** The receiver should answer with its own time. */
  readonly asks: boolean
}

const ASKS = 1
const HAS_LEASES = 2

/** Encodes the checksums of shared maps, and the time. */
export function encodeContent(content: Omit<StateContent, 'kind'>): Uint8Array {
  const { salt, context, values, leases, wallMs, asks } = content
  const writer = beginFrame(TYPE.content)
  writer.u8((asks ? ASKS : 0) | (leases === undefined ? 0 : HAS_LEASES))
  writeVarint(writer, Math.max(0, Math.floor(wallMs)))
  writer.u32(salt)
  writer.u32(context)
  writer.u32(values)
  if (leases !== undefined) writer.u32(leases)
  return endFrame(writer)
}

/** Reads the content of the message. */
export function readContent(reader: ByteReader): StateContent {
  const flags = reader.u8()
  const wallMs = readVarint(reader)
  const [salt, context, values] = [reader.u32(), reader.u32(), reader.u32()]
  const leases = (flags & HAS_LEASES) === 0 ? undefined : reader.u32()
  const asks = (flags & ASKS) !== 0
  return { kind: 'content', asks, wallMs, salt, context, values, leases }
}
