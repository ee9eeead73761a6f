// A write mark says how far a process has written one of its feeds. Messages and events carry the marks of
// their sender, and its name stays out of the bytes.

import { ByteReader, ByteWriter } from '../base/bytes.ts'
import { readVarint, writeVarint } from '../base/varint.ts'

/** The writes of a feed up to a version. */
export interface WriteMark {
  readonly name: string
  /** 0 for own keys, 1 for shared keys. */
  readonly channel: number
  readonly generation: number
  readonly version: number
}

const CHANNELS = 2
const MARK_BYTES = 17

export function encodeMarks(marks: readonly WriteMark[]): Uint8Array {
  const writer = new ByteWriter(CHANNELS * MARK_BYTES)
  for (const { channel, generation, version } of marks) {
    writer.u8(channel)
    writeVarint(writer, generation)
    writeVarint(writer, version)
  }
  return writer.take()
}

/** Reads the marks of a member. Never throws, and ignores what is malformed or of a later release. */
export function decodeMarks(name: string, bytes: Uint8Array): readonly WriteMark[] {
  const reader = new ByteReader(bytes)
  const marks: WriteMark[] = []
  while (reader.left > 0 && marks.length < CHANNELS) {
    const channel = reader.u8()
    const mark = { name, channel, generation: readVarint(reader), version: readVarint(reader) }
    if (reader.failure !== undefined || channel >= CHANNELS) break
    marks.push(mark)
  }
  return marks
}
