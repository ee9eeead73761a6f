// Jobs of croner with `startAt` and an `interval`, on each version that counts their ticks in another way.
// croner runs on fake timers, which advance together with the virtual time of the cluster.

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { runOnce, type ScheduledRun } from '../../src/adapters/once.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { load } from './support/project.ts'

const THREE = Date.parse('2026-12-22T03:00:00Z')
const EACH_SECOND = '* * * * * *'
const STEP_MS = 100
/** Ticks at 3:00:06, 3:00:12 and so on. */
const EVERY_6_S = { startAt: new Date(THREE - 60_000), interval: 6 }

let cluster: SimCluster
/** The planned seconds of the runs, counted from three o'clock. */
let runs: number[]

beforeEach(async () => {
  vi.useFakeTimers({ now: THREE + 100, toFake: ['Date', 'setTimeout', 'clearTimeout'] })
  cluster = await simCluster({ nodes: 3, seed: 1 })
  await cluster.run(10_000)
  runs = []
})
afterEach(async () => {
  await cluster.close()
  vi.useRealTimers()
})

async function advance(ms: number): Promise<void> {
  for (let at = 0; at < ms; at += STEP_MS) {
    await vi.advanceTimersByTimeAsync(STEP_MS)
    await cluster.run(STEP_MS)
  }
}

function jobOn(member: string): (job: unknown) => Promise<void> {
  const note = ({ date }: ScheduledRun) => runs.push((date.getTime() - THREE) / 1000)
  return runOnce(cluster.node(member), 'report', note, { withSignal: true })
}

function delayed(job: (self: unknown) => unknown, ms: number) {
  return (self: unknown) => void cluster.after(ms, () => job(self))
}

/** Lets time pass without timers, as a blocked event loop does. */
function block(ms: number): void {
  vi.setSystemTime(Number(vi.getMockedSystemTime()) + ms)
}

describe.each(['croner-9.1', 'croner-11.1', 'croner-11.2', 'croner'])('%s', (name) => {
  const { Cron } = load(name)

  test.each([1700, 5000])('a tick that is %i ms late does not run again', async (lateMs) => {
    new Cron(EACH_SECOND, { ...EVERY_6_S }, jobOn('n1'))
    new Cron(EACH_SECOND, { ...EVERY_6_S }, delayed(jobOn('n2'), lateMs))
    await advance(23_500)
    expect(runs).toEqual([6, 12, 18])
  })

  test('a late tick runs for its planned time if no other member had one', async () => {
    new Cron(EACH_SECOND, { ...EVERY_6_S }, delayed(jobOn('n1'), 1700))
    await advance(15_000)
    expect(runs).toEqual([6, 12])
  })

  test.each([
    [EACH_SECOND, { startAt: new Date(THREE - 59_300), interval: 4 }],
    [EACH_SECOND, { startAt: new Date(THREE + 2700), interval: 4 }],
    ['*/5 * * * * *', { startAt: new Date(THREE - 58_000), interval: 7 }],
  ])('a punctual tick of %s with %j has the key of its second', async (pattern, options) => {
    const seconds: number[] = []
    const job = jobOn('n1')
    new Cron(pattern, { ...options }, (self: unknown) => {
      seconds.push(Math.floor((Number(vi.getMockedSystemTime()) - THREE) / 1000))
      return job(self)
    })
    await advance(21_400)
    expect(seconds.length).toBeGreaterThan(1)
    expect(runs).toEqual(seconds)
  })

  test('trigger() runs after a tick, in a paused job, and on a member that started later', async () => {
    const ticking = new Cron(EACH_SECOND, { ...EVERY_6_S }, jobOn('n1'))
    const paused = new Cron(EACH_SECOND, { ...EVERY_6_S, paused: true }, jobOn('n2'))
    await advance(7000)
    const later = new Cron(EACH_SECOND, { ...EVERY_6_S }, jobOn('n3'))
    for (const job of [ticking, paused, later]) {
      await cluster.complete(job.trigger())
      await advance(1000)
    }
    expect(runs).toEqual([6, 7, 8, 9])
  })

  test('trigger() runs in a job that was paused during the last tick', async () => {
    new Cron(EACH_SECOND, { ...EVERY_6_S }, jobOn('n1'))
    const paused = new Cron(EACH_SECOND, { ...EVERY_6_S, paused: true }, jobOn('n2'))
    await advance(8000)
    paused.resume()
    const triggered = paused.trigger()
    paused.nextRun()
    await cluster.complete(triggered)
    expect(runs).toEqual([6, 8])
  })

  test.each([
    ['a tick', {}],
    ['the last tick', { stopAt: new Date(THREE + 10_000) }],
  ])('%s of a blocked process runs once for its planned time', async (_, end) => {
    for (const member of ['n1', 'n2'])
      new Cron(EACH_SECOND, { ...EVERY_6_S, ...end }, jobOn(member))
    await advance(5000)
    block(1700)
    await advance(2000)
    expect(runs).toEqual([6])
  })

  test('a tick that is five minutes late keeps its planned time, unlike a call by hand', async () => {
    const hourly = new Cron(EACH_SECOND, { startAt: new Date(THREE), interval: 3600 }, jobOn('n1'))
    block(3_900_000)
    await advance(31_000)
    vi.setSystemTime(THREE + 4_000_000)
    await cluster.complete(hourly.trigger())
    expect(runs).toEqual([3600, 4000])
  })
})

test.each(['croner-9.1', 'croner-11.1'])(
  'with %s, runOnce adds no count since startAt to those of croner, and leaves the job unchanged',
  async (name) => {
    const { Cron } = load(name)
    const count = vi.spyOn(Cron.prototype, '_calculatePreviousRun')
    const plain = new Cron(EACH_SECOND, { ...EVERY_6_S }, () => {})
    const shared = new Cron(EACH_SECOND, { ...EVERY_6_S }, jobOn('n1'))
    await advance(13_000)
    const countsOf = (job: unknown) => count.mock.contexts.filter((one) => one === job).length
    expect(runs).toEqual([6, 12])
    expect(countsOf(shared)).toBe(countsOf(plain))
    expect(Object.keys(shared)).toEqual(Object.keys(plain))
    count.mockRestore()
  },
)

test('croner 9.0 counts from the start of each process, and each interval still has one run', async () => {
  const { Cron } = load('croner-9.0')
  for (const member of ['n1', 'n2', 'n3']) {
    await advance(1000)
    new Cron(EACH_SECOND, { ...EVERY_6_S }, jobOn(member))
  }
  await advance(19_000)
  expect(runs).toEqual([7, 13, 19])
})
