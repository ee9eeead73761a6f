// Writes that wait until others hold them, and reads that catch up first, between whole nodes over
// a virtual network: whole, cut in two, and losing packets.

import { describe, expect, test, vi } from 'vitest'
import { Random } from '../../../src/core/index.ts'
import { codecs } from '../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

/** Lets the cluster run until a promise is settled. */
async function settled<T>(cluster: SimCluster, promise: Promise<T>): Promise<T> {
  let isOver = false
  const end = () => {
    isOver = true
  }
  promise.then(end, end)
  await cluster.until(() => isOver, { withinMs: 60_000 })
  return await promise
}

const map = (cluster: SimCluster, name: string) => cluster.node(name).state.map<number>('m')
const held = (cluster: SimCluster) => cluster.names.filter((name) => map(cluster, name).has('k'))

describe('a write that waits', () => {
  test('resolves once more than half hold it, within a few round trips', async () => {
    await using cluster = await simCluster({ nodes: 9, seed: 61 })
    const before = cluster.nowMs
    const write = map(cluster, 'n1').set('k', 1, { acks: 'majority' })
    const { acked, needed } = await settled(cluster, write)
    expect(needed).toBe(5)
    expect(acked).toBeGreaterThanOrEqual(5)
    expect(held(cluster).length).toBeGreaterThanOrEqual(5)
    expect(cluster.nowMs - before).toBeLessThan(200)
  })

  test('counts for every kind of write, this node included', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 62 })
    const { state } = cluster.node('n1')
    const all = { acks: 3 }
    const writes = [
      state.own.set('k', 'v', all),
      state.own.delete('k', all),
      state.counter('c').add(1, all),
      state.set('s').add('x', all),
      state.flag('f').raise(all),
      map(cluster, 'n1').set('k', 1, all),
      map(cluster, 'n1').delete('k', all),
    ]
    const results = await settled(cluster, Promise.all(writes))
    expect(results).toEqual(Array(7).fill({ acked: 3, needed: 3 }))
    expect(await state.own.set('k', 'v', { acks: 1 })).toEqual({ acked: 1, needed: 1 })
  })

  test('says how few hold it when time is over, and the write stays and spreads', async () => {
    await using cluster = await simCluster({ nodes: 5, seed: 63 })
    cluster.partition(['n1', 'n2'], { healMs: 30_000 })
    const write = map(cluster, 'n1').set('k', 1, { acks: 'majority', timeoutMs: 3000 })
    await expect(write).rejects.toThrow('2 of 3 members hold it after 3000 ms')
    expect(held(cluster)).toEqual(['n1', 'n2'])
    await cluster.run(60_000)
    expect(held(cluster)).toHaveLength(5)
  })

  test('comes through where a third of all packets is lost', async () => {
    await using cluster = await simCluster({ nodes: 8, seed: 64, loss: 0.3 })
    for (let i = 0; i < 10; i++) {
      const write = map(cluster, 'n3').set(`k${i}`, i, { acks: 'majority' })
      const { acked, needed } = await settled(cluster, write)
      expect(acked).toBeGreaterThanOrEqual(needed)
    }
  })

  test('counts members that are gone for now as members: two halves have no two majorities', async () => {
    await using cluster = await simCluster({ nodes: 4, seed: 65 })
    cluster.partition(['n1', 'n2'])
    await cluster.run(60_000)
    const writes = ['n1', 'n3'].map((name) =>
      map(cluster, name).set('k', 1, { acks: 'majority', timeoutMs: 2000 }),
    )
    const results = await Promise.all(writes.map((write) => write.catch(String)))
    expect(results).toEqual(Array(2).fill(expect.stringMatching(/2 of 3 .* too few members/)))
  })

  test('ends with the node', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 66 })
    cluster.partition(['n1'])
    const write = map(cluster, 'n1').set('k', 1, { acks: 3 })
    const over = expect(write).rejects.toMatchObject({ code: 'HEARSAY_CLOSED' })
    await cluster.node('n1').close()
    await over
  })
})

describe('catching up before a read', () => {
  test('finds what a majority held, though no rumor of it ever came', async () => {
    await using cluster = await simCluster({
      nodes: 5,
      seed: 67,
      options: { stateSyncIntervalMs: 600_000 },
    })
    cluster.partition(['n5'], { healMs: 3000 })
    const write = map(cluster, 'n1').set('k', 1, { acks: 'majority' })
    expect(await settled(cluster, write)).toMatchObject({ needed: 3 })
    await cluster.run(4000)
    expect(map(cluster, 'n5').has('k')).toBe(false)
    const result = await settled(cluster, cluster.node('n5').state.sync())
    expect(result).toMatchObject({ needed: 2 })
    expect(map(cluster, 'n5').get('k')).toBe(1)
  })

  test('compares once with each where there is nothing to fetch, and pulls what is much', async () => {
    await using cluster = await simCluster({
      nodes: 3,
      seed: 68,
      options: { stateSyncIntervalMs: 600_000 },
    })
    const { state_syncs_total: atStart = 0 } = cluster.node('n2').metrics()
    await settled(cluster, cluster.node('n2').state.sync({ peers: 2 }))
    expect(cluster.node('n2').metrics()).toMatchObject({ state_syncs_total: atStart + 2 })
    expect(cluster.node('n2').metrics().state_pulls_total ?? 0).toBe(0)
    cluster.partition(['n3'], { healMs: 5000 })
    for (let i = 0; i < 40; i++) await cluster.node('n1').state.own.set(`k${i}`, 'x'.repeat(20_000))
    await cluster.run(6000)
    await settled(cluster, cluster.node('n3').state.sync({ peers: 2 }))
    expect(cluster.node('n3').state.of('n1').entries('k')).toHaveLength(40)
  })

  test('rejects where too few can be reached', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 69 })
    cluster.partition(['n1'])
    const sync = cluster.node('n1').state.sync({ timeoutMs: 1000 })
    await expect(settled(cluster, sync)).rejects.toMatchObject({
      code: 'HEARSAY_TIMEOUT',
      message: expect.stringContaining('0 of 1 members'),
    })
    await expect(cluster.node('n1').state.sync({ peers: 0 })).rejects.toMatchObject({
      code: 'HEARSAY_CONFIG',
    })
  })

  test('says how many others there are where more were asked for', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 75 })
    const sync = cluster.node('n1').state.sync({ peers: 9, timeoutMs: 1000 })
    await expect(settled(cluster, sync)).rejects.toMatchObject({
      code: 'HEARSAY_TIMEOUT',
      message: expect.stringMatching(/2 of 9 members in 1000 ms; only 2 others /),
    })
  })

  test('is what every write with a majority meets, under loss and whoever asks', async () => {
    await using cluster = await simCluster({
      nodes: 5,
      seed: 70,
      loss: 0.2,
      options: { stateSyncIntervalMs: 600_000 },
    })
    for (let i = 1; i <= 15; i++) {
      const [writer, reader] = [`n${1 + (i % 5)}`, `n${1 + ((i * 3 + 1) % 5)}`]
      const write = map(cluster, writer).set('k', i, { acks: 'majority' })
      const { acked, needed } = await settled(cluster, write)
      expect(acked).toBeGreaterThanOrEqual(needed)
      await settled(cluster, cluster.node(reader).state.sync())
      expect(map(cluster, reader).get('k')).toBe(i)
    }
  })
})

/** Writes and reads by turns while the network is cut and nodes freeze; what was broken, if any. */
async function play(
  seed: number,
): Promise<{ readonly confirmed: number; readonly stale: string[] }> {
  // Hardly anything but what waits repairs what the network loses.
  const options = { stateSyncIntervalMs: 60_000 }
  await using cluster = await simCluster({ nodes: 5, seed, loss: 0.4, options })
  const random = new Random(seed)
  const any = () => `n${1 + random.below(5)}`
  const stale: string[] = []
  let confirmed = 0
  for (let i = 1; i <= 25; i++) {
    if (random.chance(0.2)) cluster.partition([any(), any()], { healMs: 3000 })
    if (random.chance(0.2)) cluster.freeze(any(), 1500)
    await cluster.run(10)
    const write = map(cluster, any()).set('k', i, { acks: 'majority', timeoutMs: 1500 })
    if (await settled(cluster, write).catch(() => false)) confirmed = i
    const reader = any()
    const sync = cluster.node(reader).state.sync({ timeoutMs: 1500 })
    const isSynced = await settled(cluster, sync).then(
      () => true,
      () => false,
    )
    const read = map(cluster, reader).get('k') ?? 0
    if (isSynced && read < confirmed) stale.push(`${reader} reads ${read} after ${confirmed}`)
  }
  return { confirmed, stale }
}

test('what a majority was said to hold is read by all who caught up with one', async () => {
  let confirmed = 0
  for (let seed = 1; seed <= 6; seed++) {
    const played = await play(seed)
    expect(played.stale, `seed ${seed}`).toEqual([])
    confirmed += played.confirmed
  }
  expect(confirmed).toBeGreaterThan(60)
})

describe('being ready', () => {
  test('means to have caught up with three members, or all there are', async () => {
    await using cluster = await simCluster({ nodes: 5, seed: 71 })
    await map(cluster, 'n1').set('k', 1)
    const late = cluster.start('late')
    expect(await settled(cluster, late.state.ready())).toEqual({ settled: true, peersSynced: 3 })
    expect(late.state.map('m').get('k')).toBe(1)
    await using two = await simCluster({ nodes: 2, seed: 72 })
    expect(await settled(two, two.node('n1').state.ready())).toMatchObject({ peersSynced: 1 })
    await using one = await simCluster({ nodes: 1, seed: 73 })
    expect(await settled(one, one.node('n1').state.ready())).toEqual({
      settled: true,
      peersSynced: 0,
    })
  })

  test.each([
    ['shop/flags', 'sale'],
    ['shop', 'flags/sale'],
    ['/shop/', '/sale/'],
  ])('finds a key of the map %s that is called %s', async (name, key) => {
    await using cluster = await simCluster({ nodes: 2, seed: 74 })
    const options = { keys: [`${name}/${key}`], required: true }
    const waiting = cluster.node('n2').state.ready(options)
    await cluster.run(3000)
    await cluster.node('n1').state.map(name).set(key, true)
    expect(await cluster.complete(waiting)).toMatchObject({ settled: true })
    const late = cluster.start('n3').state.ready(options)
    expect(await cluster.complete(late)).toMatchObject({ settled: true })
  })

  test('waits for the keys that are named, or says that it did not come so far', async () => {
    await using cluster = await simCluster({ nodes: 2, seed: 74 })
    const { state } = cluster.node('n2')
    const ready = state.ready({ keys: ['m/k'] })
    await cluster.run(2000)
    await map(cluster, 'n1').set('kk', 1)
    // Whatever its codec: all that is asked is whether it is there.
    await cluster.node('n1').state.map('m', { codec: codecs.text() }).set('k', 'no {json}')
    expect(await settled(cluster, ready)).toEqual({ settled: true, peersSynced: 1 })
    const vain = state.ready({ keys: ['m/never'], timeoutMs: 500, required: false })
    expect(await settled(cluster, vain)).toEqual({ settled: false, peersSynced: 1 })
    await expect(state.ready({ timeoutMs: -1 })).rejects.toMatchObject({ code: 'HEARSAY_CONFIG' })
    for (const path of ['none', '/k', 'm/', '']) {
      await expect(state.ready({ keys: [path] })).rejects.toMatchObject({
        code: 'HEARSAY_CONFIG',
        message: expect.stringContaining(`as map/key, got "${path}"`),
      })
    }
  })

  test.each([
    ['close', 'HEARSAY_CLOSED'],
    ['leave', 'HEARSAY_LEFT'],
  ] as const)('stops waiting for a key after %s(), with %s', async (end, code) => {
    await using cluster = await simCluster({ nodes: 2, seed: 75 })
    const node = cluster.node('n2')
    const ready = node.state.ready({ keys: ['m/never'], timeoutMs: 30_000 }).catch((error) => error)
    await cluster.run(2000)
    await settled(cluster, node[end]())
    expect(await settled(cluster, ready)).toMatchObject({ code })
  })
})

describe('a node that is still joining', () => {
  const MOST = { acks: 'majority' } as const

  test('reads what a majority holds after sync()', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 81 })
    await settled(cluster, map(cluster, 'n1').set('k', 1, MOST))
    expect(await settled(cluster, cluster.start('n4').state.sync())).toEqual({
      synced: 2,
      needed: 2,
    })
    expect(map(cluster, 'n4').get('k')).toBe(1)
  })

  test('writes in order, and waits for a majority of the cluster', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 82 })
    const { state } = cluster.start('n4')
    const writes = [map(cluster, 'n4').set('k', 1, MOST), state.own.set('k', 'v', MOST)]
    await map(cluster, 'n4').set('k', 2)
    for (const { acked, needed } of await settled(cluster, Promise.all(writes))) {
      expect([needed, acked >= 3]).toEqual([3, true])
    }
    expect(held(cluster).length).toBeGreaterThanOrEqual(3)
    expect(map(cluster, 'n4').get('k')).toBe(2)
  })

  test('passes on its writes before it leaves', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 84 })
    const job = cluster.start('job')
    void job.state.counter('done').add(1)
    await settled(cluster, job.leave())
    expect(cluster.node('n1').state.counter('done').value).toBe(1)
  })

  test('passes on its events before it leaves', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 85 })
    const heard: string[] = []
    cluster.node('n1').on('user', ({ name }) => void heard.push(name))
    const job = cluster.start('job')
    void job.broadcast('done')
    await settled(cluster, job.leave())
    await cluster.run(2000)
    expect(heard).toEqual(['done'])
  })

  test('leaves in time, and logs that its writes are lost, if its seeds do not answer', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 86 })
    const warn = vi.fn()
    const job = cluster.start('job', { logger: { debug() {}, info() {}, warn, error() {} } })
    cluster.partition(['job'])
    void job.state.counter('done').add(1)
    const left = vi.fn()
    void job.leave({ timeoutMs: 1000 }).then(left, left)
    await cluster.run(1000)
    expect(left).toHaveBeenCalled()
    expect(warn).toHaveBeenCalledWith(
      expect.anything(),
      expect.stringContaining('before it has joined'),
    )
  })

  test('has no majority while its seeds do not answer', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 83 })
    const { state } = cluster.start('n4')
    cluster.partition(['n4'])
    await expect(state.own.set('k', 'v', MOST)).rejects.toThrow('joining the cluster: not within')
    await expect(settled(cluster, state.sync())).rejects.toMatchObject({
      code: 'HEARSAY_TIMEOUT',
      message: expect.stringMatching(/^joining the cluster: not within 5000 ms/),
    })
  })
})

test('after half of the members were killed, sync() names the way out', async () => {
  await using cluster = await simCluster({ nodes: 4, seed: 84 })
  for (const name of ['n3', 'n4']) cluster.crash(name)
  await cluster.run(60_000)
  const node = cluster.node('n1')
  await expect(settled(cluster, node.state.sync())).rejects.toThrow(
    'remove one only if you have seen on its host that it has stopped for good',
  )
  for (const name of node.state.stats().waitingFor) await node.remove(name)
  expect(await settled(cluster, node.state.sync())).toEqual({ synced: 1, needed: 1 })
})

describe("a write with acks: 'all'", () => {
  test.each([10, 2000])('of %i bytes is read everywhere when it resolves', async (bytes) => {
    await using cluster = await simCluster({ nodes: 6, loss: 0.2 })
    const write = cluster.node('n1').state.map('m').set('k', 'x'.repeat(bytes), { acks: 'all' })
    const seen = await cluster.complete(write.then((written) => [written, held(cluster)]))
    expect(seen).toEqual([{ acked: 6, needed: 6 }, cluster.names])
  })

  test('names a silent member in its error, and stops waiting once it has failed', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    cluster.crash('n3')
    const set = (timeoutMs: number) =>
      cluster.complete(map(cluster, 'n1').set('k', 1, { acks: 'all', timeoutMs }))
    await expect(set(500)).rejects.toThrow(/2 of 3 members .* check the load and the network of n3/)
    expect(await set(600_000)).toEqual({ acked: 2, needed: 2 })
  })

  test('waits for workers that only dial out', async () => {
    const options = (name: string) => ({ outboundOnly: name !== 'n1' && name !== 'n2' })
    await using cluster = await simCluster({ nodes: 6, options })
    await cluster.run(5000)
    const written = await cluster.complete(map(cluster, 'n2').set('k', 1, { acks: 'all' }))
    expect([written, held(cluster)]).toEqual([{ acked: 6, needed: 6 }, cluster.names])
  })

  test('on a worker that only dials out does not wait for other such workers, nor does ready', async () => {
    const options = (name: string) => ({ outboundOnly: name !== 'n1' })
    await using cluster = await simCluster({ nodes: 3, options })
    await cluster.run(5000)
    await cluster.complete(cluster.node('n2').state.ready({ required: true }))
    const written = await cluster.complete(map(cluster, 'n2').set('k', 1, { acks: 'all' }))
    expect([written, held(cluster)]).toEqual([{ acked: 2, needed: 2 }, cluster.names])
  })
})

test('ready rejects on a node that cannot join, unless the values are not required', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const { state } = cluster.start('late', { keyring: [new Uint8Array(16).fill(7)] })
  await expect(cluster.complete(state.ready())).rejects.toMatchObject({ code: 'HEARSAY_TIMEOUT' })
  const unsettled = await cluster.complete(state.ready({ required: false }))
  expect(unsettled).toEqual({ settled: false, peersSynced: 0 })
})

test('a newcomer becomes ready once a paused member has failed', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  await cluster.complete(cluster.node('n1').state.map('m').set('k', 1, { acks: 'all' }))
  cluster.freeze('n2', 60_000)
  const { state } = cluster.start('new')
  expect(await cluster.complete(state.ready({ required: true }))).toEqual({
    settled: true,
    peersSynced: 2,
  })
  expect(state.map('m').get('k')).toBe(1)
})
