// Tests reading a state file after a crash. Wherever the file is cut or damaged, the result is
// either the first records that were written, or a refusal.

import { describe, expect, test } from 'vitest'
import { ByteWriter, concat } from '../../../src/core/base/bytes.ts'
import { FileContents } from '../../../src/core/disk/contents.ts'
import { FRAME_HEAD_BYTES, writeFrame } from '../../../src/core/disk/frames.ts'
import { type DiskRecord, encodeRecord, type KeptRecord } from '../../../src/core/disk/records.ts'
import { recover } from '../../../src/core/disk/recovery.ts'
import { crc32c } from '../../../src/core/wire/crc32.ts'

const US = { label: 'shop', name: 'web-1' }
const HEAD: DiskRecord = {
  record: 'head',
  format: 1,
  ...US,
  generation: 7,
  ceilingMs: 5000,
}
const bytes = (text: string) => Uint8Array.from(text, (one) => one.charCodeAt(0))

const entry = (key: string, version: number, value: string): KeptRecord => ({
  ...{ record: 'entry', channel: 0, generation: 7, key, version, kind: 'set' },
  value: bytes(value),
  endsMs: undefined,
})

/** Records of every type. */
const HISTORY: readonly KeptRecord[] = [
  entry('role', 2, 'search'),
  { ...entry('slot', 1, 'x'), channel: 1, endsMs: 9000 } as KeptRecord,
  entry('role', 3, 'index'),
  { record: 'clock', ceilingMs: 15_000 },
  { ...entry('load', 4, ''), kind: 'deleted' } as KeptRecord,
  { record: 'reach', channel: 1, generation: 7, base: 4, gcFloor: 1 },
  { record: 'done', channel: 0, generation: 3 },
  { record: 'life', generation: 9 },
  { record: 'company', members: 5 },
]

/** The contents of the book after each number of records. */
const contents = [...HISTORY, undefined].map((_, count) => contentsOf(HISTORY.slice(0, count)))

function contentsOf(records: readonly KeptRecord[]) {
  const book = new FileContents(US, { generation: 7, ceilingMs: 5000 })
  for (const record of records) book.apply(record)
  return show(book)
}

function show({ generation, ceilingMs, streams }: FileContents): string {
  const lines = streams.map(({ channel, base, gcFloor, entries, ...feed }) => [
    ...[channel, feed.generation, base, gcFloor],
    entries.map(({ key, version, kind, value, endsMs }) => [key, version, kind, ...value, endsMs]),
  ])
  return JSON.stringify([generation, ceilingMs, lines])
}

function fileOf(records: readonly DiskRecord[]): Uint8Array {
  return concat(...records.map(encodeRecord))
}

const FILE = fileOf([HEAD, ...HISTORY])
const headBytes = encodeRecord(HEAD).length

test('the checksum is CRC-32C', () => {
  // The check value in the catalogue of parametrised CRC algorithms.
  expect(crc32c(bytes('123456789'))).toBe(0xe3069283)
})

describe('a valid file', () => {
  test('has all records in order', () => {
    const found = recover(FILE, US)
    if (found.kind !== 'sound') throw new Error(found.kind)
    expect([found.records, found.lostBytes]).toEqual([10, 0])
    expect(show(found.book)).toBe(contents.at(-1))
    const [own, shared] = found.book.streams.map(({ entries }) => entries)
    expect(own?.map(({ key, version, kind }) => [key, version, kind])).toEqual([
      ['role', 3, 'set'],
      ['load', 4, 'deleted'],
    ])
    expect(shared?.map(({ key, endsMs }) => [key, endsMs])).toEqual([['slot', 9000]])
  })

  test('has the same contents after it is written again', () => {
    const book = soundBook(FILE)
    const again = soundBook(book.file(0))
    expect(again.generation).toBe(9)
    expect(again.ceilingMs).toBe(15_000)
    const alive = ({ streams }: FileContents) =>
      streams.map(({ entries, ...id }) => ({ ...id, set: entries.filter((e) => e.kind === 'set') }))
    expect(alive(again)).toEqual(alive(book))
  })

  test('is written again without tombstones, except those of shared keys above the GC version', () => {
    const book = soundBook(FILE)
    const [own, shared] = soundBook(book.file(9001)).streams
    expect(own?.entries.map(({ key }) => key)).toEqual(['role'])
    expect(shared?.entries).toEqual([])
    const later = { ...entry('late', 5, 'y'), channel: 1, endsMs: 8000 } as KeptRecord
    book.apply(later)
    const [, kept] = soundBook(book.file(9001)).streams
    expect(kept?.entries.map(({ key, kind }) => [key, kind])).toEqual([['late', 'expired']])
  })
})

describe('a damaged file', () => {
  test('has the first records, or is refused, wherever it is cut', () => {
    for (let size = 0; size < FILE.length; size++) expectBeginning(FILE.slice(0, size))
  })

  test('has the first records, or is refused, whichever byte is wrong', () => {
    for (let at = 0; at < FILE.length; at++) {
      for (const flip of [1, 0x80, 0xff]) {
        const damaged = Uint8Array.from(FILE)
        damaged[at] = (damaged[at] ?? 0) ^ flip
        expectBeginning(damaged)
      }
    }
  })

  test('ends at zeros that the file system has left', () => {
    const found = recover(concat(FILE, new Uint8Array(4096)), US)
    expect(found).toMatchObject({ kind: 'sound', records: 10, lostBytes: 4096 })
  })

  test('ends at the first damaged record', () => {
    const [first = EMPTY, second = EMPTY, third = EMPTY] = HISTORY.map(encodeRecord)
    second[second.length - 1] = 0x55
    const found = recover(concat(encodeRecord(HEAD), first, second, third), US)
    expect(found).toMatchObject({ records: 2, lostBytes: second.length + third.length })
  })

  test('gives the next process run a higher generation than records behind the damage', () => {
    const life: KeptRecord = { record: 'life', generation: 9 }
    const written = { ...entry('k', 1, 'v'), generation: 11 } as KeptRecord
    const clock: KeptRecord = { record: 'clock', ceilingMs: 15_000 }
    const file = fileOf([HEAD, entry('role', 2, 'search'), life, written, clock])
    const from = headBytes + encodeRecord(entry('role', 2, 'search')).length
    // A damaged `life` record. The wall clock is set back, so it would give its number again.
    for (const bit of [1, 2, 4, 128]) {
      const flipped = Uint8Array.from(file)
      flipped[from + FRAME_HEAD_BYTES] = (flipped[from + FRAME_HEAD_BYTES] ?? 0) ^ bit
      const found = recover(flipped, US)
      if (found.kind !== 'sound') throw new Error(found.kind)
      expect([found.records, found.lostBytes]).toEqual([2, file.length - from])
      expect(found.book.beginRun(3)).toMatchObject({ generation: 12, ceilingMs: 15_000 })
      expect(found.book.streams).toHaveLength(1)
    }
  })

  test('ends at a record of an unknown type or form', () => {
    for (const payload of [EMPTY, bytes('junk!'), new Uint8Array(70_000)]) {
      for (const type of [0, 2, 3, 8, 255]) {
        const frame = new ByteWriter()
        writeFrame(frame, type, () => frame.raw(payload))
        const found = recover(concat(FILE, frame.take()), US)
        expect(found).toMatchObject({ kind: 'sound', records: 10 })
      }
    }
  })
})

describe('an unreadable end', () => {
  const GROUPED = fileOf([HEAD, { record: 'group', count: HISTORY.length }, ...HISTORY])
  const isDamaged = (file: Uint8Array) => {
    const found = recover(file, US)
    return found.kind !== 'sound' || found.isDamaged
  }

  test.each([[FILE], [GROUPED]])('is no damage wherever the file is cut', (file) => {
    for (let size = headBytes; size <= file.length; size++)
      expect(isDamaged(file.slice(0, size))).toBe(false)
  })

  test('is no damage if a power failure left zeros behind a record, or from a sector on', () => {
    expect(isDamaged(concat(FILE, new Uint8Array(4096)))).toBe(false)
    const long = concat(FILE, encodeRecord(entry('long', 5, 'x'.repeat(2000))))
    expect(isDamaged(long.fill(0, 1024))).toBe(false)
  })

  test.each([[FILE], [GROUPED]])('is damage whichever byte is wrong', (file) => {
    // A longer last record cannot be told from a cut one.
    const lastAt = file.length - fileOf(HISTORY.slice(-1)).length
    for (let at = 0; at < file.length; at++) {
      if (at > lastAt && at < lastAt + 4) continue
      for (const flip of [1, 0x80, 0xff])
        expect(isDamaged(file.with(at, (file[at] ?? 0) ^ flip)), `byte ${at}`).toBe(true)
    }
  })
})

const EMPTY = new Uint8Array(0)

function expectBeginning(file: Uint8Array): void {
  const found = recover(file, US)
  const isHeadWhole = file.length >= headBytes
  if (found.kind !== 'sound') {
    expect(found.kind).toBe('damaged')
    if (isHeadWhole) expect(recover(file.slice(0, headBytes), US).kind).toBe('damaged')
    return
  }
  // Generations and limits for stamps also count behind the damage.
  const [generation, ceilingMs, streams] = JSON.parse(show(found.book))
  const [generationThen, ceilingThen, streamsThen] = JSON.parse(contents[found.records - 1] ?? '')
  expect(streams).toEqual(streamsThen)
  expect(generation === generationThen || generation === 9).toBe(true)
  expect(ceilingMs === ceilingThen || ceilingMs === 15_000).toBe(true)
}

function soundBook(file: Uint8Array): FileContents {
  const found = recover(file, US)
  if (found.kind !== 'sound') throw new Error(found.kind)
  return found.book
}

describe('a file is refused', () => {
  test('if it has another name or label', () => {
    expect(recover(FILE, { ...US, name: 'web-2' })).toEqual({ kind: 'foreign', found: US })
    expect(recover(FILE, { ...US, label: '' })).toEqual({ kind: 'foreign', found: US })
  })

  test('if it has a later format', () => {
    const later = fileOf([{ ...HEAD, format: 4 } as DiskRecord])
    expect(recover(later, US)).toEqual({ kind: 'newer', format: 4 })
  })
})

describe('a new process run', () => {
  test('has the highest generation, even if the wall clock was set back', () => {
    const book = soundBook(FILE)
    expect(book.beginRun(3).generation).toBe(10)
    expect(soundBook(book.file(3)).beginRun(3).generation).toBe(11)
    expect(book.beginRun(50_000).generation).toBe(50_000)
  })

  test('has a higher generation than every feed, even without a `life` record', () => {
    const book = new FileContents(US, { generation: 7, ceilingMs: 0 })
    book.apply({ ...entry('a', 1, ''), generation: 12 } as KeptRecord)
    expect(book.beginRun(3).generation).toBe(13)
  })

  test('never has a lower limit for stamps, and restarts hardly raise it', () => {
    const book = new FileContents(US, { generation: 1, ceilingMs: 0 })
    let last = 0
    for (let run = 0; run < 30; run++) {
      const { ceilingMs } = book.beginRun(100_000)
      expect(ceilingMs).toBeGreaterThanOrEqual(last)
      last = ceilingMs
    }
    // Ten seconds at the start, and at most one for each of 30 restarts.
    expect(last).toBeLessThanOrEqual(100_000 + 10_000 + 30_000)
  })
})
