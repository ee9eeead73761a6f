// The messages that repair events which gossip has missed: a digest of the events that the sender
// has received, a request for missing ones, and the events themselves. Sent only to members that
// announce hearsay. docs/internals/own-messages.md has the bytes.

import type { ByteReader, ByteWriter } from '../base/bytes.ts'
import { readList, readToEnd } from '../base/sized.ts'
import { utf8Length } from '../base/text.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
import { NAMED } from './authors.ts'
import type { DropReason } from './limits.ts'
import {
  beginFrame,
  decodeFrame,
  endFrame,
  FRAME_CRC_BYTES,
  type FrameReaders,
} from './own-frame.ts'
import { OWN_TAG } from './own-messages.ts'
import { readName, writeName } from './state-parts.ts'
import { BATCH_TYPE } from './table-messages.ts'

const TYPE = {
  digest: 5,
  request: 6,
  repair: 7,
  batch: BATCH_TYPE,
  summary: 0x38,
  tcpRequest: 0x39,
  receipt: 0x3a,
} as const

// ---- types ------------------------------------------------------------------------------

/** The events of one process run of their author, numbered from 1. */
export interface FeedName {
  readonly author: string
  readonly generation: number
}

/** The sender has received events of a feed up to this number, though perhaps not all. */
export interface DigestItem extends FeedName {
  readonly last: number
  /** How long ago the last one was first received. */
  readonly ageMs: number
}

export interface EventDigest {
  readonly kind: 'digest'
  readonly items: readonly DigestItem[]
}

/** Stands for a digest that would be too large; events/log/feed-summary.ts computes it. */
export interface EventSummary {
  readonly kind: 'summary'
  readonly salt: number
  readonly sums: Uint8Array
}

/** Numbers of events, both ends included. */
export interface SeqRange {
  readonly from: number
  readonly to: number
}

/**
 * The events of a feed that the sender lacks, and the highest age at which an event concerns it.
 */
export interface RequestItem extends FeedName {
  readonly withinMs: number
  /** In ascending order. */
  readonly missing: readonly SeqRange[]
}

export interface EventRequest {
  readonly kind: 'request'
  readonly items: readonly RequestItem[]
  /** Earlier answers have not arrived, so the sender wants this one by TCP. */
  readonly byTcp?: true
}

/** Events of a feed before this number are too old to concern the receiver. */
export interface FeedStart extends FeedName {
  readonly first: number
}

/** An event in the form of Serf's message, type byte first. */
export interface RepairedEvent {
  /** How long ago the sender first received it. */
  readonly ageMs: number
  readonly bytes: Uint8Array
}

export interface EventRepair {
  readonly kind: 'repair'
  /** The sender has more of the requested events: ask again. */
  readonly more: boolean
  readonly starts: readonly FeedStart[]
  readonly events: readonly RepairedEvent[]
}

/** Events on their way down the tree. */
export interface EventBatch {
  readonly kind: 'batch'
  /** The receiver passes them on to the members up to this distance after it on the ring. */
  readonly span: number
  /** Each in the form of Serf's message, type byte first. */
  readonly events: readonly Uint8Array[]
}

/** The sender holds these events of the receiver. */
export interface EventReceipt extends FeedName {
  readonly kind: 'receipt'
  /** In ascending order. */
  readonly held: readonly SeqRange[]
}

export type EventMessage =
  EventBatch | EventDigest | EventSummary | EventRequest | EventRepair | EventReceipt

// ---- writing ----------------------------------------------------------------------------

/** Encodes as many of these items, from the first, as `bytesMax` allows; undefined if none fits. */
export function encodeDigest(
  items: readonly DigestItem[],
  bytesMax: number,
): Uint8Array | undefined {
  return encodeList(TYPE.digest, items, bytesMax, (writer, item) => {
    writeVarint(writer, item.last)
    writeVarint(writer, item.ageMs)
  })
}

/** Cuts items into digests of at most `bytesMax` each, and encodes the first `countMax` of them. */
export function encodeDigests(
  items: readonly DigestItem[],
  { bytesMax, countMax }: { readonly bytesMax: number; readonly countMax: number },
): readonly Uint8Array[] {
  const groups: DigestItem[][] = []
  let free = 0
  for (const item of items) {
    const sizeBytes = startBytes(item)
    if (sizeBytes > free) {
      if (groups.length === countMax) break
      groups.push([])
      free = bytesMax - 2 - FRAME_CRC_BYTES
    }
    free -= sizeBytes
    groups.at(-1)?.push(item)
  }
  return groups.flatMap((group) => encodeDigest(group, bytesMax) ?? [])
}

export function encodeSummary({ salt, sums }: EventSummary): Uint8Array {
  const writer = beginFrame(TYPE.summary)
  writer.u32(salt)
  writer.raw(sums)
  return endFrame(writer)
}

/** Encodes as many of these items, from the first, as `bytesMax` allows; undefined if none fits. */
export function encodeRequest(
  items: readonly RequestItem[],
  bytesMax: number,
  { byTcp = false } = {},
): Uint8Array | undefined {
  const type = byTcp ? TYPE.tcpRequest : TYPE.request
  return encodeList(type, items, bytesMax, (writer, { withinMs, missing }) => {
    writeVarint(writer, withinMs)
    writeRanges(writer, missing)
  })
}

export function encodeReceipt(receipt: Omit<EventReceipt, 'kind'>): Uint8Array {
  const writer = beginFrame(TYPE.receipt)
  writeFeed(writer, receipt)
  writeRanges(writer, receipt.held)
  return endFrame(writer)
}

function writeRanges(writer: ByteWriter, ranges: readonly SeqRange[]): void {
  writeVarint(writer, ranges.length)
  let before = 0
  for (const { from, to } of ranges) {
    writeVarint(writer, from - before)
    writeVarint(writer, to - from)
    before = to
  }
}

function encodeList<T extends FeedName>(
  type: number,
  items: readonly T[],
  bytesMax: number,
  write: (writer: ByteWriter, item: T) => void,
): Uint8Array | undefined {
  const writer = beginFrame(type)
  let end = 0
  for (const item of items) {
    writeFeed(writer, item)
    write(writer, item)
    if (writer.length + FRAME_CRC_BYTES > bytesMax) break
    end = writer.length
  }
  return end === 0 ? undefined : endFrame(writer, end)
}

function writeFeed(writer: ByteWriter, { author, generation }: FeedName): void {
  writeName(writer, author)
  writer.u32(generation)
}

/** The most bytes of a repair besides its starts and events. */
export const REPAIR_HEAD_BYTES = 2 + 1 + 3 + FRAME_CRC_BYTES

/** The most bytes that a start needs in a repair, or an item in a digest. */
export function startBytes({ author }: FeedName): number {
  return 2 + utf8Length(author) + 4 + 8
}

/** The most bytes that an event needs in a repair. */
export function repairedBytes({ bytes }: RepairedEvent): number {
  return 8 + 3 + bytes.length
}

/** The answer to a request, or a part of it. */
export function encodeRepair({ more, starts, events }: Omit<EventRepair, 'kind'>): Uint8Array {
  const writer = beginFrame(TYPE.repair)
  writer.u8(more ? 1 : 0)
  writeVarint(writer, starts.length)
  for (const start of starts) {
    writeFeed(writer, start)
    writeVarint(writer, start.first)
  }
  for (const { ageMs, bytes } of events) {
    writeVarint(writer, ageMs)
    writeVarint(writer, bytes.length)
    writer.raw(bytes)
  }
  return endFrame(writer)
}

/** The bytes of a batch besides its events. */
export const BATCH_HEAD_BYTES = 2 + 4 + FRAME_CRC_BYTES

export function encodeBatch(span: number, events: readonly Uint8Array[]): Uint8Array {
  const writer = beginFrame(TYPE.batch)
  writer.u32(span)
  for (const bytes of events) {
    writeVarint(writer, bytes.length)
    writer.raw(bytes)
  }
  return endFrame(writer)
}

// ---- reading ----------------------------------------------------------------------------

/** Whether the first two bytes are those of one of these messages. */
export function isEventMessage(payload: Uint8Array): boolean {
  return payload[0] === OWN_TAG && READ[payload[1] ?? 0] !== undefined
}

/** Whether this is a repair that names its sender: the only one of these messages that takes TCP. */
export function isSignedRepair(payload: Uint8Array): boolean {
  return payload[0] === OWN_TAG && payload[1] === (NAMED | TYPE.repair)
}

/**
 * Reads a batch of events or a message of event repair, E7 first. Never throws. The result does not
 * refer to `payload`.
 */
export function decodeEventMessage(payload: Uint8Array): EventMessage | DropReason {
  return decodeFrame(payload, READ)
}

const READ: FrameReaders<EventMessage> = {
  [TYPE.batch]: (reader) => ({
    kind: 'batch',
    span: reader.u32(),
    events: readToEnd(reader, () => reader.take(readVarint(reader))),
  }),
  [TYPE.digest]: (reader) => ({
    kind: 'digest',
    items: readToEnd(reader, () => ({
      ...readFeed(reader),
      last: readVarint(reader),
      ageMs: readVarint(reader),
    })),
  }),
  [TYPE.summary]: (reader) => ({
    kind: 'summary',
    salt: reader.u32(),
    sums: reader.take(reader.left),
  }),
  [TYPE.request]: (reader) => ({ kind: 'request', items: readRequested(reader) }),
  [TYPE.tcpRequest]: (reader) => ({ kind: 'request', items: readRequested(reader), byTcp: true }),
  [TYPE.receipt]: (reader) => ({ kind: 'receipt', ...readFeed(reader), held: readRanges(reader) }),
  [TYPE.repair]: (reader) => ({
    kind: 'repair',
    more: (reader.u8() & 1) !== 0,
    starts: readList(reader, reader.left, () => ({
      ...readFeed(reader),
      first: readVarint(reader),
    })),
    events: readToEnd(reader, () => ({
      ageMs: readVarint(reader),
      bytes: reader.take(readVarint(reader)),
    })),
  }),
}

function readRequested(reader: ByteReader): readonly RequestItem[] {
  return readToEnd(reader, () => ({
    ...readFeed(reader),
    withinMs: readVarint(reader),
    missing: readRanges(reader),
  }))
}

function readFeed(reader: ByteReader): FeedName {
  return { author: readName(reader), generation: reader.u32() }
}

function readRanges(reader: ByteReader): readonly SeqRange[] {
  let before = 0
  return readList(reader, reader.left, () => {
    const from = before + readVarint(reader)
    before = from + readVarint(reader)
    if (before > Number.MAX_SAFE_INTEGER) reader.fail('form')
    return { from, to: before }
  })
}
