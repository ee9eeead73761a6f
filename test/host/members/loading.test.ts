// A process that loads code after `createNode` blocks its event loop. That uses up no wait for counts.
// slow-start.test.ts covers the messages after a load of over 5 s.

import { describe, expect, test, vi } from 'vitest'
import { expressStore } from '../../../src/adapters/limits.ts'
import type { Node } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const CLIENTS = Array.from({ length: 60 }, (_, at) => `client ${at}`)
const spyLogger = () => ({ debug() {}, info() {}, warn: vi.fn(), error() {} })

function limitOn(node: Node) {
  const store = expressStore(node, 'login')
  store.init({ windowMs: 3_600_000, limit: 1 })
  /** Each client tries once. Resolves with the number of those that pass. */
  return async () => {
    const counts = await Promise.all(CLIENTS.map((client) => store.increment(client)))
    return counts.filter(({ totalHits }) => totalHits === 1).length
  }
}

async function refuseAll(cluster: SimCluster): Promise<void> {
  const [tryAll] = cluster.nodes.map(limitOn)
  await cluster.run(3000)
  expect(await cluster.complete(Promise.resolve(tryAll?.()))).toBe(CLIENTS.length)
}

describe.each([3, 20])('a newcomer to %i members', (nodes) => {
  test.each([
    ['before', 700],
    ['before', 3000],
    ['after', 700],
    ['after', 1500],
    ['after', 3000],
  ])('that loads %s its join for %i ms lets no refused client pass', async (when, loadMs) => {
    await using cluster = await simCluster({ nodes })
    await refuseAll(cluster)
    const node = cluster.start('new')
    const tryAll = limitOn(node)
    const passing = (when === 'after' ? node.ready() : Promise.resolve()).then(() => {
      cluster.freeze('new', loadMs)
      return new Promise((resolve) => cluster.after(loadMs + 0.1, () => resolve(tryAll())))
    })
    expect(await cluster.complete(passing)).toBe(0)
  })
})

test('beside silent seeds, a hit rejects after ten seconds', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  cluster.partition(['n1'])
  const tryAll = limitOn(cluster.start('new'))
  const startMs = cluster.nowMs
  await expect(cluster.complete(tryAll())).rejects.toMatchObject({ code: 'HEARSAY_TIMEOUT' })
  expect(cluster.nowMs - startMs).toBeCloseTo(10_000)
})

test.each(['before', 'after'])(
  'a message that is published %s a load of 4 s waits for the join',
  async (when) => {
    await using cluster = await simCluster({ nodes: 2 })
    const heard = vi.fn()
    await cluster.complete(cluster.node('n2').topic('news').subscribe(heard))
    const node = cluster.start('new')
    const publish = () => void node.topic('news').publish('started')
    if (when === 'before') publish()
    else cluster.after(4000.1, publish)
    cluster.freeze('new', 4000)
    await cluster.run(8000)
    expect(heard).toHaveBeenCalledOnce()
  },
)

describe('a process with counts that leaves', () => {
  async function leave(cluster: SimCluster, name: string): Promise<void> {
    const startMs = cluster.nowMs
    await cluster.complete(cluster.node(name).leave())
    expect(cluster.nowMs - startMs).toBeLessThan(1000)
  }

  test('warns if only workers stay', async () => {
    const logger = spyLogger()
    await using cluster = await simCluster({ nodes: 1, options: { logger } })
    cluster.start('worker', { outboundOnly: true, logger: false })
    await cluster.run(3000)
    await cluster.complete(limitOn(cluster.node('n1'))())
    await leave(cluster, 'n1')
    expect(logger.warn).toHaveBeenCalledExactlyOnceWith(
      expect.objectContaining({ counts: CLIENTS.length, members: 1 }),
      expect.stringContaining('keep one member running that accepts connections'),
    )
  })

  test('does not warn if a member takes them, or if it is the last', async () => {
    const logger = spyLogger()
    await using cluster = await simCluster({ nodes: 2, options: { logger } })
    await refuseAll(cluster)
    await leave(cluster, 'n1')
    await leave(cluster, 'n2')
    expect(logger.warn).not.toHaveBeenCalled()
  })

  test('does not warn if their windows have ended', async () => {
    const logger = spyLogger()
    await using cluster = await simCluster({ nodes: 2, options: { logger } })
    const store = expressStore(cluster.node('n1'), 'login')
    store.init({ windowMs: 1000 })
    await cluster.complete(store.increment('client'))
    await cluster.run(2000)
    await leave(cluster, 'n1')
    expect(logger.warn).not.toHaveBeenCalled()
  })
})
