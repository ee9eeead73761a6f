// The ends of runs that a seat has missed: a free key becomes free, and a finished job stays finished.

import { expect, test } from 'vitest'
import type { SimCluster } from '../../../src/testing/index.ts'
import { loggerTo, seatsOf, settled } from './rig.ts'

const options = { logger: false } as const
const ignore = () => {}
const KEYS = Array.from({ length: 12 }, (_, at) => `key ${at}`)

/** Bids for each key with a long lease, and withdraws when a seat has got bids, before its answer arrives. */
async function withdrawBids(cluster: SimCluster, name: string, beforeWithdrawal: () => void) {
  const abort = new AbortController()
  const { acquire } = cluster.node(name)
  const seats = cluster.nodes.filter((node) => node.name !== name)
  const received = () => seats.map((node) => node.metrics().link_messages_received_total).join()
  const before = received()
  for (const key of KEYS) acquire(key, { ttlMs: 120_000, signal: abort.signal }).catch(ignore)
  while (received() === before) await cluster.run(1)
  expect(cluster.node(name).metrics().locks_held).toBe(0)
  beforeWithdrawal()
  return () => abort.abort()
}

function lockAll(cluster: SimCluster, name: string) {
  const { lock } = cluster.node(name)
  return cluster.complete(Promise.all(KEYS.map((key) => lock(key, () => key, { timeoutMs: 5000 }))))
}

async function slowCluster(nodes: number) {
  const cluster = await settled({ nodes, options, delayMs: 10 })
  await cluster.complete(cluster.node('n3').lock('first', ignore))
  await cluster.run(1000)
  return cluster
}

test('a member that leaves without TCP frees the keys of the bids that it has withdrawn', async () => {
  await using cluster = await slowCluster(3)
  const withdraw = await withdrawBids(cluster, 'n3', () => cluster.disconnect('n3', 'refused'))
  withdraw()
  await cluster.complete(cluster.node('n3').leave())
  expect(await lockAll(cluster, 'n1')).toEqual(KEYS)
})

test('a member that leaves after a block frees its bids at seats that it has never asked', async () => {
  await using cluster = await slowCluster(3)
  const withdraw = await withdrawBids(cluster, 'n3', () => cluster.freeze('n3', 32_000))
  const wakeMs = cluster.nowMs + 32_000
  for (const name of ['n4', 'n5', 'n6']) cluster.start(name)
  await cluster.run(1500)
  await cluster.complete(Promise.all(['n1', 'n2'].map((name) => cluster.node(name).leave())))
  withdraw()
  await cluster.run(wakeMs - cluster.nowMs)
  await cluster.complete(cluster.node('n3').leave())
  expect(await lockAll(cluster, 'n4')).toEqual(KEYS)
})

test('a job does not run again after the first of two seats has run it and left without TCP', async () => {
  await using cluster = await settled({ nodes: 2, options })
  await cluster.complete(cluster.node('n1').lock('first', ignore))
  const [first = '', second = ''] = await seatsOf(cluster)
  const runs: string[] = []
  const run = (name: string) =>
    cluster.complete(cluster.node(name).once('bill', () => runs.push(name), { ttlMs: 3_600_000 }))
  cluster.disconnect(first, 'refused')
  await run(first)
  await cluster.complete(cluster.node(first).leave())
  await run(second)
  expect(runs).toEqual([first])
})

test('a seat without a path to the holder learns of the release together with its writes', async () => {
  const warnings: string[] = []
  await using cluster = await settled({ nodes: 3, options: { logger: loggerTo(warnings) } })
  const [n1, n3] = [cluster.node('n1'), cluster.node('n3')]
  const section = Promise.withResolvers<void>()
  await cluster.complete(n1.state.map('prices').set('tea', 1))
  for (const key of KEYS) void n1.lock(key, () => section.promise)
  await cluster.run(100)
  cluster.cut('n1', 'n3')
  cluster.cut('n3', 'n1')
  section.resolve()
  await cluster.run(100)
  const sinceMs = cluster.nowMs
  await cluster.complete(Promise.all(KEYS.map((key) => n3.lock(key, ignore))))
  expect(cluster.nowMs - sinceMs).toBeLessThan(4000)
  expect(warnings.filter((line) => line.startsWith('earlier writes'))).toEqual([])
})

test.each([-60_000, -3_600_000])(
  'the leave of a member whose clock is off by %i ms frees no finished job',
  async (skewMs) => {
    await using cluster = await settled({ nodes: 2, options })
    const claim = (name: string) => cluster.node(name).claim('mail', { ttlMs: 50_000 })
    await cluster.complete(cluster.node('n1').lock('first', ignore))
    cluster.skewClock('n1', skewMs)
    expect(await cluster.complete(claim('n1'))).toBe(true)
    cluster.block('tcp', ['n1'])
    await cluster.complete(cluster.node('n1').leave().catch(ignore))
    await cluster.run(1000)
    expect(await cluster.complete(claim('n2'))).toBe(false)
  },
)
