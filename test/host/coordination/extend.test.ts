// `extend` protects a lock against blocks as well as `acquire` with that time does.

import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import type { SimCluster } from '../../../src/testing/index.ts'
import { loggerTo, settled } from './rig.ts'

const quiet = (nodes: number) => settled({ nodes, options: { logger: false } })

test.for([
  [{ ttlMs: 2000 }, 1000, 60_000, 25_000],
  [{ ttlMs: 2000, quorum: 2 }, 1000, 8000, 7500],
  [{ ttlMs: 20_000 }, 9000, 20_000, 19_500],
  [{ ttlMs: 2000, leaseMs: 80_000 }, 1000, 40_000, 39_500],
] as const)(
  'a lock with %o that is extended after %i ms by %i ms outlasts a block of %i ms',
  async ([terms, afterMs, ms, blockMs]) => {
    await using cluster = await quiet(3)
    const lock = await cluster.complete(cluster.node('n1').acquire('k', terms))
    await cluster.run(afterMs)
    await lock.extend(ms)
    cluster.freeze('n1', blockMs)
    const rival = cluster.node('n2').acquire('k', { ...terms, timeoutMs: blockMs + 10 })
    await expect(cluster.complete(rival)).rejects.toMatchObject({ reason: 'busy' })
    expect(lock.signal.aborted).toBe(false)
  },
)

test.for([
  [undefined, 120_000, 140_000],
  [4000, 0, 7000],
] as const)(
  'with leaseMs %s, a lost host frees a lock that was extended to two minutes after %i to %i ms',
  async ([leaseMs, leastMs, withinMs]) => {
    await using cluster = await quiet(4)
    const lock = await cluster.complete(cluster.node('n1').acquire('k', { ttlMs: 2000, leaseMs }))
    await cluster.complete(lock.extend(120_000))
    const fromMs = cluster.nowMs
    cluster.crash('n1')
    const next = cluster.node('n2').acquire('k', { timeoutMs: withinMs })
    await cluster.complete(next, { withinMs })
    expect(cluster.nowMs - fromMs).toBeGreaterThanOrEqual(leastMs)
  },
)

test('a silent holder keeps a lock for its whole ttlMs, and a killed one frees it at once', async () => {
  await using cluster = await quiet(3)
  const { signal } = await cluster.complete(cluster.node('n1').acquire('k', { ttlMs: 120_000 }))
  const next = cluster.node('n2').acquire('k', { timeoutMs: 200_000 })
  cluster.freeze('n1', 100_000)
  await cluster.run(110_000)
  expect([signal.aborted, await cluster.complete(cluster.node('n3').holder('k'))]).toEqual([
    false,
    'n1',
  ])
  cluster.kill('n1')
  await cluster.complete(next, { withinMs: 1000 })
})

/** A lock of one second, with a lease of five, whose other voters block. */
async function besideBlock(blockMs: number) {
  const cluster = await quiet(3)
  const lock = await cluster.complete(cluster.node('n1').acquire('k', { ttlMs: 1000 }))
  for (const name of ['n2', 'n3']) cluster.freeze(name, blockMs)
  return Object.assign(cluster, { lock })
}

test('only an extension beyond the lease waits for the voters, and the lock does not expire meanwhile', async () => {
  await using cluster = await besideBlock(3000)
  const { lock, nowMs } = cluster
  await lock.extend(2000)
  expect(cluster.nowMs).toBe(nowMs)
  await cluster.complete(lock.extend(10_000))
  expect([cluster.nowMs - nowMs >= 3000, lock.signal.aborted]).toEqual([true, false])
})

test('an extension that no voter confirms rejects when the lease ends', async () => {
  await using cluster = await besideBlock(6000)
  const extending = cluster.complete(cluster.lock.extend(60_000), { withinMs: 4510 })
  await expect(extending).rejects.toMatchObject({ code: 'HEARSAY_TIMEOUT', reason: 'lost' })
})

test('an extension that waits resolves at the release', async () => {
  await using cluster = await besideBlock(3000)
  const { extend, release } = cluster.lock
  await cluster.complete(Promise.all([extend(60_000), release()]), { withinMs: 1 })
})

test('an extension that waits ends with its node, and the signal aborts', async () => {
  await using cluster = await besideBlock(3000)
  const both = Promise.all([cluster.lock.extend(60_000), cluster.node('n1').close()])
  await both
  expect(cluster.lock.signal.reason).toMatchObject({ code: 'HEARSAY_CLOSED' })
})

test('a lock that is lost before its ttlMs names the options in its error and in the log', async () => {
  const lines: string[] = []
  await using cluster = await settled({ nodes: 2, options: { logger: loggerTo(lines) } })
  const { signal } = await cluster.complete(
    cluster.node('n1').acquire('k', { ttlMs: 600_000, leaseMs: 30_000 }),
  )
  cluster.freeze('n1', 28_000)
  await cluster.run(28_100)
  for (const text of [signal.reason.message, lines.join('\n')])
    expect(text).toMatch(/lock k: it was lost before its ttlMs .* 30000 ms.*raise leaseMs/)
})

/** Extends a lock from a timer without awaiting that. Returns the number of unhandled rejections within `forMs`. */
async function beat(
  cluster: SimCluster,
  extend: (ms: number) => unknown,
  forMs: number,
): Promise<number> {
  const listener = vi.fn()
  process.on('unhandledRejection', listener)
  try {
    cluster.after(0, () => void extend(60_000))
    await cluster.run(forMs)
    await nextTurn()
    return listener.mock.calls.length
  } finally {
    process.off('unhandledRejection', listener)
  }
}

test('a loss during an extension that is not awaited only aborts the signal', async () => {
  await using cluster = await besideBlock(6000)
  expect(await beat(cluster, cluster.lock.extend, 5000)).toBe(0)
  expect(cluster.lock.signal.reason).toMatchObject({ reason: 'lost' })
})

test('the first heartbeat after a long block only aborts the signal, and a further one is a mistake', async () => {
  await using cluster = await quiet(3)
  const lock = await cluster.complete(cluster.node('n1').acquire('k', { ttlMs: 1000 }))
  cluster.freeze('n1', 2000)
  await cluster.run(1999)
  expect(await beat(cluster, lock.extend, 10)).toBe(0)
  expect(lock.signal.aborted).toBe(true)
  expect(await beat(cluster, lock.extend, 10)).toBe(1)
})
