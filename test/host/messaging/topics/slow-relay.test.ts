// A slow relay hardly delays the members behind it.

import { expect, test } from 'vitest'
import { simCluster } from '../../../../src/testing/index.ts'

test.each([50, 4000])('99 in 100 messages of %i bytes arrive within 150 ms', async (bytes) => {
  await using cluster = await simCluster({ nodes: 20 })
  const topicOf = (name: string) => cluster.node(name).topic('news', { receipts: false })
  const others = cluster.nodes.slice(1)
  const delays: { name: string; ms: number }[] = []
  for (const { name } of others) {
    const note = (text: string) => delays.push({ name, ms: cluster.nowMs - Number(text) })
    await cluster.complete(topicOf(name).subscribe(({ text }) => note(text)))
  }
  const publish = async (count: number) => {
    delays.length = 0
    for (let i = 0; i < count; i++) {
      void topicOf('n1').publish(String(cluster.nowMs).padEnd(bytes))
      await cluster.run(33)
    }
    await cluster.run(2000)
  }
  await publish(30)
  const relay = others.find((node) => node.metrics().events_relayed_total)?.name ?? ''
  cluster.busy(relay, 400)
  await publish(90)
  const healthy = delays.filter(({ name }) => name !== relay)
  expect(healthy).toHaveLength(90 * 18)
  expect(healthy.filter(({ ms }) => ms >= 150).length).toBeLessThan(healthy.length / 100)
})
