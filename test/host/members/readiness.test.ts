// Tests when `ready()` resolves, with notices of the core given by the test.

import { beforeEach, expect, test } from 'vitest'
import { ipv4 } from '../../../src/core/index.ts'
import type { Ready } from '../../../src/host/api/node-api.ts'
import { Readiness } from '../../../src/host/members/readiness.ts'

const HOLDER = ipv4(10, 0, 0, 7, 7946)

let soon: (() => void)[] = []
let results: Ready[] = []

beforeEach(() => {
  soon = []
  results = []
})

function newReadiness(count: () => number): Readiness {
  const clock = {
    now: () => 0,
    wallOffset: () => 0,
    alarm: () => ({ set: () => {}, clear: () => {} }),
    soon: (run: () => void) => soon.push(run),
    seed: () => 1,
  }
  return new Readiness({
    seedsText: () => '',
    selfName: 'db-0',
    clock,
    hasSeeds: true,
    alive: count,
    living: count,
  })
}

async function pass(): Promise<void> {
  for (const run of soon.splice(0)) run()
  await Promise.resolve()
}

function wait(readiness: Readiness, atLeast?: number): void {
  void readiness.wait({ atLeast }, 'ready').then((ready) => results.push(ready))
}

test('is not reached while other members reject the name, however many are alive', async () => {
  const readiness = newReadiness(() => 3)
  readiness.obstacleChanged({ kind: 'name-taken', holder: HOLDER })
  readiness.roundEnded({ joined: true, alone: false })
  readiness.valuesArrived()
  wait(readiness)
  wait(readiness, 3)
  await pass()
  expect(results).toEqual([])
  expect(readiness.obstacleText).toContain('10.0.0.7:7946')
  expect(readiness.obstacleText).toContain('db-0')
  readiness.obstacleChanged(undefined)
  await pass()
  expect(results).toEqual([
    { size: 3, alone: false },
    { size: 3, alone: false },
  ])
})

test('a node that another one has found stays ready when that one goes', async () => {
  let alive = 2
  const readiness = newReadiness(() => alive)
  readiness.memberChanged()
  readiness.valuesArrived()
  alive = 1
  readiness.memberChanged()
  wait(readiness)
  await pass()
  expect(readiness.isReady).toBe(true)
  expect(results).toEqual([{ size: 1, alone: true }])
})
