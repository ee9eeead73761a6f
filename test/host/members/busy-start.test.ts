// The waits at the start leave out a few loads. They do not grow on a member whose turns are all long.

import { expect, test } from 'vitest'
import { expressStore } from '../../../src/adapters/limits.ts'
import type { Node } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'
import { QUIET } from './starts.ts'

function storeOn(node: Node) {
  const store = expressStore(node, 'login')
  store.init({ windowMs: 3_600_000, limit: 1 })
  return store
}

test('three loads in a row lose no count', async () => {
  await using cluster = await simCluster({ nodes: 3, options: QUIET })
  const clients = Array.from({ length: 60 }, (_, at) => `client ${at}`)
  const hitAll = (store: ReturnType<typeof storeOn>) =>
    cluster.complete(Promise.all(clients.map((client) => store.increment(client))))
  for (const node of cluster.nodes) storeOn(node)
  await cluster.run(3000)
  await hitAll(storeOn(cluster.node('n1')))
  const store = storeOn(cluster.start('new'))
  for (const loadMs of [2000, 3000, 2000]) {
    cluster.freeze('new', loadMs)
    await cluster.run(loadMs + 0.1)
  }
  expect((await hitAll(store)).filter(({ totalHits }) => totalHits === 1)).toEqual([])
})
