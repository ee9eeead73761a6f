// A multi-value register. A write replaces all values that its writer has seen, so concurrent
// writes all stay until the next one. The state is a version vector, with the values that are not
// overwritten (an optimised observed-remove set, Bieniusa et al. 2012).

import { type ByteReader, equalBytes } from '../../base/bytes.ts'
import { readBytes, writeBytes } from '../../base/sized.ts'
import { readVarint, writeVarint } from '../../base/varint.ts'
import { SLOT_BYTES_MAX } from '../../wire/state-limits.ts'
import { byGeneration, compareActors, mergeRows, readActor, writeActor } from './actors.ts'
import {
  compareBytes,
  decodeList,
  distinct,
  encodeList,
  type Form,
  isList,
  mergeBytes,
} from './form.ts'
import {
  ACTORS_MAX,
  type Actor,
  type Lattice,
  type SlotContext,
  type SlotOp,
  TIMELESS,
} from './lattice.ts'

interface Row extends Actor {
  /** The latest write of this writer that was seen: 1 … 2⁵³−1. */
  readonly seen: number
  /** The value of that write; undefined once it is overwritten. */
  readonly value: Uint8Array | undefined
}

type State = readonly Row[]

function encode(state: State): Uint8Array {
  return encodeList(state, (writer, row) => {
    writeActor(writer, row)
    writeVarint(writer, row.seen)
    writer.u8(row.value === undefined ? 0 : 1)
    if (row.value !== undefined) writeBytes(writer, row.value)
  })
}

function readRow(reader: ByteReader): Row {
  const { name, generation } = readActor(reader)
  const seen = readVarint(reader)
  const flag = reader.u8()
  if (seen === 0 || flag > 1) reader.fail('form')
  const value = flag === 1 ? readBytes(reader, SLOT_BYTES_MAX) : undefined
  return { name, generation, seen, value }
}

/** The later of two rows of one writer. Of the same write, the row that knows it is overwritten. */
function later(one: Row, other: Row): Row {
  if (one.seen !== other.seen) return one.seen > other.seen ? one : other
  if (one.value === undefined || other.value === undefined) {
    return one.value === undefined ? one : other
  }
  // No correct member writes two values with one number. If one does, the bytes decide.
  return compareBytes(one.value, other.value) >= 0 ? one : other
}

// A merge must never drop a value to save space: it could be the last one after the others are
// overwritten, and then the result would depend on the order of merges.
const form: Form<State> = {
  encode,
  decode: (bytes) => decodeList(bytes, readRow, compareActors),
  merge: (one, other) => mergeRows(one, other, later),
}

/** The rows of a slot; none if it is missing or invalid. */
export function stateOf(bytes: Uint8Array | undefined): State {
  return (bytes && form.decode(bytes)) ?? []
}

/** What a slot says about overwritten values; undefined if nothing. */
export function overwrittenIn(bytes: Uint8Array): Uint8Array | undefined {
  const overwritten = stateOf(bytes).filter(({ value }) => value === undefined)
  return overwritten.length === 0 ? undefined : encode(overwritten)
}

function valuesOf(state: State): readonly Uint8Array[] {
  return state.flatMap(({ value }) => (value === undefined ? [] : [value]))
}

export const multi: Lattice = {
  kind: 'multi',
  isSlot: (bytes) => isList(form, bytes, ACTORS_MAX),
  merge: (one, other) => mergeBytes(form, one, other),
  covers: (one, other) => equalBytes(mergeBytes(form, one, other), one),
  isTombstone: (bytes) => valuesOf(stateOf(bytes)).length === 0,
  read(bytes) {
    const values = distinct(valuesOf(stateOf(bytes)))
    return values.length === 0 ? undefined : { kind: 'multi', values }
  },
  ...TIMELESS,
}

/** Returns this node's new slot; undefined if nothing changes. */
export function applyToMulti(
  op: Extract<SlotOp, { lattice: 'multi' }>,
  { joined, actor, dot }: SlotContext,
): Uint8Array | undefined {
  const state = stateOf(joined)
  if (op.kind === 'delete') return valuesOf(state).length === 0 ? undefined : deletionOf(state)
  const overwritten = state.map(withoutValue)
  const seen = overwritten.find((row) => compareActors(row, actor) === 0)?.seen ?? 0
  const { name, generation } = actor
  const written = { name, generation, seen: Math.max(dot, seen + 1), value: op.value }
  return encode(form.merge(overwritten, [written]))
}

function withoutValue(row: Row): Row {
  return { ...row, value: undefined }
}

/** Concurrent writes may add more rows than fit into a slot. Then the older overwritten ones are left out. */
function deletionOf(state: State): Uint8Array {
  const bytes = encode(state.map(withoutValue))
  const overwritten = multi.isSlot(bytes) ? [] : state.filter(({ value }) => value === undefined)
  const older = new Set(overwritten.sort(byGeneration).slice(0, Math.ceil(overwritten.length / 2)))
  return older.size === 0 ? bytes : deletionOf(state.filter((row) => !older.has(row)))
}
