// Tests `ready()` of a process that returns under its name at another address, while other members end.

import { expect, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'

test.each(['leave', 'close'] as const)(
  'a process becomes ready after the members that had its old address %s',
  async (end) => {
    await using cluster = await simCluster({ nodes: 5, options: { logger: false } })
    cluster.crash('n5')
    await cluster.run(2000)
    const moved = cluster.start('n5', undefined, { newAddress: true })
    await cluster.run(300)
    for (const name of ['n1', 'n2', 'n3']) void cluster.node(name)[end]()
    const ready = await cluster.complete(moved.ready({ timeoutMs: 40_000 }))
    expect(ready.alone).toBe(false)
  },
)
