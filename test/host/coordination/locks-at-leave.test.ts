// Which locks a leaving node admits, when all of them go through one helper.

import { expect, test } from 'vitest'
import type { OnceRun } from '../../../src/index.ts'
import { recordedJob, settled } from './rig.ts'

/** `leave` begins beside a handler that works for nearly all of the time. */
async function shop() {
  const cluster = await settled({ nodes: 2, options: { logger: false } })
  const node = cluster.node('n1')
  const sleep = (ms: number) => new Promise<void>((done) => cluster.after(ms, done))
  const withLock = (key: string, work: (run: OnceRun) => unknown) =>
    node.lock(`shop:${key}`, (run) => work(run))
  const leave = async () => {
    node.onRequest('work', () => sleep(4450))
    void cluster.node('n2').request('n1', 'work')
    await cluster.run(20)
    void node.leave()
  }
  return { cluster, leave, sleep, withLock, [Symbol.asyncDispose]: () => cluster.close() }
}

test.for([-20_000, -3000, 100, 3000])(
  'a section that begins %i ms after leave() and stops at its signal keeps no later lock out',
  async (atMs) => {
    await using rig = await shop()
    const { cluster, leave, sleep, withLock } = rig
    void sleep(Math.max(0, atMs)).then(() => withLock('import', recordedJob(cluster, [], 'n1')))
    await cluster.run(Math.max(0, -atMs))
    await leave()
    await cluster.run(4200)
    expect(await cluster.complete(withLock('order', () => 'paid'))).toBe('paid')
    await cluster.run(1000)
  },
)

test('the time of a section before leave() keeps no later lock out', async () => {
  await using rig = await shop()
  const { cluster, leave, sleep, withLock } = rig
  void withLock('import', () => sleep(20_200))
  await cluster.run(20_000)
  await leave()
  await cluster.run(4000)
  expect(await cluster.complete(withLock('order', () => 'paid'))).toBe('paid')
  await cluster.run(1000)
})

test.for([
  [700, 'never takes'],
  [1000, 'never takes'],
  [950, 'ignores'],
  [1200, 'ignores'],
  [1700, 'ignores'],
] as const)('a loop whose section of %i ms %s its signal ends in time', async ([ms, use]) => {
  await using rig = await shop()
  const { cluster, leave, sleep, withLock } = rig
  const work = (run: OnceRun) => (use === 'ignores' && run.signal.aborted) || sleep(ms)
  const loop = async () => {
    for (;;) await withLock('item', work)
  }
  await leave()
  const end = cluster.complete(loop(), { withinMs: 4500 })
  await expect(end).rejects.toMatchObject({ code: 'HEARSAY_LEFT' })
  await cluster.run(2000)
})

test('a section of 4 s that takes no signal is not repeated when only 3 s are left', async () => {
  await using rig = await shop()
  const { cluster, leave, sleep, withLock } = rig
  const pay = () => withLock('order', () => sleep(4000))
  const second = pay().then(pay)
  await cluster.run(2500)
  await leave()
  await expect(cluster.complete(second, { withinMs: 2000 })).rejects.toMatchObject({
    code: 'HEARSAY_LEFT',
  })
  await cluster.run(4000)
})

test.for([
  [3000, 1000],
  [3000, 2000],
  [4200, 3700],
  [20_000, 19_500],
] as const)(
  'parallel loops begin no item of %i ms that is cut off, if one has run for %i ms',
  async ([itemMs, leaveAtMs]) => {
    await using cluster = await settled({ nodes: 3, options: { logger: false } })
    const node = cluster.node('n1')
    let open = 0
    const item = async ({ signal }: { signal: AbortSignal }) => {
      signal.throwIfAborted()
      open++
      await new Promise<void>((done) => cluster.after(itemMs, done))
      open--
    }
    const loop = async (key: string) => {
      for (;;) await node.lock(key, item)
    }
    loop('item 1').catch(() => {})
    cluster.after(900, () => void loop('item 2').catch(() => {}))
    await cluster.run(leaveAtMs)
    await cluster.complete(node.leave())
    expect(open).toBe(0)
  },
)
