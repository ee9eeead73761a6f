// The comparisons of rules and of releases report a lasting difference, and none that chance explains.

import { expect, test } from 'vitest'
import { drawApplication } from '../../verify/estimates/application.ts'
import { conflictOf, findLoss } from '../../verify/estimates/judge.ts'
import { Figures, findWorse } from '../../verify/releases/figures.ts'

/** Repeats its values. */
const rounds =
  (...values: number[]) =>
  (round: number) =>
    Promise.resolve(values[round % values.length] ?? 0)
const figures =
  (name: string, ...values: number[]) =>
  async (round: number) =>
    new Figures([[name, await rounds(...values)(round)]])

test('a loss of good answers counts if it is above 2% and lasts', async () => {
  expect(await findLoss(rounds(1000), rounds(979))).toEqual({ expected: 1000, got: 979 })
  expect(await findLoss(rounds(1000), rounds(980))).toBeUndefined()
  expect(await findLoss(rounds(1000), rounds(900, 1100))).toBeUndefined()
})

test('quick errors of half of the workers are no conflict', () => {
  const application = {
    ...drawApplication(1),
    trouble: 'quick errors',
    pool: 0,
    workers: 4,
  } as const
  const loss = { expected: 750, got: 10 }
  expect(conflictOf({ ...application, troubled: 2 }, loss)).toBeUndefined()
  expect(conflictOf({ ...application, troubled: 3 }, loss)).toBeDefined()
})

test('a failure that the earlier release lacks counts if four of five rounds have it', async () => {
  const earlier = figures('write fails', 3)
  expect(await findWorse(earlier, figures('lock fails', 1, 0, 1, 2, 1))).toEqual([
    'lock fails: was 0, 0, 0, 0, 0; is 1, 0, 1, 2, 1',
  ])
  expect(await findWorse(earlier, figures('lock fails', 1, 0))).toEqual([])
})

test.each([
  ['lock, median ms', 20, 1],
  ['lock, longest ms', 900, 0],
  ['lock, longest ms', 2000, 1],
])('"%s" that rises from 2 to %i gives %i reports', async (name, ms, reports) => {
  expect(await findWorse(figures(name, 2), figures(name, ms))).toHaveLength(reports)
})
