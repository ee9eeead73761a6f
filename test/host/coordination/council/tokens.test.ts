// Fencing tokens grow for each key, whatever the clocks show.

import { describe, expect, test } from 'vitest'
import type { Clock } from '../../../../src/host/base/clock.ts'
import { Tokens } from '../../../../src/host/coordination/council/tokens.ts'

function tokensAt(nowMs = 0) {
  const time = { nowMs, wallOffsetMs: 0 }
  const clock = { now: () => time.nowMs, wallOffset: () => time.wallOffsetMs } as Clock
  return { time, tokens: new Tokens(clock) }
}

describe('a caller', () => {
  test('proposes its wall clock in whole microseconds', () => {
    const { time, tokens } = tokensAt(1.0015)
    time.wallOffsetMs = 2
    expect(tokens.propose()).toBe(3001)
  })

  test('proposes higher tokens while its clock stands or goes back', () => {
    const { time, tokens } = tokensAt(5)
    expect([tokens.propose(), tokens.propose()]).toEqual([5000, 5001])
    time.wallOffsetMs = -4
    expect(tokens.propose()).toBe(5002)
  })

  test('keeps pace with the fastest clock that it has heard of', () => {
    const { time, tokens } = tokensAt(1)
    tokens.hear(120_000)
    tokens.hear(7)
    time.nowMs += 10
    expect(tokens.propose()).toBe(130_000)
  })
})

describe('a seat', () => {
  test('admits only a token above the last one for that key', () => {
    const { tokens } = tokensAt()
    expect([5, 5, 4, 6].map((token) => tokens.admit('k', token))).toEqual([
      true,
      false,
      false,
      true,
    ])
    expect(tokens.admit('other', 1)).toBe(true)
    expect(tokens.highest).toBe(6)
  })

  test('returns to the mark before a withdrawn bid, and no further', () => {
    const { tokens } = tokensAt()
    for (const token of [5, 9]) tokens.admit('k', token)
    tokens.withdraw('k', 5)
    expect(tokens.admit('k', 8)).toBe(false)
    for (const token of [9, 5]) tokens.withdraw('k', token)
    expect([5, 6].map((token) => tokens.admit('k', token))).toEqual([false, true])
  })

  test('admits no token up to the mark of an earlier term, for any key', () => {
    const { tokens } = tokensAt()
    tokens.raise(9)
    tokens.raise(3)
    expect(tokens.highest).toBe(9)
    expect([9, 10].map((token) => tokens.admit('k', token))).toEqual([false, true])
  })

  test('merges the marks of keys that are hours old into its floor', () => {
    const { tokens } = tokensAt()
    for (const hours of [1, 3, 5]) tokens.admit(`key ${hours}`, hours * 3_600_000_000)
    expect([3, 4].map((hours) => tokens.admit('new', hours * 3_600_000_000))).toEqual([false, true])
  })

  test('refuses an old token also after 50,000 further keys', () => {
    const { tokens } = tokensAt()
    const keys = Array.from({ length: 50_000 }, (_, at) => `key ${at}`)
    expect(keys.filter((key, at) => !tokens.admit(key, at + 1))).toEqual([])
    expect(keys.filter((key, at) => tokens.admit(key, at + 1))).toEqual([])
  })
})
