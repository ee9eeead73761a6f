// A process whose event loop stays slow still gets the shared values.

import { expect, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'

test.each([250, 400])('a new member with turns of %i ms gets all values', async (turnMs) => {
  await using cluster = await simCluster({ nodes: 3, options: { logger: false } })
  for (let at = 0; at < 200; at++)
    void cluster.node('n1').state.map('m').set(`${at}`, 'x'.repeat(2000))
  await cluster.run(3000)
  const { state } = cluster.start('new')
  cluster.busy('new', turnMs)
  await cluster.complete(state.ready({ required: true }))
  expect([...state.map('m').keys()]).toHaveLength(200)
})
