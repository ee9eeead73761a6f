// Counts follow the clock and the life of their node.

import { expect, test, vi } from 'vitest'
import { SharedCounts } from '../../src/adapters/limits/shared-counts.ts'
import { expressStore } from '../../src/adapters/limits.ts'
import { countsOf } from '../../src/host/coordination/counts/counts.ts'
import { simCluster } from '../../src/testing/index.ts'

const HIT = { key: 'client', how: 'add', hits: 1, windowMs: 60_000 } as const

test('a hit on one virtual node needs no time, and its window ends in virtual time', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const counts = SharedCounts.of(cluster.node('n1'))
  const hits: number[] = []
  for (let round = 0; round < 3; round++) {
    hits.push((await counts.apply(HIT)).hits)
    await cluster.run(40_000)
  }
  expect(hits).toEqual([1, 2, 1])
})

test('a window of 0 ms ends, so that it blocks no client for ever', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const store = expressStore(cluster.node('n1'), 'api')
  store.init({ windowMs: 0 })
  await store.increment('client')
  await cluster.run(10)
  expect((await store.increment('client')).totalHits).toBe(1)
})

test.each([
  ['leave', 'HEARSAY_LEFT'],
  ['close', 'HEARSAY_CLOSED'],
] as const)('hits after %s() reject with %s', async (stop, code) => {
  await using cluster = await simCluster({ nodes: 1 })
  const counts = SharedCounts.of(cluster.node('n1'))
  await counts.apply(HIT)
  await cluster.complete(cluster.node('n1')[stop]())
  await expect(counts.apply(HIT)).rejects.toMatchObject({ code })
})

test.each([{ hits: { toString: 1 }, leftMs: 5 }, { hits: '7', leftMs: 5 }, { hits: 7 }, 7])(
  'a member counts by itself if the owner answers %j',
  async (answer) => {
    await using cluster = await simCluster({ nodes: 2 })
    const counts = SharedCounts.of(cluster.node('n1'))
    const owner = cluster.node('n2')
    const damaged = vi.spyOn(countsOf(owner).kept, 'apply').mockReturnValue(answer as never)
    SharedCounts.of(owner)
    await cluster.run(2000)
    const hits = [...'abcdefgh'].map((key) => counts.apply({ ...HIT, key }))
    for (const count of await cluster.complete(Promise.all(hits))) expect(count.hits).toBe(1)
    expect(damaged).toHaveBeenCalled()
  },
)
