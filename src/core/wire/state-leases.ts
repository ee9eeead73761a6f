// The message about the ends of leases: how long runs have been absent, and how many leases of the receiver
// the sender still holds.

import type { ByteReader } from '../base/bytes.ts'
import { readToEnd } from '../base/sized.ts'
import { readVarint, writeVarint } from '../base/varint.ts'
import { beginFrame, endFrame, FRAME_CRC_BYTES } from './own-frame.ts'
import type { FeedHash } from './state-parts.ts'
import { readFeedHash, TYPE, writeFeedHash } from './state-parts.ts'
/** A process run whose leases the sender hides, or an unknown member whose own keys it holds. */
export interface AbsentRun {
  /** The hash of its feed. */
  readonly hash: FeedHash
  /** How far the sender holds that feed. */
  readonly base: number
  /** Infinity if the run has ended, or was given up. */
  readonly absentMs: number
}

export interface StateLeases {
  readonly kind: 'leases'
  /** The receiver should answer with the runs that it knows to be absent for longer. */
  readonly asks: boolean
  /** The number of the receiver's leases up to the GC version of its feed. */
  readonly held: Readonly<Record<'generation' | 'gcVersion' | 'count', number>>
  readonly absent: readonly AbsentRun[]
}

/** A hash and two numbers. */
const RUN_BYTES = 24

/** Encodes the message with as many runs, from the first, as `bytesMax` allows. */
export function encodeLeases(
  { asks, held, absent }: Omit<StateLeases, 'kind'>,
  bytesMax: number,
): Uint8Array {
  const writer = beginFrame(TYPE.leases)
  writer.u8(Number(asks))
  for (const number of [held.generation, held.gcVersion, held.count]) writeVarint(writer, number)
  for (const { hash, base, absentMs } of absent) {
    if (writer.length + RUN_BYTES + FRAME_CRC_BYTES > bytesMax) break
    writeFeedHash(writer, hash)
    writeVarint(writer, base)
    writeVarint(
      writer,
      Number.isSafeInteger(Math.floor(absentMs)) ? Math.max(1, Math.floor(absentMs)) : 0,
    )
  }
  return endFrame(writer)
}

/** Reads the content of the message. */
export function readLeases(reader: ByteReader): StateLeases {
  const asks = (reader.u8() & 1) !== 0
  const held = {
    generation: readVarint(reader),
    gcVersion: readVarint(reader),
    count: readVarint(reader),
  }
  const absent = readToEnd(reader, () => ({
    hash: readFeedHash(reader),
    base: readVarint(reader),
    absentMs: readVarint(reader) || Number.POSITIVE_INFINITY,
  }))
  return { kind: 'leases', asks, held, absent }
}
