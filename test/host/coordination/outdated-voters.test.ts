// Voters that are new, late or lost make no free key seem taken, and no taken key seem free.

import { expect, test } from 'vitest'
import { type Run, recordedJob, settled } from './rig.ts'

const KEYS = [...'abcdef']

test('a newcomer that never knew a failed member runs its jobs when their leases end', async () => {
  const cluster = await settled({ nodes: 3 })
  const [lost, other, runs] = [cluster.node('n3'), cluster.node('n1'), [] as Run[]]
  for (const key of KEYS) {
    lost.once(key, () => new Promise(() => {}), { ttlMs: 3_600_000 }).catch(() => {})
    lost.singleton(key, () => {})
  }
  await cluster.complete(lost.acquire('lock'))
  await cluster.run(500)
  for (const key of KEYS) other.singleton(key, recordedJob(cluster, runs, 'n1'))
  cluster.crash('n3')
  await cluster.until(() => other.members().some(({ status }) => status === 'suspect'))
  await cluster.run(1000)
  const fresh = cluster.start('new')
  await cluster.run(2500)
  expect(fresh.members().map(({ name }) => name)).not.toContain('n3')
  expect(runs).toEqual([])
  await expect(cluster.complete(fresh.acquire('lock', { timeoutMs: 0 }))).rejects.toMatchObject({
    reason: 'busy',
  })
  const results = await cluster.complete(
    Promise.all(KEYS.map((key) => fresh.once(key, () => {}, { ttlMs: 3_600_000 }))),
  )
  expect(results.filter(({ ran }) => !ran)).toEqual([])
  await cluster.run(1000)
  expect(runs).toHaveLength(KEYS.length)
  await cluster.close()
})

test.each([400, 1500])(
  'a block of a voter for %i ms does not lengthen the ttlMs of a key',
  async (blockMs) => {
    const cluster = await settled({ nodes: 3 })
    const take = (name: string) =>
      cluster.complete(
        Promise.all([
          cluster.node(name).claim('claim', { ttlMs: 5000 }),
          cluster
            .node(name)
            .once('job', () => {}, { ttlMs: 5000 })
            .then(({ ran }) => ran),
        ]),
      )
    await cluster.complete(cluster.node('n1').claim('earlier', { ttlMs: 30_000 }))
    await cluster.run(1000)
    cluster.freeze('n3', blockMs)
    await take('n1')
    await cluster.run(4800)
    expect(await take('n3')).toEqual([false, false])
    await cluster.run(250)
    expect(await take('n2')).toEqual([true, true])
    await cluster.close()
  },
)

test.each([
  [3, 1],
  [6, 1],
  [3, 80],
])(
  'among %i members that are %i ms apart, each loser of a try learns the winner',
  async (nodes, delayMs) => {
    const cluster = await settled({ nodes, delayMs })
    for (const key of KEYS) {
      const tries = [...cluster.nodes, ...cluster.nodes].map((node) =>
        node.acquire(key, { timeoutMs: 0 }).then(
          () => node.name,
          () => node.holder(key),
        ),
      )
      expect([...new Set(await cluster.complete(Promise.all(tries)))]).toEqual([expect.any(String)])
    }
    await cluster.close()
  },
)

test.each([4, 6])(
  'with the profile wan, jobs with a lease of 3 minutes outlast the loss of half of %i hosts',
  async (nodes) => {
    const cluster = await settled({ nodes, options: () => ({ profile: 'wan' }) })
    const runs: Run[] = []
    for (const key of KEYS) {
      void cluster.node('n4').once(key, recordedJob(cluster, runs, 'n4', 240_000), {
        ttlMs: 3_600_000,
        leaseMs: 180_000,
      })
      await cluster.run(9900)
    }
    for (const name of cluster.names.slice(0, nodes / 2)) cluster.crash(name)
    await cluster.run(240_000)
    expect(runs.map(({ signal }) => signal.aborted)).toEqual(KEYS.map(() => false))
    await cluster.close()
  },
)
