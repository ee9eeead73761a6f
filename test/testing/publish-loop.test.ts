// A `publish` without receipts needs no virtual time, however many came before it.

import { expect, test } from 'vitest'
import { simCluster } from '../../src/testing/index.ts'

test.each([0, 10])('2500 awaited calls resolve and arrive, %i ms apart', async (pauseMs) => {
  await using cluster = await simCluster({ nodes: 2 })
  let count = 0
  await cluster.complete(
    cluster
      .node('n2')
      .topic('t')
      .subscribe(() => count++),
  )
  const topic = cluster.node('n1').topic('t', { receipts: false })
  for (let at = 0; at < 2500; at++) {
    await topic.publish('')
    if (pauseMs > 0) await cluster.run(pauseMs)
  }
  await cluster.run(1000)
  expect(count).toBe(2500)
})
