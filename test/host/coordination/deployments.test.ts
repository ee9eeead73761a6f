// Finished jobs stay finished while the members that remember them are replaced.

import { describe, expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'
import { messagesOf, settled } from './rig.ts'

const GREEN = ['a', 'b', 'c', 'd', 'e', 'f']
const leave = (cluster: SimCluster, names: readonly string[]) =>
  cluster.complete(Promise.all(names.map((name) => cluster.node(name).leave())))

const deployments: Record<string, (cluster: SimCluster) => Promise<unknown>> = {
  'all members but one leave at once': (cluster) => leave(cluster, cluster.names.slice(1)),
  'all members leave as soon as new ones have joined': async (cluster) => {
    const blue = cluster.names
    for (const name of GREEN) cluster.start(name)
    await cluster.until(() => cluster.viewsAgree())
    await leave(cluster, blue)
  },
  'each member restarts before it is found dead': async (cluster) => {
    for (const name of cluster.names) {
      cluster.crash(name)
      cluster.start(name)
      await cluster.run(10_000)
    }
  },
  'members leave while one of those that stay is frozen': async (cluster) => {
    cluster.freeze('n2', 6000)
    await leave(cluster, cluster.names.slice(2))
    await cluster.run(30_000)
  },
}

describe.each([undefined, 'majority'] as const)('with quorum %s no job runs again', (quorum) => {
  test.each(Object.entries(deployments))('when %s', async (_, deploy) => {
    await using cluster = await simCluster({ nodes: 6 })
    const askAll = async () => {
      const [node = expect.unreachable()] = cluster.nodes
      const asked = Array.from({ length: 60 }, (_, i) =>
        node.once(`job ${i}`, () => {}, { ttlMs: 3_600_000, quorum }),
      )
      return await cluster.complete(Promise.all(asked))
    }
    await askAll()
    await deploy(cluster)
    expect(await askAll()).toEqual(Array(60).fill({ ran: false, by: 'n1' }))
  })
})

test('a job that finishes while its node leaves stays finished', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  void cluster
    .node('n1')
    .once('job', () => new Promise<void>((done) => cluster.after(2000, done)), { ttlMs: 3_600_000 })
  await cluster.run(3000)
  await leave(cluster, ['n1'])
  expect(await cluster.complete(cluster.node('n2').claim('job', { ttlMs: 30_000 }))).toBe(false)
})

test('a cluster without jobs sends no requests once it has its council', async () => {
  await using cluster = await settled({ nodes: 3 })
  const before = messagesOf(cluster)
  await cluster.run(300_000)
  expect(messagesOf(cluster)).toBe(before)
})

test('a leave reports a job that goes on, and keys that no member took', async () => {
  await using cluster = await settled({ nodes: 1 })
  const node = cluster.node('n1')
  await cluster.complete(node.claim('done', { ttlMs: 30_000 }))
  void node.once('endless', () => new Promise(() => {}), { ttlMs: 3_600_000 })
  await cluster.run(20_000)
  await cluster.complete(cluster.start('n2').ready())
  cluster.block('tcp', ['n2'])
  const reports: unknown[] = []
  await cluster.complete(node.leave({ onUnfinished: (work) => reports.push(work) }))
  expect(reports).toMatchObject([{ jobs: 1, hasJobKeys: true }])
})

test('members that all leave at once have nothing to wait for', async () => {
  await using cluster = await simCluster({ nodes: 4 })
  await cluster.complete(cluster.node('n1').claim('done', { ttlMs: 30_000, quorum: 3 }))
  const onUnfinished = (work: unknown) => expect.unreachable(JSON.stringify(work))
  const left = cluster.nodes.map((node) => node.leave({ onUnfinished }))
  await cluster.complete(Promise.all(left), { withinMs: 2000 })
})

test('a free lock waits under 900 ms while three voters leave in a row, 20 ms away', async () => {
  await using cluster = await settled({ nodes: 5, delayMs: 20 })
  const node = cluster.node('n1')
  await cluster.complete(node.lock('first', () => {}))
  for (const [at, name] of ['n2', 'n3', 'n4'].entries())
    cluster.after(at * 350, () => void cluster.node(name).leave())
  const waits: Promise<number>[] = []
  for (let at = 0; at < 75; at++) {
    const askedMs = cluster.nowMs
    waits.push(node.lock(`key ${at}`, () => cluster.nowMs - askedMs))
    await cluster.run(20)
  }
  expect(Math.max(...(await cluster.complete(Promise.all(waits))))).toBeLessThan(900)
})
