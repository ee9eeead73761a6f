// A cluster with `state.store` repairs what its database loses, and gets by with a member that cannot write.

import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { StateStore } from '../../../../src/host/api/store-api.ts'
import { simCluster, virtualStore } from '../../../../src/testing/index.ts'
import { loggerInto } from '../../fake-node.ts'
import { DAY, flagsAt, leaveAll, stored } from './store-rig.ts'

type Rig = Awaited<ReturnType<typeof stored>>

describe.each([1, 2, 3, 8])('the database of %i members', (nodes) => {
  const names = Array.from({ length: nodes }, (_, at) => `n${at + 1}`)

  describe.each([
    ['loses its last commits', false],
    ['is emptied', true],
  ])('%s', (_, isEmptied) => {
    /** Expects that a value and a claim outlast the loss, if `next` follows it. */
    async function expectRepair(idleMs: number, next: (rig: Rig) => Promise<unknown>) {
      const rig = await stored(nodes)
      const { cluster } = rig
      await cluster.complete(flagsAt(cluster, 'n1').set('early', true))
      await cluster.run(15_000)
      const lose = isEmptied ? rig.empty : rig.store.backUp()
      await cluster.complete(flagsAt(cluster, 'n1').set('late', true))
      await cluster.complete(cluster.node(`n${nodes}`).claim('webhook', DAY))
      await cluster.run(idleMs)
      lose()
      await next(rig)
      const node = await rig.restart()
      expect(node.state.map('flags').keys()).toEqual(['early', 'late'])
      expect(await cluster.complete(node.claim('webhook', DAY))).toBe(false)
    }

    test('and the next write repairs that', () =>
      expectRepair(2000, ({ cluster }) =>
        cluster.complete(cluster.node('n1').state.counter('c').add()),
      ))

    test('and a check repairs that, 30 s after the last write', () =>
      expectRepair(2000, ({ cluster }) => cluster.run(30_000)))

    test('and that check waits for the end of an outage', () =>
      expectRepair(2000, async ({ cluster, store }) => {
        store.isDown = true
        await cluster.run(100_000)
        store.isDown = false
        await cluster.run(31_000)
      }))

    test('and an idle cluster repairs that within an hour', () =>
      expectRepair(60_000, ({ cluster }) => cluster.run(3_600_000)))

    test('and members that leave together repair that', () =>
      expectRepair(60_000, ({ cluster }) => leaveAll(cluster)))

    test.each(names)('and members repair that when %s leaves last', (last) =>
      expectRepair(60_000, async ({ cluster }) => {
        for (const name of [...cluster.names.filter((one) => one !== last), last])
          await cluster.complete(cluster.node(name).leave())
      }),
    )

    test.each(nodes > 1 ? names : [])('and the others repair that after %s is killed', (name) =>
      expectRepair(60_000, async ({ cluster }) => {
        cluster.kill(name)
        await cluster.run(10_000)
        await leaveAll(cluster)
      }),
    )
  })
})

test('the last leave rejects if it finds a loss that it cannot repair', async () => {
  const { cluster, store } = await stored(1)
  await cluster.run(1000)
  const restore = store.backUp()
  await cluster.complete(flagsAt(cluster, 'n1').set('sale', true))
  restore()
  store.begin = () => Promise.reject(new Error('read-only'))
  await expect(leaveAll(cluster)).rejects.toMatchObject({ code: 'HEARSAY_DISK_FAILED' })
})

test('a leave with nothing left to store only warns if the database is down', async () => {
  const { cluster, store } = await stored(1)
  await leaveAll(cluster)
  const lines: string[] = []
  const node = await cluster.add('next', { logger: loggerInto(lines), state: { store } })
  await cluster.complete(node.state.map('flags').set('sale', true))
  await cluster.run(1000)
  store.isDown = true
  await cluster.complete(node.leave())
  expect(lines).toContainEqual(expect.stringMatching(/^warn .*could not check/))
})

describe('retries', () => {
  const refuse = () => Promise.reject(new Error('read-only'))

  async function failing(...methods: ('begin' | 'append' | 'post')[]) {
    const rig = await stored(1)
    const { cluster, store } = rig
    await cluster.run(15_000)
    const spies = methods.map((method) => vi.spyOn(store, method).mockImplementation(refuse))
    const read = vi.spyOn(store, 'read')
    await cluster.complete(Promise.allSettled([flagsAt(cluster, 'n1').set('sale', true)]))
    return { ...rig, read, spies }
  }

  test('move no state while the database takes no writes, and become rare', async () => {
    const { cluster, read, restart, spies, store } = await failing('begin', 'append', 'post')
    await cluster.run(1_800_000)
    expect([vi.mocked(store.begin).mock.calls.length, read.mock.calls.length]).toEqual([0, 0])
    vi.mocked(store.post).mockClear()
    await cluster.run(300_000)
    expect(store.post).toHaveBeenCalledTimes(10)
    for (const spy of spies) spy.mockRestore()
    await cluster.run(30_000)
    expect((await restart()).state.map('flags').get('sale')).toBe(true)
  })

  test('double their pause while only the snapshot fails', async () => {
    const { cluster, store } = await failing('begin', 'append')
    await cluster.run(60_000)
    expect(store.begin).toHaveBeenCalledTimes(6)
  })
})

describe('a member that cannot write', () => {
  const FAULTS = {
    'is refused': () => Promise.reject(new Error('permission denied')),
    'gets no answer': () => new Promise<never>(() => {}),
  }

  async function withBroken(fail: () => Promise<never>) {
    const [store, broken] = [virtualStore(), new Set<string>()]
    const storeOf = (name: string): StateStore => ({
      ...store,
      begin: (...given) => (broken.has(name) ? fail() : store.begin(...given)),
      append: (...given) => (broken.has(name) ? fail() : store.append(...given)),
      post: (...given) => (broken.has(name) ? fail() : store.post(...given)),
    })
    const options = (name: string) => ({ logger: false, state: { store: storeOf(name) } }) as const
    const cluster = await simCluster({ nodes: 3, options })
    onTestFinished(() => cluster.complete(cluster.close()))
    await cluster.run(15_000)
    const writeAll = async (key: string) => {
      for (const { name } of cluster.nodes)
        await cluster.complete(flagsAt(cluster, name).set(`${key} ${name}`, true))
    }
    const countAfterKill = async () => {
      for (const name of cluster.names) cluster.kill(name)
      return (await cluster.add('next', options('next'))).state.map('flags').size
    }
    return { broken, cluster, countAfterKill, writeAll }
  }

  describe.each(Object.entries(FAULTS))('and %s', (_, fail) => {
    test.each(['n1', 'n2', 'n3'])('leaves the job to %s, which alone can', async (able) => {
      const { broken, cluster, countAfterKill, writeAll } = await withBroken(fail)
      for (const name of cluster.names) if (name !== able) broken.add(name)
      await writeAll('first')
      await cluster.run(60_000)
      await writeAll('second')
      expect(await countAfterKill()).toBe(6)
    })

    test.each(['n1', 'n2', 'n3'])(
      'loses nothing if all leave before %s has noticed',
      async (name) => {
        const { broken, cluster, countAfterKill } = await withBroken(fail)
        broken.add(name)
        for (const one of cluster.names) void flagsAt(cluster, one).set(one, true)
        await cluster.complete(Promise.allSettled(cluster.nodes.map((node) => node.leave())))
        expect(await countAfterKill()).toBe(3)
      },
    )
  })

  test('gets the job back when it has recovered, and the others fail', async () => {
    const { broken, cluster, countAfterKill, writeAll } = await withBroken(FAULTS['is refused'])
    for (const [turn, able] of ['n1', 'n2', 'n3', 'n1', 'n2'].entries()) {
      for (const name of cluster.names) broken.add(name)
      broken.delete(able)
      await writeAll(`${turn}`)
      await cluster.run(5000)
    }
    expect(await countAfterKill()).toBe(15)
  })
})

test('the warning about a late write names the member that was paused', async () => {
  const named = new Set<string>()
  const warn = (fields: object, text: string) =>
    void (text.includes('needed over a second') && named.add(Reflect.get(fields, 'writer')))
  const options = { logger: { ...loggerInto([]), warn }, state: { store: virtualStore() } }
  await using cluster = await simCluster({ nodes: 3, options })
  await cluster.run(15_000)
  const writer = cluster.nodes.reduce((one, other) =>
    (other.metrics().disk_writes_total ?? 0) > (one.metrics().disk_writes_total ?? 0) ? other : one,
  )
  cluster.freeze(writer.name, 10_000)
  for (let turn = 0; turn < 15; turn++) {
    for (const { state } of cluster.nodes.filter((node) => node !== writer))
      state
        .map('flags')
        .set('sale', turn)
        .catch(() => {})
    await cluster.run(1000)
  }
  expect([...named]).toEqual([writer.name])
})
