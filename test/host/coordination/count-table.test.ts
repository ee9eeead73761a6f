// Counts in windows: when a window begins and ends, and that memory stays bounded.

import { expect, test } from 'vitest'
import type { Change } from '../../../src/host/coordination/counts/changes.ts'
import {
  emptyRow,
  mergeRow,
  readRow,
  seal,
  writeRow,
} from '../../../src/host/coordination/counts/count-row.ts'
import { CountTable } from '../../../src/host/coordination/counts/count-table.ts'

const HIT: Change = { key: 'tea', how: 'add', hits: 1, windowMs: 1000, limit: 0 }

let nowMs = 0
let evicted = 0
let ids = 0
const newId = () => `${++ids}`

function tableOf(rowsMax = 10): CountTable {
  nowMs = 0
  evicted = 0
  return new CountTable(
    () => nowMs,
    rowsMax,
    (rows) => {
      evicted += rows
    },
  )
}

/** Writes the count of a table. Returns a function that delivers it, and returns the count there. */
function transferFrom(table: CountTable) {
  const row = table.get('tea') ?? expect.unreachable()
  seal(row, newId, nowMs)
  const text = JSON.stringify(writeRow('tea', row, nowMs))
  return (to: CountTable) => {
    const [key, other] = readRow(JSON.parse(text), nowMs)
    const there = to.get(key)
    if (there === undefined) to.put(key, other)
    else {
      seal(there, newId, nowMs)
      mergeRow(there, other)
    }
    return to.apply({ ...HIT, hits: 0 })
  }
}

test('a window begins with the first hit, and its end resets the count', () => {
  const table = tableOf()
  expect(table.apply(HIT)).toEqual({ hits: 1, leftMs: 1000 })
  nowMs = 999
  expect(table.apply(HIT)).toEqual({ hits: 2, leftMs: 1 })
  nowMs = 1000
  expect(table.apply({ ...HIT, hits: 0 })).toEqual({ hits: 0, leftMs: 0 })
  expect(table.apply(HIT)).toEqual({ hits: 1, leftMs: 1000 })
})

test('a count never falls below zero, and none begins by that', () => {
  const table = tableOf()
  table.apply({ ...HIT, hits: -1 })
  expect(table.keys()).toHaveLength(0)
  table.apply(HIT)
  expect(table.apply({ ...HIT, hits: -5 }).hits).toBe(0)
})

test('a count can be set, without an end, and deleted', () => {
  const table = tableOf()
  table.apply(HIT)
  expect(table.apply({ ...HIT, how: 'set', hits: 7, windowMs: 0 })).toEqual({ hits: 7, leftMs: -1 })
  nowMs = 1e12
  expect(table.apply({ ...HIT, how: 'delete' }).hits).toBe(7)
  expect(table.apply({ ...HIT, hits: 0 }).hits).toBe(0)
})

test.each([
  ['every', [1000, 900, 5000, 5000, 5000]],
  ['doubled', [1000, 900, 5000, 10_000, 20_000]],
] as const)('over its limit a window begins anew: %s', (at, left) => {
  const table = tableOf()
  const over = { limit: 2, windowMs: 5000, at }
  const leftMs = left.map((_, i) => {
    nowMs = i * 100
    return table.apply({ ...HIT, over }).leftMs
  })
  expect(leftMs).toEqual(left)
})

test('windows that have ended are removed, and at most as many are kept as allowed', () => {
  const table = tableOf(10)
  for (let i = 0; i < 1000; i++) table.apply({ ...HIT, key: `a${i}` })
  expect(table.keys()).toHaveLength(10)
  nowMs = 1000
  for (let i = 0; i < 5; i++) table.apply({ ...HIT, key: `b${i}` })
  expect(table.keys()).toHaveLength(5)
  expect(evicted).toBe(990)
})

test('a flood of new clients displaces no other count, and refused clients go last', () => {
  const table = tableOf(10)
  const read = (key: string) => table.apply({ ...HIT, key, hits: 0 }).hits
  table.apply({ ...HIT, key: 'refused', hits: 5, limit: 5 })
  table.apply({ ...HIT, key: 'near', hits: 4, limit: 5 })
  for (let i = 0; i < 100; i++) table.apply({ ...HIT, key: `a${i}`, limit: 5 })
  expect([read('refused'), read('near')]).toEqual([5, 4])
  for (let i = 0; i < 100; i++) table.apply({ ...HIT, key: `b${i}`, hits: 2, limit: 5 })
  expect([read('refused'), read('near')]).toEqual([5, 0])
})

test('a copy follows a reset and the new window after it', () => {
  const [owner, next] = [tableOf(), tableOf()]
  owner.apply(HIT)
  transferFrom(owner)(next)
  nowMs = 900
  owner.apply({ ...HIT, how: 'delete' })
  owner.apply(HIT)
  expect(transferFrom(owner)(next)).toEqual({ hits: 1, leftMs: 1000 })
})

test('a count that moves a hundred times, and is copied back each time, counts each hit once', () => {
  let owner = tableOf()
  owner.apply(HIT)
  for (let hits = 2; hits <= 100; hits++) {
    const [former, next] = [owner, tableOf()]
    const late = transferFrom(former)
    late(next)
    next.apply(HIT)
    expect([transferFrom(next)(former).hits, late(next).hits]).toEqual([hits, hits])
    owner = next
  }
})

test('a signed count begins below zero', () => {
  const table = tableOf()
  table.apply({ ...HIT, hits: -3, isSigned: true })
  expect(table.apply({ ...HIT, isSigned: true })).toEqual({ hits: -2, leftMs: 1000 })
})

test('repeated, overlapping and late transfers count each hit once, in the first window', () => {
  const [a, b, c] = [tableOf(), tableOf(), tableOf()]
  a.apply(HIT)
  nowMs = 400
  const early = transferFrom(a)
  for (const table of [a, b, c]) table.apply(HIT)
  early(b)
  transferFrom(a)(c)
  transferFrom(b)(c)
  expect(early(c)).toEqual({ hits: 4, leftMs: 600 })
  expect(transferFrom(c)(a)).toEqual({ hits: 4, leftMs: 600 })
})

test('a repeated transfer undoes neither a deletion nor a block', () => {
  const [a, b] = [tableOf(), tableOf()]
  a.apply(HIT)
  const deliver = transferFrom(a)
  deliver(b)
  b.apply({ ...HIT, how: 'delete' })
  expect(deliver(b)).toEqual({ hits: 0, leftMs: 0 })
  b.apply({ ...HIT, how: 'set', hits: 9, windowMs: 5000 })
  expect(deliver(b)).toEqual({ hits: 9, leftMs: 5000 })
  expect(transferFrom(b)(a)).toEqual({ hits: 9, leftMs: 5000 })
})

test('a count that moves a hundred times keeps its hits and a bounded size', () => {
  let table = tableOf()
  for (let hits = 1; hits <= 100; hits++) {
    table.apply(HIT)
    const deliver = transferFrom(table)
    table = tableOf()
    expect(deliver(table).hits).toBe(hits)
  }
  expect(table.get('tea')?.tallies).toHaveLength(32)
})

test('a merged row with more tallies than the stored format holds in one list keeps all its hits', () => {
  const tallies = Array.from({ length: 70 }, (_, at) => [`${at}`, 1, 2] as const)
  const written = writeRow('tea', { ...emptyRow(), state: 'counting', tallies }, 0)
  expect(written.shares).toHaveLength(32)
  expect(readRow(JSON.parse(JSON.stringify(written)), 0)[1]).toMatchObject({ hits: 140, tallies })
})
