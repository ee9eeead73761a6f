// Copies of shared feeds in the state file: their bytes, and groups that a crash has cut.

import { expect, test } from 'vitest'
import { concatAll } from '../../../src/core/base/bytes.ts'
import { FileContents } from '../../../src/core/disk/contents.ts'
import { encodeRecord, type KeptRecord } from '../../../src/core/disk/records.ts'
import { recover } from '../../../src/core/disk/recovery.ts'
import { Core, makeConfig, Random } from '../../../src/core/index.ts'
import { hexOf } from '../../golden/golden.ts'
import { ME } from '../rig.ts'

const US = { label: '', name: 'a' }
const copy = { name: 'b', generation: 300 }
const entry = {
  key: 'k',
  version: 5,
  kind: 'set',
  value: Uint8Array.of(7),
  endsMs: undefined,
} as const
const slot: KeptRecord = { record: 'slot', copy, entry }
const group: readonly KeptRecord[] = [
  { record: 'group', count: 2 },
  { record: 'forgotten', copy, key: 'k' },
  { record: 'seen', copy, base: 6, gcFloor: 5, emptyDay: 9 },
]

function fileOf(...records: readonly KeptRecord[]): Uint8Array {
  const head = new FileContents(US, { generation: 1, ceilingMs: 0 }).file(0)
  return concatAll([head, ...records.map(encodeRecord)])
}

function bookOf(file: Uint8Array): FileContents {
  const found = recover(file, US)
  if (found.kind !== 'sound') throw new Error(`the file is ${found.kind}`)
  return found.book
}

/** The state of a file after it was read and written anew, as at each start. */
const keptOf = (file: Uint8Array) => bookOf(bookOf(file).file(0)).beginRun(0)

test('the records of format 2 have fixed bytes', () => {
  const records: readonly KeptRecord[] = [slot, ...group, { record: 'dropped', copy }]
  expect(records.map((record) => hexOf(encodeRecord(record).subarray(8)))).toEqual([
    '090162ac020500016b0107',
    '0802',
    '0b0162ac02016b',
    '0a0162ac0206050a',
    '0c0162ac02',
  ])
})

test('a group counts only if all of it is on disk', () => {
  const file = fileOf(slot, ...group)
  for (let end = fileOf(slot).length; end < file.length; end++) {
    expect(keptOf(file.subarray(0, end)).copies).toMatchObject([{ base: 0, entries: [entry] }])
  }
  expect(keptOf(file).copies).toMatchObject([{ base: 6, gcFloor: 5, emptyDay: 9, entries: [] }])
})

test('a slot above a gap of an earlier run of ours does not close the gap', () => {
  const { streams } = keptOf(fileOf({ ...slot, copy: { ...copy, name: 'a' } }))
  expect(streams).toMatchObject([{ base: 0, entries: [entry] }])
})

test('a dropped copy leaves nothing, and its generation is not ours', () => {
  const { copies, generation } = keptOf(fileOf(slot, { record: 'dropped', copy }))
  expect([copies, generation]).toEqual([undefined, 2])
})

test('a core restores a feed above all limits, as files of format 1 may have', () => {
  const entries = Array.from({ length: 31_000 }, (_, at) => {
    return { ...entry, key: `f${at}\u0000`, version: at + 1, value: Uint8Array.of(1) }
  })
  const streams = [{ channel: 1, generation: 1, base: entries.length, gcFloor: 0, entries }]
  const kept = { generation: 2, ceilingMs: 0, company: 0, streams }
  const core = new Core(makeConfig({ name: 'a', advertise: ME }), { random: new Random(1) })
  core.step(0, { kind: 'command', id: 1, command: { kind: 'restore', kept } })
  core.step(0, { kind: 'command', id: 2, command: { kind: 'start' } })
  expect(core.state.stats().sharedKeys).toBe(31_000)
})
