// Adapters do not wait for subscribers, so the node warns of the messages that a full queue drops.

import { expect, test, vi } from 'vitest'
import { NO_RECEIPTS, publish } from '../../src/adapters/publish.ts'
import { simCluster } from '../../src/testing/index.ts'

test('messages that find the queue of a frozen member full cause one warning', async () => {
  const warn = vi.fn()
  const logger = { debug() {}, info() {}, warn, error: warn }
  await using cluster = await simCluster({ nodes: 2, options: { logger } })
  const topic = cluster.node('n1').topic('large', NO_RECEIPTS)
  await cluster.complete(
    cluster
      .node('n2')
      .topic('large')
      .subscribe(() => {}),
  )
  await cluster.complete(topic.subscribers())
  cluster.freeze('n2', 1000)
  const bytes = new Uint8Array(30 * 1_048_576)
  for (let i = 0; i < 6; i++) void publish(topic, bytes)
  await cluster.run(10)
  expect(warn.mock.calls).toMatchObject([[{ member: 'n2' }, expect.stringContaining('is full')]])
})
