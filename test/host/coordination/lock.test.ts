// Sections under one lock: in order, without delay, and never two at a time.

import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { Rendezvous } from '../../../src/host/base/rendezvous.ts'
import { Budget } from '../../../src/host/index.ts'
import { Connection } from '../../../src/host/network/links/connection.ts'
import { simCluster } from '../../../src/testing/index.ts'
import { settled as promisesSettled, start, telling } from '../fake-node.ts'
import { messagesOf, type Run, recordedJob, settled } from './rig.ts'

test.each([undefined, 'majority'] as const)(
  'with quorum %s, three members take turns without overlap or polling',
  async (quorum) => {
    await using cluster = await settled({ nodes: 3 })
    const runs: Run[] = []
    const loops = cluster.nodes.map(async ({ lock, name }) => {
      for (let i = 0; i < 10; i++) await lock('k', recordedJob(cluster, runs, name, 20), { quorum })
    })
    await cluster.complete(Promise.all(loops), { withinMs: 1000 })
    expect(runs.filter(({ fromMs }, i) => fromMs < (runs[i - 1]?.untilMs ?? 0))).toEqual([])
    expect(new Set(runs.slice(0, 5).map(({ name }) => name)).size).toBe(3)
  },
)

test('a section that throws frees the lock, and its key is not that of a job', async () => {
  await using cluster = await settled({ nodes: 2 })
  await cluster.complete(cluster.node('n1').claim('k', { ttlMs: 30_000 }))
  const failing = cluster.node('n1').lock('k', () => Promise.reject(new Error('no paper')))
  await expect(cluster.complete(failing)).rejects.toThrow('no paper')
  expect(
    await cluster.complete(
      cluster.node('n2').lock('k', () => 7),
      { withinMs: 50 },
    ),
  ).toBe(7)
})

test('calls that give up name the holder, never run, and delay no other call', async () => {
  await using cluster = await settled({ nodes: 4 })
  const held = cluster.node('n1').lock('k', recordedJob(cluster, [], 'n1', 2000))
  await cluster.run(100)
  for (const timeoutMs of [0, 300]) {
    const late = cluster.node('n2').lock('k', () => expect.unreachable(), { timeoutMs })
    await expect(cluster.complete(late, { withinMs: 400 })).rejects.toThrow(
      /lock k: .*n1 had the key/,
    )
  }
  const abort = new AbortController()
  cluster.after(100, () => abort.abort(new Error('enough')))
  const aborted = cluster.node('n3').lock('k', () => expect.unreachable(), { signal: abort.signal })
  await expect(cluster.complete(aborted)).rejects.toThrow('enough')
  const next = cluster.node('n4').lock('k', () => {})
  await cluster.complete(held)
  await cluster.complete(next, { withinMs: 50 })
})

test('a blocked holder keeps the lock for its lease, and rejects if it was blocked for longer', async () => {
  await using cluster = await settled({ nodes: 3 })
  const runs: Run[] = []
  const first = cluster
    .node('n1')
    .lock('k', recordedJob(cluster, runs, 'n1', 50_000))
    .catch(String)
  await cluster.run(100)
  cluster.freeze('n1', 40_000)
  void cluster.node('n2').lock('k', recordedJob(cluster, runs, 'n2', 10))
  expect(Math.round((await cluster.until(() => runs.length === 2)) / 1000)).toBe(30)
  expect(await cluster.complete(first)).toContain('raise leaseMs')
})

test.each(['n2', 'n3', 'n4'])(
  'a free lock works after %s has missed a release in a long pause',
  async (paused) => {
    await using cluster = await settled({ nodes: 4, options: { logger: false } })
    const keys = [...'abcdef']
    const lockAll = (timeoutMs: number) =>
      cluster.complete(
        Promise.all(keys.map((key) => cluster.node('n1').lock(key, () => key, { timeoutMs }))),
      )
    await lockAll(1000)
    cluster.freeze(paused, 20_000)
    void cluster
      .node('n1')
      .channel('x')
      .send(paused, '')
      .catch(() => {})
    await cluster.run(4000)
    await lockAll(15_000)
    await cluster.run(20_000)
    expect(await lockAll(3000)).toEqual(keys)
  },
)

test.each(['n2', 'n3'])(
  'a lock is free at once after %s has missed its release while it counted as failed',
  async (paused) => {
    await using cluster = await settled({ nodes: 3, options: { logger: false } })
    const n1 = cluster.node('n1')
    const failed = new Promise((done) => n1.on('member-failed', done))
    const section = n1.lock('k', () => failed)
    await cluster.run(10_100)
    cluster.freeze(paused, 9000)
    await cluster.complete(section)
    await cluster.run(5000)
    expect(n1.members().filter(({ status }) => status === 'alive')).toHaveLength(3)
    expect(await cluster.complete(n1.lock('k', () => 'in', { timeoutMs: 500 }))).toBe('in')
  },
)

test('a call that has first asked the voters names its whole time limit', async () => {
  await using cluster = await settled({ nodes: 2, delayMs: 10 })
  const running = cluster
    .node('n1')
    .once('k', recordedJob(cluster, [], 'n1', 2000), { ttlMs: 3_600_000 })
  await cluster.run(500)
  const late = cluster
    .node('n2')
    .once('k', () => {}, { ttlMs: 3_600_000, wait: true, timeoutMs: 1000 })
  await expect(cluster.complete(late)).rejects.toThrow('not within 1000 ms')
  await cluster.complete(running)
})

test('the lock of a killed process moves within a second', async () => {
  await using cluster = await settled({ nodes: 3 })
  cluster
    .node('n1')
    .lock('k', recordedJob(cluster, [], 'n1'))
    .catch(() => {})
  await cluster.run(100)
  cluster.kill('n1')
  await cluster.complete(
    cluster.node('n2').lock('k', () => {}),
    { withinMs: 1000 },
  )
})

test.each(['restart', 'leave', 'join'] as const)(
  'a waiting call sends nothing, and still wakes after a %s of voters',
  async (change) => {
    await using cluster = await settled({ nodes: 5 })
    const [root = '', , , holder = '', waiter = ''] = new Rendezvous(cluster.names).nearest(
      'hearsay:lock k',
      5,
    )
    const held = cluster.node(holder).lock('k', recordedJob(cluster, [], holder, 15_000))
    await cluster.run(100)
    const next = cluster.node(waiter).lock('k', () => {})
    await cluster.run(1000)
    const before = messagesOf(cluster)
    await cluster.run(8000)
    expect(messagesOf(cluster)).toBe(before)
    if (change === 'leave') void cluster.node(root).leave()
    else if (change === 'join') for (const name of 'abcdefgh') cluster.start(name)
    else {
      cluster.crash(root)
      cluster.start(root)
    }
    await cluster.complete(held)
    await cluster.complete(next, { withinMs: 50 })
  },
)

test('wrong arguments are refused, and a leave ends waiting calls', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const { lock, leave } = cluster.node('n1')
  await expect(lock('', () => {})).rejects.toThrow('key: ')
  await expect(lock('k', 7 as never)).rejects.toThrow('section: ')
  await expect(lock('k', () => {}, { qourum: 1 } as never)).rejects.toThrow('did you mean quorum?')
  void lock('k', recordedJob(cluster, [], 'n1'))
  const waiting = lock('k', () => expect.unreachable()).catch((error) => error)
  await cluster.run(100)
  await cluster.complete(leave())
  expect(await waiting).toMatchObject({ code: 'HEARSAY_LEFT' })
})

test('locks of one moment share their requests', async () => {
  await using cluster = await settled({ nodes: 3 })
  const { lock, metrics } = cluster.node('n1')
  const before = metrics().link_messages_sent_total ?? 0
  await cluster.complete(Promise.all(Array.from({ length: 50 }, (_, i) => lock(`k${i}`, () => {}))))
  expect(metrics().link_messages_sent_total).toBeLessThan(before + 9)
})

test('the release is sent before the caller continues', async () => {
  await using cluster = await settled({ nodes: 3 })
  const { lock, metrics } = cluster.node('n1')
  const sent = () => metrics().link_messages_sent_total ?? 0
  expect(await cluster.complete(lock('k', sent).then((before) => sent() - before))).toBe(1)
})

test('the release of a handle is written before its caller continues, which may block or exit', async () => {
  await using cluster = await settled({ nodes: 3 })
  using write = vi.spyOn(Connection.prototype, 'writeSome')
  const framesAtRelease = async () => {
    const handle = await cluster.node('n1').acquire('k')
    write.mockClear()
    await handle.release()
    return write.mock.results.filter(({ value }) => value.length > 0).length
  }
  expect(await cluster.complete(framesAtRelease())).toBe(1)
})

test('requests with arbitrary content leave jobs and locks working', async () => {
  await using cluster = await settled({ nodes: 2, options: { logger: false } })
  const fields = fc.constantFrom('key', 'put', 'free', 'run', 'isForAll', 'yields', 'hasWon')
  const message = fc.dictionary(fields, fc.jsonValue({ maxDepth: 2 }))
  const values = await fc.sample(fc.oneof(fc.jsonValue(), message, fc.array(message)), {
    numRuns: 100,
  })
  const asked = ['vote', 'council', 'run', 'once-wait', 'once-turn'].flatMap((name) =>
    values.map((value) =>
      cluster.node('n1').request('n2', `hearsay:${name}`, JSON.stringify(value)),
    ),
  )
  await cluster.complete(Promise.allSettled(asked))
  expect(
    await cluster.complete(
      cluster.node('n2').lock('k', () => 7),
      { withinMs: 100 },
    ),
  ).toBe(7)
})

test('without room in the budget, calls beyond 128 are refused until earlier ones have ended', async () => {
  const { node, clock } = start(telling([]), { limits: { budget: new Budget(0) } })
  const lock = () => node.lock('k', () => {}, { timeoutMs: 100 }).catch(({ code }) => code)
  for (let round = 0; round < 2; round++) {
    const codes = Promise.all(Array.from({ length: 129 }, lock))
    await promisesSettled()
    for (let turn = 0; turn < 40; turn++) await promisesSettled().then(() => clock.run(100))
    expect((await codes).indexOf('HEARSAY_QUEUE_FULL')).toBe(128)
    // A call that has timed out counts until its vote has ended.
    for (let turn = 0; turn < 100; turn++) await promisesSettled().then(() => clock.run(1000))
  }
})

test('a leaving voter answers without waiting for the hand-over of other keys', async () => {
  await using cluster = await settled({ nodes: 3, delayMs: 20 })
  void cluster.node('n3').lock('delays the leave', () => new Promise(() => {}))
  await cluster.run(1000)
  void cluster.node('n3').leave()
  let sections = 0
  for (let i = 0; i < 80; i++) {
    const locking = cluster.node('n1').lock(`k${i}`, () => sections++)
    locking.catch(() => {})
    await cluster.run(10)
  }
  expect(sections).toBeGreaterThan(40)
})
