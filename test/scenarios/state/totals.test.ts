// After a quiet minute, comparisons begin with one fingerprint of all feeds.

import { expect } from 'vitest'
import type { Cluster } from '../../../src/sim/index.ts'
import { minutes, scenario, seconds } from '../scenario.ts'

/** The bytes that `a` sends in comparisons a second, after a quiet time. */
function idleBytes(cluster: Cluster): number {
  cluster.run(minutes(2))
  const before = cluster.counter('a', 'state_sync_bytes_sent_total')
  cluster.run(minutes(1))
  return (cluster.counter('a', 'state_sync_bytes_sent_total') - before) / 60
}

/** Twenty processes write a shared key and leave. Returns the idle bytes that this adds. */
function addedByFeeds(cluster: Cluster): number {
  cluster.share('a', 'kv', 'x', '1')
  const before = idleBytes(cluster)
  for (let at = 0; at < 20; at++) {
    const id = `w${at}`
    cluster.start(id)
    cluster.join(id, 'a')
    cluster.run(seconds(1))
    cluster.share(id, 'kv', 'x', id)
    cluster.leave(id)
    cluster.run(seconds(6))
    cluster.crash(id)
  }
  return idleBytes(cluster) - before
}

scenario('feeds of former members add no idle traffic', ({ start }) => {
  const cluster = start({ members: 2, seed: 691 })
  // Otherwise the first worker makes b begin a feed, to show its age.
  cluster.set('b', 'role', 'search')
  expect(addedByFeeds(cluster)).toBeLessThan(3)
})

scenario('quiet members find a write whose packets were all lost', ({ start }) => {
  const cluster = start({ members: 2, seed: 693, options: { probeIntervalMs: minutes(60) } })
  cluster.share('a', 'kv', 'x', '1')
  cluster.run(seconds(5))
  cluster.partition(['a'], ['b'])
  cluster.share('a', 'kv', 'x', '2')
  cluster.run(minutes(2))
  expect(cluster.shared('b', 'kv')).toEqual(['x=1'])
  cluster.heal()
  cluster.run(seconds(2))
  expect(cluster.shared('b', 'kv')).toEqual(['x=2'])
})
