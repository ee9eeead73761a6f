// The set of numbers behind a feed of events, against a plain Set.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { NumberSet } from '../../../src/core/events/log/number-set.ts'

const LAST = 60

test('has the added numbers, and lists the gaps between them', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: LAST })), (numbers) => {
      const set = new NumberSet()
      const plain = new Set<number>()
      for (const number of numbers) {
        expect(set.add(number)).toBe(!plain.has(number))
        plain.add(number)
      }
      const missing = set
        .missing({ from: 1, to: LAST }, LAST)
        .flatMap(({ from, to }) => Array.from({ length: to - from + 1 }, (_, i) => from + i))
      const all = Array.from({ length: LAST }, (_, i) => i + 1)
      expect(missing).toEqual(all.filter((number) => !plain.has(number)))
      expect(all.filter((number) => set.has(number))).toEqual(all.filter((n) => plain.has(n)))
    }),
  )
})

test('lists at most the requested number of gaps', () => {
  const set = new NumberSet()
  for (let number = 2; number <= 20; number += 2) set.add(number)
  expect(set.missing({ from: 1, to: 20 }, 2)).toEqual([
    { from: 1, to: 1 },
    { from: 3, to: 3 },
  ])
})

test('stays small for any input', () => {
  const set = new NumberSet()
  for (let number = 1; number <= 40_000; number += 2) set.add(number)
  expect(set.missing({ from: 1, to: 40_000 }, 40_000)).toHaveLength(8192)
})
