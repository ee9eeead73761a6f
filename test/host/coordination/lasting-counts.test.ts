// Counts outlast a stop of all members, and no member invents an answer in a partition.

import { describe, expect, test } from 'vitest'
import { flexibleLimiter } from '../../../src/adapters/limits/flexible.ts'
import { expressStore, type WhenLateOptions } from '../../../src/adapters/limits.ts'
import { virtualStore } from '../../../src/testing/index.ts'
import { loggerTo, seatsOf, settled } from './rig.ts'

const KEYS = Array.from({ length: 30 }, (_, at) => `user-${at}@example.com`)

interface Shape extends WhenLateOptions {
  readonly nodes?: number
  readonly limit?: unknown
  readonly windowMs?: number
}

async function start({ nodes = 3, limit = 10, windowMs = 3_600_000, whenLate }: Shape = {}) {
  const [database, warnings] = [virtualStore(), [] as string[]]
  const options = { logger: loggerTo(warnings), state: { store: database } }
  const cluster = await settled({ nodes, options })
  const storeOn = (name: string) => {
    const store = expressStore(cluster.node(name), 'login', { whenLate })
    store.init({ windowMs, limit })
    return store
  }
  for (const name of cluster.names) storeOn(name)
  await cluster.run(3000)
  const forAll = <T>(call: (key: string) => Promise<T>, keys = KEYS) =>
    cluster.complete(Promise.all(keys.map(call)))
  /** Each client hits so often in a row. Returns the different numbers of hits that have passed. */
  const passes = async (name: string, hits: number, keys = KEYS) => {
    const [store, hitsMax] = [storeOn(name), typeof limit === 'number' ? limit : 10]
    const passed = await forAll(async (key) => {
      let count = 0
      for (let at = 0; at < hits; at++)
        if ((await store.increment(key)).totalHits <= hitsMax) count++
      return count
    }, keys)
    return [...new Set(passed)]
  }
  /** Starts processes with the same names, and does not wait for them. */
  const restart = async (how: 'kill' | 'leave', downMs = 1000) => {
    const { names } = cluster
    if (how === 'leave')
      await cluster.complete(Promise.all(cluster.nodes.map((one) => one.leave())))
    else for (const name of names) cluster.kill(name)
    await cluster.run(downMs)
    for (const name of names) cluster.start(name)
    for (const name of names) storeOn(name)
  }
  return Object.assign(cluster, { database, forAll, passes, restart, storeOn, warnings })
}

describe.each(['kill', 'leave'] as const)('after a %s of all members', (how) => {
  test.each([1, 3, 17])('a client that was just refused stays so, among %i', async (nodes) => {
    await using cluster = await start({ nodes })
    expect(await cluster.passes('n1', 11)).toEqual([10])
    for (const name of ['n1', `n${nodes}`]) {
      await cluster.restart(how)
      expect(await cluster.passes(name, 1)).toEqual([0])
    }
  })

  test.each([1, 7])('a client that has used %i of 10 gets the rest', async (used) => {
    await using cluster = await start()
    await cluster.passes('n1', used)
    await cluster.run(1000)
    await cluster.restart(how)
    expect(await cluster.passes('n2', 10)).toEqual([10 - used])
  })

  test('5000 clients keep their counts far below a large limit', async () => {
    await using cluster = await start({ nodes: 1, limit: 1000 })
    const keys = Array.from({ length: 5000 }, (_, at) => `client ${at}`)
    await cluster.passes('n1', 2, keys)
    await cluster.run(how === 'kill' ? 1000 : 0)
    await cluster.restart(how)
    const store = cluster.storeOn('n1')
    const counts = await cluster.forAll(async (key) => (await store.get(key)).totalHits, keys)
    expect(new Set(counts)).toEqual(new Set([2]))
  })

  test('a reset and a refund hold', async () => {
    await using cluster = await start()
    const [reset, refunded] = [KEYS.slice(0, 15), KEYS.slice(15)]
    await cluster.passes('n1', 10)
    await cluster.run(1000)
    await cluster.forAll((key) => cluster.storeOn('n2').resetKey(key), reset)
    await cluster.forAll((key) => cluster.storeOn('n2').decrement(key), refunded)
    await cluster.run(50)
    await cluster.restart(how)
    expect(await cluster.passes('n3', 11, reset)).toEqual([10])
    expect(await cluster.passes('n3', 11, refunded)).toEqual([1])
  })
})

describe('a low count', () => {
  test.each([1, 2, 3, 6])('outlasts each leave of all %i members', async (nodes) => {
    await using cluster = await start({ nodes })
    for (const name of ['n1', `n${nodes}`]) {
      await cluster.passes(name, 2)
      await cluster.restart('leave')
    }
    expect(await cluster.passes('n1', 10)).toEqual([6])
  })

  test('outlasts members that leave one after the other', async () => {
    await using cluster = await start()
    await cluster.passes('n1', 4)
    for (const name of ['n1', 'n2']) await cluster.complete(cluster.node(name).leave())
    await cluster.restart('leave')
    expect(await cluster.passes('n3', 10)).toEqual([6])
  })

  test('is reset for good after a restart', async () => {
    await using cluster = await start()
    await cluster.passes('n1', 2)
    await cluster.restart('leave')
    await cluster.passes('n2', 3)
    await cluster.run(2000)
    await cluster.forAll((key) => cluster.storeOn('n3').resetKey(key))
    await cluster.run(50)
    await cluster.restart('kill')
    expect(await cluster.passes('n1', 11)).toEqual([10])
  })

  test('stays exact with shares after the restart', async () => {
    await using cluster = await start({ limit: 100, whenLate: 'estimate' })
    await cluster.passes('n1', 50)
    await cluster.run(200)
    await cluster.restart('leave')
    await cluster.run(5000)
    expect(await cluster.passes('n2', 60)).toEqual([50])
  })

  test('of a cut-off member that leaves does not replace a refusal', async () => {
    await using cluster = await start()
    const [main = '', , cut = ''] = await seatsOf(cluster)
    await cluster.passes(main, 2)
    await cluster.run(200)
    cluster.partition([cut])
    await cluster.run(60_000)
    await cluster.passes(main, 11)
    await cluster.complete(cluster.node(cut).leave())
    cluster.heal()
    await cluster.restart('kill')
    expect(await cluster.passes(main, 1)).toEqual([0])
  })
})

test('a window ends on time, although the cluster was down', async () => {
  await using cluster = await start({ windowMs: 70_000 })
  await cluster.passes('n1', 11)
  await cluster.restart('kill', 60_000)
  expect(await cluster.passes('n1', 1)).toEqual([0])
  await cluster.run(10_000)
  expect(await cluster.passes('n1', 11)).toEqual([10])
  await cluster.restart('leave', 71_000)
  await cluster.run(15_000)
  expect(cluster.database.bytes).toBeLessThan(500)
})

test('a hit of a cold start waits for the database', async () => {
  await using cluster = await start()
  await cluster.passes('n1', 11)
  cluster.database.isDown = true
  await cluster.restart('kill')
  cluster.after(5000, () => (cluster.database.isDown = false))
  expect(await cluster.passes('n2', 1)).toEqual([0])
})

test('a database that is down delays no hit of a running cluster, and catches up', async () => {
  await using cluster = await start()
  cluster.database.isDown = true
  const startMs = cluster.nowMs
  expect(await cluster.passes('n1', 12)).toEqual([10])
  expect(cluster.nowMs - startMs).toBeLessThan(1200)
  cluster.database.isDown = false
  await cluster.run(3000)
  await cluster.restart('kill')
  expect(await cluster.passes('n2', 1)).toEqual([0])
})

test('no process passes a refused client within its share after a full stop', async () => {
  await using cluster = await start({ limit: 100, whenLate: 'estimate' })
  await cluster.passes('n1', 101)
  await cluster.restart('kill')
  await cluster.run(5000)
  expect(await cluster.passes('n2', 3)).toEqual([0])
})

test('a count whose limit is a function outlasts a full stop', async () => {
  await using cluster = await start({ limit: () => 10 })
  await cluster.passes('n1', 10)
  await cluster.restart('leave')
  expect(await cluster.passes('n2', 1)).toEqual([0])
})

test('a permanent block and a reward outlast a full stop', async () => {
  await using cluster = await start()
  const limiter = () => flexibleLimiter(cluster.node('n1'), { points: 5, duration: 3600 })
  await cluster.complete(Promise.all([limiter().block('banned', 0), limiter().reward('good', 3)]))
  await cluster.restart('leave')
  const [banned, good] = await cluster.forAll((key) => limiter().get(key), ['banned', 'good'])
  expect([banned?.consumedPoints, banned?.msBeforeNext, good?.consumedPoints]).toEqual([6, -1, -3])
})

test('an old log does not bring back a block that was lifted', async () => {
  await using cluster = await start()
  const limiter = () => flexibleLimiter(cluster.node('n1'), { points: 5, duration: 60 })
  await cluster.forAll((key) => limiter().block(key, 0))
  await cluster.run(1000)
  const [old = expect.unreachable()] = await cluster.database.read('', [])
  await cluster.forAll((key) => limiter().delete(key))
  await cluster.run(700_000)
  await cluster.database.begin('', { ...old, id: 'old' }, [])
  await cluster.restart('leave')
  expect(new Set(await cluster.forAll((key) => limiter().get(key)))).toEqual(new Set([null]))
})

test('the database has no key of a client', async () => {
  await using cluster = await start()
  await cluster.passes('n1', 11)
  const logs = await cluster.database.read('', [])
  const text = logs.map(({ bytes }) => Buffer.from(bytes).toString()).join()
  expect([text.includes('"limit":10'), /example|login/.test(text)]).toEqual([true, false])
})

test('counts whose window is a minute cause no writes', async () => {
  await using cluster = await start({ windowMs: 60_000 })
  await cluster.run(15_000)
  const { calls } = cluster.database
  await cluster.passes('n1', 11)
  await cluster.run(2000)
  expect(cluster.database.calls).toBe(calls)
})

test('a client that is refused while all members leave stays refused', async () => {
  await using cluster = await start({ limit: 3 })
  const stores = cluster.names.map(cluster.storeOn)
  const refused: string[] = []
  const visit = async (at: number) => {
    const key = `client ${at}`
    for (let hit = 0; hit < 4; hit++)
      if (((await stores[at % 3]?.increment(key))?.totalHits ?? 0) > 3) refused.push(key)
  }
  for (let at = 0; at < 60; at++) cluster.after(2 * at, () => void visit(at).catch(() => {}))
  await cluster.run(60)
  await cluster.restart('leave')
  expect(refused.length).toBeGreaterThan(10)
  expect(await cluster.passes('n1', 1, refused)).toEqual([0])
})

test('a flood of clients with one hit each leaves room for a refused one', async () => {
  await using cluster = await start({ nodes: 1, limit: 1 })
  await cluster.passes(
    'n1',
    1,
    Array.from({ length: 21_000 }, (_, at) => `flood ${at}`),
  )
  expect(await cluster.passes('n1', 2)).toEqual([1])
  await cluster.restart('leave')
  expect(await cluster.passes('n1', 1)).toEqual([0])
  expect(cluster.database.bytes).toBeLessThan(20_000 * 300)
  expect(cluster.warnings).toContainEqual(expect.stringContaining('some are not stored'))
})

const CUT_OFF = { code: 'HEARSAY_NOT_TAKEN', reason: 'unreachable' }

describe.each([3, 6])('a member that is cut off from %i members', (nodes) => {
  test.each([3000, 60_000])('rejects and counts nothing, after %i ms', async (afterMs) => {
    await using cluster = await start({ nodes })
    await cluster.passes('n1', 6)
    cluster.partition(['n3'])
    await cluster.passes('n1', 1, ['visitor'])
    void Promise.allSettled(KEYS.map((key) => cluster.storeOn('n3').increment(`other ${key}`)))
    await cluster.run(afterMs)
    const errors = await cluster.forAll((key) =>
      cluster
        .storeOn('n3')
        .increment(key)
        .catch((error) => error),
    )
    for (const error of errors) expect(error).toMatchObject(CUT_OFF)
    expect(await cluster.passes('n1', 2)).toEqual([2])
    cluster.heal()
    await cluster.until(() => cluster.viewsAgree())
    await cluster.run(5000)
    expect(await cluster.passes('n3', 10)).toEqual([2])
  })
})

test('until a member knows that it is cut off, it passes no refused client', async () => {
  await using cluster = await start({ nodes: 5 })
  await cluster.passes('n1', 10)
  await cluster.add('new')
  const store = cluster.storeOn('new')
  await cluster.run(1000)
  cluster.partition(['new'])
  const passes = ({ totalHits }: { totalHits: number }) => totalHits <= 10
  const passed = await cluster.forAll((key) => store.increment(key).then(passes, () => false))
  expect(passed).not.toContain(true)
})

describe.each([10, 64])(
  'a member that loses both keepers of a count, with a limit of %i',
  (limit) => {
    async function split() {
      const cluster = await settled({ nodes: 4, options: { logger: false } })
      const [here] = cluster.nodes.map((node) => {
        const store = expressStore(node, 'api')
        store.init({ windowMs: 3_600_000, limit })
        return store
      })
      const hit = async (times: number) => {
        const hitOften = async (key: string) => {
          for (let at = 1; at < times; at++) await here?.increment(key)
          return (await here?.increment(key))?.totalHits
        }
        return [...new Set(await cluster.complete(Promise.all(KEYS.map(hitOften))))]
      }
      await cluster.run(3000)
      await hit(limit / 2)
      await cluster.run(1000)
      cluster.partition(['n1', 'n2'])
      void Promise.all(KEYS.map((key) => here?.increment(`other ${key}`)))
      await cluster.run(20_000)
      return Object.assign(cluster, { here, hit })
    }

    test('goes on from its last answer, and no hit counts twice after the partition', async () => {
      await using cluster = await split()
      expect(await cluster.hit(limit / 2 + 1)).toEqual([limit + 1])
      cluster.heal()
      await cluster.until(() => cluster.viewsAgree())
      await cluster.run(5000)
      expect(await cluster.hit(1)).toEqual([limit + 2])
    })

    test('forgets that answer at a reset', async () => {
      await using cluster = await split()
      await cluster.hit(1)
      await cluster.complete(Promise.all(KEYS.map((key) => cluster.here?.resetKey(key))))
      expect(await cluster.hit(1)).toEqual([1])
    })
  },
)

test('equal halves without a store go on counting, and add their counts afterwards', async () => {
  await using cluster = await settled({ nodes: 2, options: { logger: false } })
  const stores = cluster.nodes.map((node) => expressStore(node, 'api'))
  for (const store of stores) store.init({ windowMs: 3_600_000, limit: 1000 })
  const hitAtBoth = async () => {
    const hits = KEYS.flatMap((key) => stores.map((store) => store.increment(key)))
    return new Set((await cluster.complete(Promise.all(hits))).map(({ totalHits }) => totalHits))
  }
  await hitAtBoth()
  await cluster.run(1000)
  cluster.partition(['n2'])
  await cluster.run(60_000)
  expect(await hitAtBoth()).toEqual(new Set([3]))
  cluster.heal()
  await cluster.until(() => cluster.viewsAgree())
  await cluster.run(5000)
  const counts = await cluster.complete(Promise.all(KEYS.map(async (key) => stores[0]?.get(key))))
  expect(new Set(counts.map((count) => count?.totalHits))).toEqual(new Set([4]))
})

test('two members that meet again over UDP add their counts once TCP works too', async () => {
  await using cluster = await settled({ nodes: 2, options: { logger: false } })
  const stores = cluster.nodes.map((node) => expressStore(node, 'api'))
  for (const store of stores) store.init({ windowMs: 3_600_000, limit: 1000 })
  const hitAtBoth = () => cluster.complete(Promise.all(stores.map((one) => one.increment('ann'))))
  await hitAtBoth()
  await cluster.run(1000)
  cluster.partition(['n2'])
  await cluster.run(10_000)
  await hitAtBoth()
  cluster.heal()
  cluster.block('tcp', ['n2'])
  await cluster.run(20_000)
  expect(cluster.viewsAgree()).toBe(true)
  cluster.heal()
  await cluster.run(30_000)
  expect((await hitAtBoth()).map(({ totalHits }) => totalHits).sort()).toEqual([5, 6])
})

test('exactly the limit passes while the path between two members is broken', async () => {
  await using cluster = await start()
  cluster.cut('n1', 'n2')
  cluster.cut('n2', 'n1')
  for (const afterMs of [0, 20_000]) {
    await cluster.run(afterMs)
    const keys = KEYS.map((key) => `${key} ${afterMs}`)
    const passed = []
    for (const name of cluster.names) passed.push(await cluster.passes(name, 4, keys))
    expect(passed).toEqual([[4], [4], [2]])
  }
})

test('a reset reaches a member that was cut off, and holds after a full stop', async () => {
  await using cluster = await start()
  await cluster.passes('n1', 10)
  await cluster.run(100)
  cluster.partition(['n3'], { healMs: 30_000 })
  cluster.database.isDown = true
  await cluster.forAll((key) => cluster.storeOn('n1').resetKey(key))
  await cluster.run(20_000)
  cluster.database.isDown = false
  await cluster.until(() => cluster.viewsAgree())
  await cluster.run(5000)
  expect(await cluster.passes('n3', 1)).toEqual([1])
  await cluster.run(1000)
  await cluster.restart('kill')
  expect(await cluster.passes('n3', 10)).toEqual([9])
})

test.each([
  ['the others were killed', 3, 'kill', 0],
  ['one host of three is lost', 3, 'crash', 1],
  ['the other one is paused', 2, 'freeze', 0],
] as const)('the whole limit passes if %s', async (_, nodes, how, spared) => {
  for (const afterMs of [0, 3000, 8000]) {
    await using cluster = await start({ nodes })
    const seats = await seatsOf(cluster)
    for (const name of seats.slice(0, -1 - spared))
      how === 'freeze' ? cluster.freeze(name, 10_000) : cluster[how](name)
    await cluster.run(afterMs)
    expect(await cluster.passes(seats.at(-1) ?? '', 11)).toEqual([10])
  }
})
