// Each rule of the sweep of pairs can fail.

import { beforeAll, expect, test } from 'vitest'
import { type Cell, cellNamed, cellsOf, nameOf } from '../../verify/pairs/cells.ts'
import { CHANGE_MS, NEVER, type Process } from '../../verify/pairs/fleet.ts'
import type { Call, Key } from '../../verify/pairs/keys.ts'
import { type History, judge, play } from '../../verify/pairs/play.ts'

const cell: Cell = { change: 'join', fault: 'busy', atMs: 0, size: 3, keys: 20, seed: 1 }
let history: History

beforeAll(async () => {
  history = await play(cell)
})

/** Judges made-up calls for one key, each of another member. */
function rulesBrokenBy(kind: Key['kind'], use: Key['use'], ...made: Partial<Call>[]): string[] {
  const calls = made.map((one, at) => ({
    by: history.fleet.all[at] as Process,
    atMs: CHANGE_MS,
    abortedMs: NEVER,
    ...runs(NEVER, NEVER),
    ...one,
  }))
  const keys = [{ name: 'key', kind, use, calls }]
  return judge(cell, { ...history, keys }).findings.map(({ rule }) => rule)
}

function runs(fromMs: number, toMs: number) {
  return { beganMs: CHANGE_MS + fromMs, endedMs: CHANGE_MS + toMs, settledMs: CHANGE_MS + toMs }
}

test('a join beside a busy member breaks no rule', () => {
  const { findings, counts } = judge(cell, history)
  expect(findings).toEqual([])
  expect(Object.keys(counts).sort()).toEqual([
    'late',
    'limit',
    'lost',
    'overlap',
    'repeat',
    'stuck',
    'token',
  ])
})

test('each grant of a key needs a higher token than the one before', () => {
  const grants = (token: number) => [
    { ...runs(0, 10), token: 5 },
    { ...runs(10, 20), token },
  ]
  expect(rulesBrokenBy('lock', 'contended', ...grants(6))).toEqual([])
  expect(rulesBrokenBy('lock', 'contended', ...grants(5))).toEqual(['token'])
})

test('sections may follow each other but not overlap, and a finished job may not follow itself', () => {
  expect(rulesBrokenBy('lock', 'contended', runs(0, 10), runs(10, 20))).toEqual([])
  expect(rulesBrokenBy('lock', 'contended', runs(0, 10), runs(9, 20))).toEqual(['overlap'])
  expect(rulesBrokenBy('job', 'contended', runs(0, 10), runs(11, 20))).toEqual(['repeat'])
})

test('a needless abort, a late grant and an endless call each break a rule', () => {
  expect(rulesBrokenBy('lock', 'held', { ...runs(0, 10), abortedMs: CHANGE_MS + 10 })).toEqual([
    'lost',
  ])
  expect(rulesBrokenBy('lock', 'free', runs(5001, 5001))).toEqual(['late'])
  expect(rulesBrokenBy('lock', 'contended', {})).toEqual(['stuck'])
})

test('a call that gives up must do so in time, never run later, and leave its key', () => {
  const by = history.fleet.all.find((one) => one !== history.strike.victim) as Process
  const hasty = { by, haste: { by: 'timeoutMs', ms: 300 }, settledMs: CHANGE_MS + 300 } as const
  expect(rulesBrokenBy('job', 'hasty', hasty, runs(400, 400))).toEqual([])
  expect(rulesBrokenBy('job', 'hasty', { ...hasty, settledMs: CHANGE_MS + 400 })).toEqual(['limit'])
  expect(rulesBrokenBy('job', 'hasty', { ...runs(400, 400), ...hasty })).toEqual(['limit'])
  expect(rulesBrokenBy('job', 'hasty', hasty, runs(30_000, 30_000))).toEqual(['late'])
})

test('the greatest depth has each moment at each size, and each name gives its cell back', () => {
  const cells = cellsOf(45, 200, 1).filter(
    ({ change, fault }) => change === 'join' && fault === 'block',
  )
  expect(new Set(cells.map(nameOf)).size).toBe(45)
  expect(cells.map(nameOf).map(cellNamed)).toEqual(cells)
})
