// Handlers with more requests than they can answer, and the choice among members of which one is slow.

import { describe, expect, test, vi } from 'vitest'
import { LoadShedder } from '../../../../src/host/messaging/requests/load-shedder.ts'
import { PeerClock } from '../../../../src/host/network/links/peer-clock.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const range = (length: number) => Array.from({ length }, (_, at) => at)

async function start(nodes: number) {
  const warn = vi.fn()
  const logger = { debug() {}, info() {}, warn, error: warn }
  const cluster = await simCluster({ nodes, options: { logger } })
  const sleep = (ms: number) => new Promise<void>((done) => cluster.after(ms, done))
  /** Resolves with the member that answered each request, or the code and reason of its error. */
  const askSteadily = (perSecond: number, seconds: number) => {
    const calls = range(perSecond * seconds).map((at) =>
      sleep((at * 1000) / perSecond)
        .then(() => cluster.node('n1').request({}, 'work', at, { timeoutMs: 2000 }))
        .then(
          ({ from }) => from,
          ({ code, reason }) => `${code} ${reason}`,
        ),
    )
    return cluster.complete(Promise.all(calls))
  }
  return Object.assign(cluster, { warn, sleep, askSteadily })
}

const countOf = (all: readonly string[], wanted: string) =>
  all.filter((one) => one === wanted).length

describe('a handler that computes for 10 ms', () => {
  /** Virtual processes compute in no time, so this plays the event loop. Each request has 2 s. */
  function play(sentMs: readonly number[], awaitsMs: number) {
    const overload = new LoadShedder()
    const ends: { atMs: number; note: () => void }[] = []
    let atMs = 0
    let ended = 0
    return sentMs.map((sinceMs) => {
      atMs = Math.max(atMs, sinceMs)
      while (ends[0] && ends[0].atMs <= atMs) ends.shift()?.note()
      const waitedMs = atMs - sinceMs
      const arrival = {
        atMs,
        timeoutMs: 2000,
        waitedMs,
        leftMs: 2000 - waitedMs,
        runs: ends.length + 1,
        ends: ended,
      }
      if (arrival.leftMs <= 0 || overload.refuses(arrival)) return 'refused'
      atMs += 10
      const endMs = atMs + awaitsMs
      ends.push({ atMs: endMs, note: () => overload.ended(arrival, endMs, ++ended) })
      return endMs - sinceMs <= 2000 ? 'answered' : 'missed'
    })
  }

  test.each([
    [130, 20],
    [300, 20],
    [300, 1200],
  ])('keeps its capacity at %i a second, if it then awaits %i ms', (rate, awaitsMs) => {
    const lastTenSeconds = play(
      range(rate * 30).map((at) => (at * 1000) / rate),
      awaitsMs,
    ).slice(rate * 20)
    expect(countOf(lastTenSeconds, 'answered')).toBeGreaterThan(950)
    expect(countOf(lastTenSeconds, 'missed')).toBe(0)
  })

  test('answers a burst that just fits, also soon after an overload', () => {
    const outcomes = play([...range(1000).map((at) => at * 3), ...range(198).map(() => 6500)], 20)
    expect(countOf(outcomes.slice(1000), 'answered')).toBe(198)
  })

  test('still sees the whole wait after an hour of overload', () => {
    const clock = new PeerClock()
    clock.note(0, 0)
    clock.denyDrift(3_600_000)
    expect(clock.note(3_598_000, 3_600_000)).toBe(2000)
  })
})

test('a handler with a pool keeps answering at three times its capacity, says so, and recovers', async () => {
  await using cluster = await start(2)
  let pool = Promise.resolve()
  const work = vi.fn(() => {
    pool = pool.then(() => cluster.sleep(25))
    return pool.then(() => '')
  })
  cluster.node('n2').onRequest('work', work)
  await cluster.run(2000)
  const outcomes = await cluster.askSteadily(120, 15)
  const refused = countOf(outcomes, 'HEARSAY_TIMEOUT overloaded')
  expect(countOf(outcomes.slice(-600), 'n2')).toBeGreaterThan(190)
  expect(work).toHaveBeenCalledTimes(outcomes.length - refused)
  expect(cluster.node('n2').metrics().handler_refusals_total).toBe(refused)
  expect(cluster.warn.mock.calls).toEqual([
    [{ handler: 'work' }, expect.stringContaining('overloaded')],
  ])
  expect(countOf(await cluster.askSteadily(30, 2), 'n2')).toBe(60)
})

test('a pool that skips expired work answers its capacity of every batch', async () => {
  await using cluster = await start(2)
  let pool = Promise.resolve()
  cluster.node('n2').onRequest('work', ({ signal }) => {
    pool = pool.then(() => (signal.aborted ? undefined : cluster.sleep(105)))
    return pool.then(() => '')
  })
  await cluster.run(2000)
  const ask = () => cluster.node('n1').request('n2', 'work', '', { timeoutMs: 1000 })
  const batches = range(12).map(async (second) => {
    await cluster.sleep(second * 1000)
    const results = await Promise.allSettled(range(25).map(ask))
    return results.filter(({ status }) => status === 'fulfilled').length
  })
  const answered = await cluster.complete(Promise.all(batches))
  expect(Math.min(...answered)).toBeGreaterThanOrEqual(8)
})

test('a handler that often outlasts its callers by design always runs', async () => {
  await using cluster = await start(2)
  cluster
    .node('n2')
    .onRequest('work', ({ text }) => cluster.sleep((Number(text) * 737) % 9000).then(() => ''))
  await cluster.run(2000)
  await cluster.askSteadily(30, 15)
  expect(cluster.node('n2').metrics().handler_refusals_total).toBe(0)
})

describe('requests for any member', () => {
  async function startThree(workMs: (member: string) => number) {
    const cluster = await start(4)
    for (const node of cluster.nodes.slice(1))
      node.onRequest('work', () => cluster.sleep(workMs(node.name)).then(() => ''))
    await cluster.run(2000)
    return cluster
  }

  test.each([
    // It gets 10 to 14 of 200, by the phase of its turns.
    ['event loop', 300, 10, 93],
    ['handler', 0, 500, 95],
    ['database', 0, 60_000, 95],
  ])('avoid a member with a slow %s until it has recovered', async (_, turnMs, slowMs, least) => {
    let isSlow = true
    await using cluster = await startThree((name) => (isSlow && name === 'n4' ? slowMs : 10))
    cluster.busy('n4', turnMs)
    const during = (await cluster.askSteadily(30, 10)).slice(-200)
    expect(Math.min(countOf(during, 'n2'), countOf(during, 'n3'))).toBeGreaterThanOrEqual(least)
    isSlow = false
    cluster.busy('n4', 0)
    expect(countOf((await cluster.askSteadily(30, 8)).slice(-30), 'n4')).toBe(10)
  })

  test('go in equal shares to members that are equally slow', async () => {
    await using cluster = await startThree(() => 800)
    const outcomes = await cluster.askSteadily(30, 5)
    expect(['n2', 'n3', 'n4'].map((name) => countOf(outcomes, name))).toEqual([50, 50, 50])
  })
})
