// Damaged state files for the fuzzer: a damaged file, or damaged records with correct checksums, so
// that the damage reaches their content. It also checks the data that is read from them.

import { ByteWriter } from '../../src/core/base/bytes.ts'
import { writeFrame } from '../../src/core/disk/frames.ts'
import {
  type DiskOwner,
  encodeRecord,
  type KeptRecord,
  type Random,
  type RowRecord,
  recover,
} from '../../src/core/index.ts'

type Mutate = (bytes: Uint8Array) => Uint8Array

const OWNER: DiskOwner = { label: 'blue', name: 'a' }
const HEAD = encodeRecord({
  ...{ record: 'head', format: 1, ...OWNER },
  ...{ generation: 5, ceilingMs: 1_700_000_000_000 },
})
/** Length, checksum and type precede the content of a record. */
const FRAME_HEAD_BYTES = 9
const VALUE = Uint8Array.from({ length: 40 }, (_, at) => at)
const ENTRY = { record: 'entry', generation: 5, value: VALUE, kind: 'set' } as const
const COPY = { name: 'b', generation: 3 }
const RECORDS: readonly Uint8Array[] = (
  [
    { ...ENTRY, channel: 0, key: 'role', version: 2, endsMs: undefined },
    { ...ENTRY, channel: 1, key: 'rkv\u0000x', version: 1, endsMs: 1_700_000_001_000 },
    { ...ENTRY, channel: 0, key: 'role', version: 3, kind: 'deleted', endsMs: undefined },
    { record: 'reach', channel: 1, generation: 5, base: 9, gcFloor: 1 },
    { record: 'done', channel: 0, generation: 5 },
    { record: 'clock', ceilingMs: 1_700_000_010_000 },
    { record: 'life', generation: 6 },
    { record: 'company', members: 5 },
    { record: 'group', count: 2 },
    {
      record: 'slot',
      copy: COPY,
      entry: { ...ENTRY, key: 'rkv\u0000y', version: 1, endsMs: undefined },
    },
    { record: 'seen', copy: COPY, base: 1, gcFloor: 0, emptyDay: undefined },
    { record: 'forgotten', copy: COPY, key: 'rkv\u0000y' },
    { record: 'dropped', copy: COPY },
    {
      record: 'row',
      table: 'token',
      key: '',
      atMs: 1_700_000_000_000,
      endsMs: 1_700_000_001_000,
      text: '7',
    },
  ] satisfies readonly (KeptRecord | RowRecord)[]
).map(encodeRecord)

/** A damaged file, made from any `bytes`. */
export function bentFile(bytes: Uint8Array, random: Random, mutate: Mutate): Uint8Array {
  if (random.chance(0.3)) return mutate(joined([HEAD, ...RECORDS]))
  const records = RECORDS.filter(() => random.chance(0.7)).map((record) => {
    if (random.chance(0.5)) return record
    const payload = mutate(record.subarray(FRAME_HEAD_BYTES))
    return frameOf(record[FRAME_HEAD_BYTES - 1] ?? 0, payload)
  })
  const strange = frameOf(random.below(15), bytes.subarray(0, 300))
  return joined([HEAD, ...records, strange])
}

function frameOf(type: number, payload: Uint8Array): Uint8Array {
  const writer = new ByteWriter()
  writeFrame(writer, type, () => writer.raw(payload))
  return writer.take()
}

/** The first broken rule for this file; undefined if there is none, or if the file is rejected. */
export function recoveryProblem(file: Uint8Array): string | undefined {
  const found = recover(file, OWNER)
  if (found.kind !== 'sound') return undefined
  const { book: contents } = found
  const before = contents.generation
  const kept = contents.beginRun(0)
  if (!(kept.generation > before)) return 'a life begins above all before it'
  const again = recover(contents.file(0), OWNER)
  if (again.kind !== 'sound' || again.lostBytes > 0) return 'what was read can be written anew'
  if (again.book.generation !== kept.generation) return 'the new generation is in the file'
  const sizes = [contents, again.book].map(({ streams }) =>
    streams.map(({ base, gcFloor, entries }) => `${base} ${gcFloor} ${entries.length}`).join(),
  )
  return sizes[0] === sizes[1] ? undefined : 'written anew it says the same'
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  return Uint8Array.from(parts.flatMap((part) => [...part]))
}
