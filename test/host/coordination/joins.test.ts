// Locks and jobs while members join: without a wait, and never twice.

import { expect, test } from 'vitest'
import type { Node } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'
import { settled } from './rig.ts'

const namesOf = (count: number, prefix: string) =>
  Array.from({ length: count }, (_, i) => `${prefix}${i}`)

const sleep = (cluster: SimCluster, ms: number) =>
  new Promise<void>((done) => cluster.after(ms, done))

/** Takes a free lock and a free claim every 50 ms for three seconds. Resolves with the longest wait. */
async function longestWaitMs(cluster: SimCluster, node: Node): Promise<number> {
  await node.ready()
  const calls = namesOf(60, node.name).map(async (key, i) => {
    await sleep(cluster, 50 * i)
    const startMs = cluster.nowMs
    await Promise.all([node.lock(key, () => {}), node.claim(key, { ttlMs: 30_000 })])
    return cluster.nowMs - startMs
  })
  return Math.max(...(await Promise.all(calls)))
}

test.each([
  [1, 1],
  [3, 1],
  [3, 4],
  [20, 1],
])(
  'when %i members are joined by %i, free keys are granted at once on all',
  async (nodes, more) => {
    await using cluster = await settled({ nodes })
    const askers = [cluster.node('n1'), ...namesOf(more, 'new').map((name) => cluster.start(name))]
    const waits = await cluster.complete(
      Promise.all(askers.map((node) => longestWaitMs(cluster, node))),
    )
    expect(waits[0]).toBeLessThan(100)
    // Among many, the voters first have to learn of the newcomer by gossip.
    expect(Math.max(...waits)).toBeLessThan(nodes > 16 ? 400 : 100)
  },
)

test('a join does not stall members that take a lock every 8 ms', async () => {
  await using cluster = await settled({ nodes: 4, seed: 3, delayMs: 2 })
  const waits: number[] = []
  const keepLocking = async ({ lock, name, ready }: Node) => {
    await ready()
    const calls = namesOf(300, `${name} `).map(async (key, i) => {
      await sleep(cluster, 8 * i)
      const startMs = cluster.nowMs
      await lock(key, () => sleep(cluster, waits.push(cluster.nowMs - startMs) && 20))
    })
    await Promise.all(calls)
  }
  const nodes = [cluster.node('n1'), cluster.node('n2'), cluster.start('a'), cluster.start('b')]
  await cluster.complete(Promise.all(nodes.map(keepLocking)))
  expect(Math.max(...waits)).toBeLessThan(250)
})

test('one of several tries wins while members join', async () => {
  await using cluster = await settled({ nodes: 3 })
  const nodes = [cluster.node('n1'), ...namesOf(3, 'new').map((name) => cluster.start(name))]
  const won: string[] = []
  for (const key of namesOf(40, 'k')) {
    const hold = () => sleep(cluster, won.push(key) && 60_000)
    for (const { lock } of nodes) lock(key, hold, { timeoutMs: 0 }).catch(() => {})
    await cluster.run(25)
  }
  await cluster.run(500)
  expect(won.sort()).toEqual(namesOf(40, 'k').sort())
})

test.for([
  { when: 'three members take seats', seed: 2, newcomers: 3, gapMs: 60 },
  { when: 'two members take seats', seed: 4, newcomers: 2, gapMs: 100 },
])('one of several tries wins while $when', async ({ seed, newcomers, gapMs }) => {
  await using cluster = await settled({ nodes: 4, delayMs: 20, seed })
  const nodes = [...cluster.nodes]
  const won: string[] = []
  const keys = Array.from({ length: 100 }, (_, at) => `k${at}`)
  for (let at = 0; at < newcomers; at++) {
    nodes.push(cluster.start(`new${at}`))
    await cluster.run(gapMs)
  }
  for (const key of keys) {
    const hold = () => sleep(cluster, won.push(key) && 60_000)
    for (const { lock } of nodes) lock(key, hold, { timeoutMs: 0 }).catch(() => {})
    await cluster.run(5)
  }
  await cluster.run(3000)
  expect(won.sort()).toEqual(keys.sort())
})

test('members that all start together meet short time limits', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const { lock, once } = cluster.node('n2')
  const held = () => sleep(cluster, 50).then(() => 'ran')
  const calls = [
    lock('k', held, { timeoutMs: 200 }),
    lock('k', held, { timeoutMs: 200 }),
    ...[1, 2].map(() =>
      once('k', held, { ttlMs: 3_600_000, wait: true, timeoutMs: 200 }).then(() => 'ran'),
    ),
  ]
  expect(await cluster.complete(Promise.all(calls))).toEqual(['ran', 'ran', 'ran', 'ran'])
})

test.each([
  [1, 8],
  [3, 9],
  [3, 20],
  [18, 12],
])('when %i members are joined by %i, no key is taken twice', async (nodes, more) => {
  await using cluster = await settled({ nodes, seed: more })
  const takers: string[] = []
  const startMs = cluster.nowMs
  // All ask for a key in the same instant, and a lock stays taken until all have tried it.
  const ask = async (node: Node) => {
    for (let step = 0; step < 10; step++) {
      await sleep(cluster, Math.max(0, startMs + step * 250 - cluster.nowMs))
      const hold = () => sleep(cluster, takers.push(`lock ${step}`) && 60_000)
      node.lock(`${step}`, hold, { timeoutMs: 0 }).catch(() => {})
      void node
        .claim(`${step}`, { ttlMs: 30_000 })
        .then((isOwn) => isOwn && takers.push(`claim ${step}`))
    }
  }
  void ask(cluster.node('n1'))
  for (const name of namesOf(more, 'new')) {
    void ask(cluster.start(name))
    await cluster.run(5)
  }
  await cluster.run(6000)
  const keys = [...namesOf(10, 'claim '), ...namesOf(10, 'lock ')]
  expect(takers.sort()).toEqual(keys)
})
