// Processes come and go, and each leaves a feed of shared keys. Once nothing is left in it, the feed
// only records that its writes are deleted. It stays for 30 days, and then goes on all members.

import { expect } from 'vitest'
import { encodeDelta, encodeMessage, encodeRumor } from '../../../src/core/wire/index.ts'
import type { Cluster } from '../../../src/sim/index.ts'
import { minutes, scenario, seconds } from '../scenario.ts'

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

/** The number of feeds of shared keys at each member. */
const feeds = (cluster: Cluster) =>
  cluster.living().map((id) => {
    const { state } = cluster.population.member(id).process.machine
    return state.stats().streams - state.nodes().length
  })
const pulls = (cluster: Cluster) =>
  cluster.living().map((id) => cluster.counter(id, 'state_pulls_total'))

scenario('empty feeds go after 30 days, although no member lives that long', ({ start }) => {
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

scenario('the 30 days begin with the deletion, however old the write is', ({ start }) => {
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

scenario('processes with a wrong clock that are gone do not outvote the living', ({ start }) => {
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

scenario('a restart from disk does not renew the empty feeds of earlier runs', ({ start }) => {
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

/** Sends b a thousand feeds that are empty since a day. */
function sendEmptyFeeds(cluster: Cluster, daysAgo: number): void {
  const emptyDay = Math.floor(cluster.wallMs / DAY_MS) - daysAgo
  const empty = {
    channel: 1,
    gcVersion: 0,
    whole: false,
    above: 0,
    upTo: 1,
    aboveGaps: [],
    entries: [],
  }
  for (let packet = 0; packet < 25; packet++) {
    const deltas = Array.from({ length: 40 }, (_, at) =>
      encodeDelta({ ...empty, name: `w${daysAgo}-${packet}`, generation: at + 1, emptyDay }),
    )
    const bytes = encodeMessage({ kind: 'user', payload: encodeRumor(deltas, [], false) })
    cluster.network.deliver({ from: cluster.address('a'), to: cluster.address('b'), bytes })
  }
  cluster.run(seconds(2))
}

scenario('above 15,000 feeds, all members drop those that are empty the longest', ({ start }) => {
  const cluster = start({ members: 2, seed: 565 })
  for (let daysAgo = 20; daysAgo > 5; daysAgo--) sendEmptyFeeds(cluster, daysAgo)
  cluster.run(seconds(20))
  expect(feeds(cluster)).toEqual([15_000, 15_000])
  cluster.share('a', 'kv', 'x', '1')
  cluster.run(seconds(20))
  expect(feeds(cluster)).toEqual([14_001, 14_001])
  add(cluster, 'late', 0)
  cluster.run(seconds(5))
  expect(feeds(cluster)).toEqual([14_001, 14_001, 14_001])
})

scenario(
  'a newcomer fetches thousands of packed feeds, instead of getting them in packets',
  ({ start }) => {
    const cluster = start({ members: 2, seed: 569 })
    for (const daysAgo of [1, 2]) sendEmptyFeeds(cluster, daysAgo)
    cluster.run(seconds(30))
    expect(cluster.stats('a').packedFeeds).toBe(2000)
    cluster.start('late')
    cluster.join('late', 'a')
    cluster.run(500)
    expect(feeds(cluster)).toEqual([2000, 2000, 2000])
  },
)

/** Three members after thirty processes with an own key have left, and one that joins later. */
function joinLate(cluster: Cluster): void {
  cluster.share('a', 'kv', 'x', '1')
  for (let at = 0; at < 30; at++) {
    add(cluster, `w${at}`, 0)
    cluster.set(`w${at}`, 'role', 'worker')
    stop(cluster, `w${at}`)
  }
  cluster.run(minutes(12))
  add(cluster, 'late', 0)
}

scenario('own keys of members that a newcomer never knew cause no differences', ({ start }) => {
  const cluster = start({ members: 3, seed: 566 })
  joinLate(cluster)
  cluster.unshare('a', 'kv', 'x')
  cluster.run(minutes(2))
  expect(cluster.stats('late').sharedKeys).toBe(0)
  const differences = () =>
    cluster.living().map((id) => cluster.counter(id, 'state_streams_differing_total'))
  const before = differences()
  cluster.run(minutes(2))
  expect(differences()).toEqual(before)
  expect(cluster.held('a', 'w0')).toEqual(['role=worker'])
  // Catching up with a majority still brings them.
  cluster.command('late', { kind: 'state-sync', peers: 'majority', timeoutMs: 5000 })
  cluster.run(seconds(5))
  expect(cluster.held('late', 'w0')).toEqual(['role=worker'])
})

scenario('the last own keys of a member that died in a long partition reach all', ({ start }) => {
  const cluster = start({ members: 5, seed: 567 })
  cluster.set('a', 'role', 'old')
  cluster.run(seconds(2))
  cluster.partition(['a', 'b', 'c'], ['d', 'e'])
  cluster.set('a', 'role', 'new')
  cluster.run(seconds(2))
  cluster.crash('a')
  cluster.run(minutes(15))
  cluster.heal()
  cluster.run(minutes(2))
  for (const id of cluster.living()) expect(cluster.held(id, 'a')).toEqual(['role=new'])
})

scenario(
  'a newcomer fetches all values past more unknown own keys than one part holds',
  ({ start }) => {
    const cluster = start({ members: 2, seed: 568 })
    cluster.share('a', 'kv', 'large', 'x'.repeat(20_000))
    cluster.share('a', 'kv', 'deleted', 'x')
    cluster.unshare('a', 'kv', 'deleted')
    for (const id of ['w1', 'w2', 'w3']) {
      add(cluster, id, 0)
      for (let at = 0; at < 500; at++) cluster.set(id, `k${at}`, '1')
      stop(cluster, id)
    }
    cluster.run(minutes(12))
    cluster.start('late')
    cluster.join('late', 'a')
    cluster.run(seconds(2))
    expect(cluster.counter('late', 'state_pulls_total')).toBeLessThan(12)
    expect(cluster.shared('late', 'kv')).toHaveLength(1)
  },
)
