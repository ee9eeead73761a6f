// The next holder of a lock sees writes that are so old that the seats have forgotten their traces.

import { expect, onTestFinished, test, vi } from 'vitest'
import { Traces } from '../../../src/host/coordination/leases/protocol/traces.ts'
import { EarlierWrites } from '../../../src/host/messaging/messages/earlier-writes.ts'
import type { Node } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const HOUR_MS = 3_600_000
const prices = (node: Node) => node.state.map<number>('prices')
const readTea = (node: Node) => node.lock('tea', () => prices(node).get('tea'))

/** With rare rounds, a day passes quickly, and no repair comes before the lock. */
async function started() {
  const rounds = { probeIntervalMs: 120_000, gossipIntervalMs: 20_000, healIntervalMs: 600_000 }
  const options = { logger: false, stateSyncIntervalMs: 600_000, ...rounds } as const
  const cluster = await simCluster({ nodes: 3, seed: 1, options })
  onTestFinished(() => cluster.close())
  await cluster.complete(readTea(cluster.node('n3')))
  return cluster
}

async function writeAndForget(cluster: SimCluster): Promise<void> {
  const n1 = cluster.node('n1')
  const keep = vi.spyOn(Traces.prototype, 'keep')
  await cluster.complete(n1.lock('tea', () => prices(n1).set('tea', 1)))
  await cluster.run(26 * HOUR_MS)
  await cluster.complete(n1.lock('coffee', () => prices(n1).set('coffee', 1)))
  await cluster.run(1000)
  const tables = keep.mock.contexts as Traces[]
  keep.mockRestore()
  expect(tables.flatMap((traces) => traces.rowsOf('hearsay:lock tea'))).toEqual([])
  expect(tables.some((traces) => traces.hasForgotten)).toBe(true)
}

function spyOnCatchUps() {
  const catchUp = vi.spyOn(EarlierWrites.prototype, 'catchUp')
  onTestFinished(() => catchUp.mockRestore())
  return catchUp
}

test('after a day in a partition, the next holder reads the writes of the other side', async () => {
  const cluster = await started()
  const n3 = cluster.node('n3')
  cluster.partition(['n3'])
  await writeAndForget(cluster)
  cluster.heal()
  expect(await cluster.complete(n3.join('n1').then(() => readTea(n3)))).toBe(1)
})

test('a process that has started beside a member that was cut off reads them too', async () => {
  const cluster = await started()
  cluster.partition(['n3'])
  await writeAndForget(cluster)
  const n4 = cluster.start('n4')
  cluster.partition(['n3', 'n4'])
  await cluster.complete(n4.ready())
  await cluster.run(60_000)
  cluster.heal()
  expect(await cluster.complete(n4.join('n1').then(() => readTea(n4)))).toBe(1)
})

test('a holder that cannot catch up does not begin', async () => {
  const cluster = await started()
  const n3 = cluster.node('n3')
  await writeAndForget(cluster)
  const catchUp = spyOnCatchUps().mockResolvedValue(false)
  const early = n3.lock('tea', () => {}, { timeoutMs: 100 })
  await expect(cluster.complete(early)).rejects.toThrow('writes of an earlier holder')
  catchUp.mockRestore()
  expect(await cluster.complete(readTea(n3))).toBe(1)
})

test('a daily lock waits for no catch-up if no holder has written', async () => {
  const cluster = await started()
  await cluster.run(26 * HOUR_MS)
  const catchUp = spyOnCatchUps()
  await cluster.complete(readTea(cluster.node('n3')))
  expect(catchUp).not.toHaveBeenCalled()
})

test.each([3, 7])(
  'among %i, the holder after an earlier crash does not wait for a host that is lost later',
  async (nodes) => {
    await using cluster = await simCluster({ nodes: nodes + 1, options: { logger: false } })
    const n1 = cluster.node('n1')
    await cluster.complete(prices(n1).set('tea', 1))
    await cluster.complete(cluster.node('n2').acquire('tea'))
    cluster.kill('n2')
    await cluster.run(120_000)
    cluster.crash(`n${nodes + 1}`)
    const fromMs = cluster.nowMs
    expect(await cluster.complete(readTea(n1))).toBe(1)
    expect(cluster.nowMs - fromMs).toBeLessThan(5000)
  },
)

test('nor does the holder after a lease that has expired unnoticed', async () => {
  await using cluster = await simCluster({ nodes: 3, options: { logger: false } })
  const n1 = cluster.node('n1')
  await cluster.complete(prices(n1).set('tea', 1))
  await cluster.run(70_000)
  const worker = await cluster.add('worker', { outboundOnly: true })
  await cluster.complete(worker.acquire('tea'))
  cluster.crash('worker')
  await cluster.run(120_000)
  cluster.crash('n3')
  const fromMs = cluster.nowMs
  expect(await cluster.complete(readTea(n1))).toBe(1)
  expect(cluster.nowMs - fromMs).toBeLessThan(5000)
})
