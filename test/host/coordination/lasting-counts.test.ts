// Counts beyond half of their limit outlast a partition and a stop of all members, and lower ones a leave of all.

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
  test.each([1, 3, 18])('a client that was just refused stays so, among %i', async (nodes) => {
    await using cluster = await start({ nodes })
    expect(await cluster.passes('n1', 11)).toEqual([10])
    for (const name of ['n1', `n${nodes}`]) {
      await cluster.restart(how)
      expect(await cluster.passes(name, 1)).toEqual([0])
    }
  })

  test('a client beyond half of its limit gets the rest', async () => {
    await using cluster = await start()
    await cluster.passes('n1', 7)
    await cluster.run(1000)
    await cluster.restart(how)
    expect(await cluster.passes('n2', 10)).toEqual([3])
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

describe('a count within half of its limit', () => {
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

  test('causes no writes while it grows after the restart, and its reset holds', async () => {
    await using cluster = await start()
    await cluster.passes('n1', 2)
    await cluster.restart('leave')
    await cluster.run(15_000)
    const { calls } = cluster.database
    await cluster.passes('n2', 3)
    await cluster.run(2000)
    expect(cluster.database.calls).toBe(calls)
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

  test('is stored before those of a flood, which leaves room', async () => {
    await using cluster = await start({ nodes: 1 })
    const flood = Array.from({ length: 10_000 }, (_, at) => `flood ${at}`)
    await cluster.passes('n1', 1, flood)
    await cluster.passes('n1', 4)
    await cluster.restart('leave')
    expect(cluster.database.bytes).toBeLessThan(750_000)
    expect(await cluster.passes('n1', 10)).toEqual([6])
  })
})

test('a window ends on time, although the cluster was down', async () => {
  await using cluster = await start({ windowMs: 60_000 })
  await cluster.passes('n1', 11)
  await cluster.restart('kill', 50_000)
  expect(await cluster.passes('n1', 1)).toEqual([0])
  await cluster.run(10_000)
  expect(await cluster.passes('n1', 11)).toEqual([10])
  await cluster.restart('leave', 61_000)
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

test('hits in the first half of a limit, and those of a refused client, are not stored', async () => {
  await using cluster = await start()
  await cluster.passes('n1', 11, ['refused'])
  await cluster.run(15_000)
  const { calls } = cluster.database
  await cluster.passes('n1', 5, ['refused', ...KEYS])
  await cluster.run(2000)
  expect(cluster.database.calls).toBe(calls)
})

test('a flood of clients with one hit each leaves room for a refused one', async () => {
  await using cluster = await start({ nodes: 1, limit: 1 })
  await cluster.passes(
    'n1',
    1,
    Array.from({ length: 25_000 }, (_, at) => `flood ${at}`),
  )
  expect(await cluster.passes('n1', 2)).toEqual([1])
  await cluster.restart('leave')
  expect(await cluster.passes('n1', 1)).toEqual([0])
  expect(cluster.database.bytes).toBeLessThan(1_500_000)
  expect(cluster.warnings).toEqual([expect.stringContaining('too many clients')])
})

describe.each([2, 3, 6])('in a partition of %i members', (nodes) => {
  /** Cuts off a member that has seen no hit. Returns what passes on both sides, the cut-off one last. */
  async function split(usedHits: number, afterMs: number) {
    await using cluster = await start({ nodes })
    const [first] = await seatsOf(cluster)
    const [main = '', cut = ''] = [first, cluster.names.find((name) => name !== first)]
    await cluster.passes(main, usedHits)
    await cluster.run(100)
    // The sides would otherwise read each other's counts.
    cluster.database.isDown = true
    cluster.partition([cut])
    void Promise.allSettled(KEYS.map((key) => cluster.storeOn(cut).increment(`other ${key}`)))
    await cluster.run(afterMs)
    const there = await cluster.passes(cut, 10)
    return [await cluster.passes(main, 10), there]
  }

  test.each([0, 60_000])('a refused client stays refused, after %i ms', async (afterMs) => {
    expect(await split(10, afterMs)).toEqual([[0], [0]])
  })

  // Without their database, two members cannot tell which one goes on, so both count as cut off.
  test.each([3000, 60_000])('a client beyond half gets its rest once, after %i ms', async (ms) => {
    expect(await split(6, ms)).toEqual([[nodes === 2 ? 0 : 4], [0]])
  })

  test('a new client gets half of its limit on the side that is cut off', async () => {
    expect(await split(0, 3000)).toEqual([[nodes === 2 ? 5 : 10], [5]])
  })
})

test('a newcomer that is cut off refuses the clients that were refused before its start', async () => {
  await using cluster = await start({ nodes: 5 })
  await cluster.passes('n1', 10)
  await cluster.add('new')
  cluster.storeOn('new')
  await cluster.run(1000)
  cluster.partition(['new'])
  expect(await cluster.passes('new', 1)).toEqual([0])
})

test('a reset holds on both sides after a partition, and after a full stop', async () => {
  await using cluster = await start()
  await cluster.passes('n1', 10)
  await cluster.run(100)
  cluster.partition(['n3'], { healMs: 30_000 })
  cluster.database.isDown = true
  await cluster.forAll((key) => cluster.storeOn('n1').resetKey(key))
  await cluster.run(20_000)
  expect(await cluster.passes('n3', 1)).toEqual([0])
  cluster.database.isDown = false
  await cluster.until(() => cluster.viewsAgree())
  await cluster.run(5000)
  expect(await cluster.passes('n3', 1)).toEqual([1])
  await cluster.restart('kill')
  expect(await cluster.passes('n3', 5)).toEqual([5])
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
