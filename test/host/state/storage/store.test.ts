// A cluster with `state.store` loses nothing in a full stop.

import { describe, expect, test, vi } from 'vitest'
import type { Node } from '../../../../src/host/api/node-api.ts'
import { virtualStore } from '../../../../src/testing/index.ts'

import { scheduledRig } from '../../coordination/schedules/rig.ts'
import { DAY, flagsAt, leaveAll, msOf, slowDown, stored } from './store-rig.ts'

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

  test.each([0, 5, 20])(
    'members that start under their old names, %i ms apart, never show the presence of the killed ones',
    async (gapMs) => {
      const { cluster, options, store } = await stored(4)
      const { names } = cluster
      for (const node of cluster.nodes) node.presence('lobby').track(`old ${node.name}`, {})
      await cluster.run(3000)
      for (const name of names) cluster.kill(name)
      const { read } = store
      store.read = (...given) =>
        new Promise((done) => cluster.after(30, () => done(read(...given))))
      const joined: string[] = []
      for (const name of names) {
        const lobby = cluster.start(name, options).presence('lobby')
        lobby.onChange(({ joins }) => joined.push(...joins.map(({ user }) => user)))
        lobby.track('new', {})
        await cluster.run(gapMs)
      }
      await cluster.run(3000)
      expect(new Set(joined)).toEqual(new Set(['new']))
      for (const node of cluster.nodes)
        expect(node.presence('lobby').list()[0]?.connections).toHaveLength(4)
    },
  )

  test('a member that gets the stored state from another one does not show that presence either', async () => {
    const { cluster, options } = await stored(5)
    cluster.node('n4').presence('lobby').track('old', {})
    await cluster.run(3000)
    for (const name of cluster.names) cluster.kill(name)
    for (const name of ['n1', 'n2', 'n3']) await cluster.add(name, options)
    cluster.start('n4', options)
    // The new process becomes a member, but does not begin its feed yet.
    while (cluster.node('n1').members().length < 4) await cluster.run(0.1)
    cluster.freeze('n4', 2000)
    const onChange = vi.fn()
    cluster.start('n5', options).presence('lobby').onChange(onChange)
    await cluster.run(3000)
    expect(onChange).not.toHaveBeenCalled()
  })

  /** Each makes a call, and then shows at another node that it has lasted. */
  const CALLS: Record<string, [(node: Node) => Promise<unknown>, (node: Node) => unknown]> = {
    set: [(node) => node.state.map('m').set('k', 1), (node) => node.state.map('m').has('k')],
    update: [
      (node) => node.state.map('m').update('k', () => 1),
      (node) => node.state.map('m').has('k'),
    ],
    delete: [
      (node) => node.state.map('flags').delete('old'),
      (node) => !node.state.map('flags').has('old'),
    ],
    add: [(node) => node.state.counter('c').add(), (node) => node.state.counter('c').value === 1],
    claim: [(node) => node.claim('k', DAY), async (node) => !(await node.claim('k', DAY))],
    once: [
      (node) => node.once('k', () => {}, DAY),
      async (node) => !(await node.once('k', () => {}, DAY)).ran,
    ],
  }

  describe.each([
    [1, 'async'],
    [3, 'async'],
    [3, 'fsync'],
  ] as const)('of %i members with %s', (nodes, durability) => {
    test.each(Object.entries(CALLS))(
      'a %s that has just resolved has lasted',
      async (_, [call, hasLasted]) => {
        for (let at = 1; at <= nodes; at++) {
          const { cluster, restart, store } = await stored(nodes, { durability })
          await cluster.complete(flagsAt(cluster, 'n1').set('old', true))
          await cluster.run(3000)
          slowDown(cluster, store, 100)
          await cluster.complete(call(cluster.node(`n${at}`)))
          const node = await restart()
          expect(await cluster.complete(Promise.resolve(hasLasted(node)))).toBe(true)
        }
      },
    )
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

describe('the database', () => {
  test('gets nothing more from a virtual node that is killed', async () => {
    const { cluster, store } = await stored(2)
    await cluster.run(1000)
    await flagsAt(cluster, 'n1').set('sale', true, { acks: 1 })
    const { bytes } = store
    for (const name of cluster.names) cluster.kill(name)
    await cluster.run(1000)
    expect(store.bytes).toBe(bytes)
  })

  /** The statements of five seconds, in which each member makes 100 calls. A statement takes `ms`. */
  async function callsAmong(nodes: number, call: (node: Node, turn: number) => unknown, ms = 0) {
    const { cluster, store } = await stored(nodes)
    await cluster.run(15_000)
    slowDown(cluster, store, ms)
    let before = 0
    for (let turn = -40; turn < 100; turn++) {
      if (turn === 0) before = store.calls
      for (const node of cluster.nodes) call(node, turn)
      await cluster.run(50)
    }
    return store.calls - before
  }

  describe.each([3, 10])('of %i busy members', (nodes) => {
    test('gets the awaited adds of a hot counter together, one statement at a time', async () => {
      const add = (node: Node) =>
        node.state
          .counter('views')
          .add()
          .catch(() => {})
      expect(await callsAmong(nodes, add, 200)).toBeLessThanOrEqual(25)
    })

    test('gets at most five statements a second for adds that no caller awaits', async () => {
      const add = (node: Node) => void node.state.counter('views').add()
      expect(await callsAmong(nodes, add)).toBeLessThanOrEqual(25)
    })

    test('gets at most five a second for writes that no caller awaits', async () => {
      const set = (node: Node, turn: number) => void node.state.map('seen').set(node.name, turn)
      expect(await callsAmong(nodes, set)).toBeLessThanOrEqual(25)
    })

    test('gets one statement at a time for calls that wait', async () => {
      const claim = (node: Node, turn: number) =>
        node.claim(`${node.name} ${turn}`, DAY).catch(() => {})
      expect(await callsAmong(nodes, claim, 100)).toBeLessThanOrEqual(50)
    })
  })

  test('gets a write at once when it is awaited late, or holds the lock of its key', async () => {
    const { cluster } = await stored(3)
    await cluster.run(3000)
    const late = flagsAt(cluster, 'n1').set('late', true)
    await cluster.run(50)
    expect(await msOf(cluster, () => late)).toBeLessThan(50)
    void flagsAt(cluster, 'n2').update('count', () => 1)
    await cluster.run(100)
    const holder = await cluster.complete(cluster.node('n3').holder('hearsay:update flags count'))
    expect(holder).toBeUndefined()
  })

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
  async function restarted(tookMs: number, downMs: number, afterMs: number) {
    const options = { logger: false, state: { store: virtualStore() } } as const
    const rig = await scheduledRig({ nodes: 2, options }, { takeOver: true })
    await rig.tick(1, { tookMs }, rig.cluster.nodes, afterMs)
    for (const node of rig.cluster.nodes) rig.kill(node)
    await rig.cluster.run(downMs)
    rig.schedule(rig.cluster.start('next', options))
    await rig.cluster.run(300_000)
    return rig
  }

  test.each([10_000, 3_600_000])(
    'that a full stop of %i ms has cut off runs again',
    async (downMs) => {
      const { read, runs } = await restarted(30_000, downMs, 30)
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

  test.each([1, 2, 3])(
    'is not shown as lost on either side of a partition (seed %i)',
    async (seed) => {
      for (const isRunnerAlone of [true, false]) {
        const options = { logger: false, state: { store: virtualStore() } } as const
        const { cluster, read, runner, tick } = await scheduledRig({ nodes: 3, seed, options })
        await tick(1, { tookMs: 3000 })
        const other = cluster.nodes.find((node) => node !== runner()) as Node
        cluster.partition([isRunnerAlone ? runner().name : other.name])
        await cluster.run(40_000)
        expect((await read(other))?.last?.result).toMatch(/started|succeeded/)
      }
    },
  )

  test('that may have been cut off runs again while the database is down', async () => {
    expect(await endedBehindPartition(1, true)).toEqual(['succeeded', 'succeeded'])
  })

  test.each([10_000, 86_400_000])(
    'that has finished does not after %i ms, and keeps its history',
    async (downMs) => {
      const { read, runs } = await restarted(100, downMs, 150)
      expect(runs).toHaveLength(1)
      expect(await read()).toMatchObject({ last: { member: runs[0]?.member, result: 'succeeded' } })
    },
  )
})
