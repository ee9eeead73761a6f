// What a broken invariant does to a node, also if its error is caught.

import { expect, test } from 'vitest'
import { invariant } from '../../../src/host/base/invariant.ts'
import { simCluster } from '../../../src/testing/index.ts'
import { takeBrokenInvariants } from '../../broken-invariants.ts'

test('a broken invariant aborts a held lock at once and fails the virtual cluster, also if it is caught', async () => {
  const cluster = await simCluster({ nodes: 3, seed: 1 })
  const node = cluster.node('n1')
  const held = Promise.withResolvers<AbortSignal>()
  node.lock('account', ({ signal }) => new Promise(() => held.resolve(signal))).catch(() => {})
  const signal = await cluster.complete(held.promise)

  expect(() => invariant(false, 'a key has one holder')).toThrow('a key has one holder')

  expect(signal.aborted).toBe(true)
  await expect(cluster.run(1000)).rejects.toThrow(
    'hearsay broke its own rule: a key has one holder',
  )
  expect(await node.closed).toMatchObject({ name: 'AssertionError' })
  expect(takeBrokenInvariants()).toHaveLength(1)
})
