// Rate limits while the owner of a key is blocked, in virtual time.

import { expect, test, vi } from 'vitest'
import { countKeyOf } from '../../../src/adapters/limits/shared-counts.ts'
import {
  expressStore,
  fastifyStore,
  honoStore,
  nestStorage,
  type WhenLateOptions,
} from '../../../src/adapters/limits.ts'
import { Rendezvous } from '../../../src/host/base/rendezvous.ts'
import type { Node } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'

const windowMs = 900_000
const KEYS = Array.from({ length: 20 }, (_, at) => `client ${at}`)
const ESTIMATE = { whenLate: 'estimate' } as const

type MakeHit = (
  node: Node,
  limit: number,
  options: WhenLateOptions,
) => (key: string) => Promise<number>

const windowed =
  (make: typeof expressStore): MakeHit =>
  (node, limit, options) => {
    const store = make(node, 'api', options)
    store.init({ windowMs, limit })
    return async (key) => (await store.increment(key)).totalHits
  }

const STORES = {
  express: windowed(expressStore),
  hono: windowed(honoStore),
  fastify(node, max, options) {
    const store = new (fastifyStore(node, options))({}).child({ max, timeWindow: windowMs })
    return (key) =>
      new Promise((done) => store.incr(key, (_, count) => done(count?.current ?? 0), windowMs, max))
  },
  nest(node, limit, options) {
    const storage = nestStorage(node, options)
    return async (key) => (await storage.increment(key, windowMs, limit, windowMs, 'api')).totalHits
  },
} satisfies Record<string, MakeHit>

async function start(make: MakeHit, limit: number, options: WhenLateOptions = {}) {
  const cluster = await simCluster({ nodes: 4 })
  const hits = cluster.nodes.map((node) => make(node, limit, options))
  await cluster.run(3000)
  /** Hits each key on one member. Returns the counts, and the time of the slowest. */
  const hitAll = async (at: number, keys = KEYS) => {
    const startMs = cluster.nowMs
    const all = Promise.all(keys.map((key) => hits[at]?.(key) ?? 0))
    return await cluster.complete(all.then((counts) => ({ counts, ms: cluster.nowMs - startMs })))
  }
  const keyOfLast =
    KEYS.find((key) => new Rendezvous(cluster.names).first(countKeyOf(`api:${key}`)) === 'n4') ?? ''
  return Object.assign(cluster, { hitAll, keyOfLast })
}

test.each(
  Object.entries(STORES).flatMap(([name, make]) =>
    [{}, ESTIMATE].map((options) => [name, options, make] as const),
  ),
)('%s with %j does not wait, and counts each hit once', async (_, options, make) => {
  await using cluster = await start(make, 100, options)
  cluster.freeze('n4', 600)
  for (const count of [1, 2, 3]) {
    const { counts, ms } = await cluster.hitAll(0)
    expect(new Set(counts)).toEqual(new Set([count]))
    expect(ms).toBeLessThan(15)
  }
  await cluster.run(1000)
  await cluster.hitAll(1)
  await cluster.run(200)
  expect(new Set((await cluster.hitAll(1)).counts)).toEqual(new Set([5]))
})

test.each([
  [31, {}],
  [5, ESTIMATE],
])('a limit of %i with %j waits for the exact count', async (limit, options) => {
  await using cluster = await start(STORES.express, limit, options)
  await cluster.hitAll(1)
  cluster.freeze('n4', 300)
  expect(new Set((await cluster.hitAll(0)).counts)).toEqual(new Set([2]))
})

test.each([900, 3000])(
  'estimates let no further hit pass, in repeated blocks of %i ms',
  async (blockMs) => {
    await using cluster = await start(STORES.express, 100, ESTIMATE)
    const hundred = Array(100).fill(cluster.keyOfLast)
    const { counts } = await cluster.hitAll(3, hundred)
    for (const at of [0, 1, 2, 0, 1, 2]) {
      cluster.freeze('n4', blockMs)
      counts.push(...(await cluster.hitAll(at, hundred)).counts)
      await cluster.run(5000)
    }
    const passed = counts.filter((count) => count <= 100).length
    expect(passed).toBe(100)
  },
)

test.each(Object.entries(STORES))(
  'a spent limit of %s holds in each stall, also on members that never saw the client',
  async (_, make) => {
    await using cluster = await start(make, 5)
    for (let hit = 0; hit < 5; hit++) await cluster.hitAll(3)
    for (const at of [0, 1, 2]) {
      cluster.freeze('n4', 3000)
      for (let hit = 0; hit < 3; hit++)
        expect(Math.min(...(await cluster.hitAll(at)).counts)).toBeGreaterThan(5)
      await cluster.run(8000)
    }
  },
)

test('a client whose count was reset is not refused in a stall', async () => {
  await using cluster = await start(STORES.express, 5)
  await cluster.hitAll(0, Array(6).fill(cluster.keyOfLast))
  const store = expressStore(cluster.node('n1'), 'api')
  store.init({ windowMs, limit: 5 })
  await cluster.complete(store.resetKey(cluster.keyOfLast))
  cluster.freeze('n4', 3000)
  expect((await cluster.hitAll(0, [cluster.keyOfLast])).counts).toEqual([1])
})

test('a wrong whenLate is refused, and one without effect causes a warning', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  using warned = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const node = cluster.node('n1')
  expect(() => nestStorage(node, { whenLate: 'guess' as never })).toThrow(
    "'wait' or 'estimate' expected",
  )
  expressStore(node, 'api', ESTIMATE).init({ windowMs, limit: () => 5 })
  expect(warned).toHaveBeenCalledWith(expect.stringContaining('whenLate has no effect'))
})

test('hits settle although their process has no further turn after its node has closed', async () => {
  await using cluster = await start(STORES.express, 5)
  const hits = Promise.allSettled(KEYS.map(STORES.express(cluster.node('n1'), 5, {})))
  cluster.kill('n1')
  expect(await cluster.complete(hits)).toHaveLength(KEYS.length)
})

test('a count that another member has reset does not return when its owner stalls', async () => {
  await using cluster = await start(STORES.express, 3)
  for (let round = 0; round < 3; round++) await cluster.hitAll(0)
  const store = expressStore(cluster.node('n2'), 'api')
  await cluster.complete(Promise.all(KEYS.map((key) => store.resetKey(key))))
  cluster.freeze('n4', 3000)
  expect((await cluster.hitAll(0)).counts).toEqual(KEYS.map(() => 1))
})
