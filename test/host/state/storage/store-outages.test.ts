// A cluster with `state.store` goes on while its database is down, slow or out of reach.

import { inspect } from 'node:util'
import { describe, expect, test, vi } from 'vitest'
import type { Node } from '../../../../src/host/api/node-api.ts'
import { loggerInto } from '../../fake-node.ts'
import { DAY, flagsAt, leaveAll, msOf, slowDown, stored } from './store-rig.ts'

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

  test('a writer that begins its log anew afterwards does not delete the new one', async () => {
    const { cluster, restart, store } = await stored(1)
    await cluster.complete(flagsAt(cluster, 'n1').set('sale', true))
    await cluster.run(15_000)
    store.isDown = true
    const late = flagsAt(cluster, 'n1').set('late', true)
    await cluster.complete(Promise.allSettled([late]))
    store.isDown = false
    const begin = vi.spyOn(store, 'begin')
    await cluster.until(() => begin.mock.calls.length > 0)
    expect((await restart()).state.map('flags').keys()).toEqual(['late', 'sale'])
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

  test('no error repeats the password in an error of the driver', async () => {
    const { cluster, store } = await stored(1)
    await cluster.run(1000)
    const input = 'postgres://shop:secret@db/shop'
    store.append = () => Promise.reject(Object.assign(new Error(`invalid: ${input}`), { input }))
    const error = await cluster.complete(
      flagsAt(cluster, 'n1')
        .set('sale', true)
        .catch((why) => why),
    )
    expect(error.message).toContain('postgres://shop:***@db')
    expect(inspect(error, { depth: 9 })).not.toContain('secret')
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

describe('beside a database in trouble', () => {
  const writeMany = async (node: Node) => {
    for (let at = 0; at < 20; at++) {
      await node.state.map('flags').set('sale', at)
      await node.claim(`${node.name} ${at}`, DAY)
    }
  }

  test.each(['n1', 'n2', 'n3'])(
    '%s waits one second in all while it is slow, and waits again once it has recovered',
    async (name) => {
      const { cluster, restart, store } = await stored(3)
      await cluster.run(3000)
      const recover = slowDown(cluster, store, 5000)
      expect(await msOf(cluster, () => writeMany(cluster.node(name)))).toBeLessThan(1500)
      recover()
      await cluster.run(7000)
      await cluster.complete(flagsAt(cluster, name).set('sale', 'last'))
      expect((await restart()).state.map('flags').get('sale')).toBe('last')
    },
  )

  test.each(['n1', 'n2', 'n3'])(
    '%s does not wait while it is down, and waits again once it is back',
    async (name) => {
      const { cluster, restart, store } = await stored(3)
      await cluster.run(3000)
      store.isDown = true
      expect(await msOf(cluster, () => writeMany(cluster.node(name)))).toBeLessThan(500)
      store.isDown = false
      await cluster.run(3000)
      await cluster.complete(flagsAt(cluster, name).set('sale', 'last'))
      expect((await restart()).state.map('flags').get('sale')).toBe('last')
    },
  )

  test('locks, messages, a short claim and a write with acks: 1 wait for nothing', async () => {
    const { cluster, store } = await stored(3)
    await cluster.run(3000)
    slowDown(cluster, store, 5000)
    const node = cluster.node('n1')
    const calls = async () => {
      void node.state.map('flags').set('other', true)
      await node.state.map('flags').set('sale', true, { acks: 1 })
      await node.lock('stock', () => node.broadcast('news', 'text'))
      expect(await node.claim('short', { ttlMs: 500 })).toBe(true)
    }
    expect(await msOf(cluster, calls)).toBeLessThan(200)
  })

  test.each([1, 3])('leave() among %i resolves after a claim that has won', async (nodes) => {
    const { cluster, store } = await stored(nodes)
    await cluster.run(3000)
    slowDown(cluster, store, 300)
    const node = cluster.node('n1')
    const outcomes: unknown[] = []
    const note = (outcome: unknown) => outcomes.push(outcome)
    node.claim('webhook', DAY).then(note, note)
    await cluster.run(100)
    expect(outcomes).toEqual([])
    await cluster.complete(node.leave().then(() => note('left')))
    expect(outcomes).toEqual([true, 'left'])
  })

  test('a member logs that its calls have stopped waiting', async () => {
    const { cluster, store } = await stored(1)
    const lines: string[] = []
    const node = cluster.start('next', { logger: loggerInto(lines), state: { store } })
    await cluster.run(3000)
    slowDown(cluster, store, 2000)
    await cluster.complete(node.state.map('flags').set('sale', true))
    await cluster.run(2000)
    expect(lines).toContainEqual(expect.stringMatching(/^warn state.store has needed over/))
  })

  test('a claim of one second does not outlast its time', async () => {
    const { cluster, store } = await stored(3)
    await cluster.run(3000)
    slowDown(cluster, store, 5000)
    expect(await cluster.complete(cluster.node('n1').claim('k', { ttlMs: 1000 }))).toBe(true)
  })
})

describe('a job that ends behind a partition', () => {
  test.each([
    ['waits for it', 0, true],
    ['comes after its lease', 60_000, false],
  ])('is not repeated by a call that %s', async (_, afterMs, wait) => {
    for (const name of ['n1', 'n2', 'n3']) {
      const { cluster } = await stored(3)
      const runners: string[] = []
      const run = (node: Node) => {
        const job = () =>
          new Promise((done) => cluster.after(15_000, () => done(runners.push(node.name))))
        return node.once('invoices', job, { ...DAY, wait })
      }
      await cluster.run(15_000)
      void run(cluster.node(name))
      await cluster.run(1000)
      cluster.partition([name])
      await cluster.run(afterMs)
      const outcome = run(cluster.node(name === 'n1' ? 'n2' : 'n1'))
      await cluster.run(25_000)
      expect(await cluster.complete(outcome)).toEqual({ ran: false, by: name })
      await cluster.run(30_000)
      expect(runners).toEqual([name])
    }
  })

  test('is not repeated either if its runner has ended another one there before', async () => {
    const { cluster } = await stored(3)
    const run = (name: string, key: string, ms: number) =>
      cluster.node(name).once(key, () => new Promise<void>((done) => cluster.after(ms, done)), DAY)
    await cluster.run(15_000)
    void Promise.allSettled([run('n1', 'first', 3000), run('n1', 'second', 15_000)])
    await cluster.run(1000)
    cluster.partition(['n1'])
    await cluster.run(60_000)
    expect(await cluster.complete(run('n2', 'second', 0))).toEqual({ ran: false, by: 'n1' })
  })
})
