// A hit that is repeated after a timeout counts once.

import { expect, test } from 'vitest'
import { expressStore } from '../../src/adapters/limits.ts'
import { simCluster } from '../../src/testing/index.ts'

test('a hit that reaches its owner over two members counts once', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  for (const node of cluster.nodes) expressStore(node, 'api')
  await cluster.run(3000)
  const hit = async (via: string, id: string) => {
    const change = { id, hops: 1, key: 'k', hits: 1, windowMs: 60_000 }
    const asking = cluster.node('n1').request(via, 'hearsay limits', JSON.stringify(change))
    return JSON.parse((await cluster.complete(asking)).text).hits
  }
  expect([await hit('n2', 'a'), await hit('n3', 'a'), await hit('n3', 'b')]).toEqual([1, 1, 2])
})
