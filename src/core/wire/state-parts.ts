// The parts of messages of replicated state. A delta is a complete range of versions of one feed. A
// record says how far a member holds a feed, which it identifies by a hash.

import {
  type ByteReader,
  type ByteWriter,
  borrowWriter,
  copyBytes,
  EMPTY,
  keptCopy,
} from '../base/bytes.ts'
import { readBytes, readList, readText, writeBytes, writeList, writeText } from '../base/sized.ts'
import { readVarint, writeVarint, writeVarints } from '../base/varint.ts'
import { NAME_BYTES_MAX } from './limits.ts'
import {
  CHUNK_ENTRIES_MAX,
  entryBytesMax,
  FEEDS_HELD_MAX,
  GAPS_MAX,
  KEY_BYTES_MAX,
  VERSIONS_SPANNED_MAX,
} from './state-limits.ts'

/** The type byte of each message. Version 1 is in its upper half; hearsay's other own messages have none. */
export const TYPE = {
  rumor: 0x11,
  sync: 0x12,
  beats: 0x13,
  missing: 0x14,
  content: 0x15,
  pull: 0x16,
  chunk: 0x17,
  leases: 0x4c,
} as const

// ---- types ------------------------------------------------------------------------------

/** A 64-bit hash of the feed's identity. */
export interface FeedHash {
  readonly high: number
  readonly low: number
}

/** The versions after `above`, up to and including `upTo`. */
export interface VersionRange {
  readonly above: number
  readonly upTo: number
}

/** Whether a key was set, deleted or has expired. */
export type EntryKind = 'set' | 'deleted' | 'expired'

/** The latest write of one key in a feed. */
export interface StateEntry {
  readonly key: string
  readonly version: number
  readonly kind: EntryKind
  /** Empty unless set. */
  readonly value: Uint8Array
  /** The remaining time to live in milliseconds; undefined if it never expires. */
  readonly ttlMs: number | undefined
}

/**
 * A range of versions of one feed, with all entries in it that are not overwritten. A member that
 * holds everything up to `above` holds everything up to `upTo` after applying it.
 */
export interface Delta extends VersionRange {
  readonly name: string
  readonly generation: number
  /** 0: the member's own keys; 1: its slots of shared keys. */
  readonly channel: number
  /** The GC version: tombstones up to this version are forgotten. */
  readonly gcVersion: number
  /** A snapshot: it has everything of the feed up to `upTo`, so missing keys are deleted. `above` is 0. */
  readonly whole: boolean
  /** Complete ranges above `upTo`, each after a gap. */
  readonly aboveGaps: readonly VersionRange[]
  /** In ascending order of versions. */
  readonly entries: readonly StateEntry[]
  /** Since this day, counted from 1970, the feed has no entries and its writer is gone. */
  readonly emptyDay?: number | undefined
  /** The sender hides the leases of this feed, so its writer may have ended. */
  readonly hidesLeases?: boolean
}

/** How far a member holds a feed. */
export interface FeedRecord {
  readonly hash: FeedHash
  readonly generation: number
  /** Everything up to this version is held. */
  readonly base: number
  readonly gcVersion: number
  /** A checksum of the versions held above `base`; 0 if there are none. */
  readonly gapChecksum: number
  /** The holder wants no more of it at present, usually because it has no room. */
  readonly isDeclined: boolean
}

// ---- deltas ---------------------------------------------------------------------------

const KIND_NUMBER = { set: 0, deleted: 1, expired: 2 } as const
const KINDS: readonly EntryKind[] = ['set', 'deleted', 'expired']
const HAS_TTL = 4
const IS_WHOLE = 1
const HAS_EMPTY_DAY = 2
const HIDES_LEASES = 4

/** Encodes one delta; several may follow each other. */
export function encodeDelta(delta: Delta): Uint8Array {
  const writer = borrowWriter()
  writeDelta(writer, delta)
  return writer.take()
}

function writeDelta(writer: ByteWriter, delta: Delta): void {
  const { above, upTo, aboveGaps, entries, emptyDay } = delta
  writeName(writer, delta.name)
  writeVarint(writer, delta.generation)
  writeVarint(writer, delta.channel)
  const flags = (delta.whole ? IS_WHOLE : 0) + (delta.hidesLeases === true ? HIDES_LEASES : 0)
  writer.u8(flags + (emptyDay === undefined ? 0 : HAS_EMPTY_DAY))
  if (emptyDay !== undefined) writeVarint(writer, emptyDay)
  writeVarint(writer, delta.gcVersion)
  writeRange(writer, delta, 0)
  writeList(writer, aboveGaps, (_, range, last) => writeRange(writer, range, last?.upTo ?? upTo))
  writeList(writer, entries, (_, entry, last) => writeEntry(writer, entry, last?.version ?? above))
}

/** About the most bytes of a delta besides its name, ranges above gaps and entries. */
export const DELTA_OVERHEAD_BYTES = 40

function writeRange(writer: ByteWriter, { above, upTo }: VersionRange, from: number): void {
  writeVarint(writer, above - from)
  writeVarint(writer, upTo - above)
}

/** Writes an entry, with its version as the step from `lastVersion`. */
export function writeEntry(writer: ByteWriter, entry: StateEntry, lastVersion: number): void {
  const { key, version, kind, value, ttlMs } = entry
  writeVarint(writer, version - lastVersion)
  writer.u8(KIND_NUMBER[kind] + (ttlMs === undefined ? 0 : HAS_TTL))
  writeText(writer, key)
  if (ttlMs !== undefined) writeVarint(writer, Math.ceil(ttlMs))
  if (kind === 'set') writeBytes(writer, value)
}

/** Writes the number of deltas, and then each of them. A delta may already be encoded. */
export function writeDeltas(writer: ByteWriter, deltas: readonly (Uint8Array | Delta)[]): void {
  writeList(writer, deltas, (_, one) =>
    'generation' in one ? writeDelta(writer, one) : writer.raw(one),
  )
}

/** Reads what `writeDeltas` wrote. */
export function readDeltas(reader: ByteReader): readonly Delta[] {
  return readList(reader, reader.left, () => readDelta(reader))
}

/** Reads one delta; the reader fails if it is invalid. */
export function readDelta(reader: ByteReader): Delta {
  const name = readName(reader)
  const generation = readVarint(reader)
  const channel = readVarint(reader)
  const flags = reader.u8()
  const whole = (flags & IS_WHOLE) !== 0
  const emptyDay = (flags & HAS_EMPTY_DAY) === 0 ? undefined : readVarint(reader)
  const gcVersion = readVarint(reader)
  const { above, upTo } = readRange(reader, 0)
  const aboveGaps = readList<VersionRange>(reader, GAPS_MAX, (last) =>
    readRange(reader, last?.upTo ?? upTo),
  )
  const entries = readList<StateEntry>(reader, CHUNK_ENTRIES_MAX, (last) =>
    readEntry(reader, last?.version ?? above, channel),
  )
  const isValid = whole ? above === 0 && gcVersion <= upTo : gcVersion <= above
  if (!isValid) reader.fail('form')
  const delta = { name, generation, channel, whole, gcVersion, above, upTo, aboveGaps, entries }
  if (emptyDay === undefined)
    return (flags & HIDES_LEASES) === 0 ? delta : { ...delta, hidesLeases: true }
  if (entries.length > 0) reader.fail('form')
  return { ...delta, emptyDay }
}

function readRange(reader: ByteReader, from: number): VersionRange {
  const above = from + readVarint(reader)
  const span = readVarint(reader)
  if (span > VERSIONS_SPANNED_MAX || !Number.isSafeInteger(above + span)) reader.fail('form')
  return { above, upTo: above + span }
}

/** Reads what `writeEntry` wrote. */
export function readEntry(reader: ByteReader, lastVersion: number, channel: number): StateEntry {
  const step = readVarint(reader)
  const version = lastVersion + step
  if (step === 0 || !Number.isSafeInteger(version)) reader.fail('form')
  const flags = reader.u8()
  const kind = KINDS[flags & 3]
  if (kind === undefined || flags > 7) reader.fail('form')
  const key = readText(reader, KEY_BYTES_MAX)
  const ttlMs = (flags & HAS_TTL) === 0 ? undefined : readVarint(reader)
  // Own keys reach applications and their codecs as they are.
  const copy = channel === 0 ? copyBytes : keptCopy
  const value = kind === 'set' ? readBytes(reader, entryBytesMax(channel), copy) : EMPTY
  return { key, version, kind: kind ?? 'deleted', value, ttlMs }
}

// ---- records ----------------------------------------------------------------------------

const HAS_GAP_CHECKSUM = 1
const IS_DECLINED = 2

/** Writes records, their number first. */
export function writeRecords(writer: ByteWriter, records: readonly FeedRecord[]): void {
  writeList(
    writer,
    records,
    (_, { hash, generation, base, gcVersion, gapChecksum, isDeclined }) => {
      writeFeedHash(writer, hash)
      writeVarints(writer, generation, base, base - gcVersion)
      writer.u8((gapChecksum === 0 ? 0 : HAS_GAP_CHECKSUM) + (isDeclined ? IS_DECLINED : 0))
      if (gapChecksum !== 0) writer.u32(gapChecksum)
    },
  )
}

/** About the most bytes one record takes. */
export const RECORD_BYTES = 28

/** Reads what `writeRecords` wrote. */
export function readRecords(reader: ByteReader): readonly FeedRecord[] {
  return readList(reader, FEEDS_HELD_MAX, () => {
    const hash = readFeedHash(reader)
    const generation = readVarint(reader)
    const base = readVarint(reader)
    const gcVersion = base - readVarint(reader)
    const flags = reader.u8()
    const gapChecksum = (flags & HAS_GAP_CHECKSUM) === 0 ? 0 : reader.u32()
    if (gcVersion < 0 || flags > 3) reader.fail('form')
    return {
      hash,
      generation,
      base,
      gcVersion,
      gapChecksum,
      isDeclined: (flags & IS_DECLINED) !== 0,
    }
  })
}

// ---- hashes and names --------------------------------------------------------------------

export function writeFeedHash(writer: ByteWriter, { high, low }: FeedHash): void {
  writer.u32(high)
  writer.u32(low)
}

export function readFeedHash(reader: ByteReader): FeedHash {
  return { high: reader.u32(), low: reader.u32() }
}

/** The name of a member. */
export function writeName(writer: ByteWriter, name: string): void {
  writeText(writer, name)
}

export function readName(reader: ByteReader): string {
  return readText(reader, NAME_BYTES_MAX)
}
