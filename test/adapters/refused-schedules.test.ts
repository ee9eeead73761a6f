// Schedules that would run a job in several processes are refused: at the start of Nest, or else as a failed run.
// The real schedulers run on fake timers, which advance together with the virtual time of the cluster.

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { type CronRegistry, jobHistory, runCronJobsOnce, runOnce } from '../../src/adapters/once.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { loggerTo } from '../host/coordination/rig.ts'
import { IS_OLDEST, load } from './support/project.ts'

load('reflect-metadata')
const { Module } = load('@nestjs/common')
const { NestFactory } = load('@nestjs/core')
const { Cron: CronMethod, Interval, ScheduleModule, SchedulerRegistry } = load('@nestjs/schedule')
const { CronJob } = load('cron')
const { Cron } = load('croner')
const nodeCron = load('node-cron')

const THREE = Date.parse('2026-12-22T03:00:00Z')
const HOUR_MS = 3_600_000
const REFUSED = { result: 'failed', errorType: 'HEARSAY_CONFIG' }
const ignore = () => {}

let cluster: SimCluster
let lines: string[]
let runs: string[]

beforeEach(async () => {
  vi.useFakeTimers({ now: THREE - 4900, toFake: ['Date', 'setTimeout', 'clearTimeout'] })
  lines = []
  runs = []
  cluster = await simCluster({ nodes: 3, seed: 1, options: { logger: loggerTo(lines) } })
  await cluster.run(10_000)
})
afterEach(async () => {
  await cluster.close()
  vi.useRealTimers()
  vi.unstubAllEnvs()
})

async function advance(ms: number): Promise<void> {
  for (let at = 0; at < ms; at += 100) {
    await vi.advanceTimersByTimeAsync(100)
    await cluster.run(100)
  }
}

const jobOn = (member: string) =>
  runOnce(cluster.node(member), 'job', (..._: unknown[]) => runs.push(member))
const lastRun = async () => (await cluster.complete(jobHistory(cluster.node('n1'), 'job')))?.last

/** Calls a job at this time. Resolves with the text of its error. */
async function tickAt(unixMs: number, tick: () => Promise<void>): Promise<string | undefined> {
  vi.setSystemTime(unixMs)
  const error = await cluster.complete(tick().then(() => undefined, String))
  await cluster.run(100)
  return error
}

describe('a schedule that hearsay cannot see', () => {
  test('is refused on the members whose ticks differ, and one member goes on', async () => {
    const [one, other] = [jobOn('n1'), jobOn('n2')]
    const errors: unknown[] = []
    for (const ms of [0, 4000, 8000]) {
      await tickAt(THREE + ms, one)
      errors.push(await tickAt(THREE + ms + 1300, other))
    }
    expect(runs).toEqual(['n1', 'n1', 'n1'])
    expect(errors).toEqual([
      undefined,
      ...Array(2).fill(expect.stringContaining('not to setInterval')),
    ])
    expect(await lastRun()).toMatchObject(REFUSED)
  })

  test('keeps running behind a wrapper, where a late tick is skipped and logged', async () => {
    const ticks = cluster.names.map(jobOn)
    for (const [minute, lateMs] of [0, 2000, 0, 2000].entries())
      for (const [at, tick] of ticks.entries()) {
        const unixMs = THREE + minute * 60_000 + (at === 2 ? lateMs : 0)
        expect(await tickAt(unixMs, () => tick(undefined, undefined))).toBeUndefined()
      }
    expect(runs).toHaveLength(4)
    expect(await lastRun()).toMatchObject({ result: 'succeeded' })
    expect(lines).toEqual([
      expect.stringMatching(/did not run here.*n1 has run it at another time/),
    ])
  })
})

test.each<[string, (job: unknown) => unknown]>([
  ['maxRuns', (job) => new Cron('0 * * * * *', { maxRuns: 2, catch: true }, job)],
  [
    'maxExecutions',
    (job) => nodeCron.schedule('0 * * * * *', job, { maxExecutions: 2, logger: { error: ignore } }),
  ],
])('a tick of a job with %s is a failed run', async (_, schedule) => {
  for (const member of cluster.names) schedule(jobOn(member))
  await advance(7000)
  expect(runs).toEqual([])
  expect(await lastRun()).toMatchObject(REFUSED)
})

describe.each<[string, (pattern: string, atMs: number, zone?: string) => object]>([
  ['croner', (pattern, _, timezone) => new Cron(pattern, { timezone })],
  [
    'cron',
    (cronTime, atMs, timeZone) =>
      Object.assign(CronJob.from({ cronTime, timeZone, onTick: ignore }), {
        lastExecution: new Date(atMs),
      }),
  ],
  [
    'node-cron',
    (_, atMs, timezone) => ({
      date: new Date(Math.floor(atMs / HOUR_MS) * HOUR_MS),
      triggeredAt: 0,
      task: { timezone },
    }),
  ],
])('with %s', (_, scheduleOf) => {
  test('a tick that is twenty minutes late runs only if no other member has run it', async () => {
    const [punctual, late] = [jobOn('n1'), jobOn('n2')]
    const tick = (job: typeof late, atMs: number) =>
      tickAt(atMs, () => job(scheduleOf('0 * * * *', atMs, 'UTC')))
    await tick(punctual, THREE)
    await cluster.run(1_200_000)
    await tick(late, THREE + 1_200_000)
    expect(runs).toEqual(['n1'])
    expect(lines).toEqual([expect.stringMatching(/did not run here.*came so late/)])
    await tick(late, THREE + HOUR_MS + 1_200_000)
    expect(runs).toEqual(['n1', 'n2'])
    expect(await lastRun()).toMatchObject({ plannedMs: THREE + HOUR_MS })
  })

  test.each([
    ['is refused in the second zone', '0 3 * * *', 5, ['n1', 'n1']],
    ['runs if the zones give the same times', '0 * * * *', 1, ['n1', 'n2', 'n1']],
  ])('a schedule without a time zone %s', async (_, pattern, hours, expected) => {
    const [london, newYork] = [jobOn('n1'), jobOn('n2')]
    const tick = (job: typeof london, zone: string, atMs: number) => {
      vi.stubEnv('TZ', zone)
      return tickAt(atMs, () => job(scheduleOf(pattern, atMs)))
    }
    await tick(london, 'Europe/London', THREE)
    if (hours === 1) await tick(newYork, 'America/New_York', THREE)
    const error = await tick(newYork, 'America/New_York', THREE + hours * HOUR_MS)
    await tick(london, 'Europe/London', THREE + (hours === 1 ? 1 : 24) * HOUR_MS)
    await tick(london, 'Europe/London', THREE + (hours === 1 ? 2 : 24) * HOUR_MS)
    expect(runs).toEqual(expected)
    expect(error).toEqual(
      hours === 1
        ? undefined
        : expect.stringContaining('n1 has run it in UTC+0, and this process has UTC-5'),
    )
  })
})

describe('the start of Nest', () => {
  /** Starts and closes an application with the guide's provider and one decorated method. */
  async function start(decorator: MethodDecorator, options = {}, more: object = {}) {
    class Jobs {
      work() {}
    }
    decorator(Jobs.prototype, 'work', Object.getOwnPropertyDescriptor(Jobs.prototype, 'work') ?? {})
    class App {}
    const useFactory = (registry: CronRegistry) => {
      runCronJobsOnce(cluster.node('n1'), registry, options)
      const id = crypto.randomUUID()
      return {
        onModuleInit: () =>
          registry.addCronJob?.(id, CronJob.from({ cronTime: '0 3 * * *', onTick: ignore })),
      }
    }
    const cronOnce = { provide: 'cronOnce', inject: [SchedulerRegistry], useFactory }
    Module({ imports: [ScheduleModule.forRoot()], providers: [Jobs, cronOnce], ...more })(App)
    const app = await NestFactory.createApplicationContext(App, {
      logger: false,
      abortOnError: false,
    })
    await app.close()
  }

  test('accepts a named job, and one that the application names by a UUID', async () => {
    for (const _ of [1, 2]) await start(CronMethod('0 1 * * *', { name: 'report' }))
  })

  test('fails for a job without a name, unless requireNames is false', async () => {
    await expect(start(CronMethod('0 1 * * *'))).rejects.toThrow("@Cron('0 1 * * *') has no name")
    await start(CronMethod('0 1 * * *'), { requireNames: false })
  })

  test('fails for an interval, unless it is allowed', async () => {
    // The oldest `@Interval` calls a function that Node.js no longer has.
    if (IS_OLDEST) load('node:util').isString = (value: unknown) => typeof value === 'string'
    await expect(start(Interval('flush', HOUR_MS))).rejects.toThrow(
      '@Interval flush runs in each process',
    )
    await start(Interval('flush', HOUR_MS), { allowIntervals: true })
  })

  // Older versions of Nest merge equal imports.
  test.skipIf(IS_OLDEST).each([0, 1])(
    'fails for a second scheduler, imported at position %i',
    async (at) => {
      class Feature {}
      Module({ imports: [ScheduleModule.forRoot()] })(Feature)
      const imports = [ScheduleModule.forRoot()].toSpliced(at, 0, Feature)
      const starting = start(CronMethod('0 1 * * *', { name: `twice ${at}` }), {}, { imports })
      await expect(starting).rejects.toThrow('call ScheduleModule.forRoot() only once')
    },
  )

  test('fails for an earlier job that is named by a UUID, unless requireNames is false', () => {
    const [node, registry] = [cluster.node('n1'), new SchedulerRegistry()]
    registry.addCronJob(
      crypto.randomUUID(),
      CronJob.from({ cronTime: '0 3 * * *', onTick: ignore }),
    )
    expect(() => runCronJobsOnce(node, registry)).toThrow('has no name')
    expect(() => runCronJobsOnce(node, registry, { requireNames: false })).not.toThrow()
  })
})
