// The leases and the presence of ended processes are freed, and those of a living one come back.

import { expect, onTestFinished, test, vi } from 'vitest'
import { Store } from '../../../../src/core/state/store.ts'
import { type SimNodeOptions, simCluster } from '../../../../src/testing/index.ts'

const HOUR = 3_600_000

/** `pod` has one page, one other lease, and an own key. */
async function start(options: SimNodeOptions = {}) {
  const cluster = await simCluster({ nodes: ['a', 'b', 'pod'], options })
  onTestFinished(() => cluster.close())
  cluster.node('pod').presence('lobby').track('ann')
  await cluster.node('pod').state.map('hosts').set('pod', 1, { lease: true })
  await cluster.node('pod').state.own.set('role', 'web')
  await cluster.run(1000)
  return { cluster, leases: () => cluster.nodes.map(({ state }) => state.stats().leases) }
}

test('members that are replaced twice a day free the leases and own keys of a killed one after a day', async () => {
  const slow = { probeIntervalMs: 300_000, gossipIntervalMs: 60_000, stateSyncIntervalMs: 300_000 }
  const { cluster, leases } = await start({ ...slow, pushPullIntervalMs: 600_000 })
  cluster.kill('pod')
  cluster.start('c')
  for (let round = 0; round < 2; round++) {
    await cluster.run(11 * HOUR)
    for (const old of cluster.nodes) {
      await cluster.complete(cluster.start(`${old.name}x`).state.ready())
      await cluster.run(120_000)
      await cluster.complete(old.leave())
    }
  }
  expect(leases()).toEqual([2, 2, 2])
  const roles = () => cluster.nodes.flatMap(({ state }) => state.of('pod').get('role') ?? [])
  expect(roles()).toHaveLength(3)
  await cluster.run(3 * HOUR)
  expect(roles()).toEqual([])
  expect(leases()).toEqual([0, 0, 0])
})

test('a removal at one member frees presence and other leases at all', async () => {
  const { cluster, leases } = await start()
  cluster.kill('pod')
  await cluster.run(40_000)
  await cluster.node('a').remove('pod')
  await cluster.run(30_000)
  expect(leases()).toEqual([0, 0])
})

test('pages that were freed for room during a partition return, though writes never pause', async () => {
  const { cluster, leases } = await start()
  cluster.partition(['pod'])
  const isShort = vi.spyOn(Store.prototype, 'hasManyPages', 'get').mockReturnValue(true)
  await cluster.run(40_000).finally(() => isShort.mockRestore())
  expect(leases()).toEqual([1, 1, 2])
  cluster.heal()
  for (let second = 0; second < 40; second++) {
    await cluster.node('a').state.map('busy').set(`${second}`, 1, { lease: true })
    await cluster.run(1000)
  }
  expect(cluster.nodes.map((node) => node.presence('lobby').size)).toEqual([1, 1, 1])
})
