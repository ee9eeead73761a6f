// Tests SWIM's detector in probe periods: exact distributions against random draws and against
// results calculated by hand. The reference values have their own test.

import { describe, expect, test } from 'vitest'
import { HearsayError } from '../../../../src/core/index.ts'
import { Draws, meanToFirstProbe, probeFailure } from '../../../../src/sim/index.ts'
import { serfLogistic } from '../../../../verify/oracles/serf-page.ts'
import {
  drawFirstDetection,
  drawFirstProbe,
  drawProbeFails,
  drawRoundRobin,
  falseAlarmRate,
  oneMemberDelay,
  oneMemberDelayMax,
  undetectedBy,
} from '../../../../verify/oracles/swim.ts'
import { timeoutsOf } from '../../../../verify/oracles/timeouts.ts'

const RUNS = 5000

/** Fails unless the mean of the draws is within four standard errors of `expected`. */
function expectMean(expected: number, draw: (draws: Draws) => number): void {
  const draws = new Draws(11)
  const values = Array.from({ length: RUNS }, () => draw(draws))
  const mean = values.reduce((sum, one) => sum + one, 0) / RUNS
  const variance = values.reduce((sum, one) => sum + (one - mean) ** 2, 0) / (RUNS - 1)
  expect(Math.abs(mean - expected)).toBeLessThan(4 * Math.sqrt(variance / RUNS) + 1e-9)
}

const meanOf = (above: readonly number[]) => above.reduce((sum, chance) => sum + chance, 0)

describe('first detection', () => {
  test('takes one period with two members, and e / (e − 1) with many', () => {
    expect(meanOf(undetectedBy({ members: 2 }))).toBe(1)
    expect(meanOf(undetectedBy({ members: 1_000_000 }))).toBeCloseTo(Math.E / (Math.E - 1), 4)
  })

  test('follows the distribution, in either order, also with other silent members', () => {
    for (const order of ['random', 'round-robin'] as const) {
      for (const faultyOthers of [0, 7]) {
        const scenario = { members: 12, faultyOthers, order }
        expectMean(meanOf(undetectedBy(scenario)), (draws) => drawFirstDetection(scenario, draws))
      }
    }
  })

  test('by a member that probes in list order takes at most two passes, less one probe', () => {
    expectMean(oneMemberDelay({ members: 10 }), (draws) => drawRoundRobin(9, draws))
    const draws = new Draws(1)
    const longest = Math.max(...Array.from({ length: RUNS }, () => drawRoundRobin(3, draws)))
    expect(longest).toBe(oneMemberDelayMax({ members: 4 }))
  })

  test('with independent phases starts within a period on average', () => {
    const scenario = { members: 8 }
    expectMean(meanToFirstProbe(scenario), (draws) => drawFirstProbe(scenario, draws))
  })

  test('needs a member that can probe', () => {
    expect(() => undetectedBy({ members: 1 })).toThrow(HearsayError)
    expect(() => meanToFirstProbe({ members: 5, faultyOthers: 4 })).toThrow(/at least one/)
  })
})

describe('false alarms', () => {
  test('a probe fails if neither the ping nor a relay gets through', () => {
    expect(probeFailure({ inTime: 1, relays: 0 })).toBe(0)
    expect(probeFailure({ inTime: 0, relays: 3 })).toBe(1)
    expect(probeFailure({ inTime: 0.9, relays: 1 })).toBeCloseTo(0.19 * (1 - 0.6561), 12)
  })

  test('follow the formula, also if some relays fail', () => {
    const scenario = { inTime: 0.7, relays: 3, working: 0.8 }
    expectMean(probeFailure(scenario), (draws) => (drawProbeFails(scenario, draws) ? 1 : 0))
  })

  test('occur e / (e − 1) times as often as failed probes if all members work', () => {
    const scenario = { inTime: 0.99, relays: 0 }
    expect(falseAlarmRate(scenario)).toBeCloseTo((0.0199 * Math.E) / (Math.E - 1), 12)
  })
})

test('the timeouts are those of memberlist, by the formulas of the core', () => {
  expect(timeoutsOf(1000)).toEqual({
    suspicionMinMs: 12_000,
    suspicionMaxMs: 72_000,
    confirmations: 2,
    suspicionMs: [72_000, 34_144, 12_000],
    transmitLimit: 16,
    pushPullScale: 6,
  })
})

test('the logistic curve of Serf starts low, reaches all nodes, and is slowed by loss', () => {
  const setting = { nodes: 1000, fanout: 3 }
  expect(serfLogistic(setting, 0)).toBeLessThan(0.001)
  expect(serfLogistic(setting, 20)).toBeCloseTo(1, 6)
  expect(serfLogistic({ ...setting, loss: 0.5 }, 8)).toBeCloseTo(serfLogistic(setting, 4), 12)
})
