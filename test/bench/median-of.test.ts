// The results of several rounds, merged into one.

import { expect, test } from 'vitest'
import { medianOf } from '../../bench/support/median-of.ts'

test('each number is the median of its own rounds', () => {
  const round = (ms: number, hops: number) => [{ step: 'join', ms, figures: { hops } }]
  expect(medianOf([round(9, 4), round(74, 3), round(2, 7)])).toEqual(round(9, 4))
  expect(medianOf([round(9, 3), round(74, 4), round(2, 7)])).toEqual(round(9, 4))
})

test('a round that failed is not hidden by the others', () => {
  const rounds = [
    { ok: true, ms: 1 },
    { ok: false, ms: null },
    { ok: true, ms: 3 },
  ]
  expect(medianOf(rounds)).toEqual({ ok: [true, false, true], ms: [1, null, 3] })
})
