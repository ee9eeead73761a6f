// After a load, no call waits for the join longer than the plain 5 s. The first one without a join warns.

import { expect, test, vi } from 'vitest'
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

const publishWith = (node: Node, signal: AbortSignal) =>
  node.topic('news').publish('started', { signal })
const subscribersWith = (node: Node, signal: AbortSignal) =>
  node.topic('news').subscribers({ signal })

test.each([
  [1000, 5000],
  [4000, 5000],
  [4900, 5000],
  [6000, 6000],
])('beside a silent seed, a load of %i ms holds a caller until %i ms', async (loadMs, untilMs) => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const publishing = besideSilentSeed(cluster).topic('news').publish('started')
  cluster.freeze('new', loadMs)
  expect(await durationOf(cluster, publishing)).toBe(untilMs)
})

const CALLS = {
  publish: (node: Node) => node.topic('news').publish('started'),
  'publish without receipts': (node: Node) => node.topic('news', PLAIN).publish('started'),
  query: async (node: Node) => await node.query('price', ''),
  sendAll: (node: Node) => node.channel('orders').sendAll('tea'),
  subscribers: (node: Node) => node.topic('news').subscribers(),
  request: (node: Node) => node.request('n1', 'price', '').catch(() => {}),
  send: (node: Node) =>
    node
      .channel('orders')
      .send('n1', 'tea')
      .catch(() => {}),
}

test.each(Object.entries(CALLS))(
  'after a load, %s uses up no deadline of its caller, and warns once that there was no join',
  async (_, call) => {
    const warn = vi.fn()
    const logger = { debug() {}, info() {}, warn, error() {} }
    await using cluster = await simCluster({ nodes: 1, options: { logger } })
    const node = await loadedBesideSilentSeed(cluster)
    expect(await durationOf(cluster, Promise.all([call(node), call(node)]))).toBe(0)
    expect(warn.mock.calls.filter(([, text]) => /await node.ready/.test(text))).toHaveLength(1)
  },
)

const slowly = (cluster: SimCluster, ms: number) => () =>
  new Promise<string>((done) => cluster.after(ms, () => done('7')))

test.each([
  ['any member', async (node: Node) => (await node.request({}, 'price', '', SECOND)).text],
  ['this node', async (node: Node) => (await node.request(node.name, 'price', '', SECOND)).text],
  ['all members', async (node: Node) => (await node.query('price', '', SECOND)).answers[0]?.text],
])('after a load, a handler of this node has the limit of a call to %s', async (_, ask) => {
  const publishing = (cluster: SimCluster, node: Node) => () =>
    node.topic('asked').publish('').then(slowly(cluster, 990))
  for (const handlerOf of [(cluster: SimCluster) => slowly(cluster, 990), publishing]) {
    await using cluster = await simCluster({ nodes: 1, options: QUIET })
    const node = await loadedBesideSilentSeed(cluster)
    node.onRequest('price', handlerOf(cluster, node))
    expect(await cluster.complete(ask(node))).toBe('7')
  }
})

test('after a load, a handler that publishes answers before the signal of its request aborts', async () => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const node = await loadedBesideSilentSeed(cluster)
  node.onRequest('order', async () => void (await node.topic('orders').publish('tea')))
  const { signal } = new AbortController()
  expect(await durationOf(cluster, node.request({}, 'order', '', { signal }))).toBe(0)
})

test.each([true, false])(
  'after a load, the own subscriber receives a message at once and only once, with receipts: %s',
  async (receipts) => {
    await using cluster = await simCluster({ nodes: 1, options: QUIET })
    const topic = (await loadedBesideSilentSeed(cluster)).topic('news', { receipts })
    const heard = vi.fn()
    expect(await durationOf(cluster, topic.subscribe(heard))).toBe(0)
    void topic.publish('started')
    await cluster.run(1)
    expect(heard).toHaveBeenCalledOnce()
    await cluster.run(10_000)
    expect(heard).toHaveBeenCalledOnce()
  },
)

/** Makes calls right after a load of 6 s, beside two members that are well. */
async function afterLoad<T>(cluster: SimCluster, calls: (node: Node) => Promise<T>): Promise<T> {
  const node = cluster.start('new')
  const result = new Promise<T>((resolve) => cluster.after(6000.2, () => resolve(calls(node))))
  cluster.freeze('new', 6000)
  return await cluster.complete(result)
}

test('after a load and `ready`, calls reach this node and the others, each once', async () => {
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
      await node.ready()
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
  'a message that misses the join leaves a gap, and overwrites no newer one, with receipts: %s',
  async (receipts) => {
    await using cluster = await simCluster({ nodes: 2, options: QUIET })
    const heard: string[] = []
    const onGap = vi.fn()
    const news = cluster.node('n2').topic('news')
    cluster.node('n2').on('gap', onGap)
    await cluster.complete(news.subscribe(({ text }) => heard.push(text)))
    await afterLoad(cluster, async (node) => {
      await node.topic('news', { receipts }).publish('old price')
      await news.publish('new price')
    })
    await cluster.run(10_000)
    expect(heard).toEqual(['new price'])
    expect(onGap).toHaveBeenCalled()
  },
)

test('after a load and `ready`, a message causes no warning', async () => {
  const warn = vi.fn()
  const logger = { debug() {}, info() {}, warn, error() {} }
  await using cluster = await simCluster({ nodes: 2, options: { logger } })
  await afterLoad(cluster, (node) => node.ready().then(() => CALLS.publish(node)))
  expect(warn.mock.calls.filter(([, text]) => /not ready after/.test(text))).toEqual([])
})

test('after a load, a loop of publishes ends before an early `close`', async () => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const node = await loadedBesideSilentSeed(cluster)
  const heard = vi.fn()
  await cluster.complete(node.topic('news').subscribe(heard))
  cluster.after(100, () => void node.close())
  for (const text of 'abcde') await cluster.complete(node.topic('news').publish(text))
  expect(heard).toHaveBeenCalledTimes(5)
})

test('after a load beside a silent seed, a message delays no leave', async () => {
  const leaveAfter = async (messages: number) => {
    await using cluster = await simCluster({ nodes: 1, options: QUIET })
    const node = await loadedBesideSilentSeed(cluster)
    for (let count = 0; count < messages; count++) await node.topic('news', PLAIN).publish('')
    return await durationOf(cluster, node.leave())
  }
  expect(await leaveAfter(1)).toBe(await leaveAfter(0))
})

test.each([
  [0, 7000],
  [5500, 200],
])(
  'after a load beside a silent seed, a message from %i ms on meets its limit of %i ms',
  async (atMs, timeoutMs) => {
    await using cluster = await simCluster({ nodes: 1, options: QUIET })
    const topic = besideSilentSeed(cluster).topic('news')
    cluster.freeze('new', 3000)
    await cluster.run(atMs)
    const publishing = topic.publish('started', { timeoutMs })
    expect(await durationOf(cluster, publishing)).toBeLessThan(timeoutMs)
  },
)

test.each([
  [0, 0],
  [1000, 1500],
])(
  'after a load of 6 s, a message with a limit of %i ms goes out, also if a block of %i ms follows',
  async (timeoutMs, blockMs) => {
    await using cluster = await simCluster({ nodes: 1, options: QUIET })
    const topic = besideSilentSeed(cluster).topic('news')
    const heard = vi.fn()
    void topic.subscribe(heard)
    cluster.freeze('new', 6000)
    await cluster.run(6010)
    const publishing = topic.publish('started', { timeoutMs })
    if (blockMs > 0) cluster.freeze('new', blockMs)
    await cluster.complete(publishing)
    expect(heard).toHaveBeenCalledOnce()
  },
)

test.each([
  [6000, 6010, 20],
  [3000, 0, 5100],
  [3000, 5300, 20],
  [6000, 7000, 20],
  [6000, 0, 6500],
])(
  'after a load of %i ms beside a silent seed, calls from %i ms on end before their signal aborts %i ms later',
  async (loadMs, atMs, abortMs) => {
    for (const call of [publishWith, subscribersWith]) {
      await using cluster = await simCluster({ nodes: 1, options: QUIET })
      const node = besideSilentSeed(cluster)
      cluster.freeze('new', loadMs)
      await cluster.run(atMs)
      const controller = new AbortController()
      cluster.after(abortMs, () => controller.abort())
      expect(await durationOf(cluster, call(node, controller.signal))).toBeLessThan(abortMs)
    }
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

test.each([
  ['a silent seed', besideSilentSeed],
  ['a seed that is well', (cluster: SimCluster) => cluster.start('new')],
])('beside %s, a message whose limit ends late in a load still goes out', async (_, start) => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const topic = start(cluster).topic('news')
  const heard = vi.fn()
  void topic.subscribe(heard)
  const publishing = topic.publish('started', { timeoutMs: 5000 })
  cluster.freeze('new', 6000)
  expect(await durationOf(cluster, publishing)).toBeLessThanOrEqual(6001)
  expect(heard).toHaveBeenCalledOnce()
})

test('a message whose limit ends early in a load still goes out', async () => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const publishing = besideSilentSeed(cluster).topic('news').publish('started', { timeoutMs: 4000 })
  cluster.freeze('new', 6000)
  expect(await durationOf(cluster, publishing)).toBe(6000)
})
