// Members that are behind share a wide topic. Each packet that they send keeps others behind.

import { expect, test } from 'vitest'
import { start } from './support.ts'

const MEMBERS = 30
const MESSAGES = 50

/** The packets that a message costs each member. Seeds differ by about 0.1. */
async function packetsOfMessage(seed: number): Promise<number> {
  await using cluster = await start({ nodes: MEMBERS, seed, options: { logger: false } })
  const topicOf = (name: string) => cluster.node(name).topic('a', { receipts: false })
  const packets = () =>
    cluster.nodes.reduce((sum, node) => sum + Number(node.metrics().packets_sent_total), 0)
  let deliveries = 0
  await cluster.complete(
    Promise.all(cluster.names.map((name) => topicOf(name).subscribe(() => void deliveries++))),
  )
  await cluster.run(3000)
  for (const [at, name] of cluster.names.entries()) cluster.busy(name, 360 + 3 * at)
  await cluster.run(6000)
  const before = packets()
  for (let count = 0; count < MESSAGES; count++) {
    void topicOf(`n${1 + (count % MEMBERS)}`).publish('x')
    await cluster.run(200)
  }
  const sent = packets() - before
  await cluster.run(4000)
  expect(deliveries).toBe(MESSAGES * MEMBERS)
  return sent / MESSAGES / MEMBERS
}

test('with 30 publishers and turns of 400 ms, a message costs each member under 2.45 packets', async () => {
  let sum = 0
  for (const seed of [1, 2, 3]) sum += await packetsOfMessage(seed)
  expect(sum / 3).toBeLessThan(2.45)
})
