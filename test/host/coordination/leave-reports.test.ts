// Members wait for the rows of a leaver without polling it.

import { expect, onTestFinished, test, vi } from 'vitest'
import { expressStore } from '../../../src/adapters/limits.ts'
import { Envoy } from '../../../src/host/coordination/council/envoy.ts'
import { simCluster } from '../../../src/testing/index.ts'

const KEYS = Array.from({ length: 100 }, (_, at) => `client ${at}`)

/** Six members that have counted one hit of each key. */
async function counting() {
  const cluster = await simCluster({ nodes: 6, options: { logger: false } })
  const { nodes } = cluster
  const stores = nodes.map((node) => expressStore(node, 'api'))
  for (const store of stores) store.init({ windowMs: 600_000, limit: 100 })
  const hit = async (key: string) => (await stores[0]?.increment(key))?.totalHits
  const hitAll = async () => new Set(await cluster.complete(Promise.all(KEYS.map(hit))))
  await cluster.run(4000)
  await hitAll()
  await cluster.run(1000)
  const sentBy = (name: string) => cluster.node(name).metrics().link_messages_sent_total ?? 0
  /** The virtual time that a piece of work takes. */
  const msOf = async (work: () => Promise<unknown>) => {
    const startMs = cluster.nowMs
    return (await cluster.complete(work().then(() => cluster.nowMs))) - startMs
  }
  return Object.assign(cluster, { hitAll, sentBy, msOf })
}

test.each([[['n6']], [['n5', 'n6']]])(
  'a member sends few messages while %j wait for a paused one, and no count is lost',
  async (leavers) => {
    await using cluster = await counting()
    const before = cluster.sentBy('n1')
    // As the first seat, n1 also fills the seats of the leavers.
    const asks = vi.spyOn(Envoy.prototype, 'ask')
    onTestFinished(() => asks.mockRestore())
    cluster.freeze('n2', 900)
    const leaves: Promise<unknown>[] = []
    for (const name of leavers) {
      leaves.push(cluster.node(name).leave())
      await cluster.run(30)
    }
    expect(await cluster.msOf(() => Promise.all(leaves))).toBeLessThan(1500)
    const forSeats = asks.mock.calls.filter(([name]) => name !== 'n1').length
    expect(cluster.sentBy('n1') - before - forSeats).toBeLessThan(8 * leavers.length)
    expect(await cluster.hitAll()).toEqual(new Set([2]))
  },
)

test('hits that wait for the counts of a leaver go on as soon as it has sent them', async () => {
  await using cluster = await counting()
  cluster.freeze('n2', 100)
  void cluster.node('n6').leave()
  await cluster.run(20)
  const startMs = cluster.nowMs
  expect(await cluster.hitAll()).toEqual(new Set([2]))
  expect(cluster.nowMs - startMs).toBeLessThan(150)
})

test('a lock does not wait long for a leaver that crashes before its report', async () => {
  await using cluster = await counting()
  const lockAll = () => Promise.all(KEYS.map((key) => cluster.node('n1').lock(key, () => {})))
  await cluster.complete(cluster.node('n3').acquire('held'))
  await cluster.complete(lockAll())
  cluster.freeze('n2', 300)
  cluster
    .node('n6')
    .leave()
    .catch(() => {})
  await cluster.run(100)
  cluster.crash('n6')
  expect(await cluster.msOf(lockAll)).toBeLessThan(3000)
})
