// Tests the virtual members behind the explorer's page about failures.

import { expect, test } from 'vitest'
import { LivingCluster } from '../../../src/sim/lab/living/living-cluster.ts'
import { toTheEnd } from '../../../src/sim/lab/to-the-end.ts'

const names = ['ann', 'bob', 'cat', 'dan', 'eve', 'fay']
const begin = (seed: number) => toTheEnd(LivingCluster.start(names, seed))
const seenAs = (cluster: LivingCluster, name: string) =>
  cluster.standings().find((one) => one.name === name)?.seenAs

test('all others declare a killed member dead, and its accuser has the evidence', () => {
  const cluster = begin(1)
  cluster.crash('cat')
  cluster.run(20_000)
  expect(seenAs(cluster, 'cat')).toMatchObject({ alive: 0, dead: 5 })
  const kinds = cluster.caseAgainst('cat')?.evidence.map(({ kind }) => kind)
  expect(kinds).toEqual(expect.arrayContaining(['no-ack', 'suspect']))
})

test.each([1, 2, 3])('no member declares one dead that was frozen for 3 s (seed %i)', (seed) => {
  const cluster = begin(seed)
  cluster.freeze('cat', 3000)
  cluster.run(20_000)
  expect(seenAs(cluster, 'cat')).toMatchObject({ alive: 5, dead: 0 })
})

test('a hanging process and a missing host have different evidence', () => {
  const cluster = begin(1)
  cluster.freeze('cat', 60_000)
  cluster.run(20_000)
  const streams = cluster.caseAgainst('cat')?.evidence.filter(({ kind }) => kind === 'stream')
  expect(streams).toEqual(expect.arrayContaining([expect.objectContaining({ outcome: 'silent' })]))
})

test('two halves declare each other dead, and agree again when the network heals', () => {
  const cluster = begin(4)
  cluster.cutOff(names.slice(0, 3))
  cluster.run(40_000)
  expect(names.map((name) => seenAs(cluster, name)?.dead)).toEqual([3, 3, 3, 3, 3, 3])
  cluster.heal()
  cluster.run(60_000)
  expect(names.map((name) => seenAs(cluster, name)?.alive)).toEqual([5, 5, 5, 5, 5, 5])
})

test('a case has only the evidence since the last fault, not that of an earlier cut', () => {
  const cluster = begin(4)
  cluster.cutOff(names.slice(0, 3))
  cluster.run(40_000)
  cluster.heal()
  cluster.run(60_000)
  cluster.freeze('cat', 60_000)
  expect(cluster.caseAgainst('cat')).toBeUndefined()
  cluster.run(20_000)
  const evidence = cluster.caseAgainst('cat')?.evidence ?? []
  const outcomes = evidence.flatMap((one) => (one.kind === 'stream' ? one.outcome : []))
  expect(new Set(outcomes)).toEqual(new Set(['silent']))
})
