// Plays what the manual's pages on partitions and leases promise for locks and jobs.

import { describe, expect, test } from 'vitest'
import type { LockOptions } from '../../src/index.ts'
import { type SimCluster, type SimClusterOptions, simCluster } from '../../src/testing/index.ts'

const LONG = { withinMs: 700_000 }
const PATIENT = { timeoutMs: 600_000 }

async function clusterOf(nodes: number, options?: Partial<SimClusterOptions>): Promise<SimCluster> {
  const cluster = await simCluster({ nodes, ...options })
  await cluster.run(90_000)
  return cluster
}

/** All members ask for one job. Resolves with the outcome at each. */
async function outcomesOf(cluster: SimCluster, options = {}): Promise<string[]> {
  const calls = cluster.nodes.map((node) =>
    node
      .once('report', () => {}, { ttlMs: 3_600_000, ...options })
      .then(
        ({ ran }) => (ran ? 'ran' : 'left it'),
        ({ code }) => code,
      ),
  )
  return await cluster.complete(Promise.all(calls), LONG)
}

const runsIn = (outcomes: readonly string[]) => outcomes.filter((one) => one === 'ran').length

async function secondsUntilLock(cluster: SimCluster, name: string): Promise<number> {
  const startMs = cluster.nowMs
  await cluster.complete(cluster.node(name).acquire('key', PATIENT), LONG)
  return (cluster.nowMs - startMs) / 1000
}

describe('in a partition', () => {
  async function split(nodes: number, side: string[], options?: Partial<SimClusterOptions>) {
    const cluster = await clusterOf(nodes, options)
    cluster.partition(side)
    await cluster.run(180_000)
    return cluster
  }

  test.each(['name', 'fixed'] as const)(
    'the cut-off member rejects, with seeds by %s',
    async (seeds) => {
      await using cluster = await split(3, ['n1'], { seeds })
      const [cutOff, ...others] = await outcomesOf(cluster)
      expect([cutOff, others.sort()]).toEqual(['HEARSAY_NO_QUORUM', ['left it', 'ran']])
    },
  )

  test('a lock and `holder` time out there as silent', async () => {
    await using cluster = await split(3, ['n1'])
    const node = cluster.node('n1')
    const silent = { code: 'HEARSAY_TIMEOUT', reason: 'silent' }
    await expect(cluster.complete(node.acquire('key'), LONG)).rejects.toMatchObject(silent)
    await expect(cluster.complete(node.holder('key'), LONG)).rejects.toMatchObject(silent)
  })

  test('one of two members goes on', async () => {
    await using cluster = await split(2, ['n1'])
    expect((await outcomesOf(cluster)).sort()).toEqual(['HEARSAY_NO_QUORUM', 'ran'])
  })

  test('each side runs the job if a split brain is allowed', async () => {
    await using cluster = await split(3, ['n1'], { splitBrain: 'allow' })
    expect(runsIn(await outcomesOf(cluster))).toBe(2)
  })

  test('a majority exempts one job from that', async () => {
    await using cluster = await split(3, ['n1'], { splitBrain: 'allow' })
    expect(runsIn(await outcomesOf(cluster, { quorum: 'majority' }))).toBe(1)
  })

  test('a quorum only adds a minimum', async () => {
    await using one = await split(3, ['n1'])
    expect(runsIn(await outcomesOf(one, { quorum: 1 }))).toBe(1)
    await using three = await split(3, ['n1'])
    expect(runsIn(await outcomesOf(three, { quorum: 3 }))).toBe(0)
  })

  test('removing the members of the other side runs the job twice', async () => {
    await using cluster = await split(3, ['n1'])
    for (const name of ['n2', 'n3']) await cluster.complete(cluster.node('n1').remove(name))
    expect(runsIn(await outcomesOf(cluster))).toBe(2)
  })

  test.each([
    { fastCrashDetection: true, runs: 2 },
    { fastCrashDetection: false, runs: 1 },
  ])(
    'a rejecting firewall gives $runs runs with fastCrashDetection $fastCrashDetection',
    async ({ fastCrashDetection, runs }) => {
      await using cluster = await clusterOf(3, { options: { fastCrashDetection } })
      cluster.reject(['n1'], ['n2', 'n3'])
      await cluster.run(180_000)
      expect(runsIn(await outcomesOf(cluster))).toBe(runs)
    },
  )
})

describe('the lock of a holder', () => {
  async function heldBy(options: LockOptions = {}) {
    const cluster = await clusterOf(3)
    const lock = await cluster.complete(cluster.node('n1').acquire('key', options))
    return { cluster, lock }
  }

  test('that is killed is free within a second, and the next token is higher', async () => {
    const held = await heldBy({ ttlMs: 120_000, quorum: 2 })
    await using cluster = held.cluster
    cluster.kill('n1')
    const next = await cluster.complete(cluster.node('n2').acquire('key', { timeoutMs: 1000 }))
    expect(next.token).toBeGreaterThan(held.lock.token)
  })

  test.each([
    { options: {}, least: 29, most: 31 },
    { options: { ttlMs: 1000 }, least: 4, most: 6 },
    { options: { ttlMs: 10_000 }, least: 19, most: 21 },
    { options: { ttlMs: 120_000 }, least: 120, most: 140 },
  ])(
    'that is silent stays for $least to $most s with $options',
    async ({ options, least, most }) => {
      await using cluster = (await heldBy(options)).cluster
      cluster.crash('n1')
      const seconds = await secondsUntilLock(cluster, 'n2')
      expect(seconds).toBeGreaterThanOrEqual(least)
      expect(seconds).toBeLessThanOrEqual(most)
    },
  )

  test.each([
    { blockMs: 15_000, isLost: false },
    { blockMs: 27_000, isLost: true },
  ])('that blocks for $blockMs ms is lost: $isLost', async ({ blockMs, isLost }) => {
    const held = await heldBy()
    await using cluster = held.cluster
    await cluster.run(9900)
    cluster.freeze('n1', blockMs)
    await cluster.run(60_000)
    expect(held.lock.signal.aborted).toBe(isLost)
  })
})

describe('after the loss of two hosts of three', () => {
  async function survivorOf(seeds: 'name' | 'fixed') {
    const cluster = await clusterOf(3, { seeds })
    for (const name of ['n1', 'n2']) cluster.crash(name)
    return cluster
  }

  test('a name lets locks go on within two minutes', async () => {
    await using cluster = await survivorOf('name')
    expect(await secondsUntilLock(cluster, 'n3')).toBeLessThan(120)
  })

  test('fixed seeds wait until the lost members are removed', async () => {
    await using cluster = await survivorOf('fixed')
    await cluster.run(600_000)
    expect(await outcomesOf(cluster)).toEqual(['HEARSAY_NO_QUORUM'])
    for (const name of ['n1', 'n2']) await cluster.complete(cluster.node('n3').remove(name))
    expect(await secondsUntilLock(cluster, 'n3')).toBeLessThan(30)
  })
})
