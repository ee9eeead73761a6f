// The state of the council, on nodes that make no call for a lock.

import { expect, test } from 'vitest'
import { seatsOf } from '../rig.ts'
import { withCouncils } from './councils.ts'

test.each([3, 5, 12])(
  'one of %i is cut off within 5 s, and works after the heal',
  async (nodes) => {
    await using rig = await withCouncils({ nodes })
    const { cluster, councilOf, kindsOf } = rig
    const told: string[] = []
    councilOf('n3').onState(({ kind }) => told.push(kind))
    cluster.partition(['n3'])
    await cluster.run(5000)
    expect(kindsOf('n1', 'n2', 'n3')).toEqual(['works', 'works', 'cut-off'])
    expect(told.at(-1)).toBe('cut-off')
    expect(['n1', 'n3'].map((name) => councilOf('n3').isSilent(name))).toEqual([true, false])
    await cluster.run(60_000)
    expect(kindsOf('n1', 'n2', 'n3')).toEqual(['works', 'works', 'cut-off'])
    cluster.heal()
    await cluster.run(20_000)
    expect([...kindsOf('n3'), told.at(-1)]).toEqual(['works', 'works'])
  },
)

test('an equal half without the first seat cannot tell', async () => {
  await using rig = await withCouncils({ nodes: 2 })
  const seats = await seatsOf(rig.cluster)
  rig.cluster.partition(['n2'])
  await rig.cluster.run(30_000)
  expect(rig.kindsOf(...seats)).toEqual(['works', 'split'])
})

test('a pause cuts off neither the paused members nor the one that runs', async () => {
  await using rig = await withCouncils({ nodes: 3 })
  const told = new Set<string>()
  for (const name of rig.cluster.names) rig.councilOf(name).onState(({ kind }) => told.add(kind))
  for (const name of ['n1', 'n2']) rig.cluster.freeze(name, 20_000)
  await rig.cluster.run(15_000)
  expect(rig.kindsOf('n3')).toEqual(['unsure'])
  await rig.cluster.run(20_000)
  expect(rig.kindsOf('n1', 'n2', 'n3')).toEqual(['works', 'works', 'works'])
  expect([told.has('cut-off'), told.has('split')]).toEqual([false, false])
})

test('among many, the side with the voters works, and the larger side is not cut off', async () => {
  await using rig = await withCouncils({ nodes: 24 })
  const { cluster, kindsOf } = rig
  await cluster.complete(cluster.node('n1').lock('first', () => {}))
  const seats = await seatsOf(cluster)
  const others = cluster.names.filter((name) => !seats.includes(name))
  cluster.partition(seats)
  await cluster.run(60_000)
  expect(new Set(kindsOf(...seats))).toEqual(new Set(['works']))
  expect(kindsOf(...others)).not.toContain('cut-off')
})

test('among many, a single member is cut off once most others have failed', async () => {
  await using rig = await withCouncils({ nodes: 24 })
  rig.cluster.partition(['n24'])
  await rig.cluster.run(30_000)
  expect(rig.kindsOf('n24')).toEqual(['cut-off'])
})
