// Missed events are repaired promptly from any number of authors, and on paths that drop large packets.

import { expect, onTestFinished, test } from 'vitest'
import { Random } from '../../../../src/core/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

async function podsOf(count: number) {
  const nodes = Array.from({ length: count }, (_, at) => `checkout-service-5f6d7c8b9a-pod-${at}`)
  const cluster = await simCluster({ nodes, seed: 1, options: { logger: false } })
  onTestFinished(() => cluster.close())
  await cluster.run(3000)
  let received = 0
  for (const node of cluster.nodes) node.on('user', () => received++)
  const msUntilAllHave = (events: number) => cluster.until(() => received === events * count)
  return { cluster, msUntilAllHave }
}

function noise(length: number, random: Random): Uint8Array {
  return Uint8Array.from({ length }, () => random.bits())
}

test('one event of each of 60 authors reaches all within two seconds under 5 % loss', async () => {
  const { cluster, msUntilAllHave } = await podsOf(60)
  cluster.lose(0.05)
  for (const [at, node] of cluster.nodes.entries())
    cluster.after(5 * at, () => void node.broadcast('changed', ''))
  expect(await msUntilAllHave(60)).toBeLessThan(2000)
})

test('a member that has missed the events of all authors catches up', async () => {
  const { cluster, msUntilAllHave } = await podsOf(40)
  cluster.partition(cluster.names.slice(0, 1))
  for (const [at, node] of cluster.nodes.slice(1).entries())
    cluster.after(5 * at, () => void node.broadcast('changed', ''))
  await cluster.run(1500)
  cluster.heal()
  expect(await msUntilAllHave(39)).toBeLessThan(3000)
})

test.each([
  { bytesMax: 1232, withinMs: 300 },
  { bytesMax: 1000, withinMs: 3000 },
  { bytesMax: 548, withinMs: 3000 },
])('a burst arrives within $withinMs ms where only $bytesMax bytes pass', async (path) => {
  const { cluster, msUntilAllHave } = await podsOf(4)
  cluster.limitPackets(path.bytesMax)
  const random = new Random(1)
  for (let at = 0; at < 100; at++)
    void cluster.nodes[0]?.broadcast('e', noise(200 + 3 * at, random))
  expect(await msUntilAllHave(100)).toBeLessThan(path.withinMs)
})

test('raw gossip may still use the whole packet', async () => {
  const { cluster } = await podsOf(2)
  const sizes = new Set<number>()
  cluster.nodes[1]?.onMessage((payload) => sizes.add(payload.length))
  void cluster.nodes[0]?.gossip(noise(1350, new Random(1)))
  await cluster.run(1000)
  expect([...sizes]).toEqual([1350])
})
