// One task in the cluster: where it runs, when it moves, and what happens when it throws.

import { expect, test } from 'vitest'
import { Rendezvous } from '../../../src/host/base/rendezvous.ts'
import type { SingletonOptions } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'
import { type Run, recordedJob } from './rig.ts'

async function poll(cluster: SimCluster, options: SingletonOptions = {}) {
  const runs: Run[] = []
  const stops = new Map(
    cluster.nodes.map(({ name, singleton }) => [
      name,
      singleton('poller', recordedJob(cluster, runs, name), options),
    ]),
  )
  await cluster.run(5000)
  const running = () => runs.filter(({ untilMs }) => untilMs === undefined).map(({ name }) => name)
  return { runs, stops, running, holder: () => running()[0] ?? '' }
}

test.each([undefined, 'majority'] as const)(
  'with quorum %s it moves at once on leave and stop, and later after a crash',
  async (quorum) => {
    await using cluster = await simCluster({ nodes: 5 })
    const { runs, stops, running, holder } = await poll(cluster, { quorum })
    void cluster.node(holder()).leave()
    await cluster.until(() => runs.length === 2, { withinMs: 200 })
    await cluster.run(5000)
    void stops.get(holder())?.()
    await cluster.until(() => runs.length === 3, { withinMs: 200 })
    cluster.crash(holder())
    await cluster.until(() => runs.length === 4, { withinMs: 32_000 })
    await cluster.run(60_000)
    expect([runs.length, running().length]).toEqual([4, 1])
  },
)

test.each([undefined, 1])(
  'one of two runs aborts after an allowed split brain, with quorum %s',
  async (quorum) => {
    await using cluster = await simCluster({ nodes: 5, splitBrain: 'allow' })
    const { running, holder } = await poll(cluster, { quorum })
    cluster.partition([holder()])
    await cluster.until(() => running().length === 2)
    cluster.heal()
    await cluster.until(() => cluster.viewsAgree())
    // The run with the lower token learns of the other at its next renewal.
    await cluster.run(11_000)
    expect(running()).toHaveLength(1)
  },
)

test('it runs only on a member with the tags', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const tags = { role: 'worker' }
  const { running } = await poll(cluster, { tags })
  expect(running()).toEqual([])
  for (const worker of ['n2', 'n3']) {
    for (const node of cluster.nodes) void node.setTags(node.name === worker ? tags : {})
    await cluster.run(2000)
    expect(running()).toEqual([worker])
  }
})

test('a task that throws is logged, and starts again after growing pauses', async () => {
  const errors: unknown[] = []
  const logger = {
    debug() {},
    info() {},
    warn() {},
    error: (fields: unknown) => errors.push(fields),
  }
  await using cluster = await simCluster({ nodes: 1, options: { logger } })
  const starts: number[] = []
  cluster.node('n1').singleton('poller', () => {
    starts.push(cluster.nowMs)
    throw new Error('no database')
  })
  await cluster.run(100_000)
  const seconds = starts.slice(1).map((ms, i) => Math.round((ms - (starts[i] ?? 0)) / 1000))
  expect(seconds).toEqual([1, 2, 4, 8, 16, 30, 30])
  expect(errors[0]).toMatchObject({ singleton: 'poller', err: { message: 'no database' } })
})

test.each([
  [0, 200],
  [4000, 4200],
  [15_000, 31_000],
])(
  'a task that goes on for %i ms after a leave moves afterwards, within %i ms',
  async (restMs, withinMs) => {
    await using cluster = await simCluster({ nodes: 3 })
    const names: string[] = []
    for (const { name, singleton } of cluster.nodes) {
      singleton('poller', async ({ signal }) => {
        names.push(name)
        if (restMs > 0)
          await new Promise<void>((done) =>
            signal.addEventListener('abort', () => cluster.after(restMs, done)),
          )
      })
    }
    await cluster.run(60_000)
    expect(names).toHaveLength(1)
    void cluster.node(names[0] ?? '').leave()
    expect(await cluster.until(() => names.length === 2, { withinMs })).toBeGreaterThan(restMs)
  },
)

test('wrong arguments and a closed node are refused', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const { singleton, close } = cluster.node('n1')
  expect(() => singleton('', () => {})).toThrow('name: ')
  expect(() => singleton('a', 7 as never)).toThrow('run: ')
  expect(() => singleton('a', () => {}, { leaseMs: 999 })).toThrow('leaseMs: ')
  expect(() => singleton('a', () => {}, { ttlMs: 1 } as never)).toThrow('ttlMs: unknown option')
  await close()
  expect(() => singleton('a', () => {})).toThrow('closed')
})

test('it does not wait in line at a suspected holder', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const holder = cluster.node(new Rendezvous(cluster.names).first('hearsay:singleton poller') ?? '')
  holder.singleton('poller', () => {}, { leaseMs: 1000 })
  await cluster.run(3000)
  const { runs } = await poll(cluster, { leaseMs: 1000 })
  cluster.crash(holder.name)
  await cluster.until(() => cluster.nodes.every((node) => node.metrics().suspicions_total === 1))
  await cluster.until(() => runs.length === 1, { withinMs: 2500 })
})

type Stop = () => Promise<void>

test.each<[string, (stop: Stop) => Promise<unknown>]>([
  ['awaits it', async (stop) => void (await stop())],
  ['returns it', async (stop) => stop()],
  ['awaits it beside other work', (stop) => Promise.all([stop(), Promise.resolve()])],
  ['awaits it through 50 calls', (stop) => through(50, stop)],
])('a task steps down if it calls stop and %s', async (_, stepDown) => {
  await using cluster = await simCluster({ nodes: 3 })
  const steps: string[] = []
  const stop: Stop = cluster.node('n1').singleton('poller', async () => {
    await new Promise<void>((done) => cluster.after(10_000, done))
    await stepDown(stop)
    await new Promise<void>((done) => cluster.after(1000, done))
    steps.push('n1 ends')
  })
  await cluster.run(5000)
  cluster.node('n2').singleton('poller', () => void steps.push('n2 begins'))
  await cluster.run(15_000)
  expect(steps).toEqual(['n1 ends', 'n2 begins'])
})

async function through(calls: number, stop: Stop): Promise<void> {
  await (calls === 0 ? stop() : through(calls - 1, stop))
}

test('stop waits for the end of a task that has called it without waiting', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const steps: string[] = []
  const stop: Stop = cluster.node('n1').singleton('poller', async () => {
    void stop().then(() => steps.push('stopped'))
    await new Promise<void>((done) => cluster.after(1000, done))
    steps.push('ended')
  })
  await cluster.run(10_000)
  expect(steps).toEqual(['ended', 'stopped'])
})

test('a task that awaits the stop of another task waits for its end', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const { singleton } = cluster.node('n1')
  const steps: string[] = []
  const stop = singleton('poller', async () => {
    await new Promise<void>((done) => cluster.after(5000, done))
    steps.push('ended')
  })
  singleton('guard', async () => {
    await new Promise<void>((done) => cluster.after(1000, done))
    await stop()
    steps.push('stopped')
  })
  await cluster.run(15_000)
  expect(steps).toEqual(['ended', 'stopped'])
})
