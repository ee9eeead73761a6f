// A comparison of anti-entropy. Two members exchange digests of the feeds that they hold, in ranges
// of hashes that get smaller where they differ, and then the deltas that one of them lacks.

import { type ByteReader, type ByteWriter, borrowWriter, concat } from '../base/bytes.ts'
import { readToEnd } from '../base/sized.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
import {
  ACKNOWLEDGEMENT_BYTES_MAX,
  type Acknowledgement,
  readAcknowledgement,
  writeAcknowledgement,
} from './acknowledgement.ts'
import { beginFrame, endFrame, FRAME_CRC_BYTES } from './own-frame.ts'
import {
  type Delta,
  type FeedRecord,
  readDelta,
  readRecords,
  TYPE,
  writeRecords,
} from './state-parts.ts'

/** A part of the space of hashes: all that begin with these `depth` hexadecimal digits. */
export interface HashRange {
  readonly depth: number
  /** The digits at the top of 32 bits, zeros below. */
  readonly prefix: number
}

/** The summary of all feeds in a range. */
export interface Fingerprint {
  readonly count: number
  readonly high: number
  /** 16 bits. */
  readonly low: number
}

/** One part of a comparison of replicated state. */
export type SyncItem =
  /** One fingerprint of all feeds, salted with the message's salt. */
  | { readonly kind: 'total'; readonly fingerprint: Fingerprint }
  /** The sixteen parts of a range, salted with the message's salt; undefined for an empty part. */
  | {
      readonly kind: 'fingerprints'
      readonly range: HashRange
      readonly parts: readonly (Fingerprint | undefined)[]
    }
  /** All feeds that the sender holds in a range. */
  | {
      readonly kind: 'records'
      readonly range: HashRange
      readonly records: readonly FeedRecord[]
    }
  /** Asks for the records of this range. */
  | { readonly kind: 'ask'; readonly range: HashRange }
  /** Asks for everything beyond these records. */
  | { readonly kind: 'want'; readonly records: readonly FeedRecord[] }
  | { readonly kind: 'delta'; readonly delta: Delta }

/** One message of a comparison. */
export interface StateSync {
  readonly kind: 'sync'
  /** Messages of this comparison before this one. The first one is always answered. */
  readonly hops: number
  readonly salt: number
  readonly acknowledged: Acknowledgement
  /** Sixteenths of the space that are equal on both sides, of those in the opening message. */
  readonly equalMask: number
  /** Sixteenths of the space that must be pulled: datagrams cannot carry all differences. */
  readonly pullMask: number
  readonly items: readonly SyncItem[]
}

// ---- writing ----------------------------------------------------------------------------

/** Bytes of the longest comparison without items. */
export const SYNC_HEAD_BYTES = 2 + 1 + 4 + 2 + 2 + ACKNOWLEDGEMENT_BYTES_MAX + FRAME_CRC_BYTES

/** Encodes a comparison from its header and encoded items. */
export function encodeSync(
  head: Omit<StateSync, 'kind' | 'items'>,
  items: readonly Uint8Array[],
): Uint8Array {
  const writer = beginFrame(TYPE.sync)
  writer.u8(head.hops)
  writer.u32(head.salt)
  writer.u16(head.equalMask)
  writer.u16(head.pullMask)
  writeAcknowledgement(writer, head.acknowledged)
  for (const item of items) writer.raw(item)
  return endFrame(writer)
}

const ITEM = { fingerprints: 1, records: 2, ask: 3, want: 4, delta: 5, total: 6 } as const

/** Encodes one item; several may follow each other. */
export function encodeItem(item: Exclude<SyncItem, { kind: 'delta' }>): Uint8Array {
  const writer = borrowWriter()
  writer.u8(ITEM[item.kind])
  if ('range' in item) writeRange(writer, item.range)
  if (item.kind === 'total') writeFingerprint(writer, item.fingerprint)
  if (item.kind === 'fingerprints') writeFingerprints(writer, item.parts)
  if (item.kind === 'records' || item.kind === 'want') writeRecords(writer, item.records)
  return writer.take()
}

/** Makes an item of an encoded delta. */
export function deltaItem(delta: Uint8Array): Uint8Array {
  return concat(Uint8Array.of(ITEM.delta), delta)
}

function writeRange(writer: ByteWriter, { depth, prefix }: HashRange): void {
  writer.u8(depth)
  if (depth > 0) writer.u32(prefix)
}

function writeFingerprints(writer: ByteWriter, parts: readonly (Fingerprint | undefined)[]): void {
  writer.u16(parts.reduce((mask, part, at) => (part === undefined ? mask : mask | (1 << at)), 0))
  for (const part of parts) if (part !== undefined) writeFingerprint(writer, part)
}

function writeFingerprint(writer: ByteWriter, { count, high, low }: Fingerprint): void {
  writeVarint(writer, count)
  writer.u32(high)
  writer.u16(low)
}

// ---- reading ----------------------------------------------------------------------------

/** Reads the content of the message. */
export function readSync(reader: ByteReader): StateSync {
  const hops = reader.u8()
  const salt = reader.u32()
  const equalMask = reader.u16()
  const pullMask = reader.u16()
  const acknowledged = readAcknowledgement(reader)
  const items = readToEnd(reader, () => readItem(reader))
  return { kind: 'sync', hops, salt, equalMask, pullMask, acknowledged, items }
}

function readItem(reader: ByteReader): SyncItem {
  switch (reader.u8()) {
    case ITEM.total:
      return { kind: 'total', fingerprint: readFingerprint(reader) }
    case ITEM.fingerprints:
      return { kind: 'fingerprints', range: readRange(reader), parts: readFingerprints(reader) }
    case ITEM.records:
      return { kind: 'records', range: readRange(reader), records: readRecords(reader) }
    case ITEM.ask:
      return { kind: 'ask', range: readRange(reader) }
    case ITEM.want:
      return { kind: 'want', records: readRecords(reader) }
    case ITEM.delta:
      return { kind: 'delta', delta: readDelta(reader) }
    default:
      reader.fail('form')
      return { kind: 'want', records: [] }
  }
}

/** A range has fewer than eight digits. */
const DEPTH_MAX = 7

function readRange(reader: ByteReader): HashRange {
  const depth = reader.u8()
  if (depth > DEPTH_MAX) reader.fail('form')
  const prefix = depth > 0 ? reader.u32() : 0
  if (prefix % 2 ** (32 - 4 * depth) !== 0) reader.fail('form')
  return { depth, prefix }
}

function readFingerprints(reader: ByteReader): readonly (Fingerprint | undefined)[] {
  const present = reader.u16()
  return Array.from({ length: 16 }, (_, index) =>
    (present & (1 << index)) === 0 ? undefined : readFingerprint(reader),
  )
}

function readFingerprint(reader: ByteReader): Fingerprint {
  return { count: readVarint(reader), high: reader.u32(), low: reader.u16() }
}
