// A cluster with `state.store` loses nothing in a full stop, and goes on while the database is down.

import { describe, expect, onTestFinished, test } from 'vitest'
import type { Node, StateOptions } from '../../../../src/host/api/node-api.ts'
import { type SimCluster, simCluster, virtualStore } from '../../../../src/testing/index.ts'

import { scheduledRig } from '../../coordination/schedules/rig.ts'

const DAY = { ttlMs: 86_400_000 }

async function stored(nodes: number, state: Pick<StateOptions, 'durability'> = {}) {
  const store = virtualStore()
  const options = { logger: false, state: { ...state, store } } as const
  const cluster = await simCluster({ nodes, options })
  onTestFinished(() => cluster.close())
  let starts = 0
  const start = () => cluster.start(`later-${++starts}`, options)
  const restart = async () => {
    for (const name of cluster.names) cluster.kill(name)
    await cluster.run(60_000)
    const node = start()
    await cluster.complete(node.ready())
    return node
  }
  return { cluster, restart, start, store }
}

const flagsAt = (cluster: SimCluster, name: string) => cluster.node(name).state.map('flags')
const leaveAll = (cluster: SimCluster) =>
  cluster.complete(Promise.all(cluster.nodes.map((node) => node.leave())))

describe('after a full stop', () => {
  test('a process of another name has the values that are a second old, and not the deleted ones', async () => {
    const { cluster, restart } = await stored(3)
    for (const name of cluster.names) await flagsAt(cluster, name).set(name, 1)
    await cluster.node('n2').state.counter('views').add(7)
    await cluster.run(1000)
    await flagsAt(cluster, 'n1').delete('n3')
    await cluster.run(1000)
    const { state } = await restart()
    expect([state.map('flags').keys(), state.counter('views').value]).toEqual([['n1', 'n2'], 7])
  })

  test.each([1, 2, 3, 5])(
    '%i members that leave together right after their writes lose none',
    async (nodes) => {
      const { cluster, restart } = await stored(nodes)
      const { names } = cluster
      await cluster.run(1000)
      for (const name of names) void flagsAt(cluster, name).set(name, 1)
      await leaveAll(cluster)
      expect((await restart()).state.map('flags').keys()).toEqual(names)
    },
  )

  test.each([
    ['a single member', 1, 'async'],
    ['fsync', 4, 'fsync'],
  ] as const)('%s has each write and job that has resolved', async (_, nodes, durability) => {
    for (let at = 1; at <= nodes; at++) {
      const { cluster, restart } = await stored(nodes, { durability })
      await cluster.complete(flagsAt(cluster, `n${at}`).set('sale', true))
      await cluster.complete(cluster.node(`n${at}`).claim('webhook', DAY))
      const node = await restart()
      expect(node.state.map('flags').get('sale')).toBe(true)
      expect(await cluster.complete(node.claim('webhook', DAY))).toBe(false)
    }
  })

  test('no leave rejects if a member becomes the writer just before its end', async () => {
    for (let delayMs = 0; delayMs < 400; delayMs += 40) {
      const { cluster, restart, store } = await stored(4)
      const { read } = store
      store.read = (...given) =>
        new Promise((done) => cluster.after(delayMs, () => done(read(...given))))
      await cluster.run(1000)
      const leave = async (node: Node, at: number) => {
        await new Promise<void>((done) => cluster.after(30 * at, done))
        await node.state.map('flags').set(node.name, 1)
        await node.leave({ timeoutMs: 200 })
      }
      await cluster.complete(Promise.all(cluster.nodes.map(leave)))
      expect((await restart()).state.map('flags').size).toBe(4)
    }
  })

  test('a finished job stays finished for the rest of its time, at each new member', async () => {
    const { cluster, restart, start } = await stored(8)
    const job = (name: string) =>
      cluster.complete(cluster.node(name).once('invoices', () => {}, { ttlMs: 600_000 }))
    expect((await job('n8')).ran).toBe(true)
    await cluster.run(1000)
    const names = [(await restart()).name, start().name]
    for (const name of names) expect((await job(name)).ran).toBe(false)
    await cluster.run(540_000)
    expect((await job('later-2')).ran).toBe(true)
  })

  test('tokens grow, although the clock was ahead before', async () => {
    const { cluster, restart } = await stored(2)
    cluster.skewClock('n1', 3_600_000)
    await cluster.run(2000)
    const before = await cluster.complete(cluster.node('n1').lock('stock', ({ token }) => token))
    await cluster.run(1000)
    const node = await restart()
    expect(await cluster.complete(node.lock('stock', ({ token }) => token))).toBeGreaterThan(before)
  })

  test('the writes of both sides of a partition are there', async () => {
    const { cluster, restart } = await stored(4)
    cluster.partition(['n1', 'n2'])
    await cluster.run(60_000)
    for (const name of ['n1', 'n3', 'n2', 'n4']) {
      await flagsAt(cluster, name).set(name, 1)
      await cluster.run(1000)
    }
    expect((await restart()).state.map('flags').keys()).toEqual(['n1', 'n2', 'n3', 'n4'])
  })
})

describe('while the database is down', () => {
  test('a running cluster writes, locks and takes new members, and catches up afterwards', async () => {
    const { cluster, restart, start, store } = await stored(3)
    await cluster.run(1000)
    store.isDown = true
    await flagsAt(cluster, 'n1').set('sale', true)
    expect(await cluster.complete(cluster.node('n2').claim('webhook', DAY))).toBe(true)
    await cluster.complete(start().ready({ timeoutMs: 3000 }))
    await cluster.run(5000)
    expect(cluster.nodes.filter((node) => node.metrics().disk_failing === 1)).toHaveLength(1)
    for (const name of ['n1', 'n2']) await cluster.complete(cluster.node(name).leave())
    store.isDown = false
    await cluster.run(3000)
    const node = await restart()
    expect(node.state.map('flags').get('sale')).toBe(true)
    expect(await cluster.complete(node.claim('webhook', DAY))).toBe(false)
  })

  test('a cold start waits, names the cause, and then has the values', async () => {
    const { cluster, start, store } = await stored(1)
    await flagsAt(cluster, 'n1').set('sale', true)
    await leaveAll(cluster)
    store.isDown = true
    const nodes = [start(), start()]
    for (const node of nodes)
      await expect(cluster.complete(node.ready({ timeoutMs: 30_000 }))).rejects.toThrow(
        /state\.store cannot be read: the virtual store is down/,
      )
    store.isDown = false
    for (const node of nodes) {
      await cluster.complete(node.ready({ timeoutMs: 3000 }))
      expect(node.state.map('flags').get('sale')).toBe(true)
    }
  })

  test('a single member still writes what ends with it anyway', async () => {
    const { cluster, store } = await stored(1)
    const { state } = cluster.node('n1')
    store.isDown = true
    await state.own.set('role', 'api')
    await state.map('online').set('ann', true, { lease: true })
    expect(state.map('online').keys()).toEqual(['ann'])
  })

  test('the write of a single member rejects, and so does its leave', async () => {
    const { cluster, store } = await stored(1)
    store.isDown = true
    const failure = {
      code: 'HEARSAY_DISK_FAILED',
      message: expect.stringContaining('check the database'),
    }
    await expect(flagsAt(cluster, 'n1').set('sale', true)).rejects.toMatchObject(failure)
    await expect(leaveAll(cluster)).rejects.toMatchObject(failure)
  })
})

describe('the database', () => {
  test('gets nothing more from a virtual node that is killed', async () => {
    const { cluster, store } = await stored(2)
    await cluster.run(1000)
    await flagsAt(cluster, 'n1').set('sale', true)
    const { bytes } = store
    for (const name of cluster.names) cluster.kill(name)
    await cluster.run(1000)
    expect(store.bytes).toBe(bytes)
  })

  async function callsAmong(nodes: number): Promise<number> {
    const { cluster, store } = await stored(nodes)
    await cluster.run(15_000)
    const before = store.calls
    for (let turn = 0; turn < 50; turn++) {
      for (const node of cluster.nodes) {
        void node.state.counter('views').add()
        if (turn % 10 === 0) void node.claim(`${node.name} ${turn}`, DAY)
      }
      await cluster.run(100)
    }
    return store.calls - before
  }

  test.each([3, 10])(
    'gets at most five statements a second from %i busy members',
    async (nodes) => {
      expect(await callsAmong(nodes)).toBeLessThanOrEqual(25)
    },
  )

  test('does not grow with deployments, and is left alone by an idle cluster', async () => {
    const { cluster, start, store } = await stored(2)
    await flagsAt(cluster, 'n1').set('text', 'x'.repeat(50_000))
    for (let turn = 0; turn < 20; turn++) {
      const [old] = cluster.nodes
      await cluster.complete(start().ready())
      await cluster.complete(old?.leave() ?? Promise.resolve(undefined))
    }
    await cluster.run(120_000)
    const { calls } = store
    await cluster.run(600_000)
    expect([store.bytes < 60_000, store.calls]).toEqual([true, calls])
  })
})

describe('a scheduled job', () => {
  async function restarted(tookMs: number, downMs: number) {
    const options = { logger: false, state: { store: virtualStore() } } as const
    const rig = await scheduledRig({ nodes: 2, options }, { takeOver: true })
    await rig.tick(1, { tookMs })
    await rig.cluster.run(2000)
    for (const node of rig.cluster.nodes) rig.kill(node)
    await rig.cluster.run(downMs)
    rig.schedule(rig.cluster.start('next', options))
    await rig.cluster.run(300_000)
    return rig
  }

  test.each([10_000, 3_600_000])(
    'that a full stop of %i ms has cut off runs again',
    async (downMs) => {
      const { read, runs } = await restarted(30_000, downMs)
      expect(runs.map(({ result }) => result)).toEqual(['started', 'succeeded'])
      expect(await read()).toMatchObject({ last: { member: 'next', result: 'succeeded' } })
    },
  )

  async function endedBehindPartition(seed: number, isDown: boolean) {
    const store = virtualStore()
    const options = { logger: false, state: { store } } as const
    const { cluster, runner, runs, tick } = await scheduledRig({ nodes: 3, seed, options })
    await tick(1, { tookMs: 3000 })
    const { name } = runner()
    store.isDown = isDown
    cluster.partition([name])
    await cluster.run(90_000)
    return runs.map(({ result }) => result)
  }

  test.each([1, 2, 3, 4, 5])('that ends behind a partition runs once (seed %i)', async (seed) => {
    expect(await endedBehindPartition(seed, false)).toEqual(['succeeded'])
  })

  test('that may have been cut off runs again while the database is down', async () => {
    expect(await endedBehindPartition(1, true)).toEqual(['succeeded', 'succeeded'])
  })

  test.each([10_000, 86_400_000])(
    'that has finished does not after %i ms, and keeps its history',
    async (downMs) => {
      const { read, runs } = await restarted(100, downMs)
      expect(runs).toHaveLength(1)
      expect(await read()).toMatchObject({ last: { member: runs[0]?.member, result: 'succeeded' } })
    },
  )
})
