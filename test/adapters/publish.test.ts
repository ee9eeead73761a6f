// Adapters do not wait for subscribers, so they warn of the messages that a full queue drops.

import { expect, test, vi } from 'vitest'
import { publish } from '../../src/adapters/publish.ts'
import { simCluster } from '../../src/testing/index.ts'

test('messages that find the queue of a frozen member full cause one warning', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  using warning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const topic = cluster.node('n1').topic('large')
  await cluster.complete(
    cluster
      .node('n2')
      .topic('large')
      .subscribe(() => {}),
  )
  expect(await cluster.complete(publish(topic, new Uint8Array(1)))).toEqual(['n2'])
  cluster.freeze('n2', 1000)
  const bytes = new Uint8Array(30 * 1_048_576)
  for (let i = 0; i < 6; i++) void publish(topic, bytes)
  await cluster.run(10)
  expect(warning.mock.calls).toEqual([[expect.stringMatching(/dropped a message.*n2/)]])
})
