// Values that fit no packet are fetched. Members that give no answer must not keep a node from fetching them from others.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const LARGE = 'x'.repeat(5000)

/** Each writer announces a value, and falls silent before n1 can fetch it. */
async function announceAndEnd(cluster: SimCluster, writers: string[], end: (name: string) => void) {
  const pulls = () => cluster.node('n1').metrics().state_pulls_total ?? 0
  const before = pulls()
  for (const name of writers) {
    const map = cluster.node(name).state.map('m')
    map.set(`${name} ${cluster.nowMs}`, LARGE).catch(() => {})
  }
  while (pulls() < before + writers.length) await cluster.run(1)
  for (const name of writers) end(name)
}

async function readMs(cluster: SimCluster, writer: string): Promise<number> {
  const startMs = cluster.nowMs
  void cluster.node(writer).state.map('m').set('news', LARGE)
  await cluster.until(() => cluster.node('n1').state.map('m').has('news'))
  return cluster.nowMs - startMs
}

/** n1 has seen fetches fail, and so gives further ones the longest time. */
async function afterFailedFetches(nodes: number) {
  const cluster = await simCluster({ nodes, delayMs: 5, options: { logger: false } })
  await cluster.run(3000)
  for (const ms of [2000, 5000]) {
    await announceAndEnd(cluster, ['n2'], (name) => cluster.block('tcp', [name]))
    await cluster.run(ms)
    cluster.heal()
    await cluster.run(12_000)
  }
  return cluster
}

test.each([
  ['are lost', (cluster: SimCluster, name: string) => cluster.crash(name)],
  ['block', (cluster: SimCluster, name: string) => cluster.freeze(name, 20_000)],
])('a large value arrives within 3 s while two other writers %s', async (_, end) => {
  await using cluster = await afterFailedFetches(4)
  await announceAndEnd(cluster, ['n2', 'n3'], (name) => end(cluster, name))
  expect(await readMs(cluster, 'n4')).toBeLessThan(3000)
})

test('a large value arrives within 3 s from a writer that has moved during a fetch', async () => {
  await using cluster = await afterFailedFetches(2)
  await announceAndEnd(cluster, ['n2'], (name) => cluster.crash(name))
  await cluster.add('n2', { logger: false }, { newAddress: true })
  expect(await readMs(cluster, 'n2')).toBeLessThan(3000)
})
