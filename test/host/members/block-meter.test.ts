// The meter of blocks wakes its process often only after a block.

import { expect, test, vi } from 'vitest'
import { BlockMeter } from '../../../src/host/members/block-meter.ts'
import { ManualClock } from '../../../src/testing/index.ts'

test('a meter that finds no block wakes less than five times a second', () => {
  const clock = new ManualClock()
  const meter = new BlockMeter(clock)
  const wakeUps = vi.spyOn(clock, 'jump')
  for (let second = 0; second < 30; second++) {
    meter.read()
    clock.run(1000)
  }
  expect(wakeUps.mock.calls.length).toBeLessThan(5 * 30)
})

test.each([0, 200, 400, 600, 800])('blocks of 120 ms at %i ms of each second are found', (atMs) => {
  const clock = new ManualClock()
  const meter = new BlockMeter(clock)
  for (let second = 0; second < 40; second++) {
    meter.read()
    clock.run(atMs)
    clock.jump(120)
    clock.run(880 - atMs)
  }
  expect(Math.abs(meter.read() - 120)).toBeLessThanOrEqual(25)
})
