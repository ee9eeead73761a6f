// Leases of ended runs go, also across restarts and corrected clocks.

import { expect } from 'vitest'
import type { Cluster } from '../../../src/sim/index.ts'
import { minutes, scenario, seconds } from '../scenario.ts'

const DAY = minutes(24 * 60)
const SLOW = {
  probeIntervalMs: seconds(20),
  gossipIntervalMs: seconds(10),
  stateSyncIntervalMs: seconds(20),
}

const lease = (cluster: Cluster, id: string, map = 'kv') =>
  cluster.put(id, map, 'k', {
    lattice: 'register',
    kind: 'set',
    value: Uint8Array.of(49),
    endsMs: undefined,
    lease: true,
  })

scenario('an old page from disk waits an hour for its member, and not another day', ({ start }) => {
  const cluster = start({ members: 2, seed: 631, durability: 'fsync', options: SLOW })
  lease(cluster, 'a', 'hearsay.presence')
  cluster.run(seconds(5))
  for (const id of ['a', 'b']) cluster.crash(id)
  cluster.run(2 * DAY)
  cluster.restart('b')
  cluster.run(minutes(59))
  expect(cluster.stats('b').leases).toBe(1)
  cluster.run(minutes(2))
  expect(cluster.stats('b').leases).toBe(0)
})

scenario('a corrected clock does not revive a lease of an earlier run', ({ start }) => {
  const cluster = start({ members: 3, seed: 632, durability: 'fsync' })
  cluster.partition(['a'])
  cluster.jumpWall(['a'], minutes(30))
  lease(cluster, 'a')
  cluster.run(seconds(1))
  cluster.crash('a')
  cluster.heal()
  cluster.restart('a')
  cluster.join('a', 'b')
  cluster.run(seconds(10))
  expect(cluster.living().flatMap((id) => cluster.shared(id, 'kv'))).toEqual([])
})
