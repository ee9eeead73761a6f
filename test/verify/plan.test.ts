// Tests plans of storms: one seed gives one plan, text preserves it, and a run never throws.

import { expect, test } from 'vitest'
import { drawPlan } from '../../verify/sim/storm/draw.ts'
import { faultNames } from '../../verify/sim/storm/faults.ts'
import type { StormPlan } from '../../verify/sim/storm/plan.ts'
import { runPlan } from '../../verify/sim/storm/run.ts'

test('one seed gives one plan', () => {
  expect(drawPlan(33)).toEqual(drawPlan(33))
  expect(drawPlan(33)).not.toEqual(drawPlan(34))
})

test('a plan kept as text runs as it did', () => {
  const plan = drawPlan(12)
  const kept: StormPlan = JSON.parse(JSON.stringify(plan))
  const outcome = runPlan(kept, { twice: false })
  expect(outcome.failure).toBeUndefined()
  expect(outcome.hash).toBe(runPlan(plan, { twice: false }).hash)
})

test('faults are in order, within the storm, and known', () => {
  for (let seed = 0; seed < 50; seed++) {
    const { strikes, chaosMs } = drawPlan(seed)
    const times = strikes.map(({ atMs }) => atMs)
    expect(times).toEqual(times.toSorted((a, b) => a - b))
    expect(times.every((atMs) => atMs >= 0 && atMs < chaosMs)).toBe(true)
    for (const { kind } of strikes) expect(faultNames).toContain(kind)
  }
})

test('a storm has at most the allowed number of members', () => {
  const sizes = Array.from({ length: 60 }, (_, seed) => {
    return drawPlan(seed, { membersMax: 3 }).members.length
  })
  expect(new Set(sizes)).toEqual(new Set([1, 2, 3]))
})

test('a failure is in the outcome and does not throw', () => {
  const nobody: StormPlan = { ...drawPlan(1), members: [], strikes: [], trials: [] }
  expect(runPlan(nobody).failure?.id).toBe('error')
})

test('faults for members that never started have no effect', () => {
  const plan = drawPlan(5)
  const text = JSON.stringify(plan.strikes).replaceAll(/"(who|to|from)":"\w+"/g, '"$1":"nobody"')
  const strikes: StormPlan['strikes'] = JSON.parse(text)
  expect(runPlan({ ...plan, strikes }, { twice: false }).failure).toBeUndefined()
})
