// After a load, the seeds still get a moment to answer. No call fails because of that moment.

import { expect, test, vi } from 'vitest'
import type { Node } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'
import { besideSilentSeed, durationOf, QUIET } from './starts.ts'

const SECOND = { timeoutMs: 1000 }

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

test.each([4900, 6000, 12_000, 40_000])(
  'after a load of %i ms, messages without a limit and with a limit reach the others',
  async (loadMs) => {
    for (const limits of [{}, { timeoutMs: 100 }]) {
      await using cluster = await simCluster({ nodes: 2, options: QUIET })
      const heard = vi.fn()
      await cluster.complete(cluster.node('n2').topic('news').subscribe(heard))
      const topic = cluster.start('new').topic('news')
      cluster.after(loadMs + 0.2, () => void topic.publish('started', limits))
      cluster.freeze('new', loadMs)
      await cluster.run(loadMs + 1000)
      expect(heard).toHaveBeenCalledOnce()
    }
  },
)

test.each([
  [1000, 5050],
  [4000, 5050],
  [4900, 5150],
  [6000, 6250],
])(
  'beside a silent seed, a load of %i ms holds a message until %i ms at most',
  async (loadMs, untilMs) => {
    await using cluster = await simCluster({ nodes: 1, options: QUIET })
    const publishing = besideSilentSeed(cluster).topic('news').publish('started')
    cluster.freeze('new', loadMs)
    const tookMs = await durationOf(cluster, publishing)
    expect(tookMs).toBeGreaterThanOrEqual(5000)
    expect(tookMs).toBeLessThanOrEqual(untilMs)
  },
)

test('after a load, a message with a signal goes out at once, and warns that there was no join', async () => {
  const warn = vi.fn()
  const logger = { debug() {}, info() {}, warn, error() {} }
  await using cluster = await simCluster({ nodes: 1, options: { logger } })
  const node = await loadedBesideSilentSeed(cluster)
  expect(await durationOf(cluster, publishWith(node, new AbortController().signal))).toBe(0)
  expect(warn.mock.calls.filter(([, text]) => /not ready after/.test(text))).toHaveLength(1)
})

const slowly = (cluster: SimCluster, ms: number) => () =>
  new Promise<string>((done) => cluster.after(ms, () => done('7')))

test.each([
  ['any member', async (node: Node) => (await node.request({}, 'price', '', SECOND)).text],
  ['this node', async (node: Node) => (await node.request(node.name, 'price', '', SECOND)).text],
  ['all members', async (node: Node) => (await node.query('price', '', SECOND)).answers[0]?.text],
])('after a load, a handler of this node has the whole limit of a call to %s', async (_, ask) => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const node = await loadedBesideSilentSeed(cluster)
  node.onRequest('price', () => node.topic('asked').publish('').then(slowly(cluster, 990)))
  expect(await cluster.complete(ask(node))).toBe('7')
})

test('after a load, a message with receipts and a limit does not wait if this node subscribes', async () => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const topic = (await loadedBesideSilentSeed(cluster)).topic('news', { receipts: true })
  void topic.subscribe(() => {})
  expect(await durationOf(cluster, topic.publish('started', SECOND))).toBe(0)
})

test('after a load, `close` lets the messages go that nobody has awaited', async () => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const node = await loadedBesideSilentSeed(cluster)
  const heard = vi.fn()
  node
    .topic('news')
    .subscribe(heard)
    .catch(() => {})
  const publishing = node.topic('news').publish('started')
  await cluster.run(50)
  await cluster.complete(Promise.all([publishing, node.close()]))
  expect(heard).toHaveBeenCalledOnce()
})

test('after a load, a full queue opens the gate and refuses nothing', async () => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const topic = (await loadedBesideSilentSeed(cluster)).topic('news')
  const megabyte = new Uint8Array(2 ** 20)
  const publishes = Array.from({ length: 100 }, () => topic.publish(megabyte))
  expect(await durationOf(cluster, Promise.all(publishes))).toBeLessThan(10)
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

test('after a load beside a silent seed, a leave lets a waiting message go in time', async () => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const node = besideSilentSeed(cluster)
  cluster.freeze('new', 6000)
  await cluster.run(6020)
  const publishing = node.topic('news').publish('started')
  void node.leave({ timeoutMs: 1000 })
  expect(await durationOf(cluster, publishing)).toBeLessThanOrEqual(100)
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

test('a call whose limit ends within the plain 5 s times out, also during a load', async () => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const publishing = besideSilentSeed(cluster).topic('news').publish('started', { timeoutMs: 4000 })
  cluster.freeze('new', 6000)
  await expect(cluster.complete(publishing)).rejects.toMatchObject({ code: 'HEARSAY_TIMEOUT' })
})

test.each([{ timeoutMs: 2000 }, {}])(
  'after a load beside a silent seed, a handler may publish for a request of its own node with %o',
  async (limits) => {
    await using cluster = await simCluster({ nodes: 1, options: QUIET })
    const node = besideSilentSeed(cluster)
    node.onRequest('order', async () => void (await node.topic('orders').publish('tea')))
    cluster.freeze('new', 6000)
    await cluster.run(6020)
    const asking = node.request(node.name, 'order', '', limits)
    expect(await durationOf(cluster, asking)).toBeLessThanOrEqual(1000)
  },
)
