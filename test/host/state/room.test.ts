// Counters and sets can be deleted, and ended processes free their room.

import { describe, expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const options = { logger: false } as const
const viewsAt = (cluster: SimCluster, name: string) => cluster.node(name).state.counter('views')
const sumsOf = (cluster: SimCluster) => cluster.names.map((name) => viewsAt(cluster, name).value)
const keysOf = (cluster: SimCluster) => cluster.nodes.map((node) => node.state.stats().keys)

describe('a deleted counter', () => {
  async function counted() {
    const cluster = await simCluster({ nodes: 3, options })
    for (const [at, name] of cluster.names.entries()) await viewsAt(cluster, name).add(10 * at - 5)
    return cluster
  }

  test('reads 0, takes no room, and counts from there', async () => {
    await using cluster = await counted()
    const changes = viewsAt(cluster, 'n2').watch()
    await Promise.all(['n1', 'n3'].map((name) => viewsAt(cluster, name).delete()))
    await cluster.run(30_000)
    expect([sumsOf(cluster), keysOf(cluster)]).toEqual([
      [0, 0, 0],
      [0, 0, 0],
    ])
    expect((await changes.next()).value).toMatchObject({ value: 0 })
    await viewsAt(cluster, 'n2').add(-2)
    await cluster.run(30_000)
    expect(sumsOf(cluster)).toEqual([-2, -2, -2])
  })

  test('loses no later addition, whenever it comes between the deletion and its end', async () => {
    for (let pauseMs = 0; pauseMs <= 8000; pauseMs += 400) {
      await using cluster = await counted()
      await viewsAt(cluster, 'n1').delete()
      await cluster.run(pauseMs)
      await viewsAt(cluster, 'n3').add()
      await cluster.run(20_000)
      expect([pauseMs, ...sumsOf(cluster)]).toEqual([pauseMs, 1, 1, 1])
    }
  })

  test('keeps what a member behind a partition has added meanwhile', async () => {
    await using cluster = await counted()
    cluster.partition(['n3'])
    await cluster.run(30_000)
    await viewsAt(cluster, 'n1').delete()
    await viewsAt(cluster, 'n3').add(2)
    cluster.heal()
    await cluster.run(60_000)
    expect(sumsOf(cluster)).toEqual([2, 2, 2])
  })
})

test('clear removes the elements that this node has missed too, and none that it adds afterwards', async () => {
  await using cluster = await simCluster({ nodes: 3, options })
  const setAt = (name: string) => cluster.node(name).state.set('blocked')
  await setAt('n1').add('seen')
  for (const name of ['n2', 'n3']) cluster.cut(name, 'n1')
  await setAt('n2').add('missed')
  cluster.heal()
  expect(setAt('n1').values()).toEqual(['seen'])
  await cluster.complete(Promise.all([setAt('n1').clear(), setAt('n1').add('later')]))
  await cluster.run(30_000)
  expect([setAt('n3').values(), keysOf(cluster)]).toEqual([['later'], [1, 1, 1]])
})
