// When a member counts as late, and when it does not.

import { expect, onTestFinished, test } from 'vitest'
import { AS_INTERNAL } from '../../../../src/host/base/reserved-names.ts'
import { hostOf } from '../../../../src/host/coordination/base/host.ts'
import type { Paths } from '../../../../src/host/network/links/paths.ts'
import { simCluster } from '../../../../src/testing/index.ts'

async function rig(delayMs = 1) {
  const cluster = await simCluster({ nodes: 3, delayMs })
  onTestFinished(() => cluster[Symbol.asyncDispose]())
  const node = cluster.node('n1')
  cluster.node('n2').onRequest('hearsay:echo', () => '', AS_INTERNAL)
  cluster.node('n2').onRequest('hearsay:wait', () => new Promise(() => {}), AS_INTERNAL)
  const ask = (name = 'hearsay:echo') => node.request('n2', name).catch(() => {})
  const paths = hostOf(node).paths as Paths
  // Only the samples of this test count, and not those from the founding of the council.
  await cluster.run(10_000)
  paths.lateness.roundTrips.forget('n2')
  let roundTripMs = Number.POSITIVE_INFINITY
  for (let i = 0; i < 10; i++) {
    const sentMs = cluster.nowMs
    const answeredMs = await cluster.complete(ask().then(() => cluster.nowMs))
    roundTripMs = Math.min(roundTripMs, answeredMs - sentMs)
  }
  const lateAtMs: number[] = []
  const cancel = paths.whenLate('n2', () => lateAtMs.push(cluster.nowMs))
  return { cluster, paths, ask, lateAtMs, cancel, roundTripMs }
}

test.each([1, 50])(
  'a member %i ms away is late after two round trips and 10 ms, until it answers',
  async (delayMs) => {
    const { cluster, paths, ask, lateAtMs, roundTripMs } = await rig(delayMs)
    const startMs = cluster.nowMs
    cluster.freeze('n2', 300)
    const answer = ask()
    await cluster.run(290)
    expect(lateAtMs).toEqual([expect.closeTo(startMs + paths.lateAfterMs('n2'), 1)])
    expect(paths.lateAfterMs('n2')).toBeCloseTo(10 + 2 * roundTripMs, 1)
    expect([paths.isLate('n2'), paths.isLate('n3')]).toEqual([true, false])
    await cluster.complete(answer)
    expect(paths.isLate('n2')).toBe(false)
  },
)

test('the blocks of a member do not give it more time', async () => {
  const { cluster, paths, ask } = await rig()
  cluster.busy('n2', 100)
  for (let i = 0; i < 200; i++) await cluster.complete(ask())
  expect(paths.lateAfterMs('n2')).toBeLessThan(15)
})

test('a newcomer gets the time of the others', async () => {
  const { paths } = await rig(50)
  const shortestMs = ['n2', 'n3'].map((name) => paths.lateness.roundTrips.shortestMs(name) ?? 0)
  expect(paths.lateAfterMs('n4')).toBe(10 + 2 * Math.min(...shortestMs))
})

test('a block of the asking process makes nobody late', async () => {
  const { cluster, ask, lateAtMs } = await rig()
  void ask()
  cluster.freeze('n1', 300)
  await cluster.run(400)
  cluster.busy('n1', 100)
  for (let i = 0; i < 20; i++) await cluster.complete(ask())
  expect(lateAtMs).toEqual([])
})

test('a request that waits by design makes nobody late', async () => {
  const { cluster, ask, lateAtMs } = await rig()
  void ask('hearsay:wait')
  await cluster.run(1000)
  expect(lateAtMs).toEqual([])
})

test('a cancelled listener is not called', async () => {
  const { cluster, ask, lateAtMs, cancel } = await rig()
  cancel()
  cluster.freeze('n2', 300)
  await cluster.complete(ask())
  expect(lateAtMs).toEqual([])
})
