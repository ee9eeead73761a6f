// A member gets each write once, however busy it is, and a burst is as fast as its receivers.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const VALUE = 'x'.repeat(500)
const options = { compression: false }

const total = ({ nodes }: SimCluster, name: string) =>
  nodes.reduce((sum, node) => sum + (node.metrics()[name] ?? 0), 0)

const sentBytes = (cluster: SimCluster) =>
  total(cluster, 'state_bytes_sent_total') + total(cluster, 'state_chunk_bytes_sent_total')

/** Writes so many values at each writer. Returns the time until the readers have them all. */
async function burst(
  cluster: SimCluster,
  writers: string[],
  count: number,
  readers = cluster.nodes,
) {
  const startMs = cluster.nowMs
  for (const name of writers) {
    const map = cluster.node(name).state.map('m')
    for (let at = 0; at < count; at++) void map.set(`${name}-${at}`, VALUE)
  }
  while (readers.some(({ state }) => state.stats().sharedKeys < writers.length * count))
    await cluster.run(10)
  return cluster.nowMs - startMs
}

test.each([30, 150])('members with turns of %i ms are sent a burst once', async (turnMs) => {
  await using cluster = await simCluster({ nodes: 3, options })
  for (const name of cluster.names) cluster.busy(name, turnMs)
  await burst(cluster, ['n1', 'n2'], 600)
  await cluster.run(1000)
  expect(sentBytes(cluster) / (2 * 2 * 600 * VALUE.length)).toBeLessThan(1.35)
})

test('a very busy member does not fetch a long burst that is on its way', async () => {
  await using cluster = await simCluster({ nodes: 3, options })
  for (const name of cluster.names) cluster.busy(name, 400)
  await burst(cluster, ['n1'], 1800)
  expect(sentBytes(cluster) / (2 * 1800 * VALUE.length)).toBeLessThan(1.2)
})

test.each([0, 30])(
  'rare writes arrive once among 16 members with turns of %i ms',
  async (turnMs) => {
    await using cluster = await simCluster({ nodes: 16 })
    for (const [at, name] of cluster.names.entries())
      cluster.after(at, () => cluster.busy(name, turnMs))
    for (let at = 0; at < 10; at++) {
      void cluster.node('n1').state.map('m').set(`${at}`, at)
      await cluster.run(200)
    }
    const fresh = total(cluster, 'state_rumors_new_total')
    expect(fresh).toBeGreaterThan(100)
    expect(total(cluster, 'state_rumors_repeated_total')).toBeLessThan(fresh / 5)
  },
)

test.each([
  [0, 40],
  [0.1, 150],
])('with a loss of %f, five windows of writes arrive within %i ms', async (loss, withinMs) => {
  await using cluster = await simCluster({ nodes: 3, options })
  cluster.lose(loss)
  expect(await burst(cluster, ['n1'], 800)).toBeLessThanOrEqual(withinMs)
})

test('a stalled neighbour holds up a burst only once, and gets the writes later', async () => {
  await using cluster = await simCluster({ nodes: 3, options })
  cluster.freeze('n3', 3000)
  expect(await burst(cluster, ['n1'], 800, [cluster.node('n2')])).toBeLessThan(700)
  await cluster.run(5000)
  expect(cluster.node('n3').state.stats().sharedKeys).toBe(800)
})

test('a writer does not ask far members for the acknowledgements that are on their way', async () => {
  await using cluster = await simCluster({ nodes: 20, delayMs: 20, options })
  await cluster.run(10_000)
  const sent = () => cluster.node('n1').metrics().state_messages_sent_total ?? 0
  const before = sent()
  await cluster.complete(cluster.node('n1').state.own.set('k', 1, { acks: 'all' }))
  expect(sent() - before).toBeLessThan(30)
})
