// A call that has won a job's key may still wait for the writes of an earlier holder. Its job has not begun then.

import { expect, test } from 'vitest'
import { settled } from './rig.ts'

const ttlMs = 3_600_000

test('no call leaves a job to a member that still waits for earlier writes', async () => {
  await using cluster = await settled({ nodes: 5 })
  const begun: string[] = []
  const bill = (name: string) =>
    cluster.node(name).once('billing', () => void begun.push(name), { ttlMs, leaseMs: 6000 })
  await cluster.complete(cluster.node('n3').state.map('flags').set('sale', true))
  cluster
    .node('n3')
    .once('billing', () => new Promise(() => {}), { ttlMs })
    .catch(() => {})
  await cluster.run(1000)
  cluster.kill('n3')
  await cluster.run(5000)
  cluster.freeze('n4', 4500)
  bill('n1').catch(() => {})
  await cluster.run(3000)
  const second = bill('n2')
  await cluster.run(500)
  expect(begun).toEqual([])
  cluster.kill('n1')
  expect(await cluster.complete(second)).toMatchObject({ ran: true, by: 'n2' })
  expect(begun).toEqual(['n2'])
})
