// Members that want one lock take turns, also when some of them answer late.

import { expect, test } from 'vitest'
import { settled } from './rig.ts'

test.for([
  ['distant', 20, 0],
  ['busy', 1, 10],
] as const)('among %s members, no call loses its turn', async ([, delayMs, busyMs]) => {
  await using cluster = await settled({ nodes: 4, delayMs })
  for (const [at, name] of cluster.names.entries()) cluster.busy(name, (2 + at) * busyMs)
  const passedBy: number[] = []
  const loops = cluster.nodes.map(async ({ lock }) => {
    while (passedBy.length < 200) {
      const before = passedBy.length
      await lock('stock', () => passedBy.push(passedBy.length - before))
    }
  })
  await cluster.complete(Promise.all(loops))
  expect(Math.max(...passedBy)).toBeLessThanOrEqual(5)
})

test.for(['n2', 'n3', 'n4'])(
  'a block of %s, the first in line, hardly delays the next call',
  async (name) => {
    await using cluster = await settled({ nodes: 5, options: { logger: false } })
    const keys = [...'abcdefghij']
    const lockAll = (member: string) =>
      Promise.all(keys.map((key) => cluster.node(member).lock(key, () => {})))
    const held = await cluster.complete(
      Promise.all(keys.map((key) => cluster.node('n1').acquire(key))),
    )
    const first = lockAll(name)
    await cluster.run(100)
    const next = lockAll('n5')
    await cluster.run(100)
    cluster.freeze(name, 2500)
    for (const { release } of held) await release()
    await cluster.complete(next, { withinMs: 300 })
    await cluster.complete(first)
  },
)

test('beside a busy waiter whose calls time out, nine in ten calls of the others succeed', async () => {
  await using cluster = await settled({ nodes: 3, options: { logger: false } })
  cluster.busy('n2', 200)
  const section = () => new Promise<void>((done) => cluster.after(20, done))
  const timedOut: string[] = []
  for (let round = 0; round < 50; round++) {
    for (const { lock, name } of cluster.nodes) {
      // Each key has another root and deputy.
      for (const key of 'abcd')
        lock(key, section, { timeoutMs: 2000 }).catch(() => timedOut.push(name))
      await cluster.run(60)
    }
  }
  await cluster.run(3000)
  expect(timedOut.filter((name) => name !== 'n2').length).toBeLessThan(40)
})

test('the deputy gives a turn sooner while the root is late', async () => {
  await using cluster = await settled({ nodes: 3, options: { logger: false } })
  // Some of these keys have their root at n2.
  const keys = [...'abcdefghijkl']
  cluster.freeze('n2', 900)
  // These locks show n3 that n2 is late.
  await cluster.complete(Promise.all(keys.map((key) => cluster.node('n3').lock(key, () => {}))))
  const held = await cluster.complete(
    Promise.all(keys.map((key) => cluster.node('n1').acquire(key))),
  )
  const granted = keys.map((key) => cluster.node('n3').lock(key, () => cluster.nowMs))
  await cluster.run(200)
  const releasedMs = cluster.nowMs
  for (const { release } of held) void release()
  const lastMs = Math.max(...(await cluster.complete(Promise.all(granted))))
  expect(lastMs - releasedMs).toBeLessThan(20)
})

test.for([
  ['keep up', 1, 2000, 20],
  ['have a backlog', 8, 5000, 20],
  ['have a backlog, and it has no time for a second turn', 4, 2500, 100],
] as const)(
  'a busy member gets the lock in time while the others %s',
  async ([, loops, timeoutMs, sectionMs]) => {
    await using cluster = await settled({ nodes: 5, options: { logger: false } })
    cluster.busy('n2', 200)
    const section = () => new Promise<void>((done) => cluster.after(sectionMs, done))
    await cluster.run(2000)
    const endMs = cluster.nowMs + 8000
    const loop = async (name: string, key: string, options = {}) => {
      while (cluster.nowMs < endMs) await cluster.node(name).lock(key, section, options)
    }
    const others: string[] = Array(loops).fill(['n1', 'n3', 'n4', 'n5']).flat()
    const all = [...'abc'].flatMap((key) => [
      loop('n2', key, { timeoutMs }),
      ...others.map((name) => loop(name, key)),
    ])
    const results = await cluster.complete(Promise.allSettled(all))
    expect(results.filter(({ status }) => status === 'rejected')).toEqual([])
  },
)

test.for([
  ['meet their limits', 60_000, false],
  ['time out too', 2600, true],
] as const)(
  'a busy member recovers from one long section while the others %s',
  async ([, timeoutMs, othersFail]) => {
    await using cluster = await settled({ nodes: 3, seed: 2, options: { logger: false } })
    const sleep = (ms: number) => new Promise<void>((done) => cluster.after(ms, done))
    cluster.busy('n2', 200)
    await cluster.run(2000)
    let [sections, failuresOfOthers, isOver] = [0, 0, false]
    const section = () => sleep(++sections === 20 ? 3500 : 100)
    const loop = async (name: string) => {
      while (!isOver)
        await cluster
          .node(name)
          .lock('k1', section, { timeoutMs })
          .catch(() => failuresOfOthers++)
    }
    const loops = Array(8).fill(['n1', 'n3']).flat().map(loop)
    const errors: Promise<unknown>[] = []
    for (let second = 0; second < 25; second++) {
      const call = cluster.node('n2').lock('k1', section, { timeoutMs: 3000 })
      errors.push(call.catch((error) => error.code))
      await cluster.run(1000)
    }
    isOver = true
    await cluster.complete(Promise.all([...loops, ...errors]))
    expect((await Promise.all(errors.slice(10))).filter(Boolean)).toEqual([])
    expect(failuresOfOthers > 0).toBe(othersFail)
  },
)

test.for([
  [12, 'wait long', 3000, false],
  [6, 'time out', 1000, true],
] as const)(
  'a busy member that retries %i calls gets the lock while the others %s',
  async ([calls, , timeoutMs, othersFail]) => {
    await using cluster = await settled({ nodes: 3, options: { logger: false } })
    const section = () => new Promise<void>((done) => cluster.after(50, done))
    cluster.busy('n2', 200)
    await cluster.run(2000)
    let [failuresOfOthers, isOver] = [0, false]
    const loop = async (name: string) => {
      while (!isOver)
        await cluster
          .node(name)
          .lock('k1', section, { timeoutMs })
          .catch(() => failuresOfOthers++)
    }
    const retry = (tries: number): Promise<unknown> =>
      cluster
        .node('n2')
        .lock('k1', section, { timeoutMs: 1000 })
        .catch((error) => (tries > 1 ? retry(tries - 1) : error.code))
    const loops = Array(8).fill(['n1', 'n3']).flat().map(loop)
    const errors: Promise<unknown>[] = []
    for (let burst = 0; burst < 4; burst++) {
      for (let call = 0; call < calls; call++) errors.push(retry(calls + 2))
      await cluster.run(2000 * calls)
    }
    isOver = true
    await cluster.complete(Promise.all([...loops, ...errors]))
    expect((await Promise.all(errors)).filter(Boolean)).toEqual([])
    expect(failuresOfOthers > 0).toBe(othersFail)
  },
)
