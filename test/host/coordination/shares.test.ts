// Members pass hits within their shares, without the owner's answer. Exactly the limit passes nevertheless.

import { describe, expect, test } from 'vitest'
import { flexibleLimiter } from '../../../src/adapters/limits/flexible.ts'
import { countKeyOf } from '../../../src/adapters/limits/shared-counts.ts'
import { expressStore, nestStorage, type WhenLateOptions } from '../../../src/adapters/limits.ts'
import { Rendezvous } from '../../../src/host/base/rendezvous.ts'
import { messagesOf, settled } from './rig.ts'

const LIMIT = 100
const ESTIMATE = { whenLate: 'estimate' } as const

/** The member n1 owns the client's key, also beside a newcomer; `movingKey` moves to that newcomer. */
async function start(options: WhenLateOptions, { nodes = 4, windowMs = 60_000 } = {}) {
  const cluster = await settled({ nodes, options: { logger: false } })
  const storeOn = (name: string) => {
    const store = expressStore(cluster.node(name), 'api', options)
    store.init({ windowMs, limit: LIMIT })
    return store
  }
  for (const name of cluster.names) storeOn(name)
  await cluster.run(3000)
  const keyOf = (prefix: string, later = 'n1') => {
    const [before, after] = [
      new Rendezvous(cluster.names),
      new Rendezvous([...cluster.names, 'new']),
    ]
    const keys = Array.from({ length: 999 }, (_, at) => `client ${at}`)
    const fits = (key: string) => before.first(key) === 'n1' && after.first(key) === later
    return keys.find((key) => fits(countKeyOf(prefix + key))) ?? expect.unreachable()
  }
  const [key, movingKey] = [keyOf('api:'), keyOf('api:', 'new')]
  const timed = async <T>(work: Promise<T>) => {
    const startMs = cluster.nowMs
    return await cluster.complete(work.then((value) => ({ value, ms: cluster.nowMs - startMs })))
  }
  /** Sends hits at once. Returns how many pass, and the time of the slowest. */
  const hit = async (name: string, count: number, client = key) => {
    const store = storeOn(name)
    const all = Promise.all(Array.from({ length: count }, () => store.increment(client)))
    const { value, ms } = await timed(all)
    return { passed: value.filter(({ totalHits }) => totalHits <= LIMIT).length, ms }
  }
  const count = async () => (await cluster.complete(storeOn('n1').get(key))).totalHits
  return Object.assign(cluster, { count, hit, key, keyOf, movingKey, storeOn, timed })
}

const QUICK = { passed: 3, ms: expect.toSatisfy((ms: number) => ms < 15) }

describe.each([{}, ESTIMATE])('with %j', (options) => {
  test('exactly the limit passes beside an owner that blocks again and again', async () => {
    await using cluster = await start(options)
    let passed = 0
    for (let round = 0; round < 8; round++) {
      cluster.freeze('n1', 300)
      for (const name of ['n2', 'n3', 'n4']) passed += (await cluster.hit(name, 2)).passed
      passed += (await cluster.hit('n2', 10)).passed
      await cluster.run(400)
    }
    expect([passed, await cluster.count()]).toEqual([LIMIT, 128])
  })

  test('only the hits within a share of the limit wait for a blocked holder', async () => {
    await using cluster = await start(options)
    cluster.freeze('n4', 600)
    expect(await cluster.hit('n1', 60)).toEqual({ passed: 60, ms: 0 })
    await cluster.run(10)
    expect(await cluster.hit('n2', 37)).toEqual({ ...QUICK, passed: 37 })
    expect(await cluster.hit('n2', 9)).toEqual({ passed: 3, ms: expect.closeTo(500, -2) })
  })

  test.each([
    ['a member that has never seen it', 'n3', {}],
    ['a newcomer', 'new', {}],
    ['a worker', 'new', { outboundOnly: true }],
  ])('%s refuses a refused client, and passes others', async (_, name, nodeOptions) => {
    await using cluster = await start(options)
    await cluster.hit('n2', LIMIT)
    if (name === 'new') await cluster.add(name, nodeOptions)
    cluster.storeOn(name)
    await cluster.run(3000)
    cluster.freeze('n1', 600)
    const others = Array.from({ length: 20 }, (_, at) => `other ${at}`)
    for (const other of others) expect(await cluster.hit(name, 3, other)).toEqual(QUICK)
    expect((await cluster.hit(name, 3)).passed).toBe(0)
  })

  test('a holder that has missed a recall in a block passes no hit when it wakes', async () => {
    await using cluster = await start(options)
    cluster.partition(['n4'], { healMs: 1900 })
    cluster.freeze('n4', 2000)
    const waking = new Promise<{ totalHits: number }>((resolve) =>
      cluster.after(2000.001, () => resolve(cluster.storeOn('n4').increment(cluster.key))),
    )
    expect((await cluster.hit('n1', LIMIT)).passed).toBe(LIMIT)
    expect((await cluster.complete(waking)).totalHits).toBeGreaterThan(LIMIT)
  })

  test('the share returns after the end of the window', async () => {
    await using cluster = await start(options, { windowMs: 5000 })
    await cluster.hit('n2', LIMIT)
    await cluster.run(7100)
    cluster.freeze('n1', 600)
    expect(await cluster.hit('n2', 3)).toEqual(QUICK)
  })

  test('among many members, a process has a share after its first hit to an owner', async () => {
    await using cluster = await start(options, { nodes: 18 })
    for (const _ of [1, 2]) await cluster.hit('n2', 1)
    await cluster.run(200)
    cluster.freeze('n1', 600)
    expect(await cluster.hit('n2', 1)).toEqual({ ...QUICK, passed: 1 })
    await cluster.run(1000)
    expect((await cluster.hit('n3', LIMIT)).passed).toBe(LIMIT - 3)
  })

  test('a block holds at once on each member', async () => {
    await using cluster = await start(options)
    const limiterOn = (name: string) =>
      flexibleLimiter(cluster.node(name), { points: LIMIT, duration: 60, ...options })
    const key = cluster.keyOf('flexible:rlflx:')
    await cluster.complete(limiterOn('n2').block(key, 600))
    for (const afterMs of [0, 590_000]) {
      await cluster.run(afterMs)
      cluster.freeze('n1', 300)
      const consumed = limiterOn(afterMs === 0 ? 'n3' : 'n4').consume(key)
      await expect(cluster.complete(consumed)).rejects.toMatchObject({ remainingPoints: 0 })
    }
  })

  test("Nest's block holds on each member after its window has ended", async () => {
    await using cluster = await start(options)
    const hit = (name: string) =>
      nestStorage(cluster.node(name), options).increment('client', 1000, LIMIT, 60_000, 'a')
    await cluster.complete(Promise.all(Array.from({ length: LIMIT + 1 }, () => hit('n2'))))
    await cluster.run(5000)
    const answers = await cluster.complete(Promise.all(cluster.names.map(hit)))
    expect(answers.filter(({ isBlocked }) => !isBlocked)).toEqual([])
  })
})

test('a hit does not wait for a stalled owner that only its caller has passed over', async () => {
  await using cluster = await start({})
  cluster.freeze('n1', 3000)
  await cluster.hit('n2', 1)
  await cluster.run(1100)
  const ranking = new Rendezvous(cluster.names)
  const clients = Array.from({ length: 99 }, (_, at) => `other ${at}`)
  const ownersOf = (client: string) => `${ranking.nearest(countKeyOf(`api:${client}`), 2)}`
  const unaware = ownersOf(cluster.key) === 'n1,n3' ? 'n4' : 'n3'
  const client = clients.find((one) => ownersOf(one) === `n1,${unaware}`)
  expect(await cluster.hit('n2', 3, client ?? expect.unreachable())).toEqual(QUICK)
})

test('a read sees the hits that have passed while their owner was late', async () => {
  await using cluster = await start({})
  cluster.freeze('n1', 300)
  for (const _ of [1, 2, 3]) await cluster.hit('n2', 1)
  cluster.freeze('n2', 600)
  const read = await cluster.complete(cluster.storeOn('n3').get(cluster.key))
  expect(read.totalHits).toBe(3)
})

describe('a hit that is reported later', () => {
  /** The member n2 has passed two hits, and has reported only the first. */
  async function withUnreportedHit(client: 'key' | 'movingKey' = 'key', windowMs?: number) {
    const cluster = await start(ESTIMATE, { windowMs })
    const store = cluster.storeOn('n2')
    await store.increment(cluster[client])
    await cluster.run(20)
    expect((await store.increment(cluster[client])).totalHits).toBe(2)
    return cluster
  }

  test('needs no message until it is reported, within 100 ms', async () => {
    await using cluster = await withUnreportedHit()
    const before = messagesOf(cluster)
    await cluster.run(10)
    expect(messagesOf(cluster) - before).toBe(0)
    await cluster.run(100)
    expect(messagesOf(cluster) - before).toBe(2)
  })

  test('counts before a read on another member, also if its process blocks', async () => {
    await using cluster = await withUnreportedHit()
    cluster.freeze('n2', 900)
    expect(await cluster.count()).toBe(2)
  })

  test('counts before the last hits of another member, also if its process blocks', async () => {
    await using cluster = await withUnreportedHit()
    cluster.freeze('n2', 900)
    expect((await cluster.hit('n3', LIMIT)).passed).toBe(LIMIT - 2)
  })

  test('counts before a reset on another member', async () => {
    await using cluster = await withUnreportedHit()
    await cluster.complete(cluster.storeOn('n3').resetKey(cluster.key))
    await cluster.run(200)
    expect(await cluster.count()).toBe(0)
  })

  test.each(['n2', 'n3'])('counts before its refund on %s', async (name) => {
    await using cluster = await withUnreportedHit()
    const store = cluster.storeOn(name)
    await cluster.complete(Promise.all([1, 2].map(() => store.decrement(cluster.key))))
    await cluster.run(200)
    expect(await cluster.count()).toBe(0)
  })

  test('counts in its own window', async () => {
    await using cluster = await withUnreportedHit('key', 100)
    await cluster.run(110)
    expect(await cluster.count()).toBe(0)
  })

  test('counts if its process leaves', async () => {
    await using cluster = await withUnreportedHit()
    await cluster.complete(cluster.node('n2').leave())
    expect(await cluster.count()).toBe(2)
  })

  test('counts before the last hits at the next owner, if the first one leaves', async () => {
    await using cluster = await withUnreportedHit()
    void cluster.node('n1').leave()
    expect((await cluster.hit('n3', LIMIT)).passed).toBe(LIMIT - 2)
  })

  test('counts before the last hits at a new owner that joins', async () => {
    await using cluster = await withUnreportedHit('movingKey')
    cluster.start('new')
    expect((await cluster.hit('new', LIMIT, cluster.movingKey)).passed).toBe(LIMIT - 2)
  })
})

test('a member that is behind asks nobody for shares or counts after each long turn', async () => {
  await using cluster = await start({}, { nodes: 8 })
  const sent = () => cluster.node('n2').metrics().link_messages_sent_total ?? 0
  const overload = async (rounds: number) => {
    for (let round = 0; round < rounds; round++) {
      for (const turnMs of [300, 1100]) {
        cluster.busy('n2', turnMs)
        await cluster.run(1100)
      }
    }
  }
  await overload(3)
  const before = sent()
  await overload(8)
  expect(sent() - before).toBeLessThan(90)
  cluster.busy('n2', 0)
  await cluster.run(15_000)
  cluster.freeze('n1', 300)
  expect(await cluster.hit('n2', 3)).toEqual(QUICK)
})

test('an idle worker uses no share of a former owner', async () => {
  await using cluster = await start(ESTIMATE, { nodes: 2 })
  await cluster.add('worker', { outboundOnly: true })
  await cluster.hit('worker', 1, cluster.key)
  await cluster.add('new')
  await cluster.run(10_000)
  cluster.storeOn('new')
  await cluster.run(10_000)
  const passed = [
    await cluster.hit('new', LIMIT, cluster.movingKey),
    await cluster.hit('worker', 3, cluster.movingKey),
  ]
  expect(passed.map((one) => one.passed)).toEqual([LIMIT, 0])
})
