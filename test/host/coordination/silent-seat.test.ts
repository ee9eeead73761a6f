// Seats that leave hand the council to the members that answer, whichever seat is silent.

import { expect, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'

test.each(['n1', 'n2', 'n3', 'n4'])(
  'one member gets locks after two have left while %s has no TCP',
  async (silent) => {
    await using cluster = await simCluster({ nodes: 4, seed: 1, options: { logger: false } })
    await cluster.run(5000)
    const [staying = '', ...leaving] = cluster.names.filter((name) => name !== silent)
    cluster.block('tcp', [silent])
    await cluster.complete(Promise.all(leaving.map((name) => cluster.node(name).leave())))
    const locking = cluster.node(staying).lock('key', () => 'ran', { timeoutMs: 10_000 })
    expect(await cluster.complete(locking)).toBe('ran')
  },
)
