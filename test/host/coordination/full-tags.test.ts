// A member whose tags fill the last byte announces no release, so the seats ask it before they vote again.

import { expect, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'

const tags = { k: 'x'.repeat(500) }

test('members with full tags get locks', async () => {
  await using cluster = await simCluster({ nodes: 3, options: { tags } })
  for (const node of cluster.nodes)
    expect(await cluster.complete(node.lock('stock', () => 1, { timeoutMs: 2000 }))).toBe(1)
})

test('no key is granted until a newcomer with full tags has shown its release, however late', async () => {
  await using cluster = await simCluster({
    nodes: 3,
    options: { logger: false, suspicionMult: 30 },
  })
  await cluster.run(65_000)
  const node = cluster.node('n1')
  const lock = () => cluster.complete(node.lock('stock', () => 1, { timeoutMs: 10_000 }))
  node.on('member-join', () => cluster.freeze('n4', 12_000))
  cluster.start('n4', { tags })
  await cluster.until(() => node.members().length === 4)
  await expect(lock()).rejects.toMatchObject({
    reason: 'silent',
    message: expect.stringContaining('n4 has not answered'),
  })
  expect(await lock()).toBe(1)
})
