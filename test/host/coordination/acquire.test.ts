// Locks with a handle or an expiry, and the question of who holds one.

import { expect, test } from 'vitest'
import type { SimCluster } from '../../../src/testing/index.ts'
import { settled } from './rig.ts'

const quiet = (nodes: number) => settled({ nodes, options: { logger: false, livesOn: true } })
const LOST = { code: 'HEARSAY_TIMEOUT', reason: 'lost' }
const acquire = (cluster: SimCluster, name: string, ttlMs?: number) =>
  cluster.complete(cluster.node(name).acquire('k', { ttlMs }))
const holderAt = (cluster: SimCluster, name: string, withinMs = 10) =>
  cluster.complete(cluster.node(name).holder('k'), { withinMs })

test('a handle excludes a section until its block ends', async () => {
  await using cluster = await quiet(3)
  const tryLock = () => cluster.complete(cluster.node('n2').lock('k', () => 7, { timeoutMs: 0 }))
  {
    await using _ = await acquire(cluster, 'n1')
    await cluster.run(40_000)
    await expect(tryLock()).rejects.toMatchObject({ reason: 'busy' })
    expect(cluster.node('n1').metrics().locks_held).toBe(1)
  }
  await cluster.run(5)
  expect(await tryLock()).toBe(7)
})

test.for(['n1', 'n2'])('a forgotten lock goes to %s after its extended time', async (name) => {
  await using cluster = await quiet(3)
  const first = await acquire(cluster, 'n1', 2000)
  await cluster.run(1500)
  await first.extend(8000)
  const endMs = cluster.nowMs + 8000
  let isAborted = false
  first.signal.addEventListener('abort', () => {
    isAborted = true
  })
  const next = cluster.node(name).acquire('k')
  const begin = await cluster.complete(next.then(() => ({ isAborted, atMs: cluster.nowMs })))
  expect(begin).toEqual({ isAborted: true, atMs: expect.closeTo(endMs + 5, -1) })
  await expect(first.extend(1000)).rejects.toMatchObject(LOST)
  await first.release()
  expect(await holderAt(cluster, 'n3')).toBe(name)
  expect(cluster.node('n1').metrics()).toMatchObject({
    locks_expired_total: 1,
    leases_lost_total: 0,
  })
})

test('a released lock cannot be extended, and does not expire', async () => {
  await using cluster = await quiet(1)
  const { extend, release, signal } = await acquire(cluster, 'n1', 100)
  await release()
  await expect(extend(100)).rejects.toMatchObject(LOST)
  await cluster.run(200)
  expect([signal.aborted, cluster.node('n1').metrics().locks_expired_total]).toEqual([false, 0])
})

test('a section that outlasts its ttlMs loses the lock, and its call rejects', async () => {
  await using cluster = await quiet(3)
  const section = () => new Promise<void>((done) => cluster.after(3000, done))
  const call = cluster.node('n1').lock('k', section, { ttlMs: 1000 })
  await cluster.run(1050)
  expect(await holderAt(cluster, 'n2')).toBeUndefined()
  await expect(cluster.complete(call)).rejects.toMatchObject(LOST)
})

test.for([
  ['leaves', 8100, (cluster: SimCluster): void => void cluster.node('n1').leave()],
  ['is killed', 1000, (cluster: SimCluster) => cluster.kill('n1')],
  ['is paused', 17_000, (cluster: SimCluster) => cluster.freeze('n1', 60_000)],
] as const)('if its process %s, a lock of 8 s is free within %i ms', async ([, withinMs, end]) => {
  await using cluster = await quiet(4)
  const { signal } = await acquire(cluster, 'n1', 8000)
  end(cluster)
  await cluster.complete(cluster.node('n2').acquire('k'), { withinMs })
  expect(signal.aborted).toBe(true)
})

test('a lost lease is counted, and cannot be extended', async () => {
  await using cluster = await quiet(3)
  const lock = await cluster.complete(cluster.node('n1').acquire('k', { leaseMs: 1000 }))
  cluster.freeze('n1', 1500)
  await cluster.run(2000)
  await expect(lock.extend(1000)).rejects.toMatchObject(LOST)
  expect(cluster.node('n1').metrics()).toMatchObject({ leases_lost_total: 1, locks_held: 0 })
})

test('wrong arguments and a closed node are refused', async () => {
  await using cluster = await quiet(1)
  const node = cluster.node('n1')
  await expect(node.acquire('k', { ttlMs: 0 })).rejects.toThrow('ttlMs: ')
  await expect(node.acquire('k', { ttl: 1 } as never)).rejects.toThrow('did you mean ttlMs?')
  await expect(node.holder('')).rejects.toThrow('key: ')
  const lock = await acquire(cluster, 'n1')
  await expect(lock.extend(undefined as never)).rejects.toThrow('ms: ')
  await node.close()
  await expect(node.holder('k')).rejects.toMatchObject({ code: 'HEARSAY_CLOSED' })
  await expect(lock.extend(1)).rejects.toMatchObject({ code: 'HEARSAY_CLOSED' })
})

test.for([1, 2, 7])(
  '%i members name the holder, and none right after its release',
  async (nodes) => {
    await using cluster = await quiet(nodes)
    const ask = async () =>
      new Set(await cluster.complete(Promise.all(cluster.nodes.map((node) => node.holder('k')))))
    await cluster.run(10_000)
    const lock = await acquire(cluster, 'n1')
    expect(await ask()).toEqual(new Set(['n1']))
    await lock.release()
    expect(await ask()).toEqual(new Set([undefined]))
    cluster.node(`n${nodes}`).singleton('k', () => {})
    await cluster.run(100)
    expect(await ask()).toEqual(new Set([`n${nodes}`]))
  },
)

test.for(['n1', 'n2', 'n3', 'n4'])('a pause of %s does not delay the answer', async (paused) => {
  await using cluster = await quiet(5)
  await cluster.run(10_000)
  await acquire(cluster, 'n1')
  cluster.freeze(paused, 3000)
  expect(await holderAt(cluster, 'n5', paused === 'n1' ? 60 : 10)).toBe('n1')
  expect(await cluster.complete(cluster.node('n5').holder('free'), { withinMs: 10 })).toBe(
    undefined,
  )
})

test('a voter that lacks the claim and cannot reach the holder still names it', async () => {
  await using cluster = await quiet(3)
  cluster.cut('n1', 'n2')
  await acquire(cluster, 'n1')
  expect(await holderAt(cluster, 'n2', 60)).toBe('n1')
})

test('the holder is named while many members join', async () => {
  await using cluster = await quiet(3)
  await cluster.run(10_000)
  await acquire(cluster, 'n1')
  for (const name of 'abcdefgh') cluster.start(name)
  for (let i = 0; i < 10; i++) expect(await holderAt(cluster, 'n2', 100)).toBe('n1')
  expect(await holderAt(cluster, 'h', 3000)).toBe('n1')
})

test('without answers, the call rejects and does not report a free key', async () => {
  await using cluster = await quiet(3)
  for (const name of ['n2', 'n3']) cluster.freeze(name, 3000)
  const call = cluster.node('n1').holder('k', { timeoutMs: 500 })
  await expect(cluster.complete(call)).rejects.toMatchObject({ reason: 'silent' })
})

test('with a signal, holder waits no longer for a paused voter because it is distant', async () => {
  await using cluster = await settled({ nodes: 3, delayMs: 80, options: { logger: false } })
  const node = cluster.node('n2')
  const lock = await acquire(cluster, 'n1')
  await expect(cluster.complete(node.acquire('k', { timeoutMs: 0 }))).rejects.toThrow()
  await lock.release()
  await cluster.run(500)
  cluster.freeze('n3', 2500)
  const limit = new AbortController()
  cluster.after(600, () => limit.abort())
  expect(await cluster.complete(node.holder('k', { signal: limit.signal }))).toBe(undefined)
})
