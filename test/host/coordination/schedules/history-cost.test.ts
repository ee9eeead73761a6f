// The history travels with the notes of a job, and so adds few messages to a run.

import { expect, onTestFinished, test, vi } from 'vitest'
import type { ScheduleOptions } from '../../../../src/adapters/once.ts'
import { Hold } from '../../../../src/host/coordination/schedules/hold.ts'
import { messagesOf } from '../rig.ts'
import { scheduledRig } from './rig.ts'

const RUNS = 10

async function messagesPerRun(options: ScheduleOptions, tookMs: number): Promise<number> {
  const { cluster, tick } = await scheduledRig({ nodes: 5 }, options)
  await tick(0)
  const before = messagesOf(cluster)
  for (let day = 1; day <= RUNS; day++) {
    await tick(day, { tookMs })
    await cluster.run(tookMs)
  }
  return (messagesOf(cluster) - before) / RUNS
}

test.each([
  [0, {}],
  [1000, {}],
  [1000, { noOverlap: true }],
  [0, { takeOver: true }],
  [1000, { takeOver: true, noOverlap: true }],
])('the history of a run of %i ms with %j costs at most 12 messages', async (tookMs, options) => {
  const recorded = await messagesPerRun(options, tookMs)
  const record = vi.spyOn(Hold.prototype, 'record').mockReturnValue(() => {})
  onTestFinished(() => record.mockRestore())
  const plain = await messagesPerRun(options, tookMs)
  expect(recorded - plain).toBeLessThanOrEqual(12)
})
