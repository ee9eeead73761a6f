// Text, bytes and lists with their length in front, as a varint. The caller limits the length. Reading
// never throws: on invalid input the reader fails.

import { type ByteReader, type ByteWriter, copyBytes } from './bytes.ts'
import { decodeUtf8, utf8Length } from './text.ts'
import { readVarint, writeVarint } from './varint.ts'

/** Writes text as UTF-8 behind its length in bytes. */
export function writeText(writer: ByteWriter, text: string): void {
  const sizeBytes = utf8Length(text)
  writeVarint(writer, sizeBytes)
  writer.text(text, sizeBytes)
}

/** Reads text of `bytesMin` to `bytesMax` bytes. */
export function readText(reader: ByteReader, bytesMax: number, bytesMin = 1): string {
  const length = readVarint(reader)
  if (length < bytesMin || length > bytesMax) reader.fail('form')
  if (!reader.has(length)) return ''
  const text = decodeUtf8(reader.bytes, reader.at, reader.at + length)
  if (text === undefined) reader.fail('text')
  else reader.skip(length)
  return text ?? ''
}

/** Writes bytes behind their length. */
export function writeBytes(writer: ByteWriter, bytes: Uint8Array): void {
  writeVarint(writer, bytes.length)
  writer.raw(bytes)
}

/** Reads at most `bytesMax` bytes. */
export function readBytes(reader: ByteReader, bytesMax: number, copy = copyBytes): Uint8Array {
  const length = readVarint(reader)
  if (length > bytesMax) reader.fail('form')
  return reader.take(length, copy)
}

/** Writes a list behind its length. `writeItem` also receives the item before, if there is one. */
export function writeList<T>(
  writer: ByteWriter,
  items: readonly T[],
  writeItem: (writer: ByteWriter, item: T, last: T | undefined) => void,
): void {
  writeVarint(writer, items.length)
  let last: T | undefined
  for (const item of items) {
    writeItem(writer, item, last)
    last = item
  }
}

/** Reads a list of at most `countMax` items. `readItem` receives the item before, if there is one. */
export function readList<T>(
  reader: ByteReader,
  countMax: number,
  readItem: (last: T | undefined) => T,
): readonly T[] {
  const count = readVarint(reader)
  if (count > countMax) reader.fail('form')
  const items: T[] = []
  for (let i = 0; i < count && reader.failure === undefined; i++) items.push(readItem(items.at(-1)))
  return items
}

/** Reads items until no bytes are left. A failure ends it, too. */
export function readToEnd<T>(reader: ByteReader, readItem: () => T): readonly T[] {
  const items: T[] = []
  while (reader.left > 0) items.push(readItem())
  return items
}
