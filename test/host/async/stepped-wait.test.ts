// A wait that a blocked event loop cannot use up.

import { expect, test } from 'vitest'
import { SteppedWait } from '../../../src/host/async/stepped-wait.ts'
import { ManualClock } from '../../../src/testing/manual-clock.ts'

function begun(totalMs: number) {
  const clock = new ManualClock()
  const wait = new SteppedWait(clock, 100)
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

test('a wait without time does not run, and a stopped one counts no further step', () => {
  expect(begun(-1).wait.isRunning).toBe(false)
  const { clock, wait } = begun(250)
  wait.stop()
  clock.run(1000)
  expect([wait.isRunning, wait.usedMs]).toEqual([false, 0])
})
