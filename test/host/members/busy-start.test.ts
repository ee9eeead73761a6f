// The waits at the start leave out a few loads. They do not grow on a member whose turns are all long.

import { expect, test, vi } from 'vitest'
import { expressStore } from '../../../src/adapters/limits.ts'
import type { Node } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const QUIET = { logger: false } as const

function storeOn(node: Node) {
  const store = expressStore(node, 'login')
  store.init({ windowMs: 3_600_000, limit: 1 })
  return store
}

function besideSilentSeed(cluster: SimCluster): Node {
  cluster.freeze('n1', 1_000_000)
  return cluster.start('new')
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

async function durationOf(cluster: SimCluster, call: Promise<unknown>): Promise<number> {
  const startMs = cluster.nowMs
  return await cluster.complete(call.then(() => Math.round(cluster.nowMs - startMs)))
}

test('with turns of 500 ms, the first hit beside a silent seed takes two turns', async () => {
  await using cluster = await simCluster({ nodes: 1, options: QUIET })
  const store = storeOn(besideSilentSeed(cluster))
  cluster.busy('new', 500)
  expect(await durationOf(cluster, store.increment('client'))).toBeLessThanOrEqual(1000)
})

test.each([100, 200, 400, 600])(
  'with turns of %i ms, a message beside a silent seed goes out in the first turn after 5 s',
  async (turnMs) => {
    await using cluster = await simCluster({ nodes: 1, options: QUIET })
    const topic = besideSilentSeed(cluster).topic('news')
    cluster.busy('new', turnMs)
    expect(await durationOf(cluster, topic.publish('started'))).toBeLessThanOrEqual(5000 + turnMs)
  },
)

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
  [6000, 6010, 500],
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

test.each([0, 6000.2])(
  'a message with a signal, sent at %d ms, reaches the others after a load of 6 s',
  async (atMs) => {
    await using cluster = await simCluster({ nodes: 2, options: QUIET })
    const heard = vi.fn()
    await cluster.complete(cluster.node('n2').topic('news').subscribe(heard))
    const node = cluster.start('new')
    const publish = () => void publishWith(node, new AbortController().signal)
    if (atMs === 0) publish()
    else cluster.after(atMs, publish)
    cluster.freeze('new', 6000)
    await cluster.run(8000)
    expect(heard).toHaveBeenCalledOnce()
  },
)

test.each([2000, 5000])(
  'after a load beside a silent seed, a request of 1.5 s meets its limit of %i ms',
  async (timeoutMs) => {
    await using cluster = await simCluster({ nodes: 1, options: QUIET })
    const node = besideSilentSeed(cluster)
    node.onRequest('price', () => new Promise((done) => cluster.after(1500, () => done('7'))))
    cluster.freeze('new', 6000)
    await cluster.run(6020)
    const answer = await cluster.complete(node.request({}, 'price', '', { timeoutMs }))
    expect(answer.text).toBe('7')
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

test('a call whose limit ends during a load does not end the wait of the others', async () => {
  await using cluster = await simCluster({ nodes: 2, options: QUIET })
  const heard = vi.fn()
  await cluster.complete(cluster.node('n2').topic('news').subscribe(heard))
  const node = cluster.start('new')
  node.request('n1', 'price', '', { timeoutMs: 5500 }).catch(() => {})
  void node.topic('news').publish('started')
  cluster.freeze('new', 6000)
  await cluster.run(8000)
  expect(heard).toHaveBeenCalledOnce()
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
  expect(await durationOf(cluster, publishing)).toBeLessThanOrEqual(6250)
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

test('three loads in a row lose no count and no message', async () => {
  await using cluster = await simCluster({ nodes: 3, options: QUIET })
  const heard = vi.fn()
  await cluster.complete(cluster.node('n2').topic('news').subscribe(heard))
  const clients = Array.from({ length: 60 }, (_, at) => `client ${at}`)
  const hitAll = (store: ReturnType<typeof storeOn>) =>
    cluster.complete(Promise.all(clients.map((client) => store.increment(client))))
  for (const node of cluster.nodes) storeOn(node)
  await cluster.run(3000)
  await hitAll(storeOn(cluster.node('n1')))
  const node = cluster.start('new')
  const store = storeOn(node)
  void node.topic('news').publish('started')
  for (const loadMs of [2000, 3000, 2000]) {
    cluster.freeze('new', loadMs)
    await cluster.run(loadMs + 0.1)
  }
  expect((await hitAll(store)).filter(({ totalHits }) => totalHits === 1)).toEqual([])
  await cluster.run(1000)
  expect(heard).toHaveBeenCalledOnce()
})
