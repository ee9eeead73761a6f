// The messages of replicated state: E7, a byte of version and type, the content, and a checksum.
// They are sent as memberlist user messages between members that announce the tag `hs`: rumors and
// comparisons in datagrams, pulls over TCP streams. docs/own-messages.md has the bytes.

import { ByteReader, type ByteWriter, borrowWriter } from '../base/bytes.ts'
import { utf8Length } from '../base/text.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
import { crc32 } from './crc32.ts'
import type { DropReason } from './limits.ts'
import { OWN_TAG } from './own-messages.ts'
import { readContent, type StateContent, writeContent } from './state-content.ts'
import { CHUNK_MESSAGE_BYTES_MAX, FEEDS_HELD_MAX } from './state-limits.ts'
import {
  type Delta,
  type FeedRecord,
  readDeltas,
  readName,
  readRecords,
  writeDeltas,
  writeName,
  writeRecords,
} from './state-parts.ts'
import {
  readChunk,
  readPull,
  type StateChunk,
  type StatePull,
  writeChunk,
  writePull,
} from './state-pull.ts'
import { readSync, type StateSync, SYNC_CONTENT_BYTES, writeSync } from './state-sync.ts'

export type { Resume, StateChunk, StatePull } from './state-pull.ts'
export {
  deltaItem,
  encodeItem,
  type Fingerprint,
  type PlaceRange,
  type StateSync,
  type SyncItem,
} from './state-sync.ts'

/** Version 1 of these messages in the upper half; hearsay's other own messages have none. */
const TYPE = {
  rumor: 0x11,
  sync: 0x12,
  beats: 0x13,
  missing: 0x14,
  content: 0x15,
  pull: 0x16,
  chunk: 0x17,
} as const

// ---- types ------------------------------------------------------------------------------

/** New writes: complete deltas, and records of feeds whose changes are too large for one. */
export interface StateRumor {
  readonly kind: 'rumor'
  /** The author sends this to all members itself, so passing it on can wait. */
  readonly toAll: boolean
  readonly deltas: readonly Delta[]
  readonly haves: readonly FeedRecord[]
}

/** The highest beats that the sender has received, and its own. */
export interface StateBeats {
  readonly kind: 'beats'
  readonly beats: readonly { readonly name: string; readonly beat: number }[]
}

/** The names of the missing members that still count; or the question for them. */
export interface StateMissing {
  readonly kind: 'missing'
  readonly asks: boolean
  /** There are more than fit into one packet. */
  readonly isCut: boolean
  readonly missing: readonly string[]
  /** A deployment has just replaced all missing members. */
  readonly isDeployed?: true
}

/** A message of replicated state. */
export type StateMessage =
  | StateRumor
  | StateSync
  | StateBeats
  | StateMissing
  | StateContent
  | StatePull
  | StateChunk

// ---- writing ----------------------------------------------------------------------------

const CRC_BYTES = 4

/**
 * Encodes a message with its checksum. A damaged value would stay under its version for ever, and a
 * plain datagram has a checksum of 16 bits at best.
 */
function encode(type: number, write: (writer: ByteWriter) => void): Uint8Array {
  const writer = borrowWriter()
  writer.u8(OWN_TAG)
  writer.u8(type)
  write(writer)
  // The checksum is filled in afterwards, which saves a second copy of the message.
  const end = writer.length
  writer.u32(0)
  const bytes = writer.take()
  const sum = crc32(bytes, 0, end)
  for (let i = 0; i < CRC_BYTES; i++) bytes[end + i] = sum >>> (24 - 8 * i)
  return bytes
}

/** Encodes a rumor from encoded deltas. */
export function encodeRumor(
  deltas: readonly Uint8Array[],
  haves: readonly FeedRecord[],
  toAll = false,
): Uint8Array {
  return encode(TYPE.rumor, (writer) => {
    writer.u8(toAll ? 1 : 0)
    writeDeltas(writer, deltas)
    writeRecords(writer, haves)
  })
}

/** The length of a name, and a number. */
const BEAT_BYTES = 2 + 8

/** Encodes as many of these beats, from the first, as `bytesMax` allows. */
export function encodeBeats(beats: StateBeats['beats'], bytesMax: number): Uint8Array {
  return encode(TYPE.beats, (writer) => {
    for (const { name, beat } of beats) {
      if (writer.length + name.length + BEAT_BYTES + CRC_BYTES > bytesMax) break
      writeName(writer, name)
      writeVarint(writer, beat)
    }
  })
}

const ASKS = 1
const IS_CUT = 2
const IS_DEPLOYED = 4
const MISSING_HEAD_BYTES = 3 + CRC_BYTES
const NAME_LENGTH_BYTES = 2

/** Encodes the question for missing members. */
export function encodeMissingQuestion(): Uint8Array {
  return encode(TYPE.missing, (writer) => writer.u8(ASKS))
}

/** Encodes that a deployment has replaced all missing members. Earlier releases read an empty list. */
export function encodeDeployed(): Uint8Array {
  return encode(TYPE.missing, (writer) => writer.u8(IS_DEPLOYED))
}

/** Encodes as many of these names as `bytesMax` allows, and whether some were left out. */
export function encodeMissing(missing: readonly string[], bytesMax: number): Uint8Array {
  let room = bytesMax - MISSING_HEAD_BYTES
  const named = missing.filter((name) => {
    room -= utf8Length(name) + NAME_LENGTH_BYTES
    return room >= 0
  })
  return encode(TYPE.missing, (writer) => {
    writer.u8(named.length < missing.length ? IS_CUT : 0)
    for (const name of named) writeName(writer, name)
  })
}

/** Encodes the checksums of shared maps, and the time. */
export function encodeContent(content: Omit<StateContent, 'kind'>): Uint8Array {
  return encode(TYPE.content, (writer) => writeContent(writer, content))
}

/** Bytes of a comparison without items. */
export const SYNC_HEAD_BYTES = 2 + SYNC_CONTENT_BYTES + CRC_BYTES

/** Encodes a comparison from its header and encoded items. */
export function encodeSync(
  head: Omit<StateSync, 'kind' | 'items'>,
  items: readonly Uint8Array[],
): Uint8Array {
  return encode(TYPE.sync, (writer) => writeSync(writer, head, items))
}

/** Encodes a request for everything beyond `records`. */
export function encodePull(pull: Omit<StatePull, 'kind'>): Uint8Array {
  return encode(TYPE.pull, (writer) => writePull(writer, pull))
}

/** Encodes a part of the requested state from encoded deltas. */
export function encodeChunk(
  head: Omit<StateChunk, 'kind' | 'deltas'>,
  deltas: readonly Uint8Array[],
): Uint8Array {
  return encode(TYPE.chunk, (writer) => writeChunk(writer, head, deltas))
}

// ---- reading ----------------------------------------------------------------------------

/** Whether the first two bytes are those of one of these messages. */
export function isStateMessage(payload: Uint8Array): boolean {
  return payload[0] === OWN_TAG && (payload[1] ?? 0) >= 0x10
}

/** The largest part, or the records of the largest store. */
const MESSAGE_BYTES_MAX = Math.max(CHUNK_MESSAGE_BYTES_MAX, FEEDS_HELD_MAX * 32)

/** Reads one message, E7 first. Never throws. The result does not refer to `payload`. */
export function decodeStateMessage(payload: Uint8Array): StateMessage | DropReason {
  const read = READ[payload[1] ?? 0]
  if (payload[0] !== OWN_TAG || read === undefined) return 'type'
  if (payload.length > MESSAGE_BYTES_MAX) return 'size'
  const end = payload.length - CRC_BYTES
  if (end < 2) return 'truncated'
  const sum = new ByteReader(payload, end).u32()
  if (crc32(payload, 0, end) !== sum) return 'crc'
  const reader = new ByteReader(payload, 2, end)
  const message = read(reader)
  if (reader.failure !== undefined || reader.left > 0) return 'msgpack'
  return message
}

const READ: Readonly<Record<number, (reader: ByteReader) => StateMessage>> = {
  [TYPE.rumor]: (reader) => ({
    kind: 'rumor',
    toAll: (reader.u8() & 1) !== 0,
    deltas: readDeltas(reader),
    haves: readRecords(reader),
  }),
  [TYPE.sync]: readSync,
  [TYPE.beats]: readBeats,
  [TYPE.missing]: readMissing,
  [TYPE.content]: readContent,
  [TYPE.pull]: readPull,
  [TYPE.chunk]: readChunk,
}

function readBeats(reader: ByteReader): StateBeats {
  const beats: { name: string; beat: number }[] = []
  while (reader.left > 0) beats.push({ name: readName(reader), beat: readVarint(reader) })
  return { kind: 'beats', beats }
}

function readMissing(reader: ByteReader): StateMissing {
  const flags = reader.u8()
  const missing: string[] = []
  while (reader.left > 0) missing.push(readName(reader))
  const [asks, isCut] = [(flags & ASKS) !== 0, (flags & IS_CUT) !== 0]
  const message = { kind: 'missing', asks, isCut, missing } as const
  return (flags & IS_DEPLOYED) === 0 ? message : { ...message, isDeployed: true }
}
