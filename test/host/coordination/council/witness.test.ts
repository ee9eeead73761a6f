// The store as the witness of two or four voters, among whole nodes.

import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Council } from '../../../../src/host/coordination/council/council.ts'
import type { StateStore } from '../../../../src/index.ts'
import { type SimCluster, virtualStore } from '../../../../src/testing/index.ts'
import { type Run, recordedJob, seatsOf } from '../rig.ts'
import { withCouncils } from './councils.ts'

async function besideStore(nodes: number, more: object = {}) {
  const store = virtualStore()
  return { ...(await withCouncils({ nodes, options: { state: { store } }, ...more })), store }
}

/** The time that a free lock takes; Infinity if it is not granted within 20 s. */
async function lockMs(cluster: SimCluster, name: string): Promise<number> {
  const startMs = cluster.nowMs
  const locking = cluster.node(name).lock(`${name} ${startMs}`, () => {}, { timeoutMs: 20_000 })
  const tookMs = locking.then(
    () => cluster.nowMs - startMs,
    () => Number.POSITIVE_INFINITY,
  )
  return await cluster.complete(tookMs)
}

async function grantedAt(cluster: SimCluster, names: readonly string[]): Promise<string[]> {
  const granted = []
  for (const name of names) if ((await lockMs(cluster, name)) < 20_000) granted.push(name)
  return granted
}

/** Holds a lock until its signal aborts. */
async function hold(cluster: SimCluster, name: string, leaseMs?: number): Promise<Run> {
  const runs: Run[] = []
  const job = recordedJob(cluster, runs, name)
  cluster
    .node(name)
    .lock('held', job as never, leaseMs ? { leaseMs } : {})
    .catch(() => {})
  await cluster.until(() => runs.length > 0, { withinMs: 60_000 })
  return runs[0] as Run
}

const SEEDS = ['name', 'fixed'] as const
const EITHER = [
  ['n1', 'n2'],
  ['n2', 'n1'],
] as const

describe.each(SEEDS)('with seeds of the kind %s', (seeds) => {
  test.each(EITHER)('without the host of %s, %s gets a lock within 2 s', async (lost, other) => {
    await using rig = await besideStore(2, { seeds })
    rig.cluster.crash(lost)
    expect(await lockMs(rig.cluster, other)).toBeLessThan(2000)
  })

  test.each([1, 2, 3])('%i new replicas go on once they are ready', async (nodes) => {
    await using rig = await besideStore(nodes, { seeds })
    const { cluster } = rig
    await cluster.run(100_000)
    const old = [...cluster.names]
    for (const name of old) await cluster.add(`new-${name}`)
    for (const name of old) cluster.crash(name)
    for (const name of cluster.names) expect(await lockMs(cluster, name)).toBeLessThan(5000)
  })

  test.each([
    [2, 20_000],
    [3, 12_000],
    [3, 20_000],
  ])('so do %i that roll back a deployment with steps of %i ms', async (nodes, stepMs) => {
    await using rig = await besideStore(nodes, { seeds })
    const { cluster } = rig
    await cluster.run(100_000)
    for (const name of [...cluster.names]) {
      await cluster.add(`bad-${name}`)
      await cluster.run(stepMs)
      await cluster.complete(cluster.node(name).leave())
    }
    const old = [...cluster.names]
    for (const name of old) await cluster.add(`not-${name}`)
    for (const name of old) cluster.crash(name)
    for (const name of cluster.names) expect(await lockMs(cluster, name)).toBeLessThan(5000)
  })
})

test.each([2, 4])('of two halves of %i, one goes on and the other is cut off', async (nodes) => {
  await using rig = await besideStore(nodes)
  const { cluster, kindsOf } = rig
  cluster.partition(cluster.names.slice(nodes / 2))
  await cluster.run(5000)
  const kinds = kindsOf(...cluster.names)
  expect(kinds.toSorted().join()).toBe(
    nodes === 2 ? 'cut-off,works' : 'cut-off,cut-off,works,works',
  )
  const working = cluster.names.filter((_, at) => kinds[at] === 'works')
  expect(await grantedAt(cluster, cluster.names)).toEqual(working)
})

test('the key of the silent half waits for its lease', async () => {
  await using rig = await besideStore(2)
  const first = await hold(rig.cluster, 'n1')
  rig.cluster.partition(['n1'])
  expect(await lockMs(rig.cluster, 'n2')).toBeLessThan(2000)
  const second = await hold(rig.cluster, 'n2')
  expect(first.untilMs).toBeLessThan(second.fromMs)
})

test('after a tie and a heal, the store breaks the next tie too', async () => {
  await using rig = await besideStore(2)
  const { cluster } = rig
  for (const [lost, other] of [...EITHER, ...EITHER]) {
    cluster.freeze(lost, 3000)
    expect(await lockMs(cluster, other)).toBeLessThan(1000)
    await cluster.run(4000)
  }
})

test('while the store is down, no half goes on, and both voters together do', async () => {
  await using rig = await besideStore(2)
  const { cluster, kindsOf, store } = rig
  store.isDown = true
  expect(await lockMs(cluster, 'n2')).toBeLessThan(50)
  cluster.partition(['n1'])
  expect(await grantedAt(cluster, cluster.names)).toEqual([])
  expect(kindsOf('n1', 'n2')).toEqual(['split', 'split'])
  store.isDown = false
  await cluster.run(5000)
  expect(await grantedAt(cluster, cluster.names)).toHaveLength(1)
})

test('a partner that exits while the store is down stops nobody', async () => {
  await using rig = await besideStore(2)
  rig.store.isDown = true
  rig.cluster.kill('n1')
  expect(await lockMs(rig.cluster, 'n2')).toBeLessThan(3000)
})

test('a healthy pair asks the store nothing, also after a tie', async () => {
  const store = virtualStore()
  let calls = 0
  const settle: StateStore['settle'] = (...given) => {
    calls++
    return store.settle(...given)
  }
  await using rig = await withCouncils({
    nodes: 2,
    options: { state: { store: { ...store, settle } } },
  })
  rig.cluster.partition(['n1'], { healMs: 20_000 })
  await rig.cluster.run(80_000)
  const before = calls
  await lockMs(rig.cluster, 'n1')
  await rig.cluster.run(600_000)
  expect(calls).toBe(before)
})

describe('the first voter breaks the tie if the second has', () => {
  const states = {
    'no store': () => ({}),
    'another store': () => ({ store: virtualStore() }),
  }
  test.each(Object.entries(states))('%s', async (_, stateOf) => {
    await using rig = await besideStore(1)
    const { cluster } = rig
    await lockMs(cluster, 'n1')
    await cluster.add('n2', { state: stateOf() } as never)
    await cluster.run(5000)
    expect(await seatsOf(cluster)).toEqual(['n1', 'n2'])
    cluster.partition(['n1'])
    expect(await grantedAt(cluster, ['n2', 'n1'])).toEqual(['n1'])
  })
})

test.each(SEEDS)('after a lost row, one of two winners stops within 15 s (%s)', async (seeds) => {
  await using rig = await besideStore(2, { seeds })
  const { cluster, kindsOf, store } = rig
  const restore = store.backUp()
  cluster.partition(['n1'])
  cluster.freeze('n2', 2000)
  const first = await hold(cluster, 'n1')
  restore()
  await cluster.run(1500)
  const second = await hold(cluster, 'n2')
  expect(first.untilMs ?? cluster.nowMs).toBeLessThan(second.fromMs + 15_000)
  await cluster.run(15_000)
  expect([first.signal.aborted, second.signal.aborted]).toEqual([true, false])
  await cluster.run(60_000)
  expect(kindsOf('n1', 'n2')).toEqual(['cut-off', 'works'])
  expect(await grantedAt(cluster, cluster.names)).toEqual(['n2'])
  cluster.heal()
  await cluster.run(40_000)
  expect(await grantedAt(cluster, cluster.names)).toEqual(['n1', 'n2'])
})

describe('on an ordinary day', () => {
  test.each([1000, 5000])(
    'a lease of %i ms outlasts each block of the partner',
    async (leaseMs) => {
      for (const [holder, partner] of EITHER) {
        await using rig = await besideStore(2)
        const run = await hold(rig.cluster, holder, leaseMs)
        for (const blockMs of [300, 12_000, 700, 3000, 3000, 40_000, 1500]) {
          rig.cluster.freeze(partner, blockMs)
          await rig.cluster.run(blockMs + 2100)
        }
        expect(run.signal.aborted).toBe(false)
      }
    },
  )

  const ends = {
    leaves: (cluster: SimCluster) => void cluster.node('script').leave(),
    'is killed': (cluster: SimCluster) => cluster.kill('script'),
    vanishes: (cluster: SimCluster) => cluster.crash('script'),
    blocks: (cluster: SimCluster) => cluster.freeze('script', 3000),
  }
  test.each(Object.entries(ends))(
    'an unlisted script that %s delays no lock for 400 ms',
    async (_, end) => {
      await using rig = await besideStore(1, { seeds: 'fixed' })
      const { cluster } = rig
      await lockMs(cluster, 'n1')
      await cluster.run(100_000)
      await cluster.add('script')
      await cluster.run(1000)
      end(cluster)
      for (let turns = 0; turns < 20; turns++) {
        expect(await lockMs(cluster, 'n1')).toBeLessThan(400)
        await cluster.run(500)
      }
    },
  )
})

test('a replica that blocks while it starts still has its seat when it is ready', async () => {
  await using rig = await besideStore(1)
  const { cluster } = rig
  await cluster.run(100_000)
  const { settled } = Council.prototype
  const spy = vi.spyOn(Council.prototype, 'settled').mockImplementation(function (this: Council) {
    const settling = settled.call(this)
    cluster.freeze('new', 3100)
    return settling
  })
  onTestFinished(() => spy.mockRestore())
  await cluster.add('new')
  cluster.crash('n1')
  expect(await lockMs(cluster, 'new')).toBeLessThan(5000)
})

test('a replica has its seat when it is ready, also if the old one blocks for a second meanwhile', async () => {
  for (const afterMs of [2, 5, 8, 12]) {
    await using rig = await besideStore(1)
    const { cluster } = rig
    await lockMs(cluster, 'n1')
    await cluster.run(100_000)
    cluster.after(afterMs, () => cluster.freeze('n1', 1200))
    await cluster.add('new')
    cluster.crash('n1')
    expect(await lockMs(cluster, 'new')).toBeLessThan(5000)
  }
})

test('so does one that itself blocks twice while the old one asks it', async () => {
  for (let afterMs = 3; afterMs <= 9; afterMs += 1.5) {
    await using rig = await besideStore(1)
    const { cluster } = rig
    await lockMs(cluster, 'n1')
    await cluster.run(20_000)
    for (const atMs of [afterMs, afterMs + 1203])
      cluster.after(atMs, () => cluster.freeze('new', 1200))
    await cluster.add('new')
    cluster.crash('n1')
    expect(await lockMs(cluster, 'new')).toBeLessThan(5000)
  }
})

test.each([1000, 3000])(
  'a replica has its seat when it is ready, also if the store needs %i ms for each call',
  async (callMs) => {
    await using rig = await besideStore(1)
    const { cluster, store } = rig
    const { settle } = store
    store.settle = (...given) =>
      new Promise((resolve) => cluster.after(callMs, () => resolve(settle(...given))))
    await lockMs(cluster, 'n1')
    await cluster.run(100_000)
    await cluster.add('new')
    cluster.crash('n1')
    expect(await lockMs(cluster, 'new')).toBeLessThan(5000)
  },
)

test('a new replica that blocks for a second keeps its vote, although the old one takes locks', async () => {
  await using rig = await besideStore(1, { seeds: 'name' })
  const { cluster } = rig
  await lockMs(cluster, 'n1')
  await cluster.run(100_000)
  await cluster.add('new')
  cluster.freeze('new', 1000)
  cluster
    .node('n1')
    .lock('busy', () => {})
    .catch(() => {})
  await cluster.run(900)
  cluster.crash('n1')
  expect(await lockMs(cluster, 'new')).toBeLessThan(5000)
})

test('the old replica gets a lock within 2 s if the host of the new one is lost', async () => {
  await using rig = await besideStore(1, { seeds: 'name' })
  const { cluster } = rig
  await lockMs(cluster, 'n1')
  await cluster.run(100_000)
  await cluster.add('new')
  cluster.crash('new')
  expect(await lockMs(cluster, 'n1')).toBeLessThan(2000)
})
