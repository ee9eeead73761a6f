// A free lock asks only a quorum of the voters, and the others when one of those is late.

import { describe, expect, test } from 'vitest'
import type { SimCluster } from '../../../src/testing/index.ts'
import { messagesOf, settled } from './rig.ts'

/** These have all orders of three seats. */
const KEYS = [...'abcdefghijklmnopqrstuvwx']

test.for([
  [3, 3],
  [5, 6],
] as const)(
  'among %i voters, a free lock and its release cost %i messages',
  async ([nodes, messages]) => {
    await using cluster = await settled({ nodes })
    const { lock } = cluster.node('n1')
    const lockAll = async () => {
      for (const key of KEYS) await cluster.complete(lock(key, () => {}))
    }
    await lockAll()
    const before = messagesOf(cluster)
    await lockAll()
    expect(messagesOf(cluster) - before).toBe(messages * KEYS.length)
  },
)

test.for(KEYS.slice(0, 6))(
  'the block of one voter delays the lock %s by under 25 ms',
  async (key) => {
    await using cluster = await settled({ nodes: 3 })
    await cluster.complete(cluster.node('n1').holder('opens the links'))
    cluster.freeze('n2', 900)
    const startMs = cluster.nowMs
    const grantedMs = await cluster.complete(cluster.node('n1').lock(key, () => cluster.nowMs))
    expect(grantedMs - startMs).toBeLessThan(25)
  },
)

test('a call waits without messages for a holder whose bid has left the deputy out', async () => {
  await using cluster = await settled({ nodes: 3 })
  const held = await cluster.complete(
    Promise.all(KEYS.map((key) => cluster.node('n1').acquire(key))),
  )
  const waiting = Promise.all(KEYS.map((key) => cluster.node('n2').lock(key, () => {})))
  await cluster.run(1000)
  const before = messagesOf(cluster)
  await cluster.run(4000)
  expect(messagesOf(cluster) - before).toBe(0)
  for (const { release } of held) await release()
  await cluster.complete(waiting, { withinMs: 100 })
})

describe("with splitBrain: 'allow', the quorum 'majority'", () => {
  const claim = (cluster: SimCluster) =>
    cluster.complete(cluster.node('n1').claim('key', { quorum: 'majority', ttlMs: 60_000 }))

  async function withWorkers(nodes: number, workers: readonly string[]) {
    const cluster = await settled({ nodes, splitBrain: 'allow', options: { logger: false } })
    for (const name of workers) cluster.start(name, { outboundOnly: true })
    await cluster.run(5000)
    return cluster
  }

  test('does not count the workers that have failed', async () => {
    await using cluster = await withWorkers(1, ['w1', 'w2'])
    for (const name of ['w1', 'w2']) cluster.kill(name)
    await cluster.run(30_000)
    expect(await claim(cluster)).toBe(true)
  })

  test.for([true, false])(
    'counts the other members that have failed; new workers replace the failed ones: %s',
    async (areReplaced) => {
      await using cluster = await withWorkers(3, ['w1', 'w2'])
      for (const name of ['w1', 'w2']) cluster.kill(name)
      await cluster.run(30_000)
      for (const name of areReplaced ? ['w3', 'w4'] : [])
        cluster.start(name, { outboundOnly: true })
      await cluster.run(5000)
      for (const name of ['n2', 'n3']) cluster.kill(name)
      await cluster.run(30_000)
      await expect(claim(cluster)).rejects.toMatchObject({ code: 'HEARSAY_NO_QUORUM' })
    },
  )
})
