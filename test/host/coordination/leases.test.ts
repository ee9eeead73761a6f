// The lease of a running job when its holder is cut off, stands still or restarts.

import { expect, test } from 'vitest'
import type { OnceOptions } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'
import { type Run, recordedJob } from './rig.ts'

const quorum = 'majority'

/** All members wait for a job of 100 seconds. */
async function migrate(cluster: SimCluster, options: Omit<OnceOptions, 'ttlMs'>) {
  const runs: Run[] = []
  const endedMs: number[] = []
  const ask = (name: string) =>
    void cluster
      .node(name)
      .once('job', recordedJob(cluster, runs, name, 100_000), {
        ttlMs: 3_600_000,
        wait: true,
        ...options,
      })
      .then(
        () => endedMs.push(cluster.nowMs),
        () => {},
      )
  cluster.names.forEach(ask)
  await cluster.until(() => runs.length > 0)
  return { runs, endedMs, ask, first: runs[0] ?? expect.unreachable() }
}

test.each([3000, 30_000])(
  'a holder that is cut off aborts before the next run, with a lease of %i ms',
  async (leaseMs) => {
    await using cluster = await simCluster({ nodes: 5 })
    const { runs, first } = await migrate(cluster, { quorum, leaseMs })
    cluster.partition([first.name])
    await cluster.until(() => runs.length === 2, { withinMs: leaseMs + 6000 })
    expect(first.untilMs).toBeLessThan(runs[1]?.fromMs ?? 0)
  },
)

test('a holder that counts as failed keeps its key within the lease', async () => {
  await using cluster = await simCluster({ nodes: 5 })
  const { runs, first } = await migrate(cluster, { quorum })
  cluster.freeze(first.name, 15_000)
  await cluster.run(60_000)
  expect([runs.length, first.signal.aborted]).toEqual([1, false])
})

test('a holder that stood still reads an aborted signal before any of its timers has run', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const { first } = await migrate(cluster, { quorum })
  cluster.freeze(first.name, 60_000)
  await cluster.run(28_000)
  expect(first.untilMs).toBeUndefined()
  expect(() => first.signal.throwIfAborted()).toThrow('raise leaseMs')
})

test.each([undefined, quorum] as const)(
  'after an aborted run with quorum %s, all calls wait for a finished one',
  async (quorum) => {
    await using cluster = await simCluster({ nodes: 5 })
    const { runs, first, endedMs } = await migrate(cluster, { quorum })
    cluster.freeze(first.name, 40_000)
    await cluster.run(150_000)
    expect(runs.map(({ signal }) => signal.aborted)).toEqual([true, false])
    expect(endedMs.filter((ms) => ms >= (runs[1]?.untilMs ?? 0))).toHaveLength(5)
  },
)

test('a restarted holder frees its key before the lease ends', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const { runs, first, ask } = await migrate(cluster, { quorum })
  cluster.crash(first.name)
  ask(cluster.start(first.name).name)
  expect(await cluster.until(() => runs.length === 2)).toBeLessThan(5000)
})

test('a call whose job outlasts each lease rejects after three runs', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const runs: Run[] = []
  const call = cluster.node('n1').once(
    'job',
    (run) => {
      cluster.freeze('n1', 2000)
      return recordedJob(cluster, runs, 'n1')(run)
    },
    { ttlMs: 3_600_000, quorum, wait: true, leaseMs: 1000 },
  )
  await expect(cluster.complete(call)).rejects.toThrow('raise leaseMs')
  expect(runs).toHaveLength(3)
})

test.each([
  [quorum, undefined, 1],
  [3, undefined, 1],
  [4, undefined, 0],
  [3, 'allow', 2],
  [4, 'allow', 0],
] as const)(
  'with a sixth member on the small side of five, quorum %s and splitBrain %s run on %i sides',
  async (quorum, splitBrain, sides) => {
    await using cluster = await simCluster({ nodes: 5, options: { splitBrain, logger: false } })
    await cluster.run(10_000)
    cluster.partition(['n3', 'n4', 'n5'])
    await cluster.run(40_000)
    cluster.start('n6')
    await cluster.run(20_000)
    const claims = cluster.nodes.map((node) =>
      node.claim('job', { ttlMs: 30_000, quorum }).catch(() => false),
    )
    const results = await cluster.complete(Promise.all(claims), { withinMs: 70_000 })
    expect(results.filter(Boolean)).toHaveLength(sides)
  },
)

test('a lease that the caller has set holds against silence without a quorum', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const { runs, first } = await migrate(cluster, { leaseMs: 60_000 })
  cluster.freeze(first.name, 30_000)
  await cluster.run(70_000)
  expect([runs.length, first.signal.aborted]).toEqual([1, false])
})

test('a holder that restarts at another address keeps its key until its lease ends, since it may still run', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const { runs, first } = await migrate(cluster, {})
  await cluster.run(1000)
  cluster.crash(first.name)
  cluster.start(first.name, undefined, { newAddress: true })
  await cluster.run(25_000)
  expect(runs).toHaveLength(1)
  await cluster.until(() => runs.length === 2, { withinMs: 10_000 })
})
