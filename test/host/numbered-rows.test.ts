// A process that runs for months does not collect the rows of numbered names.

import { expect, test } from 'vitest'
import type { Clock } from '../../src/host/base/clock.ts'
import { Jobs } from '../../src/host/reports/activity/jobs.ts'
import { Faults } from '../../src/host/reports/faults/faults.ts'

test('a numbered singleton replaces the rows of those that ended a day ago, and the total stays', () => {
  let nowMs = 0
  const clock = { now: () => nowMs, wallOffset: () => 0 } as Clock
  const jobs = new Jobs(clock, new Faults(clock, () => ({})))
  for (const name of ['weekly', 'shard 1', 'shard 2']) jobs.beginRun('singleton', name)('succeeded')
  jobs.beginRun('singleton', 'shard 3')
  nowMs = 25 * 3_600_000
  jobs.beginRun('singleton', 'shard 4')
  expect(jobs.list().map(({ name }) => name)).toEqual(['weekly', 'shard 3', 'shard 4'])
  expect(jobs.sum(({ count }) => count)).toBe(3)
})
