// Phi against values worked out by hand: phi = −log10 P(still on its way). Exponential: P =
// e^(−t/mean), so phi = t / (mean · ln 10), and 8 is reached at 8 · 2.302585 · mean.

import { describe, expect, test } from 'vitest'
import { BeatHistory, phiExponential } from '../../src/core/index.ts'

const SECOND = { expectedMs: 1000 }

function beaten(history: BeatHistory, ...times: readonly number[]): BeatHistory {
  for (const time of times) history.beat(time)
  return history
}

describe('the exponential form', () => {
  test('is 1 after a silence of ln 10 means, and 8 after 18.42', () => {
    expect(phiExponential(2302.585, 1000)).toBeCloseTo(1, 6)
    expect(phiExponential(18_420.68, 1000)).toBeCloseTo(8, 6)
    expect(phiExponential(0, 1000)).toBe(0)
  })

  test('is half as large for twice the mean', () => {
    expect(phiExponential(9210.34, 500)).toBeCloseTo(8, 5)
    expect(phiExponential(9210.34, 1000)).toBeCloseTo(4, 5)
  })
})

describe('a history of heartbeats', () => {
  test('has no value before the first heartbeat', () => {
    const history = new BeatHistory(SECOND)
    expect(history.silentMs(9000)).toBe(0)
    expect(history.meanMs).toBe(1000)
  })

  test('starts with the first heartbeat, which may be old', () => {
    const history = beaten(new BeatHistory(SECOND), 5000)
    expect(history.silentMs(5400)).toBe(400)
    expect(history.meanMs).toBe(1000)
  })

  // Intervals 1200, 1400, 1600, 1800, 2000 with five of 1000 before: (8000 + 5000) / 10.
  test('includes five intervals of the configured length', () => {
    const history = beaten(new BeatHistory(SECOND), 0, 1200, 2600, 4200, 6000, 8000)
    expect(history.meanMs).toBeCloseTo(1300, 6)
  })

  test('never expects shorter intervals than configured', () => {
    const history = beaten(new BeatHistory(SECOND), 0, 10, 20, 30, 40, 50, 60)
    expect(history.meanMs).toBe(1000)
  })

  test('limits intervals to three times the configured length', () => {
    const history = beaten(new BeatHistory(SECOND), 0, 3001, 3002 + 3000)
    // The outage of 3001 is left out, the interval of 3001 too; neither moves the mean.
    expect(history.meanMs).toBe(1000)
    history.beat(6002 + 3000)
    expect(history.meanMs).toBeCloseTo((3000 + 5000) / 6, 6)
  })

  test('drops intervals outside its window', () => {
    const history = new BeatHistory({ expectedMs: 1000, windowMax: 2, priorWeight: 0 })
    beaten(history, 0, 3000, 5000, 7000)
    expect(history.meanMs).toBeCloseTo(2000, 3)
  })

  test('does not count time in which this process was paused', () => {
    const history = beaten(new BeatHistory(SECOND), 0, 1000)
    history.postpone(5000)
    expect(history.silentMs(6500)).toBe(500)
    history.beat(7000)
    expect(history.meanMs).toBe(1000)
  })
})
