// A wait that a load cannot use up, and that a busy event loop does not stretch.

import { expect, test } from 'vitest'
import { SteppedWait } from '../../../../src/host/base/async/stepped-wait.ts'
import { ManualClock } from '../../../../src/testing/manual-clock.ts'

function begun(totalMs: number, blocksMax = 3) {
  const clock = new ManualClock()
  const wait = new SteppedWait(clock, { stepMs: 100, blocksMax })
  wait.begin(totalMs)
  return { clock, wait }
}

test('on an idle event loop, it ends exactly after its time', () => {
  const { clock, wait } = begun(250)
  clock.run(249)
  expect(wait.isRunning).toBe(true)
  clock.run(1)
  expect(wait.isRunning).toBe(false)
})

test('a block of any length uses up one step', () => {
  const { clock, wait } = begun(250)
  clock.jump(60_000)
  expect([wait.isRunning, wait.usedMs]).toEqual([true, 100])
})

function usedAfter(blocksMs: readonly number[], { clock, wait } = begun(60_000)): number {
  for (const ms of blocksMs) clock.jump(ms)
  return wait.usedMs
}

test('three blocks use up three steps', () => expect(usedAfter([700, 6000, 700])).toBe(300))

test('from the fourth long turn on, the whole time counts', () =>
  expect(usedAfter([500, 500, 500, 500])).toBe(2000))

test('a load among long turns counts as one of them', () =>
  expect(usedAfter([200, 200, 200, 200, 6000])).toBe(1000))

test('without a limit on blocks, each turn uses up one step', () =>
  expect(usedAfter(Array(8).fill(500), begun(60_000, Number.POSITIVE_INFINITY))).toBe(800))

test('a hurried wait takes only one further block for a load', () => {
  const hurried = begun(60_000)
  hurried.wait.hurry()
  expect([usedAfter([500], hurried), usedAfter([500], hurried)]).toEqual([100, 1000])
})

test('a new beginning may change the length of the steps', () => {
  const { clock, wait } = begun(800, Number.POSITIVE_INFINITY)
  wait.begin(40, 5)
  expect(usedAfter([500, 500], { clock, wait })).toBe(10)
})

test('a wait without time does not run, and a stopped one counts no further step', () => {
  expect(begun(-1).wait.isRunning).toBe(false)
  const { clock, wait } = begun(250)
  wait.stop()
  clock.run(1000)
  expect([wait.isRunning, wait.usedMs]).toEqual([false, 0])
})
