// A member that is behind sends few receipts for the writes of others.

import { expect, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'

test('a member that is behind gathers the receipts of many writes, and gets each write', async () => {
  await using cluster = await simCluster({ nodes: 6, options: { logger: false } })
  const sent = () => cluster.node('n2').metrics().state_messages_sent_total ?? 0
  const write = async (from: number, to: number) => {
    for (let at = from; at < to; at++) {
      void cluster.node('n5').state.map('values').set(`key ${at}`, at, { acks: 1 })
      await cluster.run(100)
    }
  }
  cluster.busy('n2', 600)
  await write(0, 50)
  cluster.busy('n2', 50)
  const before = sent()
  await write(50, 100)
  expect(sent() - before).toBeLessThan(30)
  expect(cluster.node('n2').state.map('values').size).toBe(100)
})
