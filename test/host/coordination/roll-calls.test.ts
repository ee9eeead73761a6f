// A roll call founds no second council, and grants no key that a silent member may still hold.

import { expect, onTestFinished, test, vi } from 'vitest'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'
import { VirtualNodes } from '../../../src/testing/sim-cluster/virtual-nodes.ts'
import { type Run, recordedJob, seatsOf, settled } from './rig.ts'

const options = { logger: false } as const

/** Makes the name of the service list only the nodes outside the returned set, as a name of healthy pods does. */
function unhealthyNodes(): Set<string> {
  const names = new Set<string>()
  const spy = vi
    .spyOn(VirtualNodes.prototype, 'isListed')
    .mockImplementation(({ name }) => !names.has(name))
  onTestFinished(() => spy.mockRestore())
  return names
}

/** Offers a singleton on each node. `watch` runs the cluster, and fails if two lead at once. */
function election(cluster: SimCluster) {
  const runs: Run[] = []
  const offer = (name: string) =>
    cluster.node(name).singleton('leader', recordedJob(cluster, runs, name))
  const leaders = () =>
    runs
      .filter(({ name, signal }) => cluster.names.includes(name) && !signal.aborted)
      .map(({ name }) => name)
  const watch = async (ms: number) => {
    for (let at = 0; at < ms; at += 250) {
      await cluster.run(250)
      expect(leaders().length).toBeLessThan(2)
    }
  }
  for (const name of cluster.names) offer(name)
  return { leaders, offer, watch }
}

test('a first seat that the name drops stops before the other takes over, and works again afterwards', async () => {
  const unhealthy = unhealthyNodes()
  await using cluster = await settled({ nodes: 2, options })
  const { leaders, watch } = election(cluster)
  cluster.partition(['n1'])
  await watch(40_000)
  expect(leaders()).toEqual(['n1'])
  const long = await cluster.complete(cluster.node('n1').acquire('import', { ttlMs: 3_600_000 }))
  unhealthy.add('n1')
  await watch(40_000)
  expect([leaders(), long.signal.aborted]).toEqual([[], true])
  await watch(45_000)
  expect(leaders()).toEqual(['n2'])
  unhealthy.clear()
  await watch(20_000)
  cluster.heal()
  await watch(40_000)
  const { signal } = await cluster.complete(cluster.node('n1').acquire('stock'))
  cluster.start('n3')
  await watch(70_000)
  expect(signal.aborted).toBe(false)
})

test('a successor that the other side has never met gets the time to stop, too', async () => {
  const unhealthy = unhealthyNodes()
  await using cluster = await settled({ nodes: 2, options })
  const { leaders, offer, watch } = election(cluster)
  await watch(1000)
  cluster.partition(['n2'])
  await watch(15_000)
  offer(cluster.start('next').name)
  cluster.partition(['n2'])
  await watch(5000)
  await cluster.complete(cluster.node('n1').leave())
  await watch(120_000)
  expect(leaders()).toEqual(['next'])
  unhealthy.add('next')
  await watch(90_000)
  expect(leaders()).toEqual(['n2'])
})

test('after the kill of most seats, the lock of a silent member lasts until its lease ends', async () => {
  await using cluster = await settled({ nodes: 3, options })
  await cluster.run(20_000)
  const script = cluster.start('script')
  await cluster.run(2000)
  cluster.cut('script', 'n3')
  const { signal } = await cluster.complete(script.acquire('stock'))
  cluster.partition(['script'])
  await cluster.until(() => cluster.node('n3').members({ status: 'failed' }).length > 0)
  await cluster.run(3000)
  for (const name of ['n1', 'n2']) cluster.kill(name)
  expect(await cluster.complete(cluster.node('n3').lock('stock', () => signal.aborted))).toBe(true)
})

test.for([1, 2, 3])(
  'seats that have passed their council on and ended are not replaced a second time, seed %i',
  async (seed) => {
    await using cluster = await settled({ nodes: 3, seed, seeds: 'fixed', options })
    await cluster.run(20_000)
    cluster.start('heir')
    await cluster.run(2000)
    const { watch } = election(cluster)
    cluster.partition(['n3'])
    await watch(20_000)
    for (const name of ['n1', 'n2']) await cluster.complete(cluster.node(name).leave())
    expect(await seatsOf(cluster, ['heir'])).toEqual(['heir'])
    await watch(30_000)
    cluster.heal()
    await watch(40_000)
  },
)

test.for([
  ['a worker', (name: string) => ({ outboundOnly: name === 'n4', ...options })],
  ['behind a proxy', () => ({ tcpOnly: true, ...options })],
] as const)(
  'a long lock of a member that is %s outlasts its block, but not its kill',
  async ([, optionsOf]) => {
    await using cluster = await settled({ nodes: 4, options: optionsOf })
    const { signal } = await cluster.complete(
      cluster.node('n4').acquire('import', { ttlMs: 3_600_000 }),
    )
    const next = cluster.node('n1').lock('import', () => cluster.nowMs, { timeoutMs: 600_000 })
    cluster.freeze('n4', 90_000)
    await cluster.run(120_000)
    expect(signal.aborted).toBe(false)
    const killedMs = cluster.nowMs
    cluster.kill('n4')
    expect(await cluster.complete(next)).toBeGreaterThan(killedMs)
  },
)

test.each([
  ['alone', ['n2']],
  ['together with the service', ['n1', 'n2']],
])('the worker of a single service gets its first lock at once, %s', async (_, callers) => {
  const optionsOf = (name: string) => ({ outboundOnly: name === 'n2', ...options })
  await using cluster = await simCluster({ nodes: 2, delayMs: 20, options: optionsOf })
  const startMs = cluster.nowMs
  await cluster.complete(
    Promise.all(callers.map((name) => cluster.node(name).lock(name, () => {}))),
  )
  expect(cluster.nowMs - startMs).toBeLessThan(1500)
})
