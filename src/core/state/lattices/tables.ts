// The state of counters and set elements: a table with two numbers for each writer, which only
// rise. A merge takes the greater of each number.

import { ByteReader, type ByteWriter, borrowWriter, equalBytes } from '../../base/bytes.ts'
import { firstIndexNotBefore, firstNotBefore } from '../../base/search.ts'
import { readVarint, writeVarint } from '../../base/varint.ts'
import { compareActors, mergeRows, readActor, writeActor } from './actors.ts'
import { decodeList, encodeList, type Form, isList, mergeBytes, readCanonical } from './form.ts'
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
  decode: (bytes) => decodeList(bytes, readRow, compareActors),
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
  return encodeList(table, writeRow)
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
  const row = table[firstNotBefore(table, (one) => compareActors(one, none) < 0)]
  return row !== undefined && compareActors(row, none) === 0 ? row : none
}

/** Whether a row adds nothing to the present row of its writer. */
export function isCovered(row: Row, { up, down }: Row): boolean {
  return up >= row.up && down >= row.down
}

/** Whether a row has an add that is not cancelled. */
export function isAdd({ up, down }: Row): boolean {
  return up > down
}

// ---- joins of many writers ------------------------------------------------------------------

/** The sums of all rows, which are rounded beyond 2⁵³, and the number of rows with an add. */
type Totals = Readonly<Record<'up' | 'down' | 'adds', number>>

/** The totals of an encoded table, and where each row begins. The last offset is its length. */
interface Index {
  readonly offsets: Uint32Array
  readonly totals: Totals
}

/** Longer tables keep an index, so that a read decodes no row, and a write only a few. */
const INDEXED_BYTES = 1024
/** The index is a hidden property of the bytes. A weak map would grow with each write, and never shrink. */
const INDEX = Symbol('index')
const NO_TOTALS: Totals = { up: 0, down: 0, adds: 0 }

export function totalsOf(bytes: Uint8Array): Totals {
  return indexOf(bytes)?.totals ?? tableOf(bytes).reduce(plus, NO_TOTALS)
}

/** The row of a writer in an encoded table, with zeros if it has none. */
export function rowIn(bytes: Uint8Array | undefined, actor: Actor): Row {
  const index = bytes && indexOf(bytes)
  return bytes && index ? search(bytes, index, actor).row : rowOf(tableOf(bytes), actor)
}

function plus({ up, down, adds }: Totals, row: Row): Totals {
  return { up: up + row.up, down: down + row.down, adds: adds + Number(isAdd(row)) }
}

function withIndex(bytes: Uint8Array, value: Index): Uint8Array {
  return Object.defineProperty(bytes, INDEX, { value })
}

function indexOf(bytes: Uint8Array & { readonly [INDEX]?: Index }): Index | undefined {
  return bytes.length > INDEXED_BYTES ? (bytes[INDEX] ?? makeIndex(bytes)) : undefined
}

function makeIndex(bytes: Uint8Array): Index | undefined {
  const starts: number[] = []
  const readNext = (reader: ByteReader) => {
    starts.push(reader.at)
    return readRow(reader)
  }
  const decode = () => decodeList(bytes, readNext, compareActors)
  const table = readCanonical({ decode, encode: encodeTable }, bytes)
  if (table === undefined) return undefined
  const offsets = Uint32Array.from([...starts, bytes.length])
  return indexOf(withIndex(bytes, { offsets, totals: table.reduce(plus, NO_TOTALS) }))
}

/** The row of a writer, and its position or the one that it would have. */
function search(bytes: Uint8Array, { offsets }: Index, actor: Actor) {
  const rowAt = (at: number) => readRow(new ByteReader(bytes, offsets[at]))
  const count = offsets.length - 1
  const at = firstIndexNotBefore(count, (one) => compareActors(rowAt(one), actor) < 0)
  return { at, row: rowOf(at < count ? [rowAt(at)] : [], actor) }
}

function merge(one: Uint8Array, other: Uint8Array): Uint8Array {
  const [row, next] = one.length > INDEXED_BYTES ? tableOf(other) : []
  const index = row !== undefined && next === undefined ? indexOf(one) : undefined
  return row && index ? withRow(one, index, row) : mergeBytes(form, one, other)
}

/** Merges one row into a join, and copies the bytes of the others. */
function withRow(bytes: Uint8Array, index: Index, theirs: Row): Uint8Array {
  const { offsets, totals } = index
  const { at, row: mine } = search(bytes, index, theirs)
  if (isCovered(theirs, mine)) return bytes
  const [row = theirs] = mergeTables([mine], [theirs])
  const added = mine.up + mine.down === 0 ? 1 : 0
  const writer = borrowWriter()
  writeVarint(writer, offsets.length - 1 + added)
  const shift = writer.length - (offsets[0] ?? 0)
  writer.raw(bytes.subarray(offsets[0], offsets[at]))
  writeRow(writer, row)
  writer.raw(bytes.subarray(offsets[at + 1 - added]))
  const merged = writer.take()
  const moved = new Uint32Array(offsets.length + added)
  for (let i = 0; i <= at; i++) moved[i] = (offsets[i] ?? 0) + shift
  const growth = merged.length - bytes.length
  for (let i = at + 1; i < moved.length; i++) moved[i] = (offsets[i - added] ?? 0) + growth
  const [up, down] = [totals.up + (row.up - mine.up), totals.down + (row.down - mine.down)]
  const adds = totals.adds + Number(isAdd(row)) - Number(isAdd(mine))
  return withIndex(merged, { offsets: moved, totals: { up, down, adds } })
}
