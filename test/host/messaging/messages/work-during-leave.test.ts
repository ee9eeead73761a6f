// Work that has begun when a node calls `leave()`.

import { expect, test } from 'vitest'
import type { Node } from '../../../../src/host/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

type Cluster = Awaited<ReturnType<typeof simCluster>>

const sleep = (cluster: Cluster, ms: number) => new Promise<void>((done) => cluster.after(ms, done))
const outcome = (call: Promise<unknown>) =>
  call.then(
    () => 'ok',
    (error) => error.cause?.code ?? error.code,
  )

async function settled(options: Partial<Parameters<typeof simCluster>[0]> = {}) {
  const cluster = await simCluster({ nodes: 3, options: { logger: false }, ...options })
  await cluster.run(3000)
  return cluster
}

/** Locks, writes, publishes, broadcasts, and asks another member and itself. */
async function useAll(node: Node): Promise<void> {
  await node.lock('account', async ({ signal }) => {
    await node.request({}, 'mail', '', { signal })
    await node.request({ key: 'k' }, 'render')
  })
  await node.state.map('orders').set('last', 7)
  await node.topic('orders', { receipts: false }).publish('published')
  await node.broadcast('announced')
}

const BEGIN = {
  handler: (server: Node, caller: Node, work: () => Promise<void>) => {
    server.onRequest('order', work)
    return caller.request(server.name, 'order')
  },
  section: (server: Node, _: Node, work: () => Promise<void>) => server.lock('outer', work),
  job: (server: Node, _: Node, work: () => Promise<void>) =>
    server.once('job', work, { ttlMs: 3_600_000 }),
}

test.for(
  (['handler', 'section', 'job'] as const).flatMap((kind) => [
    { kind, workMs: 100 },
    { kind, workMs: 4300 },
  ]),
)('a $kind can still use the node $workMs ms into its leave', async ({ kind, workMs }) => {
  await using cluster = await settled()
  const [caller, server] = [cluster.node('n1'), cluster.node('n2')]
  const heard: string[] = []
  caller.onRequest('mail', () => 'sent')
  server.onRequest('render', () => 'page')
  caller.on('user', ({ name }) => heard.push(name))
  caller.on('gap', () => heard.push('gap'))
  const orders = caller.topic('orders', { receipts: false })
  await cluster.complete(orders.subscribe(({ text }) => heard.push(text)))
  await cluster.run(2000)
  const work = () => sleep(cluster, workMs).then(() => useAll(server))
  const result = outcome(BEGIN[kind](server, caller, work))
  await cluster.run(50)
  await cluster.complete(server.leave({ onUnfinished: () => heard.push('unfinished') }))
  expect(await cluster.complete(result)).toBe('ok')
  expect(caller.state.map('orders').get('last')).toBe(7)
  await cluster.run(40_000)
  expect(heard.sort()).toEqual(['announced', 'published'])
})

test('handlers that wait for a taken lock get it while their node leaves', async () => {
  await using cluster = await settled()
  const server = cluster.node('n2')
  server.onRequest('book', () => server.lock('seat', () => sleep(cluster, 20)))
  void cluster.node('n3').lock('seat', () => sleep(cluster, 1000))
  await cluster.run(50)
  const book = () => outcome(cluster.node('n1').request('n2', 'book'))
  const results = Promise.all(Array.from({ length: 20 }, book))
  await cluster.run(50)
  await cluster.complete(server.leave())
  expect(await cluster.complete(results)).toEqual(Array(20).fill('ok'))
})

test('requests that are under way when a member leaves go to another one', async () => {
  await using cluster = await settled({ delayMs: 20 })
  const caller = cluster.node('n1')
  for (const node of cluster.nodes.slice(1))
    node.onRequest('save', ({ text }) =>
      sleep(cluster, 200).then(() => node.state.map('saved').set(text, 1)),
    )
  await cluster.run(2000)
  await cluster.complete(caller.request('n2', 'save', 'connects'))
  const leaving = cluster.node('n2').leave()
  const results: Promise<string>[] = []
  for (let i = 0; i < 50; i++) {
    results.push(outcome(caller.request({}, 'save', `${i}`)))
    await cluster.run(4)
  }
  await cluster.complete(leaving)
  expect(await cluster.complete(Promise.all(results))).toEqual(Array(50).fill('ok'))
})

test('the last member with a handler answers a request that is under way when it leaves', async () => {
  await using cluster = await settled({ delayMs: 20 })
  const [caller, server] = [cluster.node('n1'), cluster.node('n2')]
  server.onRequest('read', () => 'value')
  await cluster.run(2000)
  await cluster.complete(caller.request({}, 'read'))
  const result = outcome(caller.request({}, 'read'))
  await cluster.complete(server.leave())
  expect(await cluster.complete(result)).toBe('ok')
})

test('a handler on a node that leaves begins no job', async () => {
  await using cluster = await settled()
  const server = cluster.node('n2')
  server.onRequest('start', () =>
    sleep(cluster, 100).then(() => server.once('job', () => {}, { ttlMs: 3_600_000 })),
  )
  const result = outcome(cluster.node('n1').request('n2', 'start'))
  await cluster.run(20)
  await cluster.complete(server.leave())
  expect(await cluster.complete(result)).toBe('HEARSAY_LEFT')
})

test('a loop of locks does not delay the leave', async () => {
  await using cluster = await settled()
  const { lock, leave } = cluster.node('n1')
  const loop = async (key: string) => {
    for (;;) await lock(key, () => sleep(cluster, key.length * 7))
  }
  const ends = Promise.all(['a', 'bb', 'ccc'].map((key) => outcome(loop(key))))
  await cluster.run(500)
  await cluster.complete(leave(), { withinMs: 500 })
  expect(await ends).toEqual(Array(3).fill('HEARSAY_LEFT'))
})

test('a long section is asked to stop at once, also beside a handler that never ends', async () => {
  await using cluster = await settled()
  const server = cluster.node('n2')
  const stopped = server.lock(
    'leader',
    ({ signal }) => new Promise((done) => signal.addEventListener('abort', done)),
  )
  await cluster.run(10_000)
  server.onRequest('never', () => new Promise(() => {}))
  void outcome(cluster.node('n1').request('n2', 'never'))
  await cluster.run(20)
  void server.leave()
  await cluster.complete(stopped, { withinMs: 10 })
})

test.for([0, 2000])(
  'a section that a handler begins after %i ms gets its abort in time to save its position',
  async (afterMs) => {
    await using cluster = await settled()
    const [caller, server] = [cluster.node('n1'), cluster.node('n2')]
    server.onRequest('import', async () => {
      await sleep(cluster, afterMs)
      await server.lock('import', async ({ signal }) => {
        while (!signal.aborted) await sleep(cluster, 700)
        await server.state.map('imports').set('position', 7)
      })
    })
    const result = outcome(caller.request('n2', 'import'))
    await cluster.run(50)
    await cluster.complete(server.leave(), { withinMs: afterMs + 2000 })
    expect([await result, caller.state.map('imports').get('position')]).toEqual(['ok', 7])
  },
)

test.for(['handler', 'section', 'job'] as const)(
  'a loop begins no section that the exit would cut off, while a %s still gets its lock',
  async (kind) => {
    await using cluster = await settled()
    const server = cluster.node('n2')
    const loop = async () => {
      for (let i = 0; ; i++) await server.lock(`item ${i}`, () => sleep(cluster, 1900))
    }
    const work = () => sleep(cluster, 4200).then(() => server.lock('item last', () => {}))
    const results = Promise.all(
      [loop(), BEGIN[kind](server, cluster.node('n1'), work)].map(outcome),
    )
    await cluster.run(50)
    await cluster.complete(server.leave({ onUnfinished: () => expect.unreachable() }))
    expect(await results).toEqual(['HEARSAY_LEFT', 'ok'])
  },
)

test.for([800, 2000])(
  'beside an endless job, members learn of the leave in time for requests of %i ms',
  async (workMs) => {
    await using cluster = await settled()
    const [caller, server] = [cluster.node('n1'), cluster.node('n2')]
    server.onRequest('render', () => sleep(cluster, workMs))
    void server.once('report', () => new Promise(() => {}), { ttlMs: 3_600_000 })
    await cluster.run(100)
    void server.leave()
    const results: Promise<string>[] = []
    while (caller.members({ status: 'alive' }).length === 3) {
      results.push(outcome(caller.request('n2', 'render')))
      await cluster.run(100)
    }
    expect(new Set(await cluster.complete(Promise.all(results)))).toEqual(new Set(['ok']))
  },
)

test('an aborted singleton saves under a lock whose section once took longer than a leave', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const node = cluster.node('n1')
  const save = (ms: number) =>
    node.lock('index', () => new Promise((done) => cluster.after(ms, () => done(ms))))
  await cluster.complete(save(6000))
  let saved: unknown
  node.singleton('poll', async ({ signal }) => {
    await new Promise((done) => signal.addEventListener('abort', done))
    saved = await save(20)
  })
  await cluster.run(1000)
  await cluster.complete(node.leave())
  expect(saved).toBe(20)
})
