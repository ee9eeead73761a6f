// The messages of replicated state, each in the frame of own-frame.ts. They are sent as memberlist user
// messages between members that announce the tag `hs`: rumors and comparisons in datagrams, pulls over
// TCP streams. docs/internals/own-messages.md has the bytes.

import type { ByteReader, ByteWriter } from '../base/bytes.ts'
import { readList, readToEnd, writeList } from '../base/sized.ts'
import { utf8Length } from '../base/text.ts'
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
import { readContent, type StateContent } from './state-content.ts'
import type { StateLeases } from './state-leases.ts'
import { readLeases } from './state-leases.ts'
import { CHUNK_MESSAGE_BYTES_MAX, FEEDS_HELD_MAX, GAPS_MAX } from './state-limits.ts'
import type { VersionRange } from './state-parts.ts'
import {
  type Delta,
  type FeedRecord,
  readDeltas,
  readName,
  readRecords,
  TYPE,
  writeDeltas,
  writeName,
  writeRecords,
} from './state-parts.ts'
import { readChunk, readPull, type StateChunk, type StatePull } from './state-pull.ts'
import { readSync, type StateSync } from './state-sync.ts'

export { encodeContent } from './state-content.ts'
export * from './state-pull.ts'
export * from './state-sync.ts'

// ---- types ------------------------------------------------------------------------------

/** The optional parts of a rumor. */
export interface RumorExtras {
  /** The level of the receiver in the writer's tree, up to `LAST_LEVEL`. */
  readonly level?: number | undefined
  /** The writer waits for an acknowledgement. Without deltas, the sender waits for receipts. */
  readonly asks?: boolean | undefined
  /** With a level: only the receiver acknowledges, and not its subtree as well. */
  readonly asksReceiver?: boolean | undefined
  /** For each of `haves`: the ranges that the sender holds above a gap. */
  readonly ranges?: readonly (readonly VersionRange[])[] | undefined
  /** `haves` only name feeds, and the sender asks for their `ranges`. */
  readonly wants?: boolean | undefined
}

/** A receiver at this level has no subtree. */
export const LAST_LEVEL = 14
const RUMOR = { toAll: 1, asks: 2, hasRanges: 4, wants: 8, levelShift: 4 }

/** New writes: complete deltas, and records of feeds whose changes are too large for one. */
export interface StateRumor extends RumorExtras {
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

/** The names of the missing members that still count. */
export interface StateMissing {
  readonly kind: 'missing'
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
  | StateLeases

// ---- writing ----------------------------------------------------------------------------

/** Encodes a rumor from encoded deltas. */
export function encodeRumor(
  deltas: readonly Uint8Array[],
  haves: readonly FeedRecord[],
  toAll = false,
  { level = -1, asks, asksReceiver, ranges, wants }: RumorExtras = {},
): Uint8Array {
  const writer = beginFrame(TYPE.rumor)
  // A level implies `toAll`, so that bit is free there, and is cleared for `asksReceiver`.
  const first = toAll && !asksReceiver ? RUMOR.toAll : 0
  const flags = first | (asks ? RUMOR.asks : 0) | (ranges ? RUMOR.hasRanges : 0)
  writer.u8(flags | (wants ? RUMOR.wants : 0) | ((level + 1) << RUMOR.levelShift))
  writeDeltas(writer, deltas)
  writeRecords(writer, haves)
  for (const list of ranges ?? []) writeList(writer, list, writeRange)
  return endFrame(writer)
}

function writeRange(writer: ByteWriter, { above, upTo }: VersionRange): void {
  writeVarint(writer, above)
  writeVarint(writer, upTo)
}

/** The length of a name, and a number. */
const BEAT_BYTES = 2 + 8

/** Encodes as many of these beats, from the first, as `bytesMax` allows. */
export function encodeBeats(beats: StateBeats['beats'], bytesMax: number): Uint8Array {
  const writer = beginFrame(TYPE.beats)
  for (const { name, beat } of beats) {
    if (writer.length + utf8Length(name) + BEAT_BYTES + FRAME_CRC_BYTES > bytesMax) break
    writeName(writer, name)
    writeVarint(writer, beat)
  }
  return endFrame(writer)
}

const IS_CUT = 2
const IS_DEPLOYED = 4
const MISSING_HEAD_BYTES = 3 + FRAME_CRC_BYTES
const NAME_LENGTH_BYTES = 2

/** Encodes that a deployment has replaced all missing members. */
export function encodeDeployed(): Uint8Array {
  return encodeNames(IS_DEPLOYED, [])
}

/** Encodes as many of these names as `bytesMax` allows, and whether some were left out. */
export function encodeMissing(missing: readonly string[], bytesMax: number): Uint8Array {
  let room = bytesMax - MISSING_HEAD_BYTES
  const named = missing.filter((name) => {
    room -= utf8Length(name) + NAME_LENGTH_BYTES
    return room >= 0
  })
  return encodeNames(named.length < missing.length ? IS_CUT : 0, named)
}

function encodeNames(flags: number, names: readonly string[]): Uint8Array {
  const writer = beginFrame(TYPE.missing)
  writer.u8(flags)
  for (const name of names) writeName(writer, name)
  return endFrame(writer)
}

// ---- reading ----------------------------------------------------------------------------

/**
 * Whether the payload begins with E7 and a type of 0x10 or more. All messages of replicated state
 * do, but so do some others, which `decodeStateMessage` rejects.
 */
export function isStateMessage(payload: Uint8Array): boolean {
  return payload[0] === OWN_TAG && (payload[1] ?? 0) >= 0x10
}

/** The largest part, or the records of the largest store. */
const MESSAGE_BYTES_MAX = Math.max(CHUNK_MESSAGE_BYTES_MAX, FEEDS_HELD_MAX * 32)

/**
 * Reads a message of replicated state, E7 first. Never throws. The result does not refer to
 * `payload`.
 */
export function decodeStateMessage(payload: Uint8Array): StateMessage | DropReason {
  return payload.length > MESSAGE_BYTES_MAX ? 'size' : decodeFrame(payload, READ)
}

const READ: FrameReaders<StateMessage> = {
  [TYPE.rumor]: readRumor,
  [TYPE.sync]: readSync,
  [TYPE.beats]: readBeats,
  [TYPE.missing]: readMissing,
  [TYPE.content]: readContent,
  [TYPE.pull]: readPull,
  [TYPE.chunk]: readChunk,
  [TYPE.leases]: readLeases,
}

function readRumor(reader: ByteReader): StateRumor {
  const flags = reader.u8()
  const [deltas, haves] = [readDeltas(reader), readRecords(reader)]
  const toAll = (flags & RUMOR.toAll) !== 0
  if (flags <= RUMOR.toAll) return { kind: 'rumor', toAll, deltas, haves }
  const readRange = () => ({ above: readVarint(reader), upTo: readVarint(reader) })
  const ranges =
    flags & RUMOR.hasRanges ? haves.map(() => readList(reader, GAPS_MAX, readRange)) : undefined
  const level = flags >> RUMOR.levelShift === 0 ? undefined : (flags >> RUMOR.levelShift) - 1
  const asks = (flags & RUMOR.asks) !== 0
  const wants = flags & RUMOR.wants ? true : undefined
  const rumor = { kind: 'rumor', toAll, deltas, haves, level, asks, ranges, wants } as const
  return toAll || level === undefined ? rumor : { ...rumor, toAll: true, asksReceiver: true }
}

function readBeats(reader: ByteReader): StateBeats {
  const beats = readToEnd(reader, () => ({ name: readName(reader), beat: readVarint(reader) }))
  return { kind: 'beats', beats }
}

function readMissing(reader: ByteReader): StateMissing {
  const flags = reader.u8()
  const missing = readToEnd(reader, () => readName(reader))
  const message = { kind: 'missing', isCut: (flags & IS_CUT) !== 0, missing } as const
  return (flags & IS_DEPLOYED) === 0 ? message : { ...message, isDeployed: true }
}
