// Counts of rate limits outlast crashes, restarts, blocks, and deployments of processes that have no limiter yet.

import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { countKeyOf } from '../../../src/adapters/limits/shared-counts.ts'
import { expressStore } from '../../../src/adapters/limits.ts'
import { Rendezvous } from '../../../src/host/base/rendezvous.ts'
import { countsOf } from '../../../src/host/coordination/counts/counts.ts'
import { QueueSize } from '../../../src/host/network/links/limits.ts'
import { type SimCluster, virtualStore } from '../../../src/testing/index.ts'
import { withCouncils } from './council/councils.ts'
import { loggerTo, messagesOf, settled } from './rig.ts'

const KEYS = Array.from({ length: 60 }, (_, at) => `client ${at}`)

const ownersOf = ({ names }: SimCluster, key: string) =>
  new Rendezvous(names).nearest(countKeyOf(`login:${key}`), 2)

function storeOn(cluster: SimCluster, name: string, windowMs = 3_600_000) {
  const store = expressStore(cluster.node(name), 'login')
  store.init({ windowMs, limit: 5 })
  return store
}

/** Each client hits once. Returns the different counts. */
async function hitAll(cluster: SimCluster, name: string, windowMs?: number) {
  const store = storeOn(cluster, name, windowMs)
  const counts = await cluster.complete(Promise.all(KEYS.map((key) => store.increment(key))))
  return [...new Set(counts.map(({ totalHits }) => totalHits))]
}

async function withLimiters(nodes: number, limiters = nodes) {
  const cluster = await settled({ nodes, options: { logger: false } })
  for (const name of cluster.names.slice(0, limiters)) storeOn(cluster, name)
  await cluster.run(3000)
  return cluster
}

describe.each([3, 18])('among %i members', (nodes) => {
  test.each(['kill', 'crash'] as const)(
    'counts outlast a %s of one member after the other, 100 ms after a hit',
    async (how) => {
      await using cluster = await withLimiters(nodes)
      for (const [at, name] of ['n2', 'n3'].entries()) {
        expect(await hitAll(cluster, 'n1')).toEqual([at + 1])
        await cluster.run(100)
        cluster[how](name)
        await cluster.run(20_000)
      }
      expect(await hitAll(cluster, 'n1')).toEqual([3])
    },
  )

  test.each([true, false])(
    'idle counts outlast a quick restart of each member; with limiters: %s',
    async (isEager) => {
      await using cluster = await withLimiters(nodes, isEager ? nodes : 1)
      await hitAll(cluster, 'n1')
      for (const name of cluster.names) {
        await cluster.run(3000)
        cluster.crash(name)
        cluster.start(name)
        if (isEager) storeOn(cluster, name)
      }
      expect(await hitAll(cluster, 'n2')).toEqual([2])
    },
  )

  test('counts outlast a deployment of processes that create their limiters later', async () => {
    await using cluster = await withLimiters(nodes, 2)
    await hitAll(cluster, 'n1')
    for (const name of cluster.names) {
      cluster.start(`new-${name}`)
      await cluster.run(1000)
      await cluster.complete(cluster.node(name).leave())
    }
    expect([await hitAll(cluster, 'new-n1'), await hitAll(cluster, 'new-n2')]).toEqual([[2], [3]])
  })
})

test('refused clients stay refused when all members create their limiters at once', async () => {
  await using cluster = await withLimiters(3)
  for (let round = 0; round < 5; round++) await hitAll(cluster, 'n1')
  for (const name of cluster.names) {
    cluster.start(`new-${name}`)
    await cluster.run(10_000)
    await cluster.complete(cluster.node(name).leave())
  }
  for (const name of cluster.names) storeOn(cluster, name)
  expect(await hitAll(cluster, 'new-n1')).toEqual([6])
})

test('a member without a limiter counts no hit beside one that has a limiter', async () => {
  await using cluster = await withLimiters(3, 1)
  for (const name of ['n2', 'n3']) cluster.freeze(name, 800)
  const startMs = cluster.nowMs
  expect([await hitAll(cluster, 'n1'), cluster.nowMs - startMs]).toEqual([[1], 0])
})

test('a blocked member delays no copy for another one', async () => {
  await using cluster = await withLimiters(4)
  const keys = KEYS.filter((key) => ownersOf(cluster, key)[0] === 'n1')
  const copied = keys.filter((key) => ownersOf(cluster, key)[1] === 'n2')
  const store = storeOn(cluster, 'n1')
  cluster.freeze('n3', 1500)
  for (const _ of [1, 2]) {
    await Promise.all(keys.map((key) => store.increment(key)))
    await cluster.run(100)
  }
  cluster.kill('n1')
  const reads = Promise.all(copied.map((key) => storeOn(cluster, 'n2').get(key)))
  expect(new Set((await cluster.complete(reads)).map((one) => one.totalHits))).toEqual(new Set([2]))
})

test('a hit waits for a count whose former owner is blocked', async () => {
  await using cluster = await withLimiters(2)
  await hitAll(cluster, 'n1')
  cluster.start('new')
  await cluster.run(3000)
  for (const name of ['n1', 'n2']) cluster.freeze(name, 800)
  expect(await hitAll(cluster, 'new')).toEqual([2])
})

test('an owner that wakes from a block first collects the hits that others have counted', async () => {
  await using cluster = await withLimiters(3)
  await hitAll(cluster, 'n1')
  await cluster.run(100)
  cluster.freeze('n3', 3000)
  const store = storeOn(cluster, 'n3')
  const waking = new Promise<{ totalHits: number }[]>((resolve) =>
    cluster.after(3000.001, () => resolve(Promise.all(KEYS.map((key) => store.increment(key))))),
  )
  for (let round = 0; round < 4; round++) await hitAll(cluster, 'n1')
  const counts = await cluster.complete(waking)
  expect(counts.filter(({ totalHits }) => totalHits <= 5)).toEqual([])
})

test('a refused client stays refused if its owner ends before the next one has a copy', async () => {
  await using cluster = await withLimiters(3)
  const key = KEYS.find((one) => String(ownersOf(cluster, one)) === 'n3,n2') ?? ''
  const hit = () => cluster.complete(storeOn(cluster, 'n1').increment(key))
  await hitAll(cluster, 'n1')
  await cluster.run(3000)
  cluster.cut('n3', 'n2')
  for (let at = 0; at < 4; at++) await hit()
  await cluster.run(100)
  cluster.crash('n3')
  await cluster.run(20_000)
  expect((await hit()).totalHits).toBe(6)
})

test('hits that a slow owner answers too late count once', async () => {
  await using cluster = await withLimiters(3)
  cluster.busy('n3', 1200)
  await cluster.run(2500)
  await hitAll(cluster, 'n1')
  await cluster.run(5000)
  cluster.busy('n3', 0)
  await cluster.run(5000)
  expect(await hitAll(cluster, 'n1')).toEqual([2])
})

test('hits that a slow owner answers too late still count while its rows have not arrived', async () => {
  await using cluster = await withLimiters(3)
  for (const name of ['n1', 'n2']) {
    const { kept } = countsOf(cluster.node(name))
    const receive = kept.receive.bind(kept)
    kept.receive = (row, from) => void (from === 'n3' || receive(row, from))
  }
  cluster.busy('n3', 1200)
  await cluster.run(2500)
  await hitAll(cluster, 'n1')
  await cluster.run(5000)
  expect(await hitAll(cluster, 'n1')).toEqual([2])
})

test.each([8000, 120_000])(
  'hits whose answers a partition of %i ms has swallowed count once',
  async (healMs) => {
    for (const afterMs of [0.5, 0.75, 1]) {
      await using cluster = await withLimiters(3)
      await hitAll(cluster, 'n1')
      await cluster.run(2000)
      cluster.after(afterMs, () => cluster.partition(['n3'], { healMs }))
      await hitAll(cluster, 'n1')
      await cluster.run(healMs + 40_000)
      expect(await hitAll(cluster, 'n2')).toEqual([3])
    }
  },
)

test('a copy that a block has made outlast its window adds nothing to the next one', async () => {
  await using cluster = await withLimiters(2)
  const key = KEYS.find((one) => ownersOf(cluster, one)[0] === 'n1') ?? ''
  const store = storeOn(cluster, 'n1', 5000)
  cluster.freeze('n2', 800)
  for (const _ of [1, 2, 3]) await store.increment(key)
  await cluster.run(5100)
  await store.increment(key)
  await cluster.run(2000)
  expect((await store.get(key)).totalHits).toBe(1)
  cluster.kill('n1')
  expect((await cluster.complete(storeOn(cluster, 'n2').get(key))).totalHits).toBe(1)
})

test('a hit that reaches a blocked owner also by a detour counts once', async () => {
  await using cluster = await withLimiters(3)
  cluster.freeze('n3', 800)
  expect([await hitAll(cluster, 'n1'), await hitAll(cluster, 'n2')]).toEqual([[1], [2]])
})

test('a hit whose answer finds no room in the queue of its owner counts once', async () => {
  const options = { logger: false as const, limits: { waitingMessages: 8 } }
  await using cluster = await settled({ nodes: 2, delayMs: 20, options })
  for (const name of cluster.names) storeOn(cluster, name)
  await cluster.run(3000)
  const stores = cluster.names.map((name) => storeOn(cluster, name))
  const hits: Promise<{ totalHits: number }>[] = []
  const refusals = vi.spyOn(QueueSize.prototype, 'add')
  onTestFinished(() => refusals.mockRestore())
  // Each round has its own requests, and each member has its queue full of those when it must answer.
  for (let round = 0; round < 300; round++) {
    for (const store of stores) hits.push(...KEYS.slice(0, 8).map((key) => store.increment(key)))
    await cluster.run(0.03)
  }
  const counts = (await cluster.complete(Promise.all(hits))).map(({ totalHits }) => totalHits)
  expect(counts.filter((count) => count <= 5)).toHaveLength(8 * 5)
  expect(refusals.mock.results.some(({ value }) => value !== undefined)).toBe(true)
  await cluster.run(3000)
  const reads = KEYS.slice(0, 8).map(
    async (key) => (await storeOn(cluster, 'n1').get(key)).totalHits,
  )
  expect(await cluster.complete(Promise.all(reads))).toEqual(Array(8).fill(600))
})

test('a detour that fails logs no error', async () => {
  const warnings: string[] = []
  const logger = { ...loggerTo(warnings), error: loggerTo(warnings).warn }
  await using cluster = await settled({ nodes: 3, options: { logger } })
  for (const name of cluster.names) storeOn(cluster, name)
  await cluster.run(3000)
  cluster.freeze('n3', 4000)
  await hitAll(cluster, 'n1')
  await cluster.run(3000)
  expect(warnings.filter((text) => text.includes('threw'))).toEqual([])
})

describe('a count far below its limit', () => {
  /** The member n1 sends hits one after the other to the owner n2, whose copy is at n3. */
  async function start() {
    const cluster = await withLimiters(3)
    const key = KEYS.find((one) => `${ownersOf(cluster, one)}` === 'n2,n3') ?? expect.unreachable()
    const store = expressStore(cluster.node('n1'), 'login')
    store.init({ windowMs: 60_000, limit: 3200 })
    const hit = async (count: number) => {
      for (let at = 0; at < count; at++) await store.increment(key)
    }
    const countAfterKill = async () => {
      cluster.kill('n2')
      return (await cluster.complete(store.get(key))).totalHits
    }
    return Object.assign(cluster, { countAfterKill, hit })
  }

  test('costs one message and its answer for each hit', async () => {
    await using cluster = await start()
    const before = messagesOf(cluster)
    await cluster.complete(cluster.hit(100))
    expect(messagesOf(cluster) - before).toBe(200)
  })

  test('is copied within a second', async () => {
    await using cluster = await start()
    await cluster.complete(cluster.hit(5))
    await cluster.run(1000)
    expect(await cluster.countAfterKill()).toBe(5)
  })

  test('is copied when it has grown by a 32nd of the limit', async () => {
    await using cluster = await start()
    await cluster.complete(cluster.hit(150))
    expect(await cluster.countAfterKill()).toBe(101)
  })
})

test('a member that loses the owner right after answers beyond half of the limit goes on from that count', async () => {
  await using cluster = await settled({ nodes: 4, options: { logger: false } })
  const [store] = ['n1', 'n2', 'n3'].map((name) => {
    const store = expressStore(cluster.node(name), 'login')
    store.init({ windowMs: 3_600_000, limit: 20 })
    return store
  })
  await cluster.run(3000)
  const key = KEYS.find((key) => ownersOf(cluster, key).join() === 'n2,n3') ?? ''
  const hit = async () => (await store?.increment(key))?.totalHits
  const split = () => cluster.partition(['n1', 'n4'])
  // The answers take the detour, while the copy still waits for the direct path.
  cluster.cut('n1', 'n2')
  cluster.cut('n2', 'n1')
  await cluster.complete(Promise.all(Array.from({ length: 15 }, hit)).then(split))
  expect(await cluster.complete(hit())).toBe(16)

  cluster.heal()
  await cluster.run(30_000)
  expect(await cluster.complete(hit())).toBe(17)
})

test('a worker gets no count from a member that knows that it is cut off', async () => {
  await using rig = await withCouncils({ nodes: 4, options: { state: { store: virtualStore() } } })
  const { cluster, councilOf } = rig
  await cluster.add('worker', { outboundOnly: true })
  for (const name of cluster.names) await hitAll(cluster, name)
  cluster.partition(['n3', 'n4', 'worker'])
  // The first half that asks the store goes on.
  await cluster.complete(cluster.node('n1').lock('tie', () => {}))
  const isCutOff = (name: string) => councilOf(name).state.kind === 'cut-off'
  await cluster.until(() => ['n3', 'n4'].every(isCutOff), { withinMs: 20_000 })
  const hits = KEYS.map((key) => storeOn(cluster, 'worker').increment(key))
  const outcomes = await cluster.complete(Promise.allSettled(hits))
  expect(outcomes.filter(({ status }) => status === 'fulfilled')).toEqual([])
})
