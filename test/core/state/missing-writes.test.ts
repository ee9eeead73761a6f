// Tests when a node asks for the writes that it lacks.

import { expect, test } from 'vitest'
import { MissingWrites } from '../../../src/core/state/missing-writes.ts'
import type { Held } from '../../../src/core/state/rumor-pool.ts'
import { delta } from './feeds.ts'

const HASH = { high: 1, low: 2 }
const held = (base: number, ...ranges: [number, number][]): Held => ({
  generation: 1,
  base,
  ranges: ranges.map(([above, upTo]) => ({ above, upTo })),
})

/** The requests that are due, as text. */
function asked(missing: MissingWrites, ours: Held, nowMs: number): string[] {
  const requests: string[] = []
  missing.askForDue(
    nowMs,
    () => ours,
    ({ ranges }, holders) => {
      requests.push(`${ranges.map(({ above, upTo }) => `${above}-${upTo}`)} of ${holders}`)
      return 0
    },
  )
  return requests
}

test('asks the holders for the versions that are still missing after a moment', () => {
  const missing = new MissingWrites()
  missing.note(HASH, held(2, [4, 6]), held(9), 0, 'b')
  expect(asked(missing, held(2, [4, 6]), 1)).toEqual([])
  expect(asked(missing, held(2, [4, 8]), 5)).toEqual(['2-4 of b', '8-9 of b'])
})

test('gives up after eight requests without progress', () => {
  const missing = new MissingWrites()
  missing.note(HASH, held(2), held(9), 0, 'b')
  const requests = Array.from({ length: 20 }, (_, at) => asked(missing, held(2), 1000 * (at + 1)))
  expect([requests.flat().length, missing.isEmpty]).toEqual([8, true])
})

test('a write that comes after its copy makes a node wait longer, and is no loss', () => {
  const missing = new MissingWrites()
  missing.note(HASH, held(2), held(3), 0, 'b')
  missing.noteArrival(HASH, delta('a', 2, 3), false, 10)
  asked(missing, held(3), 20)
  missing.noteArrival(HASH, delta('a', 2, 3), true, 100)
  asked(missing, held(3), 1000)
  expect(missing.holeWaitMs(1000)).toBeGreaterThan(100)
  expect(missing.isLossy(1000)).toBe(false)
})

test('a write that comes only as a copy shows a lossy network, for half a minute', () => {
  const missing = new MissingWrites()
  missing.note(HASH, held(2), held(3), 0, 'b')
  missing.noteArrival(HASH, delta('a', 2, 3), false, 10)
  asked(missing, held(3), 1000)
  expect([missing.isLossy(1000), missing.isLossy(31_000)]).toEqual([true, false])
})

test('tracks at most 1 024 feeds, with 256 holes each', () => {
  const missing = new MissingWrites()
  for (let at = 1; at < 300; at++) missing.note(HASH, held(0), held(at), 0)
  for (let high = 2; high < 1100; high++) missing.note({ high, low: 0 }, held(0), held(1), 0)
  expect(asked(missing, held(0), 10)).toHaveLength(256 + 1023)
})
