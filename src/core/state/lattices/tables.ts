// The state of counters and set elements: a table with two numbers for each writer, which only
// rise. A merge takes the greater of each number.

import { type ByteReader, type ByteWriter, borrowWriter, equalBytes } from '../../base/bytes.ts'
import { readVarint, writeVarint } from '../../base/varint.ts'
import { firstNotBefore } from '../search.ts'
import { compareActors, mergeRows, readActor, readRows, writeActor } from './actors.ts'
import { type Form, isList, mergeBytes, readCanonical, readWhole } from './form.ts'
import { ACTORS_MAX, type Actor, type Lattice, TIMELESS } from './lattice.ts'

/** Both numbers are 0 … 2⁵³−1, and at least one is above 0. */
export interface Row extends Actor {
  readonly up: number
  readonly down: number
}

/** Sorted by writer, each writer once. */
export type Table = readonly Row[]

const form: Form<Table> = {
  encode: encodeTable,
  decode: (bytes) =>
    indexOf(bytes)?.table ?? readWhole(bytes, (reader) => readRows(reader, readRow)),
  merge: mergeTables,
}

/** The common functions of counters and set elements. */
export const tableLattice = {
  isSlot: (bytes) => isList(form, bytes, ACTORS_MAX),
  merge,
  covers: (one, other) => equalBytes(merge(one, other), one),
  ...TIMELESS,
} satisfies Partial<Lattice>

export function encodeTable(table: Table): Uint8Array {
  const writer = borrowWriter()
  writeVarint(writer, table.length)
  for (const row of table) writeRow(writer, row)
  return writer.take()
}

function writeRow(writer: ByteWriter, row: Row): void {
  writeActor(writer, row)
  writeVarint(writer, row.up)
  writeVarint(writer, row.down)
}

function readRow(reader: ByteReader): Row {
  // No spread of the actor here: it would take longer than reading the rest of the row.
  const { name, generation } = readActor(reader)
  const up = readVarint(reader)
  const down = readVarint(reader)
  if (up === 0 && down === 0) reader.fail('form')
  return { name, generation, up, down }
}

/** The rows of a slot; none if it is missing or invalid. */
export function tableOf(bytes: Uint8Array | undefined): Table {
  return (bytes && form.decode(bytes)) ?? []
}

/** The greater of each number of each writer. */
export function mergeTables(one: Table, other: Table): Table {
  return mergeRows(one, other, (mine, theirs) => ({
    name: mine.name,
    generation: mine.generation,
    up: Math.max(mine.up, theirs.up),
    down: Math.max(mine.down, theirs.down),
  }))
}

/** The row of a writer, with zeros if it has none. */
export function rowOf(table: Table, { name, generation }: Actor): Row {
  const none = { name, generation, up: 0, down: 0 }
  const row = table[positionOf(table, none)]
  return row !== undefined && compareActors(row, none) === 0 ? row : none
}

function positionOf(table: Table, actor: Actor): number {
  return firstNotBefore(table, (row) => compareActors(row, actor) < 0)
}

// ---- joins of many writers ------------------------------------------------------------------

/** The rows of an encoded join, and the length of each in bytes. */
interface Index {
  readonly table: Table
  readonly lengths: readonly number[]
}

/** Longer joins keep an index, so that the write of one member encodes only its row. */
const INDEXED_BYTES = 1024
const indexes = new WeakMap<Uint8Array, Index>()

function indexOf(bytes: Uint8Array): Index | undefined {
  return bytes.length > INDEXED_BYTES ? indexes.get(bytes) : undefined
}

function merge(one: Uint8Array, other: Uint8Array): Uint8Array {
  const rows = one.length > INDEXED_BYTES ? tableOf(other) : []
  const [row] = rows
  if (row === undefined || rows.length > 1) return mergeBytes(form, one, other)
  const index = indexOf(one) ?? makeIndex(one)
  return index === undefined ? mergeBytes(form, one, other) : withRow(one, index, row)
}

function makeIndex(bytes: Uint8Array): Index | undefined {
  const table = readCanonical(form, bytes)
  if (table === undefined) return undefined
  // The count of a single row takes one byte.
  const index = { table, lengths: table.map((row) => encodeTable([row]).length - 1) }
  indexes.set(bytes, index)
  return index
}

/** Merges one row into a join, and copies the bytes of the others. */
function withRow(bytes: Uint8Array, { table, lengths }: Index, theirs: Row): Uint8Array {
  const mine = rowOf(table, theirs)
  if (mine.up >= theirs.up && mine.down >= theirs.down) return bytes
  const [row = theirs] = mergeTables([mine], [theirs])
  const at = positionOf(table, row)
  const replaced = table[at] === mine ? 1 : 0
  const after = bytes.length - sumOf(lengths, at + replaced, lengths.length)
  const before = after - sumOf(lengths, at, at + replaced)
  const writer = borrowWriter()
  writeVarint(writer, table.length + 1 - replaced)
  writer.raw(bytes.subarray(before - sumOf(lengths, 0, at), before))
  const start = writer.length
  writeRow(writer, row)
  const length = writer.length - start
  writer.raw(bytes.subarray(after))
  const merged = writer.take()
  indexes.set(merged, {
    table: table.toSpliced(at, replaced, row),
    lengths: lengths.toSpliced(at, replaced, length),
  })
  return merged
}

function sumOf(numbers: readonly number[], from: number, to: number): number {
  let sum = 0
  for (let at = from; at < to; at++) sum += numbers[at] ?? 0
  return sum
}
