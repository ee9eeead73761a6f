// A write resolves when a second member holds it, in one round trip, and no other member can delay that.

import { expect, test, vi } from 'vitest'
import type { SharedCounter } from '../../../src/host/api/shared-kinds-api.ts'
import type { Node } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const range = (length: number) => Array.from({ length }, (_, at) => at)
const packets = ({ nodes }: SimCluster) =>
  nodes.reduce((sum, node) => sum + (node.metrics().packets_sent_total ?? 0), 0)

/** With the default delay, a round trip is far shorter than any timer. */
async function settled(nodes: number, delayMs = 0.02): Promise<SimCluster> {
  const cluster = await simCluster({ nodes, delayMs })
  await cluster.run(5000)
  return cluster
}

/** The virtual time of the slowest of some calls in a row. */
async function slowestMs(cluster: SimCluster, calls: number, call: (at: number) => unknown) {
  let slowest = 0
  const loop = async () => {
    for (const at of range(calls)) {
      const startMs = cluster.nowMs
      await call(at)
      slowest = Math.max(slowest, cluster.nowMs - startMs)
    }
  }
  await cluster.complete(loop())
  return slowest
}

const WRITES: Readonly<Record<string, (node: Node, at: number) => Promise<unknown>>> = {
  'new keys': ({ state }, at) => state.map('m').set(`${at}`, at),
  'one counter': ({ state }) => state.counter('c').add(),
  'an own key': ({ state }, at) => state.own.set('k', `${at}`),
  'a majority': ({ state }, at) => state.map('m').set('k', at, { acks: 'majority' }),
}

test.each(Object.keys(WRITES).flatMap((name) => [3, 14].map((size) => [name, size] as const)))(
  'writes of %s in a row wait for no timer among %i members',
  async (name, size) => {
    await using cluster = await settled(size)
    const slowest = await slowestMs(cluster, 100, (at) => WRITES[name]?.(cluster.node('n1'), at))
    expect(slowest).toBeLessThan(1)
  },
)

test('the writes of a single loop soon wait for no tick', async () => {
  await using cluster = await settled(3)
  const node = cluster.node('n1')
  const ticks = () => node.metrics().ticks_total ?? Number.NaN
  const before = ticks()
  await slowestMs(cluster, 100, (at) => node.state.map('m').set('k', at))
  expect(ticks() - before).toBeLessThan(20)
})

test('ten callers that each write in a row share their packets', async () => {
  const packetsOf = async (callers: number) => {
    await using cluster = await settled(3)
    const counter = cluster.node('n1').state.counter('c')
    const before = packets(cluster)
    const call = async (caller: number) => {
      for (const _ of range(100)) {
        await counter.add()
        // Callers go on after different numbers of promises.
        for (const _ of range(caller)) await Promise.resolve()
      }
    }
    await cluster.complete(Promise.all(range(callers).map(call)))
    return packets(cluster) - before
  }
  expect(await packetsOf(10)).toBeLessThan(1.1 * (await packetsOf(1)))
})

test('no paused member delays a write', async () => {
  await using cluster = await settled(9)
  const map = cluster.node('n1').state.map('m')
  for (const name of cluster.names.slice(1)) {
    cluster.freeze(name, 300)
    expect(await slowestMs(cluster, 20, (at) => map.set('k', at))).toBeLessThan(1)
    await cluster.run(1000)
  }
})

test('between far regions a write takes one round trip', async () => {
  await using cluster = await settled(3, 80)
  const map = cluster.node('n1').state.map('m')
  const totalMs = await slowestMs(cluster, 1, async () => {
    for (const at of range(30)) await map.set('k', at)
  })
  expect(totalMs / 30).toBeLessThan(2 * 80)
})

test('a value that fits no packet is acknowledged as soon as it is fetched', async () => {
  await using cluster = await settled(3)
  const map = cluster.node('n1').state.map('m')
  const slowest = await slowestMs(cluster, 10, (at) => map.set(`${at}`, 'x'.repeat(5000)))
  expect(slowest).toBeLessThan(1)
})

test.each([10, 5000])('a resolved write of %i bytes survives its source', async (size) => {
  await using cluster = await settled(4)
  const value = 'x'.repeat(size)
  cluster.partition(['n1'], { healMs: 700 })
  const write = cluster.node('n1').state.map('m').set('k', value)
  await cluster.complete(write.then(() => cluster.crash('n1')))
  await cluster.run(5000)
  expect(cluster.nodes.map(({ state }) => state.map('m').get('k'))).toEqual([value, value, value])
})

test('a node that is alone, or passes acks: 1, does not wait', async () => {
  await using cluster = await settled(2)
  const map = cluster.node('n1').state.map('m')
  expect(await map.set('k', 1)).toEqual({ acked: 2, needed: 2 })
  expect(await slowestMs(cluster, 1, () => map.set('k', 2, { acks: 1 }))).toBe(0)
  await cluster.complete(cluster.node('n2').leave())
  expect(await slowestMs(cluster, 1, () => map.set('k', 3))).toBe(0)
})

test.each(['lan', 'wan'] as const)(
  'with the profile %s, a write outlasts the detection of its only partner',
  async (profile) => {
    await using cluster = await simCluster({ nodes: 2, options: { profile, logger: false } })
    await cluster.run(5000)
    cluster.freeze('n2', 600_000)
    expect(await cluster.node('n1').state.map('m').set('k', 1)).toEqual({ acked: 1, needed: 1 })
  },
)

test('a write that misses its acks rejects, names the member, and still spreads', async () => {
  await using cluster = await settled(2)
  cluster.freeze('n2', 1000)
  await expect(cluster.node('n1').state.map('m').set('k', 1, { timeoutMs: 300 })).rejects.toThrow(
    expect.objectContaining({
      code: 'HEARSAY_TIMEOUT',
      reason: 'unconfirmed',
      message: expect.stringMatching(/1 of 2 members .* check the load and the network of n2/),
    }),
  )
  await cluster.run(2000)
  expect(cluster.node('n2').state.map('m').get('k')).toBe(1)
})

/** The packets that all members send for 4,000 additions within 5.2 s. */
async function hotCounterPackets(add: (counter: SharedCounter) => unknown): Promise<number> {
  await using cluster = await settled(4)
  const before = packets(cluster)
  const counter = cluster.node('n1').state.counter('c')
  for (const at of range(4000)) cluster.after(at * 1.3, () => void add(counter))
  await cluster.run(6000)
  return packets(cluster) - before
}

test('a hot counter costs the packets of one with acks: 1, and a tenth more if each caller awaits it', async () => {
  const plain = await hotCounterPackets((counter) => counter.add(1, { acks: 1 }))
  expect(await hotCounterPackets((counter) => counter.add())).toBeLessThan(1.01 * plain)
  expect(await hotCounterPackets(async (counter) => await counter.add())).toBeLessThan(1.1 * plain)
})

test('writes that nobody awaits are logged and counted when they fail, even at close()', async () => {
  const warn = vi.fn()
  const logger = { debug() {}, info() {}, warn, error() {} }
  await using cluster = await simCluster({ nodes: 2, options: { logger } })
  const node = cluster.node('n1')
  void node.state.map('refused').set('', 1)
  await expect(node.state.map('seen').set('', 1)).rejects.toThrow()
  void node.state.counter('open').add()
  await node.close()
  const lost = warn.mock.calls.filter(([, text]) => text.includes('no caller awaits'))
  expect(lost.map(([{ name, err }]) => [name, err.code])).toEqual([
    ['refused', 'HEARSAY_CONFIG'],
    ['open', 'HEARSAY_CLOSED'],
  ])
})
