// The storms of the public API replay and shrink, excuse little, and notice rules that judge nothing.

import { expect, test } from 'vitest'
import { SWEEP_SEEDS, shortfalls } from '../../verify/api-storm/coverage.ts'
import { drawPlan, type Plan } from '../../verify/api-storm/plan.ts'
import { type Outcome, runPlan } from '../../verify/api-storm/run.ts'
import { shrink } from '../../verify/api-storm/shrink.ts'

async function playPause(forMs: number): Promise<Outcome['counts']> {
  const { counts } = await runPlan({
    seed: 1,
    nodes: 6,
    delayMs: 0.5,
    isEncrypted: false,
    hasTinyLimits: false,
    workloads: ['channels'],
    faults: [{ kind: 'pause', atMs: 1000, forMs, seed: 1 }],
  })
  expect(counts['fault: pause']).toBe(1)
  return counts
}

test('an outage of 200 ms excuses no failed call', async () => {
  expect(await playPause(200)).not.toHaveProperty(['deliveries excused by an outage'])
})

test('a long pause of one member excuses only a part of the calls meanwhile', async () => {
  const counts = await playPause(70_000)
  expect(counts['deliveries excused by an outage']).toBeLessThan(
    (counts['deliveries due'] ?? 0) / 2,
  )
})

test('a sweep names each rule that has judged too few cases for its size', () => {
  const counts = new Map([['judged: job runs', 1000]])
  expect(shortfalls(counts, SWEEP_SEEDS).join()).toContain('"kill is known in time" judged 0')
  expect(shortfalls(counts, SWEEP_SEEDS).join()).not.toContain('"job runs"')
  expect(shortfalls(counts, 1000 * SWEEP_SEEDS).join()).toContain('"job runs" judged 1000')
})

test('a seed gives the same storm each time', async () => {
  const plan = drawPlan(4, ['topics', 'jobs'])
  const first = await runPlan(plan)
  expect(first.counts.publish).toBeGreaterThan(10)
  expect(await runPlan(plan)).toEqual(first)
})

test('a failing plan shrinks to the fault and the workload that it needs', async () => {
  const faults = (['kill', 'tcp', 'pause'] as const).map((kind) => ({
    kind,
    atMs: 0,
    forMs: 0,
    seed: 1,
  }))
  const play = async (plan: Plan): Promise<Outcome> => {
    const fails =
      plan.workloads.includes('topics') && plan.faults.some(({ kind }) => kind === 'tcp')
    return { plan, counts: {}, violations: fails ? [{ rule: 'order', what: '' }] : [] }
  }
  const { plan } = await shrink(await play({ ...drawPlan(1, ['events', 'topics']), faults }), play)
  expect(plan).toMatchObject({ nodes: 2, workloads: ['topics'], faults: [{ kind: 'tcp' }] })
})
