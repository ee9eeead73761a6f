// Jobs that all members ask to run in the same instant, and that one of them runs: with loss,
// crashes, restarts, partitions and members that stand still.

import { describe, expect, test } from 'vitest'
import { OnceRig } from './rig.ts'

const jobKeys = (count: number) => Array.from({ length: count }, (_, i) => `job ${i}`)

test('of all members that ask in the same instant, one runs the job', async () => {
  const rig = await OnceRig.make({ nodes: 7, seed: 1, loss: 0.05 })
  for (const key of jobKeys(20)) {
    const results = await rig.all(key)
    expect(rig.runs.get(key)).toHaveLength(1)
    expect(results.filter((result) => result !== false && result.ran)).toHaveLength(1)
  }
  await rig.cluster.close()
})

test('one runs the job while all members start together', async () => {
  const rig = await OnceRig.make({ nodes: 1, seed: 2 })
  const names = ['a', 'b', 'c', 'd', 'e']
  for (const name of names) rig.cluster.start(name)
  await rig.all('migrate')
  expect(rig.runs.get('migrate')).toHaveLength(1)
  await rig.cluster.close()
})

test('members that start together later learn that a job has run', async () => {
  const rig = await OnceRig.make({ nodes: ['old'], seed: 21 })
  await rig.allOf(jobKeys(20))
  for (const name of ['a', 'b', 'c', 'd', 'e', 'f']) rig.cluster.start(name)
  await rig.allOf(jobKeys(20))
  for (const key of jobKeys(20)) expect(rig.runnersOf(key)).toEqual(['old'])
  await rig.cluster.close()
})

test('every second runs once while one member after another is replaced', async () => {
  const rig = await OnceRig.make({ nodes: ['old-1', 'old-2', 'old-3'], seed: 3 })
  const pending: Promise<unknown>[] = []
  for (let second = 0; second < 120; second++) {
    for (const name of rig.cluster.names) pending.push(rig.ask(name, `job ${second}`))
    const step = second / 20
    if (Number.isInteger(step) && step < 3) rig.cluster.start(`new-${step + 1}`)
    if (Number.isInteger(step - 0.5) && step < 3) rig.cluster.crash(`old-${step + 0.5}`)
    await rig.cluster.run(1000)
  }
  await rig.cluster.complete(Promise.all(pending))
  const counts = jobKeys(120).map((key) => rig.runnersOf(key).length)
  expect(counts.filter((count) => count > 1)).toEqual([])
  expect(counts.filter((count) => count === 0).length).toBeLessThanOrEqual(3)
  await rig.cluster.close()
})

test('a majority is found after all members were killed and replaced one by one', async () => {
  const rig = await OnceRig.make({ nodes: ['old-1', 'old-2', 'old-3'], seed: 20 })
  for (const number of [1, 2, 3]) {
    rig.cluster.start(`new-${number}`)
    await rig.cluster.until(() => rig.cluster.viewsAgree())
    rig.cluster.crash(`old-${number}`)
    await rig.cluster.until(() => rig.cluster.viewsAgree())
  }
  await rig.all('report', { quorum: 'majority' })
  expect(rig.runnersOf('report')).toHaveLength(1)
  await rig.cluster.close()
})

describe('the key of a job', () => {
  test('stays taken after the run, also for members that come later', async () => {
    const rig = await OnceRig.make({ nodes: ['a', 'b', 'c'], seed: 4 })
    await rig.all('migrate')
    for (const [comes, goes] of [
      ['d', 'a'],
      ['e', 'b'],
      ['f', 'c'],
    ] as const) {
      rig.cluster.start(comes)
      await rig.cluster.until(() => rig.cluster.viewsAgree())
      await rig.cluster.run(3000)
      await rig.cluster.complete(rig.cluster.node(goes).leave())
      await rig.cluster.run(3000)
    }
    await rig.all('migrate')
    expect(rig.runs.get('migrate')).toHaveLength(1)
    await rig.cluster.close()
  })

  test('is free again if the runner fails during the run', async () => {
    const rig = await OnceRig.make({ nodes: 5, seed: 5 })
    for (const name of rig.cluster.names) void rig.ask(name, 'report', {}, 60_000)
    await rig.cluster.until(() => rig.runs.size > 0)
    rig.cluster.crash(rig.runnersOf('report')[0] ?? '')
    await rig.cluster.until(() => rig.cluster.viewsAgree())
    await rig.all('report')
    expect(rig.runs.get('report')).toHaveLength(2)
    await rig.cluster.close()
  })

  test('stays taken if the job throws, the call rejects with its error, and so does a later call', async () => {
    const { cluster } = await OnceRig.make({ nodes: 3, seed: 11 })
    const fail = () => Promise.reject(new RangeError('no paper'))
    await expect(
      cluster.complete(cluster.node('n1').once('report', fail, { ttlMs: 3_600_000 })),
    ).rejects.toThrow('no paper')
    const again = cluster
      .node('n2')
      .once('report', () => expect.unreachable(), { ttlMs: 3_600_000 })
    await expect(cluster.complete(again)).rejects.toThrow('once report: the job threw on n1')
    await cluster.close()
  })

  test('taken by a claim stays taken if that member fails', async () => {
    const { cluster } = await OnceRig.make({ nodes: 4, seed: 12 })
    const ttlMs = 600_000
    const claims = cluster.nodes.map((node) => node.claim('cleanup', { ttlMs }))
    const got = await cluster.complete(Promise.all(claims))
    expect(got.filter((isOurs) => isOurs)).toHaveLength(1)
    cluster.crash(cluster.names[got.indexOf(true)] ?? '')
    await cluster.until(() => cluster.viewsAgree())
    const later = cluster.nodes.map((node) => node.claim('cleanup', { ttlMs }))
    expect(await cluster.complete(Promise.all(later))).toEqual([false, false, false])
    await cluster.close()
  })

  test('stays taken while the job runs for long', async () => {
    const rig = await OnceRig.make({ nodes: 5, seed: 6 })
    const first = rig.all('report', {}, 200_000)
    await expect(first).rejects.toThrow('the promise was not settled')
    for (let minute = 0; minute < 2; minute++) await rig.all('report')
    expect(rig.runs.get('report')).toHaveLength(1)
    await rig.cluster.close()
  })

  test('is free again once its time is over', async () => {
    const rig = await OnceRig.make({ nodes: 3, seed: 7 })
    await rig.all('report', { ttlMs: 5000 })
    await rig.cluster.run(4000)
    await rig.all('report', { ttlMs: 5000 })
    expect(rig.runs.get('report')).toHaveLength(1)
    await rig.cluster.run(2000)
    await rig.all('report', { ttlMs: 5000 })
    expect(rig.runs.get('report')).toHaveLength(2)
    await rig.cluster.close()
  })
})

describe('in a partition', () => {
  test('each side runs the job once if a split brain is allowed', async () => {
    const rig = await OnceRig.make({ nodes: 5, seed: 8, splitBrain: 'allow' })
    rig.cluster.partition(['n1', 'n2'])
    await rig.cluster.run(40_000)
    await rig.all('report')
    expect(rig.runs.get('report')).toHaveLength(2)
    await rig.cluster.close()
  })

  test('that ends before members have failed, each job runs once', async () => {
    const rig = await OnceRig.make({ nodes: 5, seed: 22 })
    rig.cluster.partition(['n1', 'n2'], { healMs: 5000 })
    await rig.allOf(jobKeys(10))
    for (const key of jobKeys(10)) expect(rig.runnersOf(key)).toHaveLength(1)
    await rig.cluster.close()
  })

  test('the smaller side runs nothing with a majority as quorum, from the first moment', async () => {
    const rig = await OnceRig.make({ nodes: 5, seed: 9 })
    rig.cluster.partition(['n1', 'n2'])
    const pending: Promise<unknown>[] = []
    for (let second = 0; second < 60; second++) {
      for (const name of rig.cluster.names) {
        pending.push(rig.ask(name, `job ${second}`, { quorum: 'majority' }))
      }
      await rig.cluster.run(1000)
    }
    await rig.cluster.complete(Promise.all(pending))
    const runners = jobKeys(60).map((key) => rig.runnersOf(key))
    expect(runners.every((names) => names.length <= 1)).toBe(true)
    expect(runners.flat().filter((name) => ['n1', 'n2'].includes(name))).toEqual([])
    expect(runners.flat().length).toBeGreaterThan(55)
    await rig.cluster.close()
  })

  test('that lasts longer than failed members count: only the larger side runs jobs', async () => {
    const rig = await OnceRig.make({ nodes: 5, seed: 23, options: { stateEvictAfterMs: 60_000 } })
    rig.cluster.partition(['n1', 'n2'])
    await rig.cluster.run(90_000)
    rig.cluster.crash('n5')
    await rig.cluster.run(10_000)
    await rig.all('report', { timeoutMs: 20_000 })
    expect(rig.runnersOf('report')).toEqual([expect.stringMatching(/n3|n4/)])
    await rig.cluster.close()
  })

  test('one of two equal halves runs the job', async () => {
    const rig = await OnceRig.make({ nodes: 4, seed: 10 })
    rig.cluster.partition(['n1', 'n2'])
    await rig.cluster.run(40_000)
    const results = await rig.all('report', { timeoutMs: 20_000 })
    expect(results.filter((result) => result === false)).toHaveLength(2)
    expect(rig.runnersOf('report')).toHaveLength(1)
    await rig.cluster.close()
  })
})

describe('a call that waits', () => {
  test('resolves when the job has ended elsewhere', async () => {
    const rig = await OnceRig.make({ nodes: 3, seed: 13 })
    const startMs = rig.cluster.nowMs
    await rig.all('migrate', { wait: true }, 20_000)
    expect(rig.runnersOf('migrate')).toHaveLength(1)
    expect(rig.cluster.nowMs - startMs).toBeGreaterThan(20_000)
    await rig.cluster.close()
  })

  test('runs the job again if its runner fails', async () => {
    const rig = await OnceRig.make({ nodes: 5, seed: 14 })
    const done = rig.all('migrate', { wait: true }, 20_000)
    rig.cluster.after(10_000, () => rig.cluster.crash(rig.runnersOf('migrate')[0] ?? ''))
    await done
    expect(rig.runnersOf('migrate')).toHaveLength(2)
    await rig.cluster.close()
  })

  test('ends with its signal, and after its time', async () => {
    const { cluster } = await OnceRig.make({ nodes: 2, seed: 15 })
    const work = () => new Promise<void>((done) => cluster.after(50_000, done))
    void cluster.node('n1').once('migrate', work, { ttlMs: 3_600_000 })
    await cluster.run(3000)
    const node = cluster.node('n2')
    const late = node.once('migrate', work, { ttlMs: 3_600_000, wait: true, timeoutMs: 3000 })
    await expect(cluster.complete(late)).rejects.toMatchObject({ code: 'HEARSAY_TIMEOUT' })
    const abort = new AbortController()
    cluster.after(3000, () => abort.abort(new Error('enough')))
    const ended = node.once('migrate', work, { ttlMs: 3_600_000, wait: true, signal: abort.signal })
    await expect(cluster.complete(ended)).rejects.toThrow('enough')
    await cluster.close()
  })

  test('ends after its time also on a busy member whose votes stay undecided', async () => {
    const { cluster } = await OnceRig.make({ nodes: 3, seed: 15 })
    cluster.busy('n2', 100)
    await cluster.run(3000)
    cluster.block('tcp', ['n2'])
    const codes: string[] = []
    for (const key of ['a', 'b', 'c', 'd'])
      cluster
        .node('n2')
        .once(key, () => {}, { ttlMs: 3_600_000, wait: true, timeoutMs: 20_000 })
        .catch(({ code }) => codes.push(code))
    await cluster.run(40_000)
    expect(codes).toEqual(Array(4).fill('HEARSAY_TIMEOUT'))
    await cluster.close()
  })
})

describe('the signal of a run', () => {
  test('aborts when its node closes', async () => {
    const { cluster } = await OnceRig.make({ nodes: 2, seed: 16 })
    const reasons: unknown[] = []
    const job = ({ signal }: { readonly signal: AbortSignal }) =>
      new Promise<void>((done) => {
        signal.addEventListener('abort', () => done(void reasons.push(signal.reason.code)))
      })
    const run = cluster.node('n1').once('job', job, { ttlMs: 3_600_000 })
    await cluster.run(3000)
    await cluster.complete(cluster.node('n1').leave())
    await cluster.complete(run)
    expect(reasons).toEqual(['HEARSAY_LEFT'])
    await cluster.close()
  })

  test('aborts when a partition takes the majority away', async () => {
    const { cluster } = await OnceRig.make({ nodes: 5, seed: 17 })
    let lostMs = 0
    const job = ({ signal }: { readonly signal: AbortSignal }) =>
      new Promise<void>((done) => {
        signal.addEventListener('abort', () => {
          lostMs = cluster.nowMs
          done()
        })
      })
    const run = cluster.node('n1').once('job', job, { ttlMs: 3_600_000, quorum: 'majority' })
    await cluster.run(15_000)
    const cutMs = cluster.nowMs
    cluster.partition(['n1', 'n2'])
    await cluster.complete(run)
    expect(lostMs - cutMs).toBeLessThan(45_000)
    await cluster.close()
  })
})

test('a node that has left or closed runs nothing', async () => {
  const { cluster } = await OnceRig.make({ nodes: 2, seed: 18 })
  const node = cluster.node('n1')
  const pending = expect(
    node.once('early', () => expect.unreachable(), { ttlMs: 3_600_000 }),
  ).rejects
  const left = pending.toMatchObject({ code: 'HEARSAY_LEFT' })
  await cluster.complete(node.leave())
  await left
  await expect(node.claim('late', { ttlMs: 30_000 })).rejects.toMatchObject({
    code: 'HEARSAY_LEFT',
  })
  await cluster.close()
})

test('wrong arguments are refused, and limits hold', async () => {
  const { cluster } = await OnceRig.make({ nodes: 1, seed: 19 })
  const node = cluster.node('n1')
  const claim = (key: unknown, options = {}) =>
    cluster.complete(node.claim(key as string, { ttlMs: 30_000, ...options }))
  expect(await claim('k'.repeat(1024))).toBe(true)
  for (const key of ['', 7, 'k'.repeat(1025), 'k'.repeat(1_000_000)]) {
    await expect(claim(key)).rejects.toThrow('key: a string of 1 to 1024 characters')
  }
  const monthMs = 31 * 86_400_000
  expect(await claim('month', { ttlMs: monthMs })).toBe(true)
  for (const ttlMs of [0, -1, monthMs + 1, Number.POSITIVE_INFINITY, '1']) {
    await expect(claim('k', { ttlMs })).rejects.toThrow('ttlMs: ')
  }
  for (const quorum of [0, 1.5, 'all']) {
    await expect(claim('k', { quorum })).rejects.toThrow('quorum: ')
  }
  await expect(node.once('k', undefined as never, { ttlMs: 3_600_000 })).rejects.toThrow(
    'job: a function expected',
  )
  await cluster.close()
})
