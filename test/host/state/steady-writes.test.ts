// Steady writes are as prompt as single ones, and an overload is logged.

import { expect, test, vi } from 'vitest'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const total = ({ nodes }: SimCluster, name: string) =>
  nodes.reduce((sum, node) => sum + (node.metrics()[name] ?? 0), 0)

/** Writes once a millisecond. Returns how many writes a member lacked after `withinMs`. */
async function lateOf(cluster: SimCluster, writers: number, count: number, withinMs: number) {
  const maps = cluster.nodes.map(({ state }) => state.map('m'))
  let late = 0
  for (let at = 0; at < count; at++) {
    cluster.after(at, () => maps[at % writers]?.set(`${at}`, 'x'.repeat(400)))
    cluster.after(at + withinMs, () => {
      if (!maps.every((map) => map.has(`${at}`))) late++
    })
  }
  await cluster.run(count + withinMs)
  return late
}

test.each([
  [10, 10, 600],
  [30, 1, 100],
])(
  '%i members get each write of %i busy writers within 15 ms, and once',
  async (nodes, writers, count) => {
    await using cluster = await simCluster({ nodes })
    expect(await lateOf(cluster, writers, count, 15)).toBe(0)
    const [fresh = 0, repeated] = ['new', 'repeated'].map((kind) =>
      total(cluster, `state_rumors_${kind}_total`),
    )
    expect(repeated).toBeLessThan(fresh / 4)
  },
)

test('with a tenth of all packets lost, neighbours repair 97 % of steady writes within 150 ms', async () => {
  await using cluster = await simCluster({
    nodes: 8,
    loss: 0.1,
    options: { stateSyncIntervalMs: 0 },
  })
  expect(await lateOf(cluster, 8, 500, 150)).toBeLessThan(15)
})

test('under that loss, three quarters of steady writes are everywhere within 40 ms', async () => {
  await using cluster = await simCluster({ nodes: 8, loss: 0.1 })
  expect(await lateOf(cluster, 8, 500, 40)).toBeLessThan(125)
})

test('workers that only dial out get the writes of each other at once', async () => {
  const options = (name: string) => ({ outboundOnly: name !== 'n1' })
  await using cluster = await simCluster({ nodes: 5, options })
  await cluster.run(5000)
  expect(await lateOf(cluster, 5, 50, 15)).toBe(0)
})

test('a writer logs that it writes more than it can send, and the writes still arrive', async () => {
  const logger = { debug() {}, info() {}, warn: vi.fn(), error() {} }
  await using cluster = await simCluster({ nodes: 2, options: { logger } })
  for (let at = 0; at < 1100; at++)
    await cluster.node('n1').state.map('m').set(`${at}`, 'x'.repeat(700), { acks: 1 })
  expect(logger.warn).toHaveBeenCalledWith(
    expect.anything(),
    expect.stringContaining('faster than'),
  )
  await cluster.run(1000)
  expect(cluster.node('n2').state.map('m').keys()).toHaveLength(1100)
})

test('a host that is lost during a pull does not hold up the writes of its successor', async () => {
  await using cluster = await simCluster({ nodes: 2, delayMs: 10 })
  const write = (key: string) => cluster.node('n2').state.map('m').set(key, 'x'.repeat(5000))
  await cluster.complete(write('before'))
  while (!cluster.node('n1').metrics().state_pulls_total) await cluster.run(1)
  cluster.freeze('n2', 1000)
  await cluster.run(100)
  cluster.crash('n2')
  await cluster.run(100)
  cluster.start('n2')
  await cluster.complete(write('after'))
  await cluster.run(4000)
  expect(cluster.node('n1').state.map('m').has('after')).toBe(true)
})

test('a writer that leaves does not count on what an earlier process of a member held', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  await cluster.complete(cluster.node('n1').state.map('m').set('k', 1, { acks: 'all' }))
  await cluster.complete(cluster.node('n2').leave())
  const writer = cluster.node('n1')
  writer.on('member-join', () => void writer.leave())
  const successor = await cluster.add('n2', { aloneAfterMs: 5000 })
  expect(successor.state.map('m').get('k')).toBe(1)
})
