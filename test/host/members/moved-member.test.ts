// A process that returns at a new address gets its name back, also while another member is silent.

import { expect, onTestFinished, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'

test('a process at a new address is ready before another lost host has failed', async () => {
  const cluster = await simCluster({ nodes: 3, options: (name) => ({ logger: false, host: name }) })
  onTestFinished(() => cluster.complete(cluster.close()))
  await cluster.run(10_000)
  cluster.crash('n1')
  cluster.crash('n2')
  await cluster.complete(cluster.start('n2', { logger: false, host: 'elsewhere' }).ready())
  const failed = cluster.node('n3').members({ status: 'failed' })
  expect(failed.map(({ name }) => name)).toEqual([])
})
