// Calls that a process makes before its join, also after a load. They reach all members, or reject.

import { expect, test } from 'vitest'
import type { Node } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'
import { besideSilentSeed, durationOf, QUIET } from './starts.ts'

const SECOND = { timeoutMs: 1000 }
const PLAIN = { receipts: false } as const

async function loadedBesideSilentSeed(cluster: SimCluster): Promise<Node> {
  const node = besideSilentSeed(cluster)
  cluster.freeze('new', 6000)
  await cluster.run(6010)
  return node
}

async function loadingBesideOneDeadSeed(cluster: SimCluster) {
  const news = cluster.node('n2').topic('news')
  await cluster.complete(news.subscribe(() => {}))
  const topic = cluster.start('new').topic('news')
  cluster.crash('n3')
  cluster.freeze('new', 6000)
  return topic
}

const CALLS = {
  publish: (node: Node) => node.topic('news').publish('started'),
  'publish without receipts': (node: Node) => node.topic('news', PLAIN).publish('started'),
  query: async (node: Node) => await node.query('price', ''),
  sendAll: (node: Node) => node.channel('orders').sendAll('tea'),
  subscribers: (node: Node) => node.topic('news').subscribers(),
  request: (node: Node) => node.request('n1', 'price', ''),
  send: (node: Node) => node.channel('orders').send('n1', 'tea'),
  broadcast: (node: Node) => node.broadcast('started'),
  write: (node: Node) => node.state.map('flags').set('sale', true),
  'write with acks: 1': (node: Node) => node.state.own.set('load', '1', { acks: 1 }),
  sync: (node: Node) => node.state.sync(),
  lock: (node: Node) => node.lock('stock', () => {}, { timeoutMs: 8000 }),
  once: (node: Node) => node.once('migration', () => {}, { ttlMs: 60_000 }),
}

test.each(Object.entries(CALLS))(
  'beside a silent seed, %s rejects at its limit and names the seed',
  async (_, call) => {
    await using cluster = await simCluster({ nodes: 1, options: QUIET })
    const node = await loadedBesideSilentSeed(cluster)
    await expect(cluster.complete<unknown>(call(node), { withinMs: 10_100 })).rejects.toMatchObject(
      {
        code: 'HEARSAY_TIMEOUT',
        message: expect.stringMatching(/joining the cluster.*10\.0\.0\.1:7946/),
      },
    )
  },
)

/** Makes calls right after a load of 6 s, beside two members that are well. */
async function afterLoad<T>(cluster: SimCluster, calls: (node: Node) => Promise<T>): Promise<T> {
  const node = cluster.start('new')
  const result = new Promise<T>((resolve) => cluster.after(6000.2, () => resolve(calls(node))))
  cluster.freeze('new', 6000)
  return await cluster.complete(result)
}

test('after a load, calls reach this node and the others, each once', async () => {
  await using cluster = await simCluster({ nodes: 2, options: QUIET })
  const serve = (node: Node) => {
    node.onRequest('name', () => node.name)
    node.channel('orders').on(() => {})
    return node.topic('news').subscribe(() => {})
  }
  await cluster.complete(Promise.all(cluster.nodes.map(serve)))
  const [delivery, { answers }, subscribers, sent, answer] = await afterLoad(
    cluster,
    async (node) => {
      await serve(node)
      return Promise.all([
        node.topic('news').publish('started', SECOND),
        node.query('name', '', SECOND),
        node.topic('news').subscribers(SECOND),
        node.channel('orders').sendAll('tea', SECOND),
        node.request('n1', 'name', '', SECOND),
        node.channel('orders').send('n2', 'tea', SECOND),
      ])
    },
  )
  const all = ['n1', 'n2', 'new']
  expect(delivery.taken.toSorted()).toEqual(all)
  expect(answers.map(({ text }) => text).toSorted()).toEqual(all)
  expect(subscribers.toSorted()).toEqual(all)
  expect(sent.taken.toSorted()).toEqual(['n1', 'n2'])
  expect(answer.text).toBe('n1')
})

test.each([true, false])(
  'a message from before the join arrives, and overwrites no newer one, with receipts: %s',
  async (receipts) => {
    await using cluster = await simCluster({ nodes: 2, options: QUIET })
    const heard: string[] = []
    const news = cluster.node('n2').topic('news')
    await cluster.complete(news.subscribe(({ text }) => heard.push(text)))
    await afterLoad(cluster, async (node) => {
      await node.topic('news', { receipts }).publish('old price')
      await new Promise<void>((arrived) => cluster.after(receipts ? 0 : 100, arrived))
      await news.publish('new price')
    })
    await cluster.run(10_000)
    expect(heard).toEqual(['old price', 'new price'])
  },
)

test.each([
  ['a limit', () => ({ timeoutMs: 100 })],
  ['a signal', () => ({ signal: new AbortController().signal })],
])('after a load, a call with %s does not wait for a seed that is dead', async (_, limits) => {
  await using cluster = await simCluster({ nodes: 3, options: QUIET })
  const topic = await loadingBesideOneDeadSeed(cluster)
  await cluster.run(6050)
  const publishing = topic.publish('started', limits())
  expect(await durationOf(cluster, publishing)).toBeLessThan(10)
})

test('after a load, `subscribers` with a short limit finds those that are alive', async () => {
  await using cluster = await simCluster({ nodes: 3, options: QUIET })
  const topic = await loadingBesideOneDeadSeed(cluster)
  await cluster.run(6020)
  expect(await cluster.complete(topic.subscribers({ timeoutMs: 150 }))).toEqual(['n2'])
})
