// An update loses no change, and a delete wins over the writes before it, or rejects.

import { describe, expect, onTestFinished, test } from 'vitest'
import type { Node } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'

const lists = (node: Node) => node.state.map<readonly string[]>('lists')
const append = (node: Node, name: string, options = {}) =>
  lists(node).update('invited', (names = []) => [...names, name], options)
const upTo = (count: number) => Array.from({ length: count }, (_, at) => `${at}`)

async function started(nodes: number) {
  const cluster = await simCluster({ nodes, seed: 1, options: { logger: false } })
  onTestFinished(() => cluster.close())
  await cluster.run(3000)
  return { cluster, n1: cluster.node('n1'), n2: cluster.node('n2') }
}

describe('update', () => {
  test('keeps the changes of all members, each in its order, while packets get lost', async () => {
    const { cluster, n1 } = await started(4)
    cluster.lose(0.05)
    async function work(node: Node) {
      for (const round of upTo(3))
        await Promise.all(upTo(10).map((at) => append(node, `${node.name} ${round}${at}`)))
    }
    await cluster.complete(Promise.all(cluster.nodes.map(work)))
    await cluster.run(3000)
    const names = lists(n1).get('invited') ?? []
    const ofN2 = names.filter((name) => name.startsWith('n2'))
    expect([new Set(names).size, ofN2]).toEqual([120, ofN2.toSorted()])
  })

  test('begins with a set that its member has missed', async () => {
    const { cluster, n1, n2 } = await started(3)
    cluster.partition(['n2'])
    await cluster.complete(lists(n1).set('invited', ['ann']))
    await cluster.run(1000)
    cluster.heal()
    await cluster.complete(append(n2, 'bob'))
    expect(lists(n2).get('invited')).toEqual(['ann', 'bob'])
  })

  test('keeps the expiry and the lease of its key, unless it names others', async () => {
    const { cluster, n1, n2 } = await started(3)
    await cluster.complete(lists(n1).set('invited', [], { ttlMs: 60_000, lease: true }))
    const { expiresMs = 0 } = lists(n1).meta('invited') ?? {}
    await cluster.run(10_000)
    await cluster.complete(append(n1, 'ann'))
    expect(lists(n1).meta('invited')).toMatchObject({ expiresMs, lease: true })
    await cluster.complete(append(n2, 'bob'))
    expect(lists(n2).meta('invited')).toMatchObject({ expiresMs, lease: false })
    await cluster.complete(append(n2, 'cat', { ttlMs: 120_000 }))
    expect(lists(n2).meta('invited')?.expiresMs).toBeGreaterThan(expiresMs + 60_000)
  })

  test('comes before the later writes of its process, although nothing awaits it', async () => {
    const { cluster, n1, n2 } = await started(3)
    void append(n1, 'ann')
    void lists(n1).delete('invited')
    void append(n1, 'bob')
    await cluster.complete(n1.leave())
    expect(lists(n2).get('invited')).toEqual(['bob'])
  })

  test('rejects on the small side of a partition, and writes nothing then or later', async () => {
    const { cluster, n2 } = await started(3)
    cluster.partition(['n2'], { healMs: 20_000 })
    const updating = cluster.complete(append(n2, 'ann', { timeoutMs: 2000 }))
    await expect(updating).rejects.toThrow('nothing was written')
    await cluster.run(60_000)
    expect(cluster.nodes.some((node) => lists(node).has('invited'))).toBe(false)
  })

  test('rejects with the error of its function, and lets the next one go on', async () => {
    const { cluster, n1 } = await started(3)
    const failing = lists(n1).update('invited', () => JSON.parse('{'))
    const ends = await cluster.complete(Promise.allSettled([failing, append(n1, 'ann')]))
    expect(ends).toMatchObject([{ reason: { name: 'SyntaxError' } }, { status: 'fulfilled' }])
  })
})

interface Kind {
  readonly write: (node: Node) => Promise<unknown>
  readonly remove: (node: Node, options?: object) => Promise<unknown>
  readonly has: (node: Node) => boolean
  readonly watch: (node: Node) => AsyncIterable<unknown>
}

const KINDS: Readonly<Record<string, Kind>> = {
  map: {
    write: ({ state }) => state.map('admins').set('ann', true),
    remove: ({ state }, options) => state.map('admins').delete('ann', options),
    has: ({ state }) => state.map('admins').has('ann'),
    watch: ({ state }) => state.map('admins').watch(),
  },
  set: {
    write: ({ state }) => state.set('admins').add('ann'),
    remove: ({ state }, options) => state.set('admins').remove('ann', options),
    has: ({ state }) => state.set('admins').has('ann'),
    watch: ({ state }) => state.set('admins').watch(),
  },
  'set that is cleared': {
    write: ({ state }) => state.set('admins').add('ann'),
    remove: ({ state }, options) => state.set('admins').clear(options),
    has: ({ state }) => state.set('admins').has('ann'),
    watch: ({ state }) => state.set('admins').watch(),
  },
  counter: {
    write: ({ state }) => state.counter('admins').add(),
    remove: ({ state }, options) => state.counter('admins').delete(options),
    has: ({ state }) => state.counter('admins').value > 0,
    watch: ({ state }) => state.counter('admins').watch(),
  },
  multi: {
    write: ({ state }) => state.multi('admins').set('ann', true),
    remove: ({ state }, options) => state.multi('admins').delete('ann', options),
    has: ({ state }) => state.multi('admins').get('ann').length > 0,
    watch: ({ state }) => state.multi('admins').watch(),
  },
}

describe.each(Object.entries(KINDS))('a delete in a %s', (kind, { write, remove, has, watch }) => {
  test.each([2, 5])(
    'leaves the write of a watcher that has seen it, among %i members',
    async (nodes) => {
      const { cluster, n1, n2 } = await started(nodes)
      const writes: Promise<unknown>[] = []
      async function rewrite() {
        for await (const _ of watch(n2)) if (!has(n2)) writes.push(write(n2))
      }
      await cluster.complete(write(n1))
      await cluster.run(500)
      void rewrite()
      for (const _ of upTo(10)) {
        await cluster.complete(remove(n1))
        await cluster.run(500)
      }
      await cluster.complete(Promise.all(writes))
      expect([writes.length, cluster.nodes.every(has)]).toEqual([10, true])
    },
  )

  test.each(['stays', 'is killed'])(
    'leaves a write that was made while it was cut off, whose writer %s',
    async (fate) => {
      const { cluster, n1, n2 } = await started(3)
      await cluster.complete(write(n1))
      await cluster.run(500)
      cluster.partition(['n2'], { healMs: 2000 })
      const removing = remove(n2)
      await cluster.run(500)
      await cluster.complete(write(n1))
      if (fate === 'is killed') cluster.kill('n1')
      await cluster.complete(removing)
      await cluster.run(10_000)
      expect(cluster.nodes.every(has)).toBe(true)
    },
  )

  test('wins over a missed write of a member that has been killed since', async () => {
    const { cluster, n1, n2 } = await started(3)
    cluster.skewClock('n2', -20_000)
    await cluster.run(61_000)
    cluster.partition(['n2'], { healMs: 2000 })
    await cluster.complete(write(n1))
    cluster.kill('n1')
    await cluster.complete(remove(n2))
    await cluster.run(10_000)
    expect(cluster.nodes.some(has)).toBe(false)
  })

  test('removes the write before it, and not the one after it, on a node that is not ready', async () => {
    const { cluster, n1 } = await started(3)
    const first = cluster.start('n4')
    await cluster.complete(Promise.all([write(first), remove(first)]))
    expect(has(first)).toBe(false)
    await cluster.complete(write(n1))
    const second = cluster.start('n5')
    await cluster.complete(Promise.all([remove(second), write(second)]))
    expect(has(second)).toBe(true)
  })

  test('wins over a write that its member has missed, also with a slow clock', async () => {
    const { cluster, n1, n2 } = await started(3)
    cluster.skewClock('n2', -20_000)
    await cluster.run(61_000)
    cluster.partition(['n2'], { healMs: 2000 })
    await cluster.complete(write(n1))
    await cluster.complete(remove(n2))
    await cluster.run(60_000)
    expect(cluster.nodes.map(has)).toEqual([false, false, false])
  })

  test('is read at once, and leaves a later write of its process alone', async () => {
    const { cluster, n1, n2 } = await started(3)
    cluster.partition(['n2'], { healMs: 1000 })
    await cluster.complete(write(n1))
    void write(n2)
    const removing = remove(n2)
    expect(has(n2)).toBe(false)
    await cluster.complete(Promise.all([removing, write(n2)]))
    await cluster.run(10_000)
    expect(cluster.nodes.map(has)).toEqual([true, true, true])
  })

  test('waits for no paused member, and works after most members were killed', async () => {
    const { cluster, n1 } = await started(5)
    await cluster.complete(write(n1).then(() => remove(n1)))
    cluster.freeze('n3', 2000)
    const fromMs = cluster.nowMs
    const removing = write(n1).then(() => remove(n1))
    expect(await cluster.complete(removing.then(() => cluster.nowMs - fromMs))).toBeLessThan(50)
    await cluster.run(3000)
    for (const name of ['n3', 'n4', 'n5']) cluster.kill(name)
    await cluster.complete(write(n1).then(() => remove(n1)))
    expect(has(n1)).toBe(false)
  })

  test('wins or rejects on the small side of a long partition', async () => {
    const { cluster, n1, n2 } = await started(3)
    cluster.partition(['n2'])
    await cluster.run(60_000)
    await cluster.complete(write(n1))
    const [end] = await cluster.complete(Promise.allSettled([remove(n2, { timeoutMs: 3000 })]))
    cluster.heal()
    await cluster.run(120_000)
    if (kind === 'map') expect([end?.status, has(n1)]).toEqual(['fulfilled', false])
    else expect(end).toMatchObject({ reason: { reason: 'unconfirmed' } })
  })
})

test.each([
  [
    'multi',
    ({ state }: Node) => state.multi('m').set('k', 1),
    ({ state }: Node) => state.multi('m').delete('k'),
    ({ state }: Node) => state.multi('m').get('k').length,
  ],
  [
    'counter',
    ({ state }: Node) => state.counter('m').add(),
    ({ state }: Node) => state.counter('m').delete(),
    ({ state }: Node) => state.counter('m').value,
  ],
])(
  'a delete in a %s removes a missed write, and keeps a later one beside it',
  async (_, write, remove, count) => {
    const { cluster, n1, n2 } = await started(3)
    cluster.partition(['n2'], { healMs: 2000 })
    await cluster.complete(write(n1))
    await cluster.complete(Promise.all([remove(n2), write(n2)]))
    await cluster.run(10_000)
    expect(cluster.nodes.map(count)).toEqual([1, 1, 1])
  },
)

test('a set after a delete stays, although both have missed a write whose clock was ahead', async () => {
  const { cluster, n1, n2 } = await started(3)
  cluster.skewClock('n2', -20_000)
  await cluster.run(61_000)
  cluster.partition(['n2'], { healMs: 2000 })
  await cluster.complete(lists(n1).set('invited', ['ann']))
  await cluster.complete(Promise.all([lists(n2).delete('invited'), lists(n2).set('invited', [])]))
  await cluster.run(10_000)
  expect(lists(n1).get('invited')).toEqual([])
})

test('a clear leaves the other elements that a watcher adds at its first removal', async () => {
  const { cluster, n1, n2 } = await started(3)
  const [mine, theirs] = [n1.state.set('queue'), n2.state.set('queue')]
  await cluster.complete(Promise.all(upTo(1500).map((at) => mine.add(at))))
  await cluster.run(1000)
  const adding = theirs
    .watch()
    .next()
    .then(() => Promise.all([theirs.add('999'), theirs.add('new')]))
  await cluster.complete(Promise.all([mine.clear(), adding]))
  await cluster.run(1000)
  expect(mine.values()).toEqual(['999', 'new'])
})
