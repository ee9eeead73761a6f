// Counts follow the clock and the life of their node.

import { expect, test, vi } from 'vitest'
import { SharedCounts } from '../../src/adapters/limits/shared-counts.ts'
import { expressStore } from '../../src/adapters/limits.ts'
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

test.each(['leave', 'close'] as const)(
  'hits after %s() count here, with one warning',
  async (stop) => {
    const logger = { debug() {}, info() {}, warn: vi.fn(), error() {} }
    await using cluster = await simCluster({ nodes: 1, options: { logger } })
    const counts = SharedCounts.of(cluster.node('n1'))
    await cluster.complete(cluster.node('n1')[stop]())
    await counts.apply(HIT)
    expect((await counts.apply(HIT)).hits).toBe(2)
    expect(logger.warn).toHaveBeenCalledExactlyOnceWith(
      expect.anything(),
      expect.stringContaining('has stopped'),
    )
  },
)

test.each([{ hits: { toString: 1 }, leftMs: 5 }, { hits: '7', leftMs: 5 }, { hits: 7 }, 7])(
  'a member counts by itself if the owner answers %j',
  async (answer) => {
    await using cluster = await simCluster({ nodes: 2 })
    const counts = SharedCounts.of(cluster.node('n1'))
    const owner = cluster.node('n2')
    const onRequest = owner.onRequest.bind(owner)
    const damaged = vi.fn(() => JSON.stringify([answer]))
    vi.spyOn(owner, 'onRequest').mockImplementation((name, handler) =>
      onRequest<unknown, unknown>(name, name === 'hearsay:limit-changes' ? damaged : handler),
    )
    SharedCounts.of(owner)
    await cluster.run(2000)
    const hits = [...'abcdefgh'].map((key) => counts.apply({ ...HIT, key }))
    for (const count of await cluster.complete(Promise.all(hits))) expect(count.hits).toBe(1)
    expect(damaged).toHaveBeenCalled()
  },
)
