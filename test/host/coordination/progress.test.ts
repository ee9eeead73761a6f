// After a join or leave, one member collects the progress of all.

import { expect, test } from 'vitest'
import type { SimCluster } from '../../../src/testing/index.ts'
import { messagesOf, settled } from './rig.ts'

/** Also returns the members in the order in which they collect. */
async function withLocks(nodes: number): Promise<[SimCluster, readonly string[]]> {
  const cluster = await settled({ nodes, options: { logger: false } })
  await cluster.complete(Promise.all(cluster.nodes.map((node) => node.lock(node.name, () => {}))))
  await cluster.complete(cluster.node(`n${nodes}`).leave())
  await cluster.run(3000)
  const order = cluster.node('n1').owners('hearsay:once-progress', nodes)
  return [cluster, order]
}

async function messagesWithin(cluster: SimCluster, ms: number): Promise<number> {
  const before = messagesOf(cluster)
  await cluster.run(ms)
  return messagesOf(cluster) - before
}

test.each([12, 20])('a join among %i members costs each at most 20 messages', async (size) => {
  const [cluster] = await withLocks(size)
  void cluster.start('new').lock('first', () => {})
  expect(await messagesWithin(cluster, 4000)).toBeLessThanOrEqual(20 * size)
  await cluster.close()
})

test('the next member collects if the first does not reach all', async () => {
  const [cluster, [first = '', ...others]] = await withLocks(12)
  cluster.cut(first, others[4] as string)
  await cluster.complete(cluster.node(others[5] as string).leave())
  await cluster.run(300)
  expect(await messagesWithin(cluster, 1500)).toBe(0)
  await cluster.close()
})

test.each([0, 1, 2])('a leave does not wait for a collector, at rank %i', async (rank) => {
  const [cluster, order] = await withLocks(12)
  const leaving = [order[4], order[rank]].map(async (name, at) => {
    await new Promise<void>((done) => cluster.after(at * 25, done))
    await cluster.node(name as string).leave()
  })
  await expect(cluster.complete(Promise.all(leaving), { withinMs: 800 })).resolves.toHaveLength(2)
  await cluster.close()
})

test('among few members, each one asks all others itself', async () => {
  const [cluster, order] = await withLocks(8)
  const sent = () =>
    order.slice(0, -1).map((name) => cluster.node(name).metrics().link_messages_sent_total ?? 0)
  const before = sent()
  await cluster.complete(cluster.node(order.at(-1) as string).leave())
  await cluster.run(1000)
  const rises = sent().map((count, at) => count - (before[at] ?? 0))
  // A question to each of the five others, and an answer.
  expect(Math.min(...rises)).toBeGreaterThanOrEqual(10)
  await cluster.close()
})
