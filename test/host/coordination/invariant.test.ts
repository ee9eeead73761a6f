// What a broken invariant does to a node, also if its error is caught, and that faults planted in a lock break one.

import { expect, test, vi } from 'vitest'
import { invariant } from '../../../src/host/base/invariant.ts'
import { Run } from '../../../src/host/coordination/leases/caller/run.ts'
import { VoterClient } from '../../../src/host/coordination/leases/protocol/voter-client.ts'
import { simCluster } from '../../../src/testing/index.ts'
import { takeBrokenInvariants } from '../../broken-invariants.ts'
import { loggerTo } from './rig.ts'

const QUIET = { nodes: 3, seed: 1, options: { logger: loggerTo([]) } }

test('a broken invariant aborts a held lock at once and fails the virtual cluster, also if it is caught', async () => {
  const cluster = await simCluster(QUIET)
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

const { take } = Run.prototype
const { send } = VoterClient.prototype
const FAULTS = {
  'only an open run gets a lease': () =>
    vi.spyOn(Run.prototype, 'take').mockImplementation(function (this: Run, ...given) {
      return take.apply(this, given).finally(() => this.release(false))
    }),
  'a round counts one answer of each member that it has asked': () =>
    vi.spyOn(VoterClient.prototype, 'send').mockImplementation(function (
      this: VoterClient,
      ...given
    ) {
      send.apply(this, given)
      if (given[0] !== 'n1') send.apply(this, given)
    }),
}

test.for(Object.entries(FAULTS))(
  'a planted fault breaks the rule that %s',
  async ([rule, plant]) => {
    const cluster = await simCluster(QUIET)
    await cluster.complete(cluster.node('n1').lock('first', () => {}))
    using _ = plant()
    const locking = cluster.node('n1').lock('k', () => cluster.node('n1').closed)
    await expect(cluster.complete(locking)).rejects.toThrow(rule)
    expect(takeBrokenInvariants().map(({ message }) => message)).toEqual([
      expect.stringContaining(rule),
    ])
  },
)
