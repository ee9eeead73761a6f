// What a caller of `lock` can rely on: a winner among tries, the order of its calls, and the reason of an error.

import { expect, test } from 'vitest'
import type { HearsayError } from '../../../src/index.ts'
import type { SimCluster } from '../../../src/testing/index.ts'
import { settled } from './rig.ts'

const sleep = (cluster: SimCluster, ms: number) =>
  new Promise<void>((done) => cluster.after(ms, done))

const outcomeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'ran',
    ({ code, reason }: HearsayError) => `${code} ${reason}`,
  )

test.each([
  { nodes: 2 },
  { nodes: 3, delayMs: 30 },
  { nodes: 8 },
  { nodes: 5, quorum: 'majority' as const },
])('of several tries at a free lock, one wins: %o', async ({ quorum, ...options }) => {
  await using cluster = await settled(options)
  for (let round = 0; round < 30; round++) {
    const tries = [...cluster.nodes, cluster.node('n1')].map(({ lock }) =>
      outcomeOf(lock(`k${round % 10}`, () => sleep(cluster, 1000), { timeoutMs: 0, quorum })),
    )
    const outcomes = await cluster.complete(Promise.all(tries))
    expect(outcomes.filter((one) => one !== 'HEARSAY_TIMEOUT busy')).toEqual(['ran'])
  }
})

test.each([0, 1, 5])(
  'calls of one process that are %i ms apart run in their order, beside those of another',
  async (gapMs) => {
    await using cluster = await settled({ nodes: 5, seed: 7 })
    const numbers = Array.from({ length: 20 }, (_, i) => i)
    const callAll = async (name: string, key: string) => {
      const order: number[] = []
      const calls = []
      for (const i of numbers) {
        calls.push(cluster.node(name).lock(key, () => sleep(cluster, order.push(i) % 3)))
        if (gapMs > 0) await sleep(cluster, gapMs)
      }
      await Promise.all(calls)
      return order
    }
    for (const key of 'abcdefgh') {
      const orders = await cluster.complete(Promise.all([callAll('n1', key), callAll('n2', key)]))
      expect(orders).toEqual([numbers, numbers])
    }
  },
)

test('a call that gives up leaves its place to the next one of its process', async () => {
  await using cluster = await settled({ nodes: 3 })
  void cluster.node('n1').lock('k', () => sleep(cluster, 1000))
  await cluster.run(100)
  const calls = [200, 5000, 100, 5000].map((timeoutMs) =>
    outcomeOf(cluster.node('n2').lock('k', () => {}, { timeoutMs })),
  )
  const outcomes = await cluster.complete(Promise.all(calls), { withinMs: 1000 })
  expect(outcomes).toEqual(['HEARSAY_TIMEOUT busy', 'ran', 'HEARSAY_TIMEOUT busy', 'ran'])
})

test('a section that has lost its lock rejects as lost', async () => {
  await using cluster = await settled({ nodes: 3, options: { logger: false } })
  const blocking = () => {
    cluster.freeze('n1', 2500)
    return sleep(cluster, 2600)
  }
  const call = cluster.node('n1').lock('k', blocking, { leaseMs: 2000 })
  expect(await cluster.complete(outcomeOf(call))).toBe('HEARSAY_TIMEOUT lost')
})

test.each([
  [1000, 'busy'],
  [3500, 'silent'],
])(
  'a call that has waited 15 s, the last %i ms for a vote, rejects as %s',
  async (voteMs, reason) => {
    await using cluster = await settled({ nodes: 3, options: { logger: false } })
    const { lock } = cluster.node('n1')
    void lock('k', async () => {
      await sleep(cluster, 15_000 - voteMs)
      for (const name of ['n2', 'n3']) cluster.freeze(name, 4000)
    })
    const outcome = await cluster.complete(outcomeOf(lock('k', () => {}, { timeoutMs: 15_000 })))
    expect(outcome).toBe(`HEARSAY_TIMEOUT ${reason}`)
  },
)

test('calls reject as silent if the members do not answer, also after the lock was busy', async () => {
  await using cluster = await settled({ nodes: 3, options: { logger: false } })
  const { lock } = cluster.node('n1')
  const silence = () => {
    for (const name of ['n2', 'n3']) cluster.freeze(name, 3000)
  }
  const calls = ['k', 'k', 'k'].map((key) => outcomeOf(lock(key, silence, { timeoutMs: 1000 })))
  const outcomes = await cluster.complete(Promise.all(calls))
  expect(outcomes).toEqual(['ran', 'HEARSAY_TIMEOUT silent', 'HEARSAY_TIMEOUT silent'])
})

test('a job that waits for another run rejects as busy', async () => {
  await using cluster = await settled({ nodes: 2 })
  void cluster.node('n1').once('k', () => sleep(cluster, 1000), { ttlMs: 3_600_000 })
  await cluster.run(100)
  const call = cluster
    .node('n2')
    .once('k', () => {}, { ttlMs: 3_600_000, wait: true, timeoutMs: 200 })
  expect(await cluster.complete(outcomeOf(call))).toBe('HEARSAY_TIMEOUT busy')
})

test('calls of a member that is cut off fail as silent, not because of each other', async () => {
  await using cluster = await settled({ nodes: 5 })
  const { lock } = cluster.node('n4')
  await cluster.complete(lock('key', () => {}))
  cluster.partition(['n4'])
  const calls: Promise<string>[] = []
  for (let count = 0; count < 15; count++) {
    calls.push(outcomeOf(lock('key', () => {}, { timeoutMs: 3000 })))
    await cluster.run(700)
  }
  const outcomes = await cluster.complete(Promise.all(calls))
  expect(new Set(outcomes)).toEqual(new Set(['HEARSAY_TIMEOUT silent']))
})
