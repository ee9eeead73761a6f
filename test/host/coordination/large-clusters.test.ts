// Jobs and counts where members must not all connect to each other: among many, and among workers.

import { expect, test } from 'vitest'
import { SharedCounts } from '../../../src/adapters/limits/shared-counts.ts'
import { Rendezvous } from '../../../src/host/base/rendezvous.ts'
import type { CoordinationHost } from '../../../src/host/coordination/base/host.ts'
import { hostOf } from '../../../src/host/coordination/base/host.ts'
import { parentsOf } from '../../../src/host/coordination/leases/lines/line-tree.ts'
import type { Node } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'
import { messagesOf, type Run, recordedJob, seatsOf, settled } from './rig.ts'

const KEYS = Array.from({ length: 40 }, (_, i) => `key ${i}`)
const linksOf = ({ nodes }: SimCluster) =>
  nodes.map((node) => node.metrics().links_open ?? 0).sort((a, b) => b - a)
const hit = (node: Node, key: string) =>
  SharedCounts.of(node).apply({ key, how: 'add', hits: 1, windowMs: 600_000 })

async function hitAll(cluster: SimCluster, name: string): Promise<number[]> {
  const counts = await cluster.complete(
    Promise.all(KEYS.map((key) => hit(cluster.node(name), key))),
  )
  return [...new Set(counts.map(({ hits }) => hits))]
}

test('a singleton and a rate limit on each of 50 members connect no member to half of them', async () => {
  await using cluster = await settled({ nodes: 50 })
  // The links of the start last for a minute.
  await cluster.run(70_000)
  const runs: Run[] = []
  for (const node of cluster.nodes) {
    node.singleton('poller', recordedJob(cluster, runs, node.name))
    void hit(node, node.name)
  }
  await cluster.run(3000)
  expect(linksOf(cluster)[0]).toBeLessThan(25)
  for (const count of [1, 2, 3]) {
    expect(runs).toHaveLength(count)
    void cluster.node(runs.at(-1)?.name ?? '').leave()
    await cluster.run(200)
  }
})

test('the roll call of 50 members keeps its links for only some seconds', async () => {
  await using cluster = await settled({ nodes: 50 })
  await cluster.complete(cluster.node('n1').lock('key', () => {}))
  await cluster.run(10_000)
  expect(linksOf(cluster)[0]).toBeLessThan(35)
})

test('a new cluster grants its first lock while further members keep joining', async () => {
  await using cluster = await simCluster({ nodes: 1, seed: 1, delayMs: 20 })
  let isGranted = false
  for (let number = 2; number <= 100 && !isGranted; number++) {
    cluster.start(`n${number}`)
    if (number === 20)
      void cluster.node('n2').lock('key', () => (isGranted = true), { timeoutMs: 60_000 })
    await cluster.run(50)
  }
  expect(isGranted).toBe(true)
})

test('a lower parent in a line sends no rumor, and its waiter outlasts its quick restart', async () => {
  await using cluster = await settled({ nodes: 50 })
  await cluster.run(10_000)
  const key = 'hearsay:singleton poller'
  const seats = new Rendezvous(await seatsOf(cluster)).nearest(key, 5)
  const parentOf = (node: Node) => parentsOf(hostOf(node), seats, key)[0]
  const [first = '', , , parent = ''] = seats
  const waiter = cluster.nodes.find((node) => parentOf(node) === parent) as Node
  const runs: Run[] = []
  const stop = cluster.node(first).singleton('poller', recordedJob(cluster, runs, first))
  await cluster.run(1000)
  waiter.singleton('poller', recordedJob(cluster, runs, waiter.name))
  await cluster.run(1000)
  expect(waiter.members({ name: parent })[0]?.incarnation).toBe(1)
  cluster.kill(parent)
  cluster.start(parent)
  await cluster.run(2000)
  await cluster.complete(stop())
  await cluster.run(1000)
  expect(runs.map(({ name }) => name)).toEqual([first, waiter.name])
})

test('among many busy members, a hit connects only to the owner of its key', async () => {
  await using cluster = await settled({ nodes: 18 })
  for (const node of cluster.nodes) SharedCounts.of(node)
  await cluster.run(70_000)
  const total = () => linksOf(cluster).reduce((sum, count) => sum + count)
  const before = total()
  for (const name of cluster.names) cluster.busy(name, 400)
  await cluster.complete(Promise.all(cluster.nodes.map((node) => hit(node, node.name))))
  expect(total() - before).toBeLessThanOrEqual(2 * 18)
})

test('among many members, the seats fall quiet again after a call has lacked its quorum', async () => {
  await using cluster = await settled({ nodes: 18, options: { logger: false } })
  const seats = await seatsOf(cluster)
  const caller = cluster.nodes.find(({ name }) => !seats.includes(name)) as Node
  await cluster.complete(caller.lock('first', () => {}))
  for (const name of seats.slice(2)) cluster.freeze(name, 2500)
  await cluster.complete(caller.lock('second', () => {}))
  await cluster.run(40_000)
  const before = messagesOf(cluster)
  await cluster.run(20_000)
  expect(messagesOf(cluster) - before).toBe(0)
})

test('1000 waiting members form one tree, with at most 40 at one parent', () => {
  const names = new Set(Array.from({ length: 1000 }, (_, i) => `n${i}`))
  const ranked = new Rendezvous(names).nearest('hearsay:singleton poller', names.size)
  const nearest = (_: string, count: number) => ranked.slice(0, count)
  const roster = { names, nearest, leaves: new Set() }
  const parents = ranked.map(
    (selfName) =>
      parentsOf({ roster, selfName } as unknown as CoordinationHost, ranked.slice(0, 5), '')[0],
  )
  expect(parents.lastIndexOf(undefined)).toBe(0)
  expect(parents.every((parent = '', rank) => ranked.indexOf(parent) < rank)).toBe(true)
  for (const name of new Set(parents))
    expect(parents.filter((one) => one === name).length).toBeLessThanOrEqual(40)
})

test('among many members, keys and counts outlast quick restarts and a deployment', async () => {
  await using cluster = await settled({ nodes: 18 })
  // The links of the start close.
  await cluster.run(70_000)
  const claimAll = async (name: string) => {
    const claims = KEYS.map((key, i) =>
      cluster.node(name).claim(key, { ttlMs: 600_000, quorum: i > 35 ? 'majority' : undefined }),
    )
    return (await cluster.complete(Promise.all(claims))).filter(Boolean).length
  }
  expect(await claimAll('n1')).toBe(KEYS.length)
  await cluster.run(1000)
  expect(linksOf(cluster)[1]).toBeLessThan(8)
  for (const name of cluster.names) {
    cluster.crash(name)
    SharedCounts.of(cluster.start(name))
    await cluster.run(1500)
  }
  expect([await claimAll('n2'), await hitAll(cluster, 'n2')]).toEqual([0, [1]])
  const blue = cluster.nodes
  for (const { name } of blue) SharedCounts.of(cluster.start(`new-${name}`))
  expect([await claimAll('new-n1'), await hitAll(cluster, 'new-n1')]).toEqual([0, [2]])
  await cluster.complete(Promise.all(blue.map((node) => node.leave())))
  expect([await claimAll('new-n2'), await hitAll(cluster, 'new-n2')]).toEqual([0, [3]])
})

test('among many members, the few with a rate limit find each other', async () => {
  await using cluster = await settled({ nodes: 18 })
  for (const [i, name] of ['n1', 'n2', 'n3', 'n1', 'n2'].entries())
    expect(await hitAll(cluster, name)).toEqual([i + 1])
})

async function withWorkers() {
  const cluster = await settled({ nodes: 3 })
  const names = ['w1', 'w2', 'w3', 'w4']
  const workers = names.map((name) => cluster.start(name, { outboundOnly: true }))
  cluster.blockInbound(names)
  await cluster.run(5000)
  return Object.assign(cluster, { workers })
}

test.each([undefined, 'majority'] as const)(
  'with quorum %s, each task of workers runs once, also after most of them have failed',
  async (quorum) => {
    await using cluster = await withWorkers()
    const runs: Run[] = []
    for (const { name, singleton } of cluster.workers)
      for (const task of 'abcd')
        singleton(task, recordedJob(cluster, runs, name), { quorum, leaseMs: 5000 })
    await cluster.run(20_000)
    expect(runs).toHaveLength(4)
    for (const name of ['w1', 'w2', 'w3']) cluster.crash(name)
    await cluster.run(30_000)
    expect(cluster.node('w4').metrics().jobs_running).toBe(4)
  },
)

test('workers make no majority of one voter in three', async () => {
  await using cluster = await withWorkers()
  cluster.partition(['n1', 'n2'])
  await cluster.run(40_000)
  const claims = ['w1', 'n1'].map((name) =>
    cluster
      .node(name)
      .claim('k', { ttlMs: 30_000, quorum: 'majority' })
      .catch(({ code }) => code),
  )
  expect(await cluster.complete(Promise.all(claims))).toEqual(['HEARSAY_NO_QUORUM', true])
})

test('workers count together beside members without a limiter, and reject when none answers', async () => {
  await using cluster = await withWorkers()
  expect([await hitAll(cluster, 'w1'), await hitAll(cluster, 'w2')]).toEqual([[1], [2]])
  SharedCounts.of(cluster.node('n1'))
  await cluster.run(100)
  expect([await hitAll(cluster, 'w2'), await hitAll(cluster, 'w1')]).toEqual([[3], [4]])
  for (const name of ['n1', 'n2', 'n3']) cluster.crash(name)
  for (const afterMs of [0, 60_000]) {
    await cluster.run(afterMs)
    await expect(hitAll(cluster, 'w1')).rejects.toMatchObject({ reason: 'unreachable' })
  }
})

test.each([1, 2, 3])(
  'the seats reach a member that stays, also if the oldest 36 leave at once: seed %i',
  async (seed) => {
    await using cluster = await settled({ nodes: 36, seed, options: { logger: false } })
    const claim = (name: string) =>
      cluster.complete(cluster.node(name).claim('sale', { ttlMs: 600_000 }))
    await claim('n1')
    const blue = cluster.nodes
    for (const { name } of blue) cluster.start(`new-${name}`)
    await claim('new-n1')
    await cluster.complete(Promise.all(blue.map((node) => node.leave())))
    expect(await claim('new-n2')).toBe(false)
  },
)
