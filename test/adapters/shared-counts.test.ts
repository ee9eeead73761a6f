// Counts of three nodes in virtual time: exact while all is well, and never waiting for long.

import { expect, test, vi } from 'vitest'
import { countKeyOf, SharedCounts } from '../../src/adapters/limits/shared-counts.ts'
import { Rendezvous } from '../../src/host/base/rendezvous.ts'
import { hostOf } from '../../src/host/coordination/base/host.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'

const HIT = { how: 'add', hits: 1, windowMs: 60_000 } as const

function countsOf(cluster: SimCluster): readonly SharedCounts[] {
  return cluster.nodes.map((node) => new SharedCounts(node))
}

/** Returns a function that adds a hit to 2500 keys, and returns the different counts. */
function hitterOf(cluster: SimCluster, counts: readonly SharedCounts[]) {
  const keys = Array.from({ length: 2500 }, (_, i) => `client ${i}`)
  return async () => {
    const hits = keys.map((key, i) => counts[i % counts.length]?.apply({ ...HIT, key }))
    const results = await cluster.complete(Promise.all(hits))
    return new Set(results.map((count) => count?.hits))
  }
}

test('all nodes count together, each key once', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const counts = countsOf(cluster)
  const keys = Array.from({ length: 20 }, (_, i) => `client ${i} ${'x'.repeat(i * 20)}`)
  const hits = keys.flatMap((key) => counts.map((one) => one.apply({ ...HIT, key })))
  const results = await cluster.complete(Promise.all(hits))
  const seen = keys.map((_, i) => results.slice(3 * i, 3 * i + 3).map((count) => count.hits))
  expect(seen.map((three) => [...three].sort())).toEqual(keys.map(() => [1, 2, 3]))
})

test('while an owner is frozen, only the first hit on its keys waits for it', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const [asker] = countsOf(cluster)
  const keys = Array.from({ length: 30 }, (_, i) => `client ${i}`)
  const key =
    keys.find((one) => new Rendezvous(cluster.names).first(countKeyOf(one)) === 'n2') ?? ''
  await cluster.run(100)
  cluster.freeze('n2', 4000)
  const waits: number[] = []
  for (let i = 0; i < 3; i++) {
    const startMs = cluster.nowMs
    const hit = asker?.apply({ ...HIT, key }) ?? Promise.reject()
    const count = await cluster.complete(hit.finally(() => waits.push(cluster.nowMs - startMs)))
    expect(count.hits).toBe(i + 1)
  }
  expect(waits[0]).toBeGreaterThanOrEqual(1000)
  expect(waits[0]).toBeLessThan(1100)
  expect(Math.max(...waits.slice(1))).toBeLessThan(10)
})

test('counts move to their new owners when a member joins, and when one leaves', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const counts = [...countsOf(cluster)]
  const hitAll = hitterOf(cluster, counts)
  expect(await hitAll()).toEqual(new Set([1]))
  counts.push(new SharedCounts(cluster.start('n4')))
  await cluster.run(5000)
  expect(cluster.nodes.map((node) => node.owners('', 4).length)).toEqual([4, 4, 4, 4])
  expect(await hitAll()).toEqual(new Set([2]))
  await cluster.complete(cluster.node('n2').leave())
  counts.splice(1, 1)
  await cluster.run(1000)
  expect(await hitAll()).toEqual(new Set([3]))
})

test('beside members without limits, counts still move to a member that joins', async () => {
  await using cluster = await simCluster({ nodes: 4 })
  const counts = cluster.nodes.slice(0, 2).map((node) => new SharedCounts(node))
  const hitAll = hitterOf(cluster, counts)
  expect(await hitAll()).toEqual(new Set([1]))
  counts.push(new SharedCounts(cluster.start('n5')))
  await cluster.run(5000)
  expect(await hitAll()).toEqual(new Set([2]))
})

test('counts move to a member that begins to count later than it joined', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const counts = cluster.nodes.slice(0, 2).map((node) => new SharedCounts(node))
  const hitAll = hitterOf(cluster, counts)
  expect(await hitAll()).toEqual(new Set([1]))
  counts.push(new SharedCounts(cluster.node('n3')))
  await cluster.run(1000)
  expect(await hitAll()).toEqual(new Set([2]))
})

test.each([1, 2, 3, 4])(
  'each hit gets the exact count while several members join and leave, with seed %i',
  async (seed) => {
    await using cluster = await simCluster({ nodes: 2, seed })
    const [counts = expect.unreachable()] = countsOf(cluster)
    const wrong: string[] = []
    const client = async (key: string) => {
      for (let expected = 1; expected <= 150; expected++) {
        const { hits } = await counts.apply({ ...HIT, key })
        if (hits !== expected) wrong.push(`${key}: ${hits} for ${expected}`)
        await new Promise<void>((done) => cluster.after(10, done))
      }
    }
    for (const [i, name] of ['a', 'b', 'c'].entries()) {
      cluster.after(100 + i * (seed - 1) * 3, () => new SharedCounts(cluster.start(name)))
    }
    for (const [i, name] of ['n2', 'a', 'b'].entries()) {
      cluster.after(1000 + i * (seed - 1), () => void cluster.node(name).leave())
    }
    await cluster.complete(Promise.all(Array.from({ length: 40 }, (_, i) => client(`client ${i}`))))
    expect(wrong).toEqual([])
  },
)

test('the counts of equal halves are added after a partition', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const counts = countsOf(cluster)
  const hitAll = hitterOf(cluster, counts)
  await hitAll()
  cluster.partition(['n1'], { healMs: 21_000 })
  await cluster.run(20_000)
  await hitAll()
  await cluster.until(() => cluster.viewsAgree())
  await cluster.run(3000)
  expect(await hitAll()).toEqual(new Set([3]))
})

test('a full table warns once a minute, and hits that are no number are refused', async () => {
  const warnings: unknown[] = []
  const logger = {
    debug() {},
    info() {},
    error() {},
    warn: (...line: unknown[]) => warnings.push(line),
  }
  await using cluster = await simCluster({ nodes: 1, options: { logger } })
  const [counts = expect.unreachable()] = countsOf(cluster)
  await cluster.run(100)
  for (let i = 0; i < 203_000; i++) await counts.apply({ ...HIT, key: `client ${i}` })
  expect(warnings).toMatchObject([[{ total: 2000 }, expect.stringContaining('forgets some')]])
  await expect(counts.apply({ ...HIT, key: 'k', hits: Number.NaN })).rejects.toThrow('got NaN hits')
})

test('the hits of one turn share requests, and keep their order', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const [counts = expect.unreachable()] = countsOf(cluster)
  await cluster.run(2000)
  const key =
    [...'abcdefgh'].find((one) => new Rendezvous(cluster.names).first(countKeyOf(one)) === 'n2') ??
    ''
  const request = vi.spyOn(hostOf(cluster.node('n1')), 'beginRequest')
  const hits = Array.from({ length: 2500 }, () => counts.apply({ ...HIT, key }))
  const results = await cluster.complete(Promise.all(hits))
  expect(results.map((count) => count.hits)).toEqual(hits.map((_, i) => i + 1))
  expect(request).toHaveBeenCalledTimes(3)
})

test('an infinite window and an infinite limit mean the same on each member', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const counts = countsOf(cluster)
  await cluster.run(2000)
  const over = { limit: Number.POSITIVE_INFINITY, windowMs: 10, at: 'every' } as const
  for (const [i, one] of counts.entries()) {
    const change = { ...HIT, how: 'set', key: 'k', hits: i + 1, over } as const
    const count = one.apply({ ...change, windowMs: Number.POSITIVE_INFINITY })
    expect(await cluster.complete(count)).toEqual({ hits: i + 1, leftMs: -1 })
  }
})
