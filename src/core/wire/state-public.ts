// The codecs of replicated state as `hearsay/wire` exports them. Programs use the field names of the
// first release, so this file translates. The core uses the codecs directly.

import type { DropReason } from './limits.ts'
import * as messages from './state-messages.ts'
import * as parts from './state-parts.ts'

/** The public name of each field, and of each `kind`, that has another name in the core. */
const NAMES = {
  gcVersion: 'gcFloor',
  aboveGaps: 'islands',
  gapChecksum: 'fringe',
  hash: 'place',
  isDeclined: 'isFull',
  deltas: 'segments',
  delta: 'segment',
} as const
const KINDS = { delta: 'segment', missing: 'roll' } as const

type Renamed<Name, Table> = Name extends keyof Table ? Table[Name] & string : Name
type Field<Name, Value> = Name extends 'kind' ? Renamed<Value, typeof KINDS> : Public<Value>

/** A type of the core with the public names. */
type Public<T> = T extends Uint8Array | string | number | boolean | undefined
  ? T
  : T extends readonly (infer Item)[]
    ? readonly Public<Item>[]
    : { [Name in keyof T as Renamed<Name, typeof NAMES>]: Field<Name, T[Name]> }

/**
 * A range of versions of one feed, with all entries in it that are not overwritten. A member that
 * holds everything up to `above` holds everything up to `upTo` after applying it.
 */
export type Delta = Public<parts.Delta>
/** How far a member holds a feed; `fringe` is a checksum of the versions above `base`. */
export type FeedRecord = Public<parts.FeedRecord>
/** Where a large delta continues that needs several answers. */
export type Resume = Public<messages.Resume>
/** An answer to a pull: complete deltas, perhaps followed by a part of one. */
export type StateChunk = Public<messages.StateChunk>
/** A message of replicated state. */
export type StateMessage = Public<messages.StateMessage>
/** Asks over a TCP stream for the state that the sender lacks in some sixteenths of the space. */
export type StatePull = Public<messages.StatePull>
/** New writes: complete deltas, and records of feeds whose changes are too large for one. */
export type StateRumor = Public<messages.StateRumor>
/** One message of a comparison. */
export type StateSync = Public<messages.StateSync>
/** One part of a comparison of replicated state. */
export type SyncItem = Public<messages.SyncItem>

const publicOf = (table: Readonly<Record<string, string>>, name: string) => table[name] ?? name

/** Copies a decoded value, with the public names. */
function renamed(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value
  if (Array.isArray(value)) return value.map(renamed)
  const fields = Object.entries(value).map(([name, one]) =>
    name === 'kind' ? [name, publicOf(KINDS, one)] : [publicOf(NAMES, name), renamed(one)],
  )
  return Object.fromEntries(fields)
}

function forCore(records: readonly FeedRecord[]): readonly parts.FeedRecord[] {
  return records.map((one) => ({
    ...one,
    hash: one.place,
    gcVersion: one.gcFloor,
    gapChecksum: one.fringe,
    isDeclined: one.isFull,
  }))
}

/**
 * Reads a message of replicated state, E7 first. Never throws. The result does not refer to
 * `payload`.
 */
export function decodeStateMessage(payload: Uint8Array): StateMessage | DropReason {
  return renamed(messages.decodeStateMessage(payload)) as StateMessage | DropReason
}

/** Encodes one delta; several may follow each other. */
export function encodeDelta(delta: Delta): Uint8Array {
  return parts.encodeDelta({ ...delta, gcVersion: delta.gcFloor, aboveGaps: delta.islands })
}

/** Encodes one item; several may follow each other. */
export function encodeItem(item: Exclude<SyncItem, { kind: 'segment' }>): Uint8Array {
  return messages.encodeItem('records' in item ? { ...item, records: forCore(item.records) } : item)
}

/** Encodes a request for everything beyond `records`. */
export function encodePull(pull: Omit<StatePull, 'kind'>): Uint8Array {
  const resume = pull.resume && {
    ...pull.resume,
    hash: pull.resume.place,
    gcVersion: pull.resume.gcFloor,
  }
  return messages.encodePull({ ...pull, records: forCore(pull.records), resume })
}

/** Encodes a rumor from encoded deltas. */
export function encodeRumor(
  deltas: readonly Uint8Array[],
  haves: readonly FeedRecord[],
  toAll = false,
): Uint8Array {
  return messages.encodeRumor(deltas, forCore(haves), toAll)
}
