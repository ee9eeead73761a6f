// Tests heartbeats with values worked out by hand: phi is the silence in mean intervals, divided by
// ln 10.

import { expect, test } from 'vitest'
import { Beats } from '../../../src/core/state/heartbeats.ts'

/** `count` beats of member `b` from time 0 on. */
function beatsOf(count: number, everyMs: number): Beats {
  const beats = new Beats()
  for (let i = 0; i < count; i++) beats.note({ name: 'b', beat: 100 + i }, i * everyMs, 1000)
  return beats
}

test('a member with a beat each second is silent after 18.42 s without one', () => {
  const beats = beatsOf(11, 1000)
  expect(beats.phi('b', 10_000)).toBe(0)
  expect(beats.phi('b', 12_303)).toBeCloseTo(1.0002, 4)
  expect(beats.phi('b', 10_000 + 18_420)).toBeLessThan(8)
  expect(beats.phi('b', 10_000 + 18_421)).toBeGreaterThan(8)
})

test('the mean includes five intervals of the expected length', () => {
  // (10 · 2000 + 5 · 1000) / 15 = 1666.7 ms, and 8 · ln 10 of them are 30.70 s.
  const beats = beatsOf(11, 2000)
  expect(beats.phi('b', 20_000 + 30_700)).toBeLessThan(8)
  expect(beats.phi('b', 20_000 + 30_703)).toBeGreaterThan(8)
})

test('only a higher beat ends the silence', () => {
  const beats = beatsOf(1, 1000)
  expect(beats.phi('b', 2303)).toBeCloseTo(1.0002, 4)
  beats.note({ name: 'b', beat: 100 }, 2000, 1000)
  beats.note({ name: 'b', beat: 99 }, 2000, 1000)
  expect(beats.phi('b', 2303)).toBeCloseTo(1.0002, 4)
  beats.note({ name: 'b', beat: 101 }, 2000, 1000)
  expect(beats.phi('b', 2000)).toBe(0)
  expect(beats.phi('c', 2000)).toBeUndefined()
})

test('silence is reported once, and again after another beat', () => {
  const beats = beatsOf(11, 1000)
  expect(beats.silence('b', 28_000)).toBeUndefined()
  expect(beats.silence('b', 28_500)).toBe(18_500)
  expect(beats.silence('b', 29_000)).toBeUndefined()
  beats.note({ name: 'b', beat: 200 }, 30_000, 1000)
  expect(beats.silence('b', 48_000)).toBeUndefined()
  expect(beats.silence('b', 48_500)).toBe(18_500)
})

test('a pause of this process does not count as silence of others', () => {
  const beats = beatsOf(11, 1000)
  beats.postpone(60_000)
  expect(beats.phi('b', 70_000)).toBe(0)
})

test('own beats follow the wall clock, and rise even if it is set back', () => {
  const beats = new Beats()
  expect([5000.7, 6000, 3000, 7000].map((at) => beats.next(at))).toEqual([5000, 6000, 6001, 7000])
})

test('lists the latest beats, and forgets members', () => {
  const beats = new Beats()
  for (const [at, name] of ['b', 'c', 'd'].entries()) beats.note({ name, beat: 9 }, at, 1000)
  beats.note({ name: 'b', beat: 10 }, 5, 1000)
  expect(beats.newest(2)).toEqual([
    { name: 'b', beat: 10 },
    { name: 'd', beat: 9 },
  ])
  beats.keep((name) => name === 'c')
  expect(beats.newest(9)).toEqual([{ name: 'c', beat: 9 }])
})
