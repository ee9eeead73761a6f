// Folding the rows of ended runs changes no counter, whichever of the slots a member still holds.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { coveredBy } from '../../../src/core/state/compaction.ts'
import { fold } from '../../../src/core/state/folding.ts'
import { encodeTable, mergeTables, type Table } from '../../../src/core/state/lattices/tables.ts'

const sums = fc.record({ up: fc.nat(50), down: fc.nat(50) }).filter(({ up, down }) => up + down > 0)
const tables = fc
  .array(sums, { minLength: 1, maxLength: 6 })
  .map((rows): Table => rows.map((row, at) => ({ name: `run-${at}`, generation: 1, ...row })))
const valueIn = (...all: Table[]) =>
  all.reduce(mergeTables).reduce((sum, { up, down }) => sum + up - down, 0)
const foldOf = (merged: Table, isSettled: boolean) =>
  fold({ merged, joined: merged, hasEnded: () => true, isSettled: () => isSettled })
const slotsOf = (slots: Record<string, Table>) =>
  new Map(
    Object.entries(slots).map(([key, table]) => [
      key.replace('$', 'hearsay:compacted:'),
      encodeTable(table),
    ]),
  )

test('two folds leave one row with the same value, and each step beside the one before has it too', async () => {
  await fc.assert(
    fc.property(tables, (rows) => {
      const first = foldOf(rows, false)
      const second = foldOf(first, true)
      const values = [valueIn(rows, first), valueIn(first), valueIn(first, second), valueIn(second)]
      expect([second.length, ...values]).toEqual([1, ...values.map(() => valueIn(rows))])
    }),
  )
})

test('the balanced rows stay for as long as a slot that they cancel, and no result replaces a later one', () => {
  const rows = [{ name: 'a', generation: 1, up: 5, down: 0 }]
  const first = foldOf(rows, false)
  const second = foldOf(first, true)
  const covered = (by: Table, slots: Record<string, Table>) =>
    coveredBy(encodeTable(by), slotsOf(slots))
  expect(covered(second, { $1: first, $2: second })).toEqual(['hearsay:compacted:1'])
  expect(covered(second, { a: rows, $1: first, $2: second })).toEqual([])
  expect(covered(first, { $1: first, $2: second })).toEqual([])
})
