// Members that are behind share a wide topic. Each packet that they send keeps others behind.

import { expect, test } from 'vitest'
import { start } from './support.ts'

const MEMBERS = 30
const MESSAGES = 50

test('with 30 publishers and turns of 400 ms, a message costs each member under 2.45 packets', async () => {
  await using cluster = await start({ nodes: MEMBERS, options: { logger: false } })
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
  expect((packets() - before) / MESSAGES / MEMBERS).toBeLessThan(2.45)
  await cluster.run(4000)
  expect(deliveries).toBe(MESSAGES * MEMBERS)
})
