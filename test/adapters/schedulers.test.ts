// Three members with a scheduler run a job at the same times as one process without hearsay. The real
// schedulers run on fake timers, which advance together with the virtual time of the cluster.

import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import {
  type CronRegistry,
  jobHistory,
  runCoordinator,
  runCronJobsOnce,
  runOnce,
} from '../../src/adapters/once.ts'
import { metricsText } from '../../src/agent/health.ts'
import type { Node } from '../../src/host/api/node-api.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { IS_OLDEST, load } from './support/project.ts'

load('reflect-metadata')
const { Logger, Module } = load('@nestjs/common')
const { NestFactory } = load('@nestjs/core')
const { Cron: CronMethod, ScheduleModule, SchedulerRegistry } = load('@nestjs/schedule')
const { CronJob } = load('cron')
const { Cron } = load('croner')
const nodeCron = load('node-cron')

type Job = (...words: unknown[]) => unknown
interface Process {
  /** Undefined in the process without hearsay. */
  readonly node?: Node | undefined
  readonly job: Job
  /** The job in `runOnce`. */
  readonly once: Job
}
type Plan = (process: Process) => unknown

const THREE = Date.parse('2026-12-22T03:00:00Z')
const DATE = new Date(THREE + 4000)
const STEP_MS = 50
const OFTEN = '*/4 * * * * *'
const NOON = '4 0 12 * * *'

const croner =
  (plan: unknown, options = {}): Plan =>
  ({ once }) =>
    new Cron(plan, { ...options }, once)
const cronJob = (cronTime: unknown, onTick: Job, options = {}) =>
  CronJob.from({ cronTime, onTick, start: true, ...options })
const cron =
  (plan: unknown, options = {}): Plan =>
  ({ once }) =>
    cronJob(plan, once, options)
const wrapped =
  (plan: string, options = {}): Plan =>
  ({ once }) =>
    nodeCron.schedule(plan, once, options)
const coordinated =
  (plan: string, options = {}): Plan =>
  ({ node, job }) => {
    const shared = node && { name: 'job', distributed: true, runCoordinator: runCoordinator(node) }
    nodeCron.schedule(plan, job, { ...options, ...shared })
  }
const nest =
  (plan: unknown, options = {}): Plan =>
  ({ node, job }) => {
    const registry = new SchedulerRegistry()
    registry.addCronJob('job', cronJob(plan, job, options))
    if (node) runCronJobsOnce(node, registry)
  }
const addedLater: Plan = ({ node, job }) => {
  const registry = new SchedulerRegistry()
  if (node) runCronJobsOnce(node, registry)
  registry.addCronJob('job', cronJob(OFTEN, job))
}

const PLANS: Readonly<Record<string, Plan>> = {
  'croner: a pattern': croner(OFTEN),
  'croner: timezone': croner(NOON, { timezone: 'Asia/Tokyo' }),
  'croner: utcOffset': croner(NOON, { utcOffset: 540 }),
  'croner: a date': croner(DATE),
  'croner: a local time': croner('2026-12-22T12:00:04', { timezone: 'Asia/Tokyo' }),
  'croner: startAt and stopAt': croner(OFTEN, {
    startAt: new Date(THREE + 6000),
    stopAt: new Date(THREE + 13_000),
  }),
  'croner: interval': croner('* * * * * *', { interval: 7 }),
  'croner: protect': croner(OFTEN, { protect: true }),
  'cron: a pattern': cron(OFTEN),
  'cron: timeZone': cron(NOON, { timeZone: 'Asia/Tokyo' }),
  'cron: utcOffset': cron('4 30 23 * * *', { utcOffset: -210 }),
  'cron: a context, which hides the schedule': cron('*/20 * * * * *', { context: {} }),
  'cron: a date': cron(DATE),
  'cron: waitForCompletion': cron(OFTEN, { waitForCompletion: true }),
  'node-cron: a coordinator': coordinated(OFTEN),
  'node-cron: a coordinator and timezone': coordinated(NOON, { timezone: 'Asia/Tokyo' }),
  'node-cron: timezone': wrapped(NOON, { timezone: 'Asia/Tokyo' }),
  'node-cron: noOverlap': wrapped(OFTEN, { noOverlap: true }),
  'Nest: timeZone': nest(NOON, { timeZone: 'Asia/Tokyo' }),
  'Nest: a date': nest(DATE),
  'Nest: waitForCompletion': nest(OFTEN, { waitForCompletion: true }),
  'Nest: a job that is added later': addedLater,
  'Nest: an added job that already uses runOnce': ({ node, job, once }) => {
    const inner = node ? runOnce(node, 'job', job) : job
    addedLater({ node, once, job: () => Promise.resolve().then(inner) })
  },
}

beforeEach(() => {
  vi.useFakeTimers({ now: THREE + 100, toFake: ['Date', 'setTimeout', 'clearTimeout'] })
})
afterEach(() => void vi.useRealTimers())

async function advance(cluster: SimCluster, ms: number): Promise<void> {
  for (let at = 0; at < ms; at += STEP_MS) {
    await vi.advanceTimersByTimeAsync(STEP_MS)
    await cluster.run(STEP_MS)
  }
}

const pass = (cluster: SimCluster, ms: number) =>
  new Promise<void>((resolve) => cluster.after(ms, resolve))

async function settledCluster(): Promise<SimCluster> {
  const cluster = await simCluster({ nodes: 3, seed: 1 })
  await cluster.run(10_000)
  return cluster
}

test.each(Object.entries(PLANS))('%s', async (_, plan) => {
  await using cluster = await settledCluster()
  const [alone, together]: [number[], number[]] = [[], []]
  const jobFor = (seconds: number[]) => () => {
    seconds.push(vi.getMockedSystemTime()?.getSeconds() ?? -1)
    return pass(cluster, 6000)
  }
  plan({ job: jobFor(alone), once: jobFor(alone) })
  // The members start a second apart, and the last one gets to each run 1.2 s late.
  for (const node of cluster.nodes) {
    const job = jobFor(together)
    const once = runOnce(node, 'job', job)
    async function late(this: unknown, ...words: unknown[]) {
      await pass(cluster, 1200)
      await Reflect.apply(once, this, words)
    }
    plan({ node, job, once: node.name === 'n3' ? late : once })
    await advance(cluster, 1000)
  }
  await advance(cluster, 28_000)
  expect(alone).not.toEqual([])
  expect(together).toEqual(alone)
})

test('a job that is started by hand soon after its planned run runs again', async () => {
  await using cluster = await settledCluster()
  const job = vi.fn()
  const [one] = cluster.nodes.map((node) => new Cron('4 * * * * *', runOnce(node, 'job', job)))
  await advance(cluster, 8000)
  await cluster.complete(one.trigger())
  expect(job).toHaveBeenCalledTimes(2)
})

test('onSkip reports a run that has no quorum', async () => {
  await using cluster = await settledCluster()
  const [job, onSkip] = [vi.fn(), vi.fn()]
  await cluster.complete(runOnce(cluster.node('n1'), 'job', job, { quorum: 4, onSkip })())
  expect(job).not.toHaveBeenCalled()
  expect(String(onSkip.mock.lastCall)).toMatch(/too few members/)
})

test('a job may have a name of any length', async () => {
  await using cluster = await settledCluster()
  const job = vi.fn()
  await cluster.complete(runOnce(cluster.node('n1'), 'a'.repeat(5000), job)())
  expect(job).toHaveBeenCalledOnce()
})

test('without waitForCompletion, noOverlap holds for an async job of Nest', async () => {
  await using cluster = await settledCluster()
  const job = vi.fn(() => pass(cluster, 6000))
  for (const node of cluster.nodes) {
    const registry = new SchedulerRegistry()
    registry.addCronJob('job', cronJob(OFTEN, job))
    runCronJobsOnce(node, registry, { noOverlap: true })
  }
  await advance(cluster, 17_000)
  expect(job).toHaveBeenCalledTimes(2)
})

test('with withSignal, a method of Nest receives its signal and its planned time', async () => {
  await using cluster = await settledCluster()
  const [registry, job] = [new SchedulerRegistry(), vi.fn()]
  registry.addCronJob('job', cronJob(DATE, job, { waitForCompletion: true }))
  runCronJobsOnce(cluster.node('n1'), registry, { withSignal: true })
  await advance(cluster, 5000)
  expect(job.mock.calls).toEqual([
    [{ date: DATE, signal: expect.any(AbortSignal), token: expect.any(Number) }],
  ])
})

/** A Nest job of one second on n1, which is stopped in the turn of its tick. */
async function stoppedAtTick(cluster: SimCluster) {
  const [registry, steps] = [new SchedulerRegistry(), [] as string[]]
  const work = () => pass(cluster, 1000).then(() => steps.push('job ends'))
  const job = cronJob(NOON, work, { waitForCompletion: true })
  registry.addCronJob('job', job)
  runCronJobsOnce(cluster.node('n1'), registry, { onSkip: () => steps.push('skipped') })
  job.fireOnTick()
  void job.stop().then(() => steps.push('stopped'))
  await advance(cluster, 30_000)
  return steps
}

test.skipIf(IS_OLDEST)('the stop of a Nest job waits for a run that is being decided', async () => {
  await using cluster = await settledCluster()
  expect(await stoppedAtTick(cluster)).toEqual(['job ends', 'stopped'])
})

test.skipIf(IS_OLDEST)(
  'the stop of a Nest job outlasts no stall, and no run begins after it',
  async () => {
    await using cluster = await settledCluster()
    cluster.partition(['n1'], { healMs: 15_000 })
    expect(await stoppedAtTick(cluster)).toEqual(['stopped', 'skipped'])
  },
)

test.each([
  [true, 2],
  [false, 1],
])(
  'a later Nest process whose job has start: %s brings a cut-off run to %i',
  async (start, runs) => {
    await using cluster = await settledCluster()
    const job = vi.fn(() => new Promise(() => {}))
    const schedule = (node: Node, options: object) => {
      const registry = new SchedulerRegistry()
      const terms = { timeZone: 'Asia/Tokyo', ...options }
      registry.addCronJob('job', cronJob(NOON, job, terms))
      runCronJobsOnce(node, registry)
    }
    schedule(cluster.node('n1'), {})
    await advance(cluster, 6000)
    cluster.kill('n1')
    schedule(cluster.start('n4'), { start })
    await advance(cluster, 6000)
    expect(job).toHaveBeenCalledTimes(runs)
  },
)

test('a version of cron that cannot compute planned times is refused by name', async () => {
  await using cluster = await settledCluster()
  const registry = new SchedulerRegistry()
  registry.addCronJob('job', { cronTime: {}, fireOnTick() {} })
  expect(() => runCronJobsOnce(cluster.node('n1'), registry)).toThrow(/cron is too old/)
})

test.each([true, false])(
  'Nest jobs that throw count as errors, beside one that succeeds (waitForCompletion: %s)',
  async (waitForCompletion) => {
    await using cluster = await settledCluster()
    const fail = () => {
      throw new RangeError('no such column')
    }
    class Jobs {
      early() {
        fail()
      }
      late() {
        return pass(cluster, 500).then(fail)
      }
      good() {
        return pass(cluster, 1000)
      }
    }
    for (const name of ['early', 'late', 'good']) {
      const method = Object.getOwnPropertyDescriptor(Jobs.prototype, name)
      CronMethod(OFTEN, { name, waitForCompletion })(Jobs.prototype, name, method)
    }
    class App {}
    Module({ imports: [ScheduleModule.forRoot()], providers: [Jobs] })(App)
    const logger = { log() {}, warn() {}, error: vi.fn() }
    const app = await NestFactory.createApplicationContext(App, { logger })
    const [node, registry] = [cluster.node('n1'), app.get(SchedulerRegistry)]
    runCronJobsOnce(node, registry)
    registry.addCronJob('added', cronJob(OFTEN, fail, { errorHandler: logger.error }))
    await advance(cluster, 10_000)
    await app.close()
    expect(node.metrics()).toMatchObject({ jobs_total: 8, job_errors_total: 6 })
    expect(logger.error).toHaveBeenCalledTimes(6)
    expect((await metricsText(node)).match(/^hearsay_job_last_success.*/gm)).toEqual([
      expect.stringContaining('good'),
    ])
    for (const name of ['early', 'late', 'added']) {
      const history = await cluster.complete(jobHistory(node, name))
      expect(history?.last).toMatchObject({ result: 'failed', errorType: 'RangeError' })
    }
  },
)

test('a Nest job succeeds although it logs an error under the name of the scheduler', async () => {
  await using cluster = await settledCluster()
  const log = () => new Logger('Scheduler').error(new Error('one address is invalid'))
  class Jobs {
    early() {
      log()
    }
    async late() {
      await pass(cluster, 500)
      log()
    }
  }
  for (const name of ['early', 'late']) {
    const method = Object.getOwnPropertyDescriptor(Jobs.prototype, name)
    CronMethod(OFTEN, { name })(Jobs.prototype, name, method)
  }
  class App {}
  Module({ imports: [ScheduleModule.forRoot()], providers: [Jobs] })(App)
  const app = await NestFactory.createApplicationContext(App, { logger: false })
  runCronJobsOnce(cluster.node('n1'), app.get(SchedulerRegistry))
  await advance(cluster, 10_000)
  await app.close()
  expect(cluster.node('n1').metrics()).toMatchObject({ jobs_total: 4, job_errors_total: 0 })
})

test('with the factory of a provider, Nest jobs run once while the application still starts', async () => {
  await using cluster = await settledCluster()
  const work = vi.fn()
  const starting = cluster.nodes.map((node) => {
    class Jobs {
      work() {
        work()
      }
    }
    const method = Object.getOwnPropertyDescriptor(Jobs.prototype, 'work')
    CronMethod(OFTEN, { name: 'job' })(Jobs.prototype, 'work', method)
    class App {
      onApplicationBootstrap = () => pass(cluster, 9000)
    }
    const useFactory = (registry: CronRegistry) => runCronJobsOnce(node, registry)
    const cronOnce = { provide: 'cronOnce', inject: [SchedulerRegistry], useFactory }
    Module({ imports: [ScheduleModule.forRoot()], providers: [Jobs, cronOnce] })(App)
    return NestFactory.createApplicationContext(App, { logger: false })
  })
  await advance(cluster, 11_000)
  for (const app of await Promise.all(starting)) await app.close()
  expect(work).toHaveBeenCalledTimes(2)
})
