// A member whose clock is behind ticks punctually by that clock, after the key of the run has expired.

import { expect, test } from 'vitest'
import { MINUTE_MS, plannedMsOf, scheduledRig } from './rig.ts'

test.each([
  [3, 6, {}],
  [3, 180, {}],
  [3, 6, { error: new Error('no') }],
  [7, 6, {}],
])('of %i members, those %i minutes behind repeat no run with %j', async (nodes, minutes, work) => {
  const skips: string[] = []
  const onSkip = ({ message }: Error) => void skips.push(message)
  const { cluster, runs, tick } = await scheduledRig({ nodes }, { onSkip })
  for (const day of [1, 2]) {
    await tick(day, work, cluster.nodes.slice(0, 1), minutes * MINUTE_MS)
    await tick(day, work, cluster.nodes.slice(1), 10 * MINUTE_MS)
  }
  expect(runs).toMatchObject([1, 2].map((day) => ({ member: 'n1', plannedMs: plannedMsOf(day) })))
  expect(skips).toEqual(Array(2).fill(expect.stringContaining('have begun elsewhere')))
})

test('the runs of a clock that was a year ahead keep no other tick from running', async () => {
  const { cluster, runs, tick } = await scheduledRig({ nodes: 3 })
  for (let day = 366; day < 378; day++) await tick(day, {}, cluster.nodes.slice(0, 1))
  await tick(1)
  expect(runs.at(-1)?.plannedMs).toBe(plannedMsOf(1))
})
