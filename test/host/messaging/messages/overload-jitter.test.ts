// A queue inside a handler, with the jitter of a loaded machine. Each request has one second.

import { describe, expect, test } from 'vitest'
import { Random } from '../../../../src/core/base/random.ts'
import { type Arrival, LoadShedder } from '../../../../src/host/messaging/requests/load-shedder.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const range = (length: number) => Array.from({ length }, (_, at) => at)
const answered = (outcomes: readonly boolean[]) => outcomes.filter(Boolean).length

async function start(seed: number, nodes = 2) {
  const cluster = await simCluster({ nodes, seed, options: { logger: false } })
  const random = new Random(seed)
  const sleep = (ms: number) => new Promise<string>((done) => cluster.after(ms, () => done('')))
  const around = (ms: number, share = 0.5) => ms * (1 + share * (2 * random.fraction() - 1))
  /** Does one piece of work at a time. */
  const pool = (workMs = () => around(50)) => {
    let last = Promise.resolve('')
    return (signal?: AbortSignal) => {
      last = last.then(() => (signal?.aborted ? '' : sleep(workMs())))
      return last
    }
  }
  const ask = (at: number, from = 'n1') =>
    cluster
      .node(from)
      .request({}, 'work', at, { timeoutMs: 1000 })
      .then(Boolean, () => false)
  const askSteadily = (perSecond: number, seconds: number, callers = 1) => {
    const calls = range(perSecond * seconds).map(async (at) => {
      await sleep(2000 + ((at + random.fraction()) * 1000) / perSecond)
      return ask(at, cluster.names[at % callers])
    })
    return cluster.complete(Promise.all(calls))
  }
  const refusals = () => cluster.node('n2').metrics().handler_refusals_total
  return Object.assign(cluster, { sleep, around, pool, ask, askSteadily, refusals })
}

describe.each([1, 2])('an overloaded pool keeps answering (seed %i)', (seed) => {
  test.each([
    [60, 50, 'ignores'],
    [40, 50, 'honours'],
    [60, 50, 'honours'],
    [10, 200, 'ignores'],
  ])('at %i a second with work of %i ms that %s its signal', async (rate, workMs, use) => {
    await using cluster = await start(seed)
    const work = cluster.pool(() => cluster.around(workMs))
    cluster
      .node('n2')
      .onRequest('work', ({ signal }) => work(use === 'honours' ? signal : undefined))
    const lastFiveSeconds = (await cluster.askSteadily(rate, 12)).slice(-5 * rate)
    expect(answered(lastFiveSeconds)).toBeGreaterThan((0.85 * 5000) / workMs)
  })

  test('while its event loop blocks for half of the time', async () => {
    await using cluster = await start(seed)
    const work = cluster.pool(() => cluster.around(80))
    cluster.node('n2').onRequest('work', () => work())
    for (const at of range(70)) cluster.after(2000 + at * 200, () => cluster.freeze('n2', 100))
    expect(answered((await cluster.askSteadily(36, 12)).slice(-180))).toBeGreaterThan(50)
  })

  test('when its capacity then halves', async () => {
    await using cluster = await start(seed)
    const slowFromMs = cluster.nowMs + 8000
    const work = cluster.pool(() => cluster.around(cluster.nowMs < slowFromMs ? 50 : 100))
    cluster.node('n2').onRequest('work', () => work())
    expect(answered((await cluster.askSteadily(30, 16)).slice(-180))).toBeGreaterThan(50)
  })

  test.each([
    [1500, 75, 10, 700],
    [1000, 50, 12, 850],
  ])('while its work changes every %i ms between %i and %i ms', async (ms, slow, quick, least) => {
    await using cluster = await start(seed)
    const work = cluster.pool(() => cluster.around(cluster.nowMs % (2 * ms) < ms ? slow : quick))
    cluster.node('n2').onRequest('work', () => work())
    expect(answered(await cluster.askSteadily(80, 30))).toBeGreaterThan(least)
  })

  test('while a few callers allow ten times as long', async () => {
    await using cluster = await start(seed)
    const work = cluster.pool(() => cluster.around(25))
    cluster.node('n2').onRequest('work', () => work())
    for (const at of range(200))
      cluster.after(5000 + 125 * at, () => {
        cluster
          .node('n1')
          .request({}, 'work', '', { timeoutMs: 10_000 })
          .catch(() => {})
      })
    expect(answered(await cluster.askSteadily(72, 30))).toBeGreaterThan(700)
  })

  test('on three members that each call and handle', async () => {
    await using cluster = await start(seed, 3)
    for (const node of cluster.nodes) {
      const work = cluster.pool()
      node.onRequest('work', () => work())
    }
    expect(answered((await cluster.askSteadily(120, 10, 3)).slice(-600))).toBeGreaterThan(270)
  })
})

test('a pool answers a burst that just fits whole and in order, right after an overload', async () => {
  await using cluster = await start(1)
  const work = cluster.pool(() => 50)
  cluster.node('n2').onRequest('work', () => work())
  await cluster.askSteadily(40, 5)
  expect(cluster.refusals()).toBeGreaterThan(0)
  const order: number[] = []
  const burst = range(19).map(async (at) => (await cluster.ask(at)) && order.push(at))
  await cluster.complete(Promise.all(burst))
  expect(order).toEqual(range(19))
})

test('a full pool does not cost the answers that come from a cache', async () => {
  await using cluster = await start(1)
  const work = cluster.pool()
  cluster.node('n2').onRequest('work', ({ text }) => (Number(text) % 25 === 0 ? '' : work()))
  const outcomes = await cluster.askSteadily(40, 5)
  expect(answered(outcomes.filter((_, at) => at % 25 === 0))).toBe(8)
})

test.each([
  ['suddenly', (at: number) => (at < 100 ? 50 : 1500)],
  ['gradually', (at: number) => Math.min(1000, at * 5)],
])('a handler without a queue goes on running if it %s becomes slow', async (_, workMs) => {
  await using cluster = await start(1)
  cluster
    .node('n2')
    .onRequest('work', ({ text }) => cluster.sleep(cluster.around(workMs(Number(text)), 0.2)))
  expect(await cluster.askSteadily(40, 8)).toContain(false)
  expect(cluster.refusals()).toBe(0)
})

/** Plays 40 requests a second to a handler that slows to 1.1 s. Returns for how many seconds it refuses. */
function refusedSeconds(seed: number): number {
  const [random, overload] = [new Random(seed), new LoadShedder()]
  let open: { arrival: Arrival; endMs: number }[] = []
  let [ends, refusals] = [0, 0]
  for (const at of range(800)) {
    const atMs = 25 * (at + random.fraction())
    for (const { arrival, endMs } of open) if (endMs <= atMs) overload.ended(arrival, endMs, ++ends)
    open = open.filter(({ endMs }) => endMs > atMs)
    const arrival = { atMs, ends, timeoutMs: 1000, leftMs: 990, waitedMs: 0, runs: open.length + 1 }
    const endMs = atMs + Math.min(1100, 10 * at) * (0.8 + 0.4 * random.fraction())
    if (overload.refuses(arrival)) refusals++
    else open = [...open, { arrival, endMs }].sort((one, other) => one.endMs - other.endMs)
  }
  return refusals / 40
}

test('a handler that slows as if it had a queue refuses for under four seconds on average', () => {
  const seconds = range(100).map(refusedSeconds)
  expect(seconds.reduce((sum, one) => sum + one) / seconds.length).toBeLessThan(4)
})
