// The messages by which a member asks another for its evidence about a third: a request with a
// name, and a reply with observations. Sent only to members that announce hearsay.

import type { ByteReader, ByteWriter } from '../base/bytes.ts'
import { readToEnd } from '../base/sized.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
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

const TYPE = { request: 8, reply: 9 } as const
/** The most numbers, and the most names, of one observation. */
const PARTS_MAX = 16

export interface CaseRequest {
  readonly kind: 'request'
  readonly id: number
  readonly about: string
}

/** One observation. The meaning of its numbers and names follows from `type`. */
export interface CaseEntry {
  readonly type: number
  readonly ageMs: number
  readonly by: string
  readonly numbers: readonly number[]
  readonly names: readonly string[]
}

export interface CaseReply {
  readonly kind: 'reply'
  readonly id: number
  readonly entries: readonly CaseEntry[]
}

export type CaseMessage = CaseRequest | CaseReply

export function encodeCaseRequest({ id, about }: Omit<CaseRequest, 'kind'>): Uint8Array {
  const writer = beginFrame(TYPE.request)
  writeVarint(writer, id)
  writeName(writer, about)
  return endFrame(writer)
}

/** A reply with as many of its entries, from the first, as `bytesMax` allows. */
export function encodeCaseReply(
  { id, entries }: Omit<CaseReply, 'kind'>,
  bytesMax: number,
): Uint8Array {
  const writer = beginFrame(TYPE.reply)
  writeVarint(writer, id)
  let end = writer.length
  for (const entry of entries) {
    writeEntry(writer, entry)
    if (writer.length + FRAME_CRC_BYTES > bytesMax) break
    end = writer.length
  }
  return endFrame(writer, end)
}

function writeEntry(writer: ByteWriter, { type, ageMs, by, numbers, names }: CaseEntry): void {
  writer.u8(type)
  writeVarint(writer, ageMs)
  writeName(writer, by)
  writer.u8(numbers.length)
  for (const number of numbers) writeVarint(writer, number)
  writer.u8(names.length)
  for (const name of names) writeName(writer, name)
}

/** Whether the first two bytes are those of one of these messages. */
export function isCaseMessage(payload: Uint8Array): boolean {
  return payload[0] === OWN_TAG && READ[payload[1] ?? 0] !== undefined
}

/**
 * Reads a request for evidence about a member, or its reply, E7 first. Never throws. The result
 * does not refer to `payload`.
 */
export function decodeCaseMessage(payload: Uint8Array): CaseMessage | DropReason {
  return decodeFrame(payload, READ)
}

const READ: FrameReaders<CaseMessage> = {
  [TYPE.request]: (reader) => ({
    kind: 'request',
    id: readVarint(reader),
    about: readName(reader),
  }),
  [TYPE.reply]: (reader) => ({
    kind: 'reply',
    id: readVarint(reader),
    entries: readToEnd(reader, () => readEntry(reader)),
  }),
}

function readEntry(reader: ByteReader): CaseEntry {
  return {
    type: reader.u8(),
    ageMs: readVarint(reader),
    by: readName(reader),
    numbers: readParts(reader, readVarint),
    names: readParts(reader, readName),
  }
}

function readParts<T>(reader: ByteReader, read: (reader: ByteReader) => T): readonly T[] {
  const count = reader.u8()
  if (count > PARTS_MAX) reader.fail('form')
  const parts: T[] = []
  for (let i = 0; i < count && reader.failure === undefined; i++) parts.push(read(reader))
  return parts
}
