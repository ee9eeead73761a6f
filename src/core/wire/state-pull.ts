// A pull: the request for state over a TCP stream, and its answer in parts.

import type { ByteReader } from '../base/bytes.ts'
import { readVarint, writeVarints } from '../base/varint.ts'
import {
  type Acknowledgement,
  readAcknowledgement,
  writeAcknowledgement,
} from './acknowledgement.ts'
import { beginFrame, endFrame } from './own-frame.ts'
import {
  type Delta,
  type FeedHash,
  type FeedRecord,
  readDeltas,
  readFeedHash,
  readName,
  readRecords,
  TYPE,
  writeDeltas,
  writeFeedHash,
  writeName,
  writeRecords,
} from './state-parts.ts'

/** Where a large delta continues that needs several answers. */
export interface Resume {
  readonly hash: FeedHash
  readonly generation: number
  readonly gcVersion: number
  readonly above: number
  /** Everything up to this version has arrived. */
  readonly after: number
}

/** Asks over a TCP stream for the state that the sender lacks in some sixteenths of the space. */
export interface StatePull {
  readonly kind: 'pull'
  readonly name: string
  readonly mask: number
  readonly records: readonly FeedRecord[]
  readonly resume: Resume | undefined
}

/** An answer to a pull: complete deltas, perhaps followed by a part of one. */
export interface StateChunk {
  readonly kind: 'chunk'
  readonly acknowledged: Acknowledgement
  /** There is more to be pulled. */
  readonly more: boolean
  /** The last delta is incomplete. The rest follows on request. */
  readonly isCut: boolean
  /** The first delta continues the incomplete one that the request named. */
  readonly goesOn: boolean
  readonly deltas: readonly Delta[]
}

/** Encodes a request for everything beyond `records`. */
export function encodePull(pull: Omit<StatePull, 'kind'>): Uint8Array {
  const { name, mask, records, resume } = pull
  const writer = beginFrame(TYPE.pull)
  writeName(writer, name)
  writer.u16(mask)
  writeRecords(writer, records)
  writer.u8(resume === undefined ? 0 : 1)
  if (resume === undefined) return endFrame(writer)
  writeFeedHash(writer, resume.hash)
  writeVarints(writer, resume.generation, resume.gcVersion, resume.above, resume.after)
  return endFrame(writer)
}

/** Encodes a part of the requested state. A delta may already be encoded. */
export function encodeChunk(
  { acknowledged, more, isCut, goesOn }: Omit<StateChunk, 'kind' | 'deltas'>,
  deltas: readonly (Uint8Array | Delta)[],
): Uint8Array {
  const writer = beginFrame(TYPE.chunk)
  writer.u8((more ? 1 : 0) + (isCut ? 2 : 0) + (goesOn ? 4 : 0))
  writeAcknowledgement(writer, acknowledged)
  writeDeltas(writer, deltas)
  return endFrame(writer)
}

/** Reads the content of the request. */
export function readPull(reader: ByteReader): StatePull {
  const name = readName(reader)
  const mask = reader.u16()
  const records = readRecords(reader)
  const resume = reader.u8() === 0 ? undefined : readResume(reader)
  return { kind: 'pull', name, mask, records, resume }
}

function readResume(reader: ByteReader): Resume {
  return {
    hash: readFeedHash(reader),
    generation: readVarint(reader),
    gcVersion: readVarint(reader),
    above: readVarint(reader),
    after: readVarint(reader),
  }
}

/** Reads the content of the answer. */
export function readChunk(reader: ByteReader): StateChunk {
  const flags = reader.u8()
  const acknowledged = readAcknowledgement(reader)
  const deltas = readDeltas(reader)
  const [more, isCut, goesOn] = [(flags & 1) !== 0, (flags & 2) !== 0, (flags & 4) !== 0]
  return { kind: 'chunk', acknowledged, more, isCut, goesOn, deltas }
}
