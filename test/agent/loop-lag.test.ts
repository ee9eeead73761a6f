// Tells a blocked event loop from one long pause.

import { createHistogram } from 'node:perf_hooks'
import { expect, test } from 'vitest'
import { lagOf } from '../../src/agent/http/loop-lag.ts'

function lagAfter(...intervalsMs: readonly number[]) {
  const histogram = createHistogram()
  for (const ms of intervalsMs) histogram.record(ms * 1e6)
  return lagOf(histogram)
}

test.each([0, 1, 2, 30, 99])('one sleep among %i punctual samples is only the worst', (count) => {
  const { p99Ms, maxMs } = lagAfter(60_100, ...Array<number>(count).fill(100))
  expect(p99Ms).toBeLessThan(1)
  expect(maxMs).toBeGreaterThan(59_000)
})

test('a loop that blocks again shows in the percentile', () => {
  expect(lagAfter(100, 100, 2100, 100, 2100).p99Ms).toBeGreaterThan(1900)
})
