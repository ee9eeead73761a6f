// The records of a state file. The first one, the head, names the cluster, the member and the
// generation. Integers are varints; texts and bytes follow their length. Times are Unix
// milliseconds, since machine time starts anew with each process run.
//
//   1 head     format, label, name, generation, limit for stamps
//   2 entry    channel, generation, version, kind (+4: expires), key, [expiry time], [value]
//   3 reach    channel, generation, base, GC version
//   4 done     channel, generation
//   5 clock    limit for stamps
//   6 life     generation
//   7 company  cluster size
//
// Since format 2, with a copy being the name and generation of any shared feed:
//
//    8 group      number of following records that count only together
//    9 slot       copy, then as an entry from its version on
//   10 seen       copy, base, GC version, day since which it is empty + 1, or 0
//   11 forgotten  copy, key
//   12 dropped    copy
//
// Since format 3:
//
//   13 row        table, key, time of writing, expiry time, text
//   14 size       the bytes of the snapshot; it follows the head, and only snapshot.ts reads it
//
// The fields of the head never change. Otherwise a release would call a file of a later format damaged.

import { type ByteReader, type ByteWriter, borrowWriter } from '../base/bytes.ts'
import { readText, writeText } from '../base/sized.ts'
import { readVarint, writeVarint, writeVarints } from '../base/varint.ts'
import { SHARED_CHANNEL } from '../state/feed-id.ts'
import { STAMP_MS_MAX } from '../state/lattices/clock.ts'
import { readWhole } from '../state/lattices/form.ts'
import type { Actor } from '../state/lattices/index.ts'
import { LABEL_BYTES_MAX, NAME_BYTES_MAX } from '../wire/limits.ts'
import { KEY_BYTES_MAX } from '../wire/state-limits.ts'
import { readEntry, type StateEntry, writeEntry } from '../wire/state-parts.ts'
import { type Frame, PAYLOAD_BYTES_MAX, writeFrame } from './frames.ts'

/** The version of the format. It rises when earlier releases cannot read the file any more. */
export const DISK_FORMAT = 3

/** The cluster and the member to which a state file belongs. */
export interface DiskOwner {
  readonly label: string
  readonly name: string
}

/** The latest entry of a key, or of a slot of a shared key, in a feed of this node. */
export interface KeptEntry extends Omit<StateEntry, 'ttlMs'> {
  /** When it expires, in Unix milliseconds; undefined if never. */
  readonly endsMs: number | undefined
}

/** Identifies a feed of this node: each process run writes one for each channel. */
export interface KeptFeedId {
  readonly channel: number
  readonly generation: number
}

/** How far a feed is complete, and its GC version. */
export interface KeptReach {
  readonly base: number
  readonly gcFloor: number
}

/** A feed of an earlier process run, complete up to `base`. */
export interface KeptFeed extends KeptFeedId, KeptReach {
  /** Ascending by version. */
  readonly entries: readonly KeptEntry[]
  /** Since this day, counted from 1970, it has no entries. */
  readonly emptyDay?: number | undefined
}

/** The copy of a shared feed of another member. */
export interface KeptCopy extends KeptFeed {
  readonly name: string
}

/** Identifies the copy of a shared feed of any member. */
export type CopyId = Actor

/** A change of the copy of a shared feed. Unlike an entry, a slot says nothing about earlier versions. */
export type CopyRecord = { readonly copy: CopyId } & (
  | { readonly record: 'slot'; readonly entry: KeptEntry }
  | (KeptReach & { readonly record: 'seen'; readonly emptyDay: number | undefined })
  | { readonly record: 'forgotten'; readonly key: string }
  | { readonly record: 'dropped' }
)

/** The records that the core gives to its host, which stores them in this order. */
export type KeptRecord =
  | (KeptFeedId & KeptEntry & { readonly record: 'entry' })
  | (KeptFeedId & KeptReach & { readonly record: 'reach' })
  /** A feed of an earlier process run is not needed any more. */
  | (KeptFeedId & { readonly record: 'done' })
  /** This node may use stamps up to this limit. */
  | { readonly record: 'clock'; readonly ceilingMs: number }
  /** The cluster size, this node included. */
  | { readonly record: 'company'; readonly members: number }
  /** A new generation. When it is on disk, the host answers with the command `life`. */
  | { readonly record: 'life'; readonly generation: number }
  /** The next `count` records count only if all of them are on disk. */
  | { readonly record: 'group'; readonly count: number }
  | CopyRecord

/** A row of one of the host's tables, such as a finished job key. It replaces the earlier ones of its key. */
export interface RowRecord {
  readonly record: 'row'
  readonly table: string
  readonly key: string
  /** The durations in the text count from this time. */
  readonly atMs: number
  readonly endsMs: number
  readonly text: string
}

export interface HeadRecord extends DiskOwner {
  readonly record: 'head'
  readonly format: number
  readonly generation: number
  readonly ceilingMs: number
}

export type DiskRecord = KeptRecord | RowRecord | HeadRecord

const TYPES = {
  head: 1,
  entry: 2,
  reach: 3,
  done: 4,
  clock: 5,
  life: 6,
  company: 7,
  group: 8,
  slot: 9,
  seen: 10,
  forgotten: 11,
  dropped: 12,
  row: 13,
} as const

// ---- writing ----------------------------------------------------------------------------

/** Encodes a record with its frame. */
export function encodeRecord(record: DiskRecord): Uint8Array {
  const writer = borrowWriter()
  writeRecord(writer, record)
  return writer.take()
}

export function writeRecord(writer: ByteWriter, record: DiskRecord): void {
  writeFrame(writer, TYPES[record.record], () => writePayload(writer, record))
}

function writePayload(writer: ByteWriter, record: DiskRecord): void {
  if ('copy' in record) return writeCopy(writer, record)
  switch (record.record) {
    case 'head':
      writeVarint(writer, record.format)
      writeText(writer, record.label)
      writeText(writer, record.name)
      return writeVarints(writer, record.generation, record.ceilingMs)
    case 'row':
      writeText(writer, record.table)
      writeText(writer, record.key)
      writeVarints(writer, record.atMs, record.endsMs)
      return writeText(writer, record.text)
    case 'entry':
      writeVarints(writer, record.channel, record.generation)
      return writeKept(writer, record)
    case 'reach':
      return writeVarints(writer, record.channel, record.generation, record.base, record.gcFloor)
    case 'done':
      return writeVarints(writer, record.channel, record.generation)
    case 'clock':
      return writeVarint(writer, record.ceilingMs)
    case 'life':
      return writeVarint(writer, record.generation)
    case 'company':
      return writeVarint(writer, record.members)
    case 'group':
      return writeVarint(writer, record.count)
  }
}

function writeCopy(writer: ByteWriter, record: CopyRecord): void {
  writeText(writer, record.copy.name)
  writeVarint(writer, record.copy.generation)
  if (record.record === 'slot') writeKept(writer, record.entry)
  if (record.record === 'forgotten') writeText(writer, record.key)
  if (record.record === 'seen') {
    writeVarints(writer, record.base, record.gcFloor, (record.emptyDay ?? -1) + 1)
  }
}

/** An entry has the same bytes as in a delta, but with its expiry time for the time to live. */
function writeKept(writer: ByteWriter, { version, kind, key, value, endsMs }: KeptEntry): void {
  writeEntry(writer, { version, kind, key, value, ttlMs: endsMs }, 0)
}

// ---- reading ----------------------------------------------------------------------------

/** Decodes the payload of a frame; undefined if it is unknown or invalid. */
export function decodeRecord({ type, payload }: Frame): DiskRecord | undefined {
  return readWhole(payload, (reader) => READERS[type]?.(reader))
}

/** Whether this release knows records of this type. */
export function isRecordType(type: number): boolean {
  return type in READERS
}

const READERS: Readonly<Record<number, (reader: ByteReader) => DiskRecord>> = {
  [TYPES.head]: (reader) => {
    const format = readVarint(reader)
    const [label, name] = [readText(reader, LABEL_BYTES_MAX, 0), readText(reader, NAME_BYTES_MAX)]
    const [generation, ceilingMs] = [readTime(reader), readTime(reader)]
    return { record: 'head', format, label, name, generation, ceilingMs }
  },
  [TYPES.row]: (reader) => ({
    record: 'row',
    table: readText(reader, NAME_BYTES_MAX),
    key: readText(reader, PAYLOAD_BYTES_MAX, 0),
    atMs: readTime(reader),
    endsMs: readTime(reader),
    text: readText(reader, PAYLOAD_BYTES_MAX),
  }),
  [TYPES.entry]: (reader) => {
    const id = readFeedId(reader)
    return { record: 'entry', ...id, ...readKept(reader, id.channel) }
  },
  [TYPES.reach]: (reader) => ({ record: 'reach', ...readFeedId(reader), ...readReach(reader) }),
  [TYPES.done]: (reader) => ({ record: 'done', ...readFeedId(reader) }),
  [TYPES.clock]: (reader) => ({ record: 'clock', ceilingMs: readTime(reader) }),
  [TYPES.life]: (reader) => ({ record: 'life', generation: readTime(reader) }),
  [TYPES.company]: (reader) => ({ record: 'company', members: readVarint(reader) }),
  [TYPES.group]: (reader) => ({ record: 'group', count: readVarint(reader) }),
  [TYPES.slot]: (reader) => ({
    record: 'slot',
    copy: readCopyId(reader),
    entry: readKept(reader, SHARED_CHANNEL),
  }),
  [TYPES.seen]: (reader) => {
    const [copy, reach, day] = [readCopyId(reader), readReach(reader), readVarint(reader)]
    return { record: 'seen', copy, ...reach, emptyDay: day === 0 ? undefined : day - 1 }
  },
  [TYPES.forgotten]: (reader) => ({
    record: 'forgotten',
    copy: readCopyId(reader),
    key: readText(reader, KEY_BYTES_MAX),
  }),
  [TYPES.dropped]: (reader) => ({ record: 'dropped', copy: readCopyId(reader) }),
}

function readCopyId(reader: ByteReader): CopyId {
  return { name: readText(reader, NAME_BYTES_MAX), generation: readTime(reader) }
}

function readFeedId(reader: ByteReader): KeptFeedId {
  return { channel: readVarint(reader), generation: readTime(reader) }
}

function readReach(reader: ByteReader): KeptReach {
  const [base, gcFloor] = [readVarint(reader), readVarint(reader)]
  if (gcFloor > base) reader.fail('form')
  return { base, gcFloor }
}

/** Reads a time or a generation, in Unix milliseconds up to the year 10889. */
function readTime(reader: ByteReader): number {
  const time = readVarint(reader)
  if (time > STAMP_MS_MAX) reader.fail('form')
  return time
}

function readKept(reader: ByteReader, channel: number): KeptEntry {
  const { version, kind, key, ttlMs: endsMs, value } = readEntry(reader, 0, channel)
  return { version, kind, key, endsMs, value }
}
