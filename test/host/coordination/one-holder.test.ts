// A key has one holder while members join, block or lose paths, and one late member delays no call.

import { expect, test } from 'vitest'
import { Rendezvous } from '../../../src/host/base/rendezvous.ts'
import type { SimCluster } from '../../../src/testing/index.ts'
import { messagesOf, type Run, recordedJob, settled } from './rig.ts'

const KEYS = Array.from({ length: 30 }, (_, at) => `key ${at}`)
const options = { logger: false } as const
const ignore = () => {}

/** Asks for each key, and holds it until the signal aborts. */
function holdAll(
  cluster: SimCluster,
  name: string,
  kind: 'lock' | 'once' = 'lock',
  leaseMs?: number,
): Run[] {
  const runs: Run[] = []
  const { lock, once } = cluster.node(name)
  const job = recordedJob(cluster, runs, name)
  for (const key of KEYS)
    (kind === 'lock'
      ? lock(key, job, { leaseMs })
      : once(key, job, { ttlMs: 3_600_000, leaseMs, wait: true })
    ).catch(ignore)
  return runs
}

const running = (runs: readonly Run[]) => runs.filter(({ untilMs }) => untilMs === undefined).length

test('a member that wakes after a scale-up gets no lock that a newcomer holds', async () => {
  await using cluster = await settled({ nodes: 3, options })
  await cluster.complete(cluster.node('n3').lock('first', ignore))
  cluster.freeze('n3', 2500)
  for (const name of 'abcdefg') cluster.start(name)
  await cluster.run(2300)
  const first = holdAll(cluster, 'a')
  await cluster.run(210)
  const second = holdAll(cluster, 'n3')
  await cluster.run(2000)
  expect([first.length, second.length]).toEqual([KEYS.length, 0])
})

test('newcomers do not outvote the only earlier member while it blocks', async () => {
  await using cluster = await settled({ nodes: 1, options })
  holdAll(cluster, 'n1')
  await cluster.run(100)
  await cluster.complete(Promise.all([...'abcd'].map((name) => cluster.start(name).ready())))
  cluster.freeze('n1', 3000)
  const second = holdAll(cluster, 'a')
  await cluster.run(5000)
  expect(second).toEqual([])
})

test.each([
  [2, 'lock'],
  [3, 'lock'],
  [3, 'once'],
] as const)(
  'one of %i members that loses TCP aborts its %s before the other side begins',
  async (nodes, kind) => {
    await using cluster = await settled({ nodes, options })
    const first = holdAll(cluster, 'n2', kind)
    await cluster.run(1000)
    cluster.block('tcp', ['n2'])
    const second = holdAll(cluster, 'n1', kind)
    await cluster.until(() => second.length > 0)
    expect([first.length, running(first)]).toEqual([KEYS.length, 0])
    await cluster.until(() => second.length === KEYS.length, { withinMs: 5000 })
  },
)

test('a holder with two broken paths keeps its locks', async () => {
  await using cluster = await settled({ nodes: 5, options })
  const first = holdAll(cluster, 'n1', 'lock', 3000)
  await cluster.run(500)
  for (const other of ['n2', 'n3']) cluster.cut('n1', other)
  const second = holdAll(cluster, 'n2')
  await cluster.run(8000)
  expect([running(first), second.length]).toEqual([KEYS.length, 0])
})

test.each([
  ['n1', 'n2', KEYS.length],
  ['n2', 'n1', 0],
])(
  'of a pair, only the first seat keeps short leases alone: %s beside a blocked %s has %i',
  async (holder, partner, kept) => {
    await using cluster = await settled({ nodes: 2, options })
    const runs = holdAll(cluster, holder, 'lock', 1000)
    await cluster.run(500)
    cluster.freeze(partner, 12_000)
    await cluster.run(14_000)
    expect(running(runs)).toBe(kept)
  },
)

test('a block that outlasts its lease aborts a job, since another member may have run it', async () => {
  await using cluster = await settled({ nodes: 3, options })
  const runs = holdAll(cluster, 'n1', 'once', 1000)
  await cluster.run(500)
  cluster.freeze('n1', 2500)
  await cluster.run(2600)
  expect(running(runs.slice(0, KEYS.length))).toBe(0)
})

test('finished keys outlive the host of their runner and their voters', async () => {
  const nodes = ['a1', 'b1', 'b2', 'b3', 'b4', 'b5', 'b6']
  await using cluster = await settled({
    nodes,
    options: (name) => ({ ...options, host: name.slice(0, 1) }),
  })
  const claimAll = (name: string) =>
    cluster.complete(
      Promise.all(KEYS.map((key) => cluster.node(name).claim(key, { ttlMs: 600_000 }))),
    )
  await claimAll('b1')
  await cluster.run(100)
  cluster.crash('b1')
  await cluster.run(30_000)
  expect(await claimAll('a1')).not.toContain(true)
})

test('a process repeats no job of its own after all voters have crashed', async () => {
  await using cluster = await settled({ nodes: 6, options })
  const runAll = () =>
    cluster.complete(
      Promise.all(KEYS.map((key) => cluster.node('n1').once(key, ignore, { ttlMs: 3_600_000 }))),
    )
  await runAll()
  for (const name of cluster.names.slice(1)) cluster.kill(name)
  await cluster.run(30_000)
  expect((await runAll()).filter(({ ran }) => ran)).toEqual([])
})

test.each([3, 4, 6])('one blocked member of %i delays no free lock, try or job', async (nodes) => {
  await using cluster = await settled({ nodes, options })
  const { lock, once } = cluster.node('n1')
  cluster.freeze('n2', 3000)
  const calls = KEYS.flatMap((key) => [
    lock(key, ignore),
    lock(`try ${key}`, ignore, { timeoutMs: 0 }),
    once(key, ignore, { ttlMs: 3_600_000 }),
  ])
  const startMs = cluster.nowMs
  const endMs = await cluster.complete(Promise.all(calls).then(() => cluster.nowMs))
  expect(endMs - startMs).toBeLessThan(60)
})

test('a lock passes on while the root of its line blocks', async () => {
  await using cluster = await settled({ nodes: 5, options })
  const [root = '', , , holder = '', waiter = ''] = new Rendezvous(cluster.names).nearest(
    'hearsay:lock k',
    5,
  )
  const held = cluster.node(holder).lock('k', recordedJob(cluster, [], holder, 500))
  await cluster.run(100)
  const next = cluster.node(waiter).lock('k', () => cluster.nowMs)
  await cluster.run(100)
  cluster.freeze(root, 3000)
  const freeMs = await cluster.complete(held.then(() => cluster.nowMs))
  expect((await cluster.complete(next)) - freeMs).toBeLessThan(60)
})

test('a free lock costs a question, an answer and a release for each of three of the five seats', async () => {
  await using cluster = await settled({ nodes: 6 })
  const { lock } = cluster.start('script')
  await cluster.complete(lock('k', ignore))
  await cluster.run(3000)
  const before = messagesOf(cluster)
  await cluster.complete(lock('k', ignore))
  await cluster.run(3000)
  expect(messagesOf(cluster) - before).toBe(9)
})

test('a partition of 150 ms runs no job twice whose quorum is half of the members', async () => {
  await using cluster = await settled({ nodes: 4, options })
  await cluster.complete(
    Promise.all(cluster.nodes.map(({ claim, name }) => claim(name, { ttlMs: 30_000, quorum: 2 }))),
  )
  await cluster.run(2000)
  cluster.partition(['n1', 'n2'], { healMs: 150 })
  const claims = KEYS.flatMap((key) =>
    cluster.nodes.map(({ claim }) => claim(key, { ttlMs: 30_000, quorum: 2 })),
  )
  expect((await cluster.complete(Promise.all(claims))).filter(Boolean)).toHaveLength(KEYS.length)
})

test('a busy member gets its turns at a lock that others always want', async () => {
  await using cluster = await settled({ nodes: 4, options })
  const runs: Run[] = []
  cluster.busy('n4', 100)
  for (const { lock, name } of cluster.nodes)
    for (let call = 0; call < 15; call++)
      lock('k', recordedJob(cluster, runs, name, 500)).catch(ignore)
  await cluster.run(20_000)
  expect(runs.filter(({ name }) => name === 'n4').length).toBeGreaterThan(3)
})

test('a job with a ttlMs of 1 runs again at once beside a busy voter', async () => {
  await using cluster = await settled({ nodes: 3, options })
  cluster.busy('n3', 15)
  const runAll = async () => {
    for (let at = 0; at < 60; at++) {
      const { ran } = await cluster
        .node(`n${1 + (at % 2)}`)
        .once(`job ${at >> 3}`, ignore, { ttlMs: 1 })
      expect(ran).toBe(true)
      await new Promise<void>((done) => cluster.after(5, done))
    }
  }
  await cluster.complete(runAll())
})

test('a job keeps its key while each turn of its process takes a quarter of the lease', async () => {
  await using cluster = await settled({ nodes: 3, options })
  const runs = holdAll(cluster, 'n1', 'once', 3000)
  await cluster.run(500)
  cluster.busy('n1', 750)
  await cluster.run(15_000)
  expect([runs.length, running(runs)]).toEqual([KEYS.length, KEYS.length])
})

test('one blocked member stops no lock after 18 newcomers have replaced all others', async () => {
  await using cluster = await settled({ nodes: 3, options })
  const old = cluster.nodes
  await cluster.complete(cluster.node('n1').lock('first', ignore))
  for (let at = 0; at < 18; at++) cluster.start(`new${at}`)
  await cluster.run(5000)
  await cluster.complete(Promise.all(old.map((node) => node.leave())))
  await cluster.run(3000)
  cluster.freeze('new9', 2500)
  const runs = holdAll(cluster, 'new0')
  await cluster.run(100)
  expect(runs).toHaveLength(KEYS.length)
})

test('during a leave, a long section keeps no handler from a short one with the same wrapper', async () => {
  await using cluster = await settled({ nodes: 3, options })
  const { leave, lock, onRequest } = cluster.node('n1')
  void lock('reindex', recordedJob(cluster, [], 'n1'))
  onRequest('pay', async () => {
    await new Promise<void>((done) => cluster.after(200, done))
    await lock('order-7', recordedJob(cluster, [], 'n1', 5))
    return 'paid'
  })
  await cluster.run(10_000)
  const answer = cluster.node('n2').request('n1', 'pay')
  cluster.after(50, () => void leave())
  expect((await cluster.complete(answer)).text).toBe('paid')
})

test('a newcomer among newcomers gets its locks while an earlier member refuses TCP', async () => {
  await using cluster = await settled({ nodes: 4, options })
  await cluster.complete(cluster.node('n1').lock('first', ignore))
  cluster.disconnect('n3', 'refused')
  for (const name of 'abcdefgh') cluster.start(name)
  await cluster.run(4000)
  const runs = holdAll(cluster, 'a')
  await cluster.run(3000)
  expect(runs).toHaveLength(KEYS.length)
})

test('a renewal that waits for a late voter takes no key after the release', async () => {
  await using cluster = await settled({ nodes: 5, options })
  const [holder = '', next = '', late = ''] = new Rendezvous(cluster.names).nearest(
    'hearsay:lock k',
    3,
  )
  await cluster.complete(cluster.node(holder).lock('k', ignore))
  void cluster.node(holder).lock('k', recordedJob(cluster, [], holder, 10_002))
  await cluster.run(9900)
  cluster.freeze(late, 2000)
  await cluster.run(300)
  expect(await cluster.complete(cluster.node(next).lock('k', () => 'ran', { timeoutMs: 0 }))).toBe(
    'ran',
  )
})

test('a late voter that still has the previous run of a job does not abort the next', async () => {
  await using cluster = await settled({ nodes: 3, options })
  const { once } = cluster.node('n1')
  const runs: Run[] = []
  await cluster.complete(once('first', ignore, { ttlMs: 3_600_000 }))
  cluster.freeze('n3', 1600)
  await cluster.complete(once('job', ignore, { ttlMs: 1000 }))
  await cluster.run(1100)
  void once('job', recordedJob(cluster, runs, 'n1'), { ttlMs: 3_600_000 })
  await cluster.run(12_000)
  expect(running(runs)).toBe(1)
})
