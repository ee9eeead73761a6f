// Both sides of a partition reach the store: each reads the writes of the other, and the side without voters is unready.

import { describe, expect, test, vi } from 'vitest'
import { healthOf } from '../../../../src/agent/health.ts'
import type { SimCluster } from '../../../../src/testing/index.ts'
import { flagsAt, stored } from './store-rig.ts'

async function settled(nodes: number) {
  const rig = await stored(nodes)
  await rig.cluster.complete(flagsAt(rig.cluster, 'n1').set('payments', true))
  await rig.cluster.run(120_000)
  return rig
}

describe('a write behind a partition', () => {
  const readsOff = (cluster: SimCluster, ...names: string[]) =>
    cluster.until(() => names.every((name) => flagsAt(cluster, name).get('payments') === false), {
      withinMs: 30_000,
    })

  test.each([
    ['n1', 0],
    ['n2', 30_000],
    ['n3', 30_000],
    ['n3', 4_000_000],
  ])('of %s after %i ms is read by the others, although its writer ends', async (name, afterMs) => {
    const { cluster } = await settled(3)
    cluster.partition([name])
    await cluster.run(afterMs)
    await cluster.complete(flagsAt(cluster, name).set('payments', false))
    cluster.crash(name)
    await readsOff(cluster, ...cluster.names)
  })

  test('is read although a new process has taken the name of its writer at once', async () => {
    const { cluster, options } = await settled(3)
    cluster.partition(['n3'])
    await cluster.run(1_200_000)
    await cluster.complete(flagsAt(cluster, 'n3').set('payments', false))
    cluster.kill('n3')
    cluster.heal()
    cluster.start('n3', options)
    await readsOff(cluster, 'n1', 'n2', 'n3')
  })

  test('of the larger side reaches the smaller one, and so does its deletion', async () => {
    const { cluster } = await settled(5)
    cluster.partition(['n4', 'n5'])
    await cluster.run(60_000)
    await cluster.complete(flagsAt(cluster, 'n1').set('payments', false))
    await readsOff(cluster, 'n4', 'n5')
    await cluster.complete(flagsAt(cluster, 'n2').delete('payments'))
    await cluster.until(() => !flagsAt(cluster, 'n5').has('payments'), { withinMs: 30_000 })
  })

  test('moves no state between idle sides, and the heal ends all calls', async () => {
    const { cluster, store } = await settled(3)
    cluster.partition(['n3'])
    await cluster.complete(flagsAt(cluster, 'n3').set('payments', false))
    await cluster.complete(flagsAt(cluster, 'n2').set('sale', true))
    await cluster.complete(flagsAt(cluster, 'n2').delete('sale'))
    await cluster.run(120_000)
    const [read, begin] = [vi.spyOn(store, 'read'), vi.spyOn(store, 'begin')]
    await cluster.run(300_000)
    expect(read.mock.settledResults.flatMap(({ value }) => value).length).toBe(0)
    expect(begin).not.toHaveBeenCalled()
    cluster.heal()
    await cluster.run(120_000)
    const { calls } = store
    await cluster.run(600_000)
    expect(store.calls).toBe(calls)
  })
})

test('a killed member does not make the others poll the store', async () => {
  const { cluster, store } = await settled(3)
  cluster.kill('n3')
  await cluster.run(60_000)
  const { calls } = store
  await cluster.run(600_000)
  expect(store.calls).toBe(calls)
})

describe('readiness', () => {
  async function unready(cluster: SimCluster): Promise<string[]> {
    const healths = await Promise.all(cluster.nodes.map((node) => healthOf(node)))
    return cluster.names.filter((_, at) => !healths[at]?.ready)
  }

  /** The members that are unready at any second of this time. */
  async function everUnready(cluster: SimCluster, forMs: number): Promise<string[]> {
    const names = new Set<string>()
    for (let ms = 0; ms < forMs; ms += 1000) {
      await cluster.run(1000)
      for (const name of await unready(cluster)) names.add(name)
    }
    return [...names].sort()
  }

  test.each([
    [3, ['n1']],
    [3, ['n3']],
    [5, ['n1', 'n2']],
    [20, ['n7', 'n18', 'n19']],
  ])('of %i members fails at %j while the others go on without them', async (nodes, apart) => {
    const { cluster } = await settled(nodes)
    cluster.partition(apart)
    await cluster.run(nodes > 5 ? 90_000 : 15_000)
    for (let seconds = 0; seconds < 60; seconds++) {
      expect(await unready(cluster)).toEqual(apart)
      await cluster.run(1000)
    }
    expect(await healthOf(cluster.node(apart[0] as string))).toEqual({
      live: true,
      ready: false,
      reason: 'is cut off, and the other members go on without it',
    })
    cluster.heal()
    await cluster.until(() => cluster.viewsAgree())
    await cluster.run(3000)
    expect(await unready(cluster)).toEqual([])
  })

  test.each<[string, (rig: Awaited<ReturnType<typeof settled>>) => unknown]>([
    ['the others vanish', ({ cluster }) => ['n1', 'n2'].map((name) => cluster.crash(name))],
    ['the store fails', ({ store }) => Object.assign(store, { isDown: true })],
  ])('returns when %s', async (_, happen) => {
    const rig = await settled(3)
    rig.cluster.partition(['n3'])
    await rig.cluster.run(30_000)
    expect(await unready(rig.cluster)).toEqual(['n3'])
    happen(rig)
    expect(await everUnready(rig.cluster, 20_000)).toEqual(['n3'])
    expect(await everUnready(rig.cluster, 120_000)).toEqual([])
  })

  test.each<[string, (cluster: SimCluster) => unknown]>([
    ['two hosts are lost', (cluster) => ['n1', 'n2'].map((name) => cluster.crash(name))],
    [
      'two members are paused',
      (cluster) => ['n1', 'n2'].map((name) => cluster.freeze(name, 40_000)),
    ],
    ['one member is paused', (cluster) => cluster.freeze('n1', 40_000)],
  ])('holds at all members if %s', async (_, happen) => {
    const { cluster } = await settled(3)
    happen(cluster)
    expect(await everUnready(cluster, 120_000)).toEqual([])
  })
})
