// The author of a user event, as one more field of Serf's event message. Serf agents
// ignore unknown fields, and pass the message on with its original bytes.

import { ByteReader, ByteWriter, EMPTY } from '../base/bytes.ts'
import { decodeUtf8, encodeUtf8 } from '../base/text.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
import type { Kind } from './fields.ts'
import { readBytes, writeBytes } from './msgpack.ts'
import { isName } from './semantics.ts'

/** Identifies one event among all that were ever written. */
export interface EventOrigin {
  /** The member that wrote it. */
  readonly author: string
  /** A random number that distinguishes the process runs of the author. */
  readonly generation: number
  /** 1 for the first event of that run, 2 for the next. */
  readonly seq: number
}

/** 32 bits of generation, the number as a varint, then the name; undefined if these are invalid. */
export const origin: Kind<EventOrigin | undefined> = {
  zero: undefined,
  read: (reader) => parse(readBytes(reader)),
  write: (writer, value) => writeBytes(writer, value === undefined ? EMPTY : bytesOf(value)),
  isZero: (value) => value === undefined,
}

/** Enough for most names; the writer grows if necessary. */
const ORIGIN_BYTES = 32

function parse(bytes: Uint8Array): EventOrigin | undefined {
  const reader = new ByteReader(bytes)
  const generation = reader.u32()
  const seq = readVarint(reader)
  if (reader.failure !== undefined || seq === 0) return undefined
  const author = decodeUtf8(bytes, reader.at, bytes.length)
  return author !== undefined && isName(author) ? { author, generation, seq } : undefined
}

function bytesOf({ author, generation, seq }: EventOrigin): Uint8Array {
  // A separate writer, because the shared one holds the message that contains this field.
  const writer = new ByteWriter(ORIGIN_BYTES)
  writer.u32(generation)
  writeVarint(writer, seq)
  writer.raw(encodeUtf8(author))
  return writer.take()
}
