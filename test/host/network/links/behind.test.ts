// Members that are behind with their input add little work for each other.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

const quiet = (nodes: number) => simCluster({ nodes, options: { logger: false } })

/** Makes calls for some seconds, and returns the rise of a counter for each call. */
async function costOf(
  cluster: SimCluster,
  counter: string,
  call: (at: number) => PromiseLike<unknown> | undefined,
  everyMs = 100,
) {
  const total = () => cluster.nodes.reduce((sum, node) => sum + (node.metrics()[counter] ?? 0), 0)
  const [before, calls] = [total(), [] as unknown[]]
  for (let at = 0; at < 60; at++) {
    calls.push(call(at))
    await cluster.run(everyMs)
  }
  const rise = total() - before
  await cluster.complete(Promise.all(calls))
  return rise / calls.length
}

async function slowDown(cluster: SimCluster, turnMs: number): Promise<void> {
  for (const [at, name] of cluster.names.entries()) cluster.busy(name, turnMs + 7 * at)
  await cluster.run(5000)
}

async function connected(size: number): Promise<SimCluster> {
  const cluster = await quiet(size)
  for (const node of cluster.nodes) node.onRequest('work', () => '')
  await cluster.run(2000)
  await cluster.complete(Promise.all(cluster.nodes.map((node) => node.query('work'))))
  return cluster
}

test('members with turns of 400 ms do not dial each other for late answers', async () => {
  await using cluster = await connected(8)
  await slowDown(cluster, 400)
  const ask = (at: number) => cluster.nodes[at % 8]?.request({}, 'work')
  expect(await costOf(cluster, 'streams_dialled_total', ask)).toBeLessThan(0.15)
})

test('a healthy member checks only a few paths if all others answer late', async () => {
  await using cluster = await connected(20)
  const caller = cluster.node('n1')
  const dials = () => caller.metrics().streams_dialled_total ?? 0
  const before = dials()
  for (const name of cluster.names.slice(1)) cluster.freeze(name, 450)
  await cluster.complete(Promise.resolve(caller.query('work')))
  expect(dials() - before).toBeLessThanOrEqual(6)
})

test('a write that no member confirms asks less and less often', async () => {
  await using cluster = await connected(20)
  const writer = cluster.node('n1')
  const packets = () => writer.metrics().packets_sent_total ?? 0
  for (const name of cluster.names.slice(1)) cluster.freeze(name, 3000)
  const writing = writer.state.map('stock').set('tea', 1)
  await cluster.run(1000)
  const before = packets()
  await cluster.run(1000)
  expect(packets() - before).toBeLessThan(90)
  await cluster.complete(writing)
})

test('a member with turns of 100 ms avoids a broken path within 1.5 s', async () => {
  await using cluster = await connected(4)
  await slowDown(cluster, 100)
  cluster.cut('n1', 'n2')
  const caller = cluster.node('n1')
  caller.request('n2', 'work').catch(() => {})
  await cluster.run(1500)
  const calls = Array.from({ length: 8 }, () => caller.request({}, 'work', '', { timeoutMs: 1000 }))
  const answers = await cluster.complete(Promise.all(calls))
  expect(answers.map(({ from }) => from)).not.toContain('n2')
})

test('a stream of events costs about two packets a member and two receipts, also while all are behind', async () => {
  await using cluster = await quiet(12)
  // The links of the start close.
  await cluster.run(70_000)
  const send = (at: number) => cluster.nodes[at % 3]?.broadcast('news', String(at))
  await costOf(cluster, 'packets_sent_total', send)
  expect(await costOf(cluster, 'packets_sent_total', send)).toBeLessThan(2.3 * 12 + 2)
  await slowDown(cluster, 250)
  expect(await costOf(cluster, 'packets_sent_total', send)).toBeLessThan(2.3 * 12 + 2)
})

test('a paused member gets few offers of the writes that it has not confirmed', async () => {
  await using cluster = await quiet(4)
  const write = () => cluster.node('n1').state.own.set(`key ${cluster.nowMs}`, 'value')
  const calm = await costOf(cluster, 'packets_sent_total', write, 50)
  cluster.freeze('n2', 3000)
  expect(await costOf(cluster, 'packets_sent_total', write, 50)).toBeLessThan(1.1 * calm)
})

test('a member finds all slow members, although it asks only three in each round', async () => {
  await using cluster = await connected(9)
  const caller = cluster.node('n1')
  for (const name of cluster.names.slice(1)) cluster.busy(name, 300)
  await costOf(cluster, 'link_messages_sent_total', () => caller.query('work'), 500)
  expect(caller.metrics().slow_members).toBe(8)
  const before = caller.metrics().link_messages_sent_total ?? 0
  await cluster.run(10_000)
  expect((caller.metrics().link_messages_sent_total ?? 0) - before).toBe(15)
})

test('a member with turns of a second keeps its messages through 12 s without TCP', async () => {
  await using cluster = await connected(3)
  cluster.busy('n1', 1000)
  await cluster.run(10_000)
  cluster.block('tcp', ['n2'])
  cluster.after(12_000, () => cluster.heal())
  const asking = cluster.node('n1').request('n2', 'work', '', { timeoutMs: 40_000 })
  expect((await cluster.complete(asking)).from).toBe('n2')
})

test('members with turns of 600 ms accept the dial of one that their own dials do not reach', async () => {
  await using cluster = await connected(3)
  await slowDown(cluster, 600)
  await cluster.run(4000)
  cluster.disconnect('n3', 'dropped')
  const ask = (from: string, to: string) =>
    cluster.node(from).request(to, 'work', '', { timeoutMs: 10_000 })
  for (const name of ['n1', 'n2']) ask(name, 'n3').catch(() => {})
  await cluster.run(2000)
  const answers = await cluster.complete(Promise.all([ask('n3', 'n1'), ask('n3', 'n2')]))
  expect(answers.map(({ from }) => from)).toEqual(['n1', 'n2'])
})

test.each([550, 600, 650, 700])(
  'members with turns of %i ms accept the first hello of one that they keep dialling in vain',
  async (turnMs) => {
    await using cluster = await connected(3)
    await slowDown(cluster, turnMs)
    await cluster.run(4000)
    cluster.disconnect('n3', 'dropped')
    const ask = (from: string, to: string) => cluster.node(from).request(to, 'work', '')
    for (const name of ['n1', 'n2']) ask(name, 'n3').catch(() => {})
    // The reset, the dial, both greetings, the request and its answer each take a turn.
    await cluster.complete(Promise.all([ask('n3', 'n1'), ask('n3', 'n2')]), {
      withinMs: 7 * turnMs,
    })
  },
)
