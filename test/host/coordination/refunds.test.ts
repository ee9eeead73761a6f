// Hits of a rate limit that another process gives back stay refunded while their owner is blocked.

import { expect, test } from 'vitest'
import { countKeyOf } from '../../../src/adapters/limits/shared-counts.ts'
import { expressStore } from '../../../src/adapters/limits.ts'
import { Rendezvous } from '../../../src/host/base/rendezvous.ts'
import { simCluster } from '../../../src/testing/index.ts'

/** With so many keys, each member is the next owner of one. */
const KEYS = Array.from({ length: 60 }, (_, at) => `client ${at}`)

async function start(limit: unknown) {
  const cluster = await simCluster({ nodes: 4 })
  const stores = cluster.nodes.map((node) => expressStore(node, 'api'))
  for (const store of stores) store.init({ windowMs: 900_000, limit })
  await cluster.run(3000)
  const keys = KEYS.filter(
    (key) => new Rendezvous(cluster.names).first(countKeyOf(`api:${key}`)) === 'n4',
  )
  /** Returns the different counts after the last round. */
  const call = async (at: number, how: 'increment' | 'decrement', rounds = 1) => {
    let counts: unknown[] = []
    for (let left = rounds; left > 0; left--)
      counts = await cluster.complete(Promise.all(keys.map((key) => stores[at]?.[how](key))))
    await cluster.run(100)
    return [...new Set(counts.map((count) => Object(count).totalHits))]
  }
  return Object.assign(cluster, { call })
}

test.each([
  [5, 5, 5],
  [2, 5, 5],
  [1, 1, 1],
  [3, 4, () => 5],
])('%i refunds of %i hits still count in a stall', async (refunds, hits, limit) => {
  await using cluster = await start(limit)
  await cluster.call(0, 'increment', hits)
  await cluster.call(1, 'decrement', refunds)
  cluster.freeze('n4', 3000)
  expect(await cluster.call(0, 'increment')).toEqual([hits - refunds + 1])
  expect(await cluster.call(0, 'increment')).toEqual([hits - refunds + 2])
})

test('a refund during a stall counts once, for each process', async () => {
  await using cluster = await start(10)
  await cluster.call(0, 'increment', 6)
  cluster.freeze('n4', 4000)
  await cluster.call(1, 'decrement', 2)
  await cluster.call(0, 'decrement')
  expect(await cluster.call(0, 'increment')).toEqual([4])
})

test('the hits after a refund still count in a stall', async () => {
  await using cluster = await start(10)
  await cluster.call(0, 'increment', 3)
  await cluster.call(1, 'decrement', 3)
  await cluster.call(0, 'increment', 4)
  cluster.freeze('n4', 3000)
  expect(await cluster.call(0, 'increment')).toEqual([5])
})

test('a spent limit holds in a stall although its refused hits were refunded', async () => {
  await using cluster = await start(5)
  await cluster.call(0, 'increment', 5)
  await cluster.call(1, 'increment', 3)
  await cluster.call(1, 'decrement', 3)
  cluster.freeze('n4', 3000)
  expect(await cluster.call(0, 'increment')).toEqual([6])
})
