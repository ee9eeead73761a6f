// The broadcasts of a member that has no other one left: they reject only if that member is cut off.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

const UNCONFIRMED = { code: 'HEARSAY_TIMEOUT', reason: 'unconfirmed' }

async function seated(nodes: number) {
  const cluster = await simCluster({ nodes, options: { logger: false } })
  await cluster.run(70_000)
  return cluster
}

test.each([
  ['at the cut', 0, 3],
  ['a minute later', 60_000, 3],
  ['with a large payload at the cut', 0, 100_000],
  ['with a large payload a minute later', 60_000, 100_000],
])(
  'a broadcast of a cut-off member %s rejects, and arrives after the heal',
  async (_, ms, size) => {
    await using cluster = await seated(3)
    const heard: string[] = []
    for (const node of cluster.nodes) node.on('user', () => void heard.push(node.name))
    cluster.partition(['n3'])
    await cluster.run(ms)
    const call = cluster.node('n3').broadcast('price', 'x'.repeat(size))
    await expect(cluster.complete(call)).rejects.toMatchObject(UNCONFIRMED)
    await cluster.run(60_000)
    cluster.heal()
    await cluster.run(60_000)
    expect(heard.sort()).toEqual(['n1', 'n2', 'n3'])
  },
)

test('a broadcast resolves if it waits for no member, or another one on its side has it', async () => {
  await using cluster = await seated(5)
  cluster.partition(['n4', 'n5'])
  await cluster.run(60_000)
  await cluster.complete(cluster.node('n4').broadcast('price', 'tea'))
  cluster.crash('n5')
  await cluster.run(60_000)
  await cluster.complete(cluster.node('n4').broadcast('price', 'tea', { acks: 1 }))
  await expect(cluster.complete(cluster.node('n4').broadcast('price', 'tea'))).rejects.toThrow(
    'cut off',
  )
})

test.each<[string, number, (cluster: SimCluster, name: string) => unknown]>([
  ['have left', 3, (cluster, name) => cluster.node(name).leave()],
  ['were killed together', 3, (cluster, name) => cluster.kill(name)],
  ['are paused', 3, (cluster, name) => cluster.freeze(name, 100_000)],
  ['are one lost host', 2, (cluster, name) => cluster.crash(name)],
])('each broadcast of the last member resolves if the others %s', async (_, nodes, end) => {
  await using cluster = await seated(nodes)
  const last = cluster.node(`n${nodes}`)
  for (const name of cluster.names.slice(0, -1)) end(cluster, name)
  const calls: Promise<unknown>[] = []
  for (let turn = 0; turn < 200; turn++) {
    calls.push(last.broadcast('price', 'tea').catch(({ message }) => `${turn} ${message}`))
    await cluster.run(200)
  }
  const outcomes = await cluster.complete(Promise.all(calls))
  expect(outcomes.filter((one) => typeof one === 'string')).toEqual([])
})

test('a member that wakes from a long pause has its broadcast confirmed', async () => {
  await using cluster = await seated(3)
  cluster.freeze('n3', 60_000)
  await cluster.run(60_000)
  await cluster.complete(cluster.node('n3').broadcast('price', 'tea'))
})

test('a broadcast that waits for the verdict of the council ends with its node', async () => {
  await using cluster = await seated(3)
  const node = cluster.node('n3')
  for (const name of ['n1', 'n2']) cluster.freeze(name, 120_000)
  await cluster.until(() => node.members({ status: 'failed' }).length === 2, { withinMs: 60_000 })
  const outcome = node.broadcast('price', 'tea').catch(({ code }) => code)
  await cluster.run(10)
  await cluster.complete(node.close())
  expect(await Promise.race([outcome, cluster.run(100)])).toBe('HEARSAY_CLOSED')
})
