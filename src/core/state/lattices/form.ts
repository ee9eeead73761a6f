// Reads, checks and merges encoded states. Each state has exactly one valid encoding, its canonical
// form, so that members can compare states by their bytes.

import { ByteReader, type ByteWriter, borrowWriter, EMPTY, equalBytes } from '../../base/bytes.ts'
import { readList, writeList } from '../../base/sized.ts'
import { SLOT_BYTES_MAX } from '../../wire/state-limits.ts'

/** The functions of one kind of state; `decode` returns undefined for invalid bytes. */
export interface Form<T> {
  readonly encode: (state: T) => Uint8Array
  readonly decode: (bytes: Uint8Array) => T | undefined
  readonly merge: (one: T, other: T) => T
}

/** Encodes a state that is a list of rows. */
export function encodeList<T>(rows: readonly T[], writeRow: (writer: ByteWriter, row: T) => void) {
  const writer = borrowWriter()
  writeList(writer, rows, writeRow)
  return writer.take()
}

/** Decodes such a list; undefined if it is invalid, not sorted, or has two equal rows. */
export function decodeList<T>(
  bytes: Uint8Array,
  readRow: (reader: ByteReader) => T,
  order: (one: T, other: T) => number,
): readonly T[] | undefined {
  const rows = readWhole(bytes, (reader) => readList(reader, reader.left, () => readRow(reader)))
  const isSorted = rows?.every((row, at) => at === 0 || order(rows[at - 1] ?? row, row) < 0)
  return isSorted ? rows : undefined
}

/** Reads all of `bytes`; undefined if they are invalid, too short or too long. */
export function readWhole<T>(bytes: Uint8Array, read: (reader: ByteReader) => T): T | undefined {
  const reader = new ByteReader(bytes)
  const state = read(reader)
  if (reader.left > 0) reader.fail('form')
  return reader.failure === undefined ? state : undefined
}

/** Decodes a state; undefined if the bytes are not its canonical form. */
export function readCanonical<T>(
  { decode, encode }: Omit<Form<T>, 'merge'>,
  bytes: Uint8Array,
): T | undefined {
  const state = decode(bytes)
  return state !== undefined && equalBytes(encode(state), bytes) ? state : undefined
}

/** Whether bytes are the canonical form of a list with at most `countMax` rows, and fit a slot. */
export function isList<T>(form: Form<readonly T[]>, bytes: Uint8Array, countMax: number): boolean {
  const rows = bytes.length <= SLOT_BYTES_MAX ? readCanonical(form, bytes) : undefined
  return rows !== undefined && rows.length <= countMax
}

/** Merges two encoded states. Invalid bytes are ignored. */
export function mergeBytes<T>(form: Form<T>, one: Uint8Array, other: Uint8Array): Uint8Array {
  const mine = form.decode(one)
  const theirs = form.decode(other)
  if (mine === undefined) return theirs === undefined ? EMPTY : other
  return theirs === undefined ? one : form.encode(form.merge(mine, theirs))
}

/** Sorts values by their bytes, and leaves out repeated ones. */
export function distinct(values: readonly Uint8Array[]): readonly Uint8Array[] {
  const sorted = values.toSorted(compareBytes)
  return sorted.filter((value, at) => at === 0 || !equalBytes(value, sorted[at - 1] ?? value))
}

/** Orders by bytes. If one begins with the other, the shorter comes first. */
export function compareBytes(one: Uint8Array, other: Uint8Array): number {
  const length = Math.min(one.length, other.length)
  for (let i = 0; i < length; i++) {
    const difference = (one[i] ?? 0) - (other[i] ?? 0)
    if (difference !== 0) return difference
  }
  return one.length - other.length
}
