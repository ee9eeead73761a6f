// A writer that leaves passes its writes on to members that stay, or reports that it could not.

import { expect, test, vi } from 'vitest'
import { expressStore } from '../../../src/adapters/limits.ts'
import type { Node } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'

test('a large transfer reaches all members, though the writer has no time to serve each', async () => {
  await using cluster = await simCluster({
    nodes: 12,
    options: { compression: false, logger: false },
  })
  const writer = cluster.node('n1')
  const keys = Array.from({ length: 200 }, (_, at) => `${at}`)
  const valueFor = (key: string) => key.padEnd(12_000, 'x')
  for (const key of keys) void writer.state.map('m').set(key, valueFor(key))
  await cluster.complete(writer.leave({ timeoutMs: 600 }))
  await cluster.run(10_000)
  const wrongKeys = cluster.nodes.map(({ state }) =>
    keys.filter((key) => state.map('m').get(key) !== valueFor(key)),
  )
  expect(wrongKeys).toEqual(Array(11).fill([]))
})

test('writers that leave together wait for the slow member that stays', async () => {
  await using cluster = await simCluster({ nodes: 9, options: { compression: false } })
  const writers = cluster.nodes.slice(1)
  cluster.busy('n1', 60)
  for (const { name, state } of writers) {
    for (let at = 0; at < 15; at++) void state.map('m').set(`${name} ${at}`, 'x'.repeat(12_000))
  }
  await cluster.complete(Promise.all(writers.map((node) => node.leave())))
  await cluster.run(1000)
  expect(cluster.node('n1').state.map('m').keys()).toHaveLength(120)
})

test('a silent member delays the leave of a writer by half a second at most', async () => {
  await using cluster = await simCluster({ nodes: 5 })
  // The links of the start close.
  await cluster.run(70_000)
  const onLeave = vi.fn()
  cluster.node('n2').on('member-leave', onLeave)
  cluster.crash('n5')
  await cluster.node('n1').state.map('m').set('k', 1)
  void cluster.node('n1').leave()
  await cluster.run(600)
  expect(onLeave).toHaveBeenCalledOnce()
})

test('a leave reports the writes that no member has confirmed, but no leases', async () => {
  await using cluster = await simCluster({ nodes: 3, options: { logger: false } })
  const [writer, onUnfinished] = [cluster.node('n1'), vi.fn()]
  cluster.partition(['n1'])
  await writer.state.map('m').set('k', 1, { acks: 1 })
  await writer.state.map('m').set('lease', 1, { lease: true, acks: 1 })
  await cluster.complete(writer.leave({ onUnfinished }))
  expect(onUnfinished).toHaveBeenCalledWith(expect.objectContaining({ writes: 1 }))
})

test.each<[string, (node: Node) => unknown]>([
  ['writes', (node) => node.state.map('m').set('k', 1)],
  ['events', (node) => node.broadcast('news')],
  ['messages', (node) => node.topic('t', { receipts: false }).publish('x')],
])('a leave that loses %s rejects once, after the node has closed', async (what, call) => {
  await using cluster = await simCluster({ nodes: 3, options: { logger: false } })
  const [node, closed] = [cluster.node('n1'), vi.fn()]
  await cluster.complete(
    cluster
      .node('n2')
      .topic('t', { receipts: false })
      .subscribe(() => {}),
  )
  cluster.partition(['n1'])
  void call(node)
  void node.closed.then(closed)
  const error = await cluster.complete(node.leave({ timeoutMs: 1000 }).catch((why) => why))
  expect(error).toMatchObject({
    reason: 'unconfirmed',
    message: expect.stringContaining(`(${what}: `),
  })
  expect(closed).toHaveBeenCalled()
  await node.leave()
})

test.each([1, 2, 3, 4])(
  'members that all leave at once lose nothing, with seed %i',
  async (seed) => {
    await using cluster = await simCluster({ nodes: 1 + seed, seed })
    const topicOf = (node: Node) => node.topic('t', { receipts: false })
    await cluster.complete(
      Promise.all(cluster.nodes.map((node) => topicOf(node).subscribe(() => {}))),
    )
    const leaves = cluster.nodes.map((node) => {
      void node.state.counter('c').add()
      void node.broadcast('news', 'x'.repeat(seed % 2 === 0 ? 10 : 10_000))
      void topicOf(node).publish('x')
      return node.leave()
    })
    await cluster.complete(Promise.all(leaves))
  },
)

test('a leave beside a blocked partner resolves if that has confirmed everything', async () => {
  await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
  const node = cluster.node('n1')
  await cluster.complete(node.lock('k', () => node.state.map('m').set('k', 1)))
  await node.broadcast('large', 'x'.repeat(5000))
  await cluster.run(1000)
  cluster.freeze('n2', 20_000)
  await cluster.complete(node.leave())
})

test('a leave rejects if no member has taken its counts of rate limits', async () => {
  await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
  const [store] = cluster.nodes.map((node) => expressStore(node, 'api'))
  store?.init({ windowMs: 60_000 })
  await cluster.run(1000)
  cluster.freeze('n2', 20_000)
  await cluster.complete(Promise.all(['a', 'b', 'c', 'd'].map((key) => store?.increment(key))))
  const leave = cluster.node('n1').leave({ timeoutMs: 1000 })
  await expect(cluster.complete(leave)).rejects.toThrow('counts of rate limits')
})

test('a leave reports how many counts of rate limits no member has taken', async () => {
  await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
  const [store] = cluster.nodes.map((node) => expressStore(node, 'api'))
  store?.init({ windowMs: 60_000 })
  await cluster.run(1000)
  cluster.freeze('n2', 20_000)
  await cluster.complete(Promise.all(['a', 'b', 'c', 'd'].map((key) => store?.increment(key))))
  const reports: unknown[] = []
  const onUnfinished = (work: unknown) => reports.push(work)
  await cluster.complete(cluster.node('n1').leave({ timeoutMs: 1000, onUnfinished }))
  expect(reports).toMatchObject([{ rateLimitCounts: 4 }])
})

test('a leave beside a blocked subscriber resolves if another one has the message', async () => {
  await using cluster = await simCluster({ nodes: 3, options: { logger: false } })
  const topicOf = (name: string) => cluster.node(name).topic('t', { receipts: false })
  for (const name of ['n2', 'n3']) await cluster.complete(topicOf(name).subscribe(() => {}))
  await topicOf('n1').publish('first')
  await cluster.run(1000)
  cluster.freeze('n2', 20_000)
  for (const text of ['single', 'in a', 'burst']) void topicOf('n1').publish(text)
  await cluster.complete(cluster.node('n1').leave())
})

test('a leave resolves if only the answer to a blocked caller is unconfirmed', async () => {
  await using cluster = await simCluster({ nodes: 3, options: { logger: false } })
  const node = cluster.node('n1')
  node.onRequest('work', () => new Promise<string>((end) => cluster.after(200, () => end('done'))))
  void Promise.allSettled([cluster.node('n2').request('n1', 'work')])
  await cluster.run(100)
  cluster.freeze('n2', 20_000)
  await cluster.complete(node.leave())
})
