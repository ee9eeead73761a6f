// A broadcast resolves when a second member holds its event, and no other member can delay that.

import { expect, test, vi } from 'vitest'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

const SIZES = [10, 100_000]
const range = (length: number) => Array.from({ length }, (_, at) => at)

/** A round trip is far shorter than any timer. Returns the names of the members for each received event. */
async function settled(nodes: number, options = {}): Promise<[SimCluster, string[]]> {
  const cluster = await simCluster({ nodes, delayMs: 0.02, options })
  await cluster.run(5000)
  const received: string[] = []
  for (const node of cluster.nodes.slice(1)) node.on('user', () => void received.push(node.name))
  return [cluster, received]
}

async function tookMs(
  cluster: SimCluster,
  calls: number,
  size: number,
  source = 'n1',
): Promise<number> {
  const startMs = cluster.nowMs
  for (const _ of range(calls)) await cluster.node(source).broadcast('news', 'x'.repeat(size))
  return cluster.nowMs - startMs
}

test.each(SIZES)('a resolved event of %i bytes survives its source', async (size) => {
  const [cluster, received] = await settled(4)
  await using _ = cluster
  cluster.partition(['n1'], { healMs: 700 })
  await tookMs(cluster, 1, size)
  cluster.crash('n1')
  await cluster.run(20_000)
  expect(received.sort()).toEqual(['n2', 'n3', 'n4'])
})

test.each(SIZES)('no paused member delays events of %i bytes', async (size) => {
  const [cluster] = await settled(size > 500 ? 4 : 13)
  await using _ = cluster
  for (const name of cluster.names.slice(1)) {
    cluster.freeze(name, 300)
    expect(await tookMs(cluster, 12, size)).toBeLessThan(10)
    await cluster.run(1000)
  }
})

test.each(SIZES)(
  'an event of %i bytes outlasts the detection of the only partner',
  async (size) => {
    const [cluster] = await settled(2, { logger: false })
    await using _ = cluster
    cluster.freeze('n2', 600_000)
    expect(await tookMs(cluster, 1, size)).toBeGreaterThan(1000)
    expect(await tookMs(cluster, 1, size)).toBe(0)
  },
)

test('workers that only dial out confirm events, and get theirs confirmed', async () => {
  for (const source of ['n1', 'n2']) {
    const [cluster] = await settled(3, (name: string) => ({ outboundOnly: name !== 'n1' }))
    await using _ = cluster
    expect(await tookMs(cluster, 10, 10, source)).toBeLessThan(10)
  }
})

test('a large event rejects if no member can fetch it', async () => {
  const [cluster] = await settled(2, { logger: false })
  await using _ = cluster
  cluster.block('tcp', ['n2'])
  await expect(tookMs(cluster, 1, 1000)).rejects.toMatchObject({ reason: 'unconfirmed' })
})

test('acks: 1 does not wait, and no other number is accepted', async () => {
  const [cluster] = await settled(2)
  await using _ = cluster
  const startMs = cluster.nowMs
  await cluster.node('n1').broadcast('news', '', { acks: 1 })
  expect(cluster.nowMs).toBe(startMs)
  await expect(cluster.node('n1').broadcast('news', '', { acks: 3 as 1 })).rejects.toThrow('acks')
})

test('leave() passes a burst of events on where the network drops large packets', async () => {
  const [cluster, received] = await settled(3)
  await using _ = cluster
  cluster.limitPackets(1000)
  for (const _ of range(500)) void cluster.node('n1').broadcast('news', `${Math.sin(_)}`.repeat(5))
  await cluster.complete(cluster.node('n1').leave())
  await cluster.run(20_000)
  expect(received).toHaveLength(1000)
})

test.each(SIZES)('an event of %i bytes that nobody awaits is logged at close()', async (size) => {
  const warn = vi.fn()
  const [cluster] = await settled(2, { logger: { debug() {}, info() {}, warn, error() {} } })
  await using _ = cluster
  void cluster.node('n1').broadcast('news', 'x'.repeat(size))
  await cluster.node('n1').close()
  await cluster.run(10)
  expect(warn).toHaveBeenCalledWith(
    expect.objectContaining({ name: 'news' }),
    expect.stringContaining('no caller awaits'),
  )
})
