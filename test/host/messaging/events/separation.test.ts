// The gaps of a node that is or was separated from other members, and the silence of one that is simply alone.

import { expect, test } from 'vitest'
import type { Node } from '../../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

/** The times of the gaps of a node, from now on. */
function gapsOf(cluster: SimCluster, node: Node) {
  const sinceMs = cluster.nowMs
  const gaps = { events: [] as number[], topics: [] as number[] }
  node.on('gap', ({ topics }) => gaps[topics ? 'topics' : 'events'].push(cluster.nowMs - sinceMs))
  return gaps
}

async function settled(nodes: number, seed = 1) {
  const cluster = await simCluster({ nodes, seed, options: { logger: false } })
  await cluster.complete(
    cluster
      .node('n1')
      .topic('prices')
      .subscribe(() => {}),
  )
  await cluster.run(5000)
  return Object.assign(cluster, { gaps: gapsOf(cluster, cluster.node('n1')) })
}

test.each([
  [2, ['n1']],
  [3, ['n1']],
  [4, ['n1', 'n2']],
  [5, ['n1', 'n2']],
  [20, ['n1']],
])('of %i members, the side %j gets a gap every 30 s until it is back', async (nodes, side) => {
  await using cluster = await settled(nodes)
  cluster.partition(side, { healMs: 130_000 })
  await cluster.run(260_000)
  const { events, topics } = cluster.gaps
  const pausesMs = [...events, 130_000].map((ms, at) => ms - (events[at - 1] ?? 0))
  expect(Math.max(...pausesMs)).toBeLessThanOrEqual(30_100)
  expect(events.at(-1)).toBeLessThan(165_000)
  expect(topics).toEqual(events)
})

test('the larger side gets none, and neither does the smaller one in a short cut', async () => {
  await using cluster = await settled(3)
  cluster.partition(['n1'], { healMs: 15_000 })
  await cluster.run(60_000)
  cluster.crash('n3')
  await cluster.run(120_000)
  expect(cluster.gaps).toEqual({ events: [], topics: [] })
})

test.each([
  ['kill', 0],
  ['kill', 20_000],
  ['leave', 1000],
] as const)('the last process gets none after a %s of the others, %i ms apart', async (how, ms) => {
  for (const seed of [1, 2, 3]) {
    await using cluster = await settled(6, seed)
    for (const node of cluster.nodes.slice(1)) {
      if (how === 'kill') cluster.kill(node.name)
      else await cluster.complete(node.leave())
      await cluster.run(ms)
    }
    await cluster.run(120_000)
    expect(cluster.gaps).toEqual({ events: [], topics: [] })
  }
})

test('the gaps for a lost host end when it is removed', async () => {
  await using cluster = await settled(2)
  cluster.crash('n2')
  await cluster.run(70_000)
  await cluster.complete(cluster.node('n1').remove('n2'))
  await cluster.run(120_000)
  expect(cluster.gaps.events).toHaveLength(2)
})

test('a node gets a gap when it meets unknown members whose author of an event has left', async () => {
  await using cluster = await settled(3)
  const loner = cluster.node('n1')
  cluster.partition(['n1'])
  await cluster.run(20_000)
  for (const name of ['n2', 'n3']) await cluster.complete(loner.remove(name))
  await cluster.complete(cluster.node('n2').broadcast('price-changed'))
  for (const name of ['n2', 'n3']) {
    cluster.start(`new-${name}`)
    await cluster.run(20_000)
    await cluster.complete(cluster.node(name).leave())
  }
  await cluster.run(60_000)
  expect(cluster.gaps.events).toEqual([])
  cluster.heal()
  await cluster.complete(loner.join('new-n2'))
  await cluster.run(60_000)
  expect(cluster.gaps.events).toHaveLength(1)
})

test('a deployment of a cluster with events causes none', async () => {
  await using cluster = await settled(3)
  await cluster.complete(cluster.node('n2').broadcast('price-changed'))
  await cluster.run(20_000)
  const all = [cluster.gaps]
  for (const old of [...cluster.nodes]) {
    all.push(gapsOf(cluster, cluster.start(`a-${old.name}`)))
    await cluster.run(3000)
    await cluster.complete(old.leave())
    await cluster.run(15_000)
  }
  expect(all.flatMap(({ events }) => events)).toEqual([])
})

test.each([
  ['is killed', 3, false],
  ['is killed and restarts', 3, true],
  ['is killed in a large cluster', 52, false],
])('a publisher that %s right after its first message causes a gap', async (_, nodes, restarts) => {
  await using cluster = await settled(nodes)
  await cluster.node('n2').topic('prices', { receipts: false }).publish('tea')
  cluster.kill('n2')
  if (restarts) cluster.start('n2')
  await cluster.run(30_000)
  expect(cluster.gaps.topics).not.toEqual([])
})
