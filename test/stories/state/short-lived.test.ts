// Processes come and go, and each leaves a feed of shared keys. Once nothing is left in it, the feed
// only records that its writes are deleted. It stays for 30 days, and then goes on all members.

import { expect } from 'vitest'
import type { Cluster } from '../../../src/sim/index.ts'
import { minutes, seconds, story } from '../story.ts'

const DAY_MS = minutes(24 * 60)

/** Starts a member with the time of the others. */
function add(cluster: Cluster, id: string, day: number): void {
  const [seed = ''] = cluster.living()
  cluster.start(id)
  cluster.jumpWall([id], day * DAY_MS)
  cluster.join(id, seed)
  cluster.run(seconds(20))
}

function stop(cluster: Cluster, id: string): void {
  cluster.leave(id)
  cluster.run(seconds(10))
  cluster.crash(id)
}

/** A process sets the key of its name and leaves. */
function visit(cluster: Cluster, id: string): void {
  add(cluster, id, 0)
  cluster.share(id, 'jobs', id, 'running')
  stop(cluster, id)
}

/** Moves all wall clocks to a later day, which saves the steps of the days between. */
function goToDay(cluster: Cluster, day: number): void {
  cluster.run(minutes(2))
  cluster.jumpWall(cluster.living(), day * DAY_MS)
  // Members compare their clocks every ten minutes.
  cluster.run(minutes(12))
}

const feeds = (cluster: Cluster) => cluster.living().map((id) => cluster.stats(id).streams)
const pulls = (cluster: Cluster) =>
  cluster.living().map((id) => cluster.counter(id, 'state_pulls_total'))

story('empty feeds go after 30 days, although no member lives that long', ({ start }) => {
  const cluster = start({ members: 3, seed: 561 })
  for (const id of ['w1', 'w2', 'w3', 'w4']) {
    visit(cluster, id)
    cluster.unshare('a', 'jobs', id)
  }
  goToDay(cluster, 20)
  for (const id of ['a', 'b', 'c']) {
    add(cluster, `new-${id}`, 20)
    stop(cluster, id)
  }
  goToDay(cluster, 30)
  expect(feeds(cluster)).toEqual([5, 5, 5])
  const before = pulls(cluster)
  goToDay(cluster, 32)
  // The feed of `a` is left, which was present until day 20.
  expect(feeds(cluster)).toEqual([1, 1, 1])
  expect(pulls(cluster)).toEqual(before)
  goToDay(cluster, 52)
  expect(feeds(cluster)).toEqual([0, 0, 0])
})

story('the 30 days begin with the deletion, however old the write is', ({ start }) => {
  const cluster = start({ members: 5, seed: 562, options: { stateEvictAfterMs: minutes(5) } })
  visit(cluster, 'w')
  goToDay(cluster, 40)
  cluster.partition(['e'])
  cluster.unshare('a', 'jobs', 'w')
  cluster.run(minutes(10))
  expect(cluster.stats('a').sharedKeys).toBe(0)
  goToDay(cluster, 69)
  cluster.heal()
  cluster.run(minutes(5))
  for (const id of cluster.living()) expect(cluster.shared(id, 'jobs')).toEqual([])
})

story('processes with a wrong clock that are gone do not outvote the living', ({ start }) => {
  const cluster = start({ members: 3, seed: 563 })
  cluster.share('a', 'kv', 'x', '1')
  for (const id of ['w1', 'w2', 'w3', 'w4', 'w5']) {
    add(cluster, id, -1)
    cluster.run(minutes(11))
    stop(cluster, id)
  }
  for (const id of cluster.living()) {
    expect(cluster.notices(id, 'log').filter(({ message }) => message.includes('clock'))).toEqual(
      [],
    )
  }
})

story('a restart from disk does not renew the empty feeds of earlier runs', ({ start }) => {
  const cluster = start({ members: 3, seed: 564, durability: 'fsync' })
  cluster.share('a', 'jobs', 'one', 'running')
  cluster.run(seconds(5))
  cluster.unshare('b', 'jobs', 'one')
  for (const day of [0, 20, 40, 60, 80]) {
    goToDay(cluster, day)
    cluster.crash('a')
    cluster.restart('a', { wallAheadMs: day * DAY_MS })
    cluster.join('a', 'b')
  }
  cluster.run(minutes(2))
  // The feeds of the two living writers, and of the runs that ended on days 60 and 80.
  expect(feeds(cluster)).toEqual([4, 4, 4])
})
