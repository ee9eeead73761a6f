// A call tells the truth about its job: under load, after errors, and without enough members.

import { expect, onTestFinished, test, vi } from 'vitest'
import { runOnce } from '../../../src/adapters/once.ts'
import { surveyOf } from '../../../src/agent/activity/survey.ts'
import { checkJobs } from '../../../src/agent/doctor/job-check.ts'
import { Random } from '../../../src/core/index.ts'
import { hostOf } from '../../../src/host/coordination/base/host.ts'
import { Run as Bid } from '../../../src/host/coordination/leases/caller/run.ts'
import { RunNews } from '../../../src/host/coordination/leases/voter/run-news.ts'
import { activityOf } from '../../../src/host/reports/activity/activity.ts'
import { loggerTo, OnceRig, type Run, recordedJob, settled } from './rig.ts'

const fail = () => Promise.reject(new Error('no database'))

test('each job runs once while all members block for seconds at a time', async () => {
  const rig = await OnceRig.make({ nodes: 3 })
  await using cluster = rig.cluster
  const random = new Random(1)
  const block = (name: string) => {
    const ms = 2000 + random.below(2000)
    cluster.freeze(name, ms)
    cluster.after(ms + 20, () => block(name))
  }
  cluster.names.forEach(block)
  const keys = Array.from({ length: 30 }, (_, i) => `job ${i}`)
  const asked = keys.flatMap((key) => cluster.names.map((name) => rig.ask(name, key)))
  await cluster.complete(Promise.all(asked), { withinMs: 200_000 })
  expect(keys.filter((key) => rig.runnersOf(key).length !== 1)).toEqual([])
})

test('a run that never begins makes a call wait, or reject', async () => {
  await using cluster = await settled({ nodes: 2 })
  const { once } = cluster.node('n1')
  const isOpen = vi.spyOn(RunNews.prototype, 'ask').mockResolvedValue(undefined)
  onTestFinished(() => isOpen.mockRestore())
  const requests = [5000, 500_000].map((ttlMs) => ({
    put: { key: `k${ttlMs}`, run: 'x', holder: 'n2', ttlMs, isTentative: true, token: 2 ** 52 },
  }))
  const { request } = hostOf(cluster.node('n2'))
  await cluster.complete(request('n1', 'hearsay:vote', { termId: '', requests }))
  expect(await cluster.complete(once('k5000', () => {}, { ttlMs: 3_600_000 }))).toMatchObject({
    ran: true,
  })
  await expect(
    cluster.complete(once('k500000', () => {}, { ttlMs: 3_600_000, timeoutMs: 20_000 })),
  ).rejects.toThrow('did not decide')
})

test('after a run that threw, a waiting call takes over', async () => {
  await using cluster = await settled({ nodes: 3 })
  const job = vi.fn(async () => {}).mockImplementationOnce(fail)
  const calls = cluster.nodes.map(({ once }) =>
    once('k', job, { ttlMs: 3_600_000, wait: true }).then(({ ran }) => ran, String),
  )
  const results = await cluster.complete(Promise.all(calls), { withinMs: 200 })
  expect(results.sort()).toEqual(['Error: no database', false, true])
})

test('a waiting call rejects if the job threw in a call without wait', async () => {
  await using cluster = await settled({ nodes: 2 })
  await cluster.complete(cluster.node('n1').once('k', fail, { ttlMs: 3_600_000 }).catch(String))
  const waiting = cluster.node('n2').once('k', () => {}, { ttlMs: 3_600_000, wait: true })
  await expect(cluster.complete(waiting)).rejects.toMatchObject({ code: 'HEARSAY_JOB_FAILED' })
})

test('a waiting call rejects if a leave interrupts its run, which counts as no success', async () => {
  await using cluster = await settled({ nodes: 2 })
  const node = cluster.node('n1')
  const call = node
    .once('k', recordedJob(cluster, [], 'n1'), { ttlMs: 3_600_000, wait: true })
    .catch((error) => error)
  await cluster.run(100)
  await cluster.complete(node.leave())
  expect(await call).toMatchObject({ code: 'HEARSAY_LEFT' })
  expect(
    activityOf(node)
      ?.jobs.list()
      .filter((job) => 'lastSuccessMs' in job),
  ).toEqual([])
})

test('calls with wait and a ttlMs of 1 run one after the other', async () => {
  await using cluster = await settled({ nodes: 4 })
  const runs: Run[] = []
  const calls = cluster.nodes.map(({ once, name }) =>
    once('k', recordedJob(cluster, runs, name, 50), { wait: true, ttlMs: 1 }).then(
      ({ by }) => cluster.nowMs - (runs.find((run) => run.name === by)?.untilMs ?? 0),
    ),
  )
  // A call that reads the key during its millisecond shares that run.
  const afterRunMs = await cluster.complete(Promise.all(calls), { withinMs: 500 })
  expect(Math.max(...afterRunMs)).toBeLessThan(20)
  expect(runs.length).toBeGreaterThanOrEqual(3)
  expect(runs.filter((run, at) => run.fromMs < (runs[at - 1]?.untilMs ?? 0))).toEqual([])
})

test('jobs without their majority reject, and appear in the log and in doctor until it is back', async () => {
  const lines: string[] = []
  await using cluster = await settled({ nodes: 3, options: { logger: loggerTo(lines) } })
  const node = cluster.node('n1')
  const findings = async () => checkJobs(await cluster.complete(surveyOf(node, '', {})))
  cluster.crash('n2')
  cluster.crash('n3')
  node.singleton('poller', () => {}, { quorum: 'majority' })
  await expect(
    cluster.complete(node.claim('report 7', { ttlMs: 30_000, quorum: 'majority' })),
  ).rejects.toMatchObject({ code: 'HEARSAY_NO_QUORUM' })
  await cluster.run(20_000)
  expect(lines.filter((line) => line.includes('lacks its quorum'))).toHaveLength(2)
  expect(JSON.stringify(await findings())).toContain('poller (1 of 2 votes on n1)')
  for (const name of ['n2', 'n3']) cluster.start(name)
  await cluster.until(() => node.metrics().jobs_running === 1, { withinMs: 5000 })
  expect(await findings()).toEqual([])
})

test('a job or claim without ttlMs is refused, and leaves its key free', async () => {
  await using cluster = await settled({ nodes: 1 })
  const { claim, once } = cluster.node('n1')
  for (const options of [undefined, {}, { ttlMs: undefined }] as never[]) {
    await expect(claim('k', options)).rejects.toThrow('ttlMs: claim needs to know how long')
    await expect(once('k', () => expect.unreachable(), options)).rejects.toThrow('ttlMs: once')
  }
  await expect(claim('k', { ttl: 5 } as never)).rejects.toThrow('did you mean ttlMs?')
  expect(await cluster.complete(claim('k', { ttlMs: 1000 }))).toBe(true)
})

test.each([
  [{ takeOver: true }, 'kill', 2, 0],
  [{ takeOver: true, noOverlap: true }, 'leave', 2, 0],
  [{ takeOver: true }, 'throw', 1, 0],
  [{}, 'kill', 2, 0],
  [{}, 'leave', 2, 0],
  [{ takeOver: false }, 'kill', 1, 1],
  [{ takeOver: false }, 'leave', 1, 1],
  [{}, 'throw', 1, 0],
])('a scheduled job with %j, after a %s: %i runs, %i lost', async (options, end, runs, lost) => {
  const lines: string[] = []
  await using cluster = await settled({ nodes: 3, options: { logger: loggerTo(lines) } })
  const tick = { date: new Date(0), triggeredAt: new Date(0) }
  const runners: string[] = []
  const errors: unknown[] = []
  for (const node of cluster.nodes) {
    const job = (_: object) =>
      runners.push(node.name) > 1 || (end === 'throw' ? fail() : new Promise(() => {}))
    runOnce(node, 'report', job, options)(tick).catch((error) => errors.push(error))
  }
  await cluster.run(1000)
  if (end === 'kill') cluster.kill(runners[0] ?? '')
  if (end === 'leave') void cluster.node(runners[0] ?? '').leave()
  await cluster.run(35_000)
  expect([runners.length, errors.length]).toEqual([runs, end === 'throw' ? 1 : 0])
  expect(cluster.nodes.filter((node) => node.metrics().jobs_lost_total === 1)).toHaveLength(lost)
  expect(lines.filter((line) => line.includes('by hand'))).toHaveLength(lost)
})

test.each([
  [5, {}],
  [7, { quorum: 4 }],
])(
  'among %i, a claim that has rejected leaves its key free, also where a member has missed that',
  async (nodes, options) => {
    await using cluster = await settled({ nodes })
    const last = `n${nodes}`
    const claim = (name: string) =>
      cluster.node(name).claim('mail', { ttlMs: 3_600_000, ...options })
    const finish = Bid.prototype.finish
    const spy = vi.spyOn(Bid.prototype, 'finish').mockImplementationOnce(function (
      this: Bid,
      ...given
    ) {
      // The end reaches only the last member, and the news of the rejection only the others.
      cluster.partition(['n1', last])
      cluster.after(14_990, () => {
        cluster.heal()
        cluster.partition([last], { healMs: 40_000 })
      })
      return finish.apply(this, given)
    })
    onTestFinished(() => spy.mockRestore())
    await expect(cluster.complete(claim('n1'))).rejects.toThrow('claim mail')
    await cluster.run(180_000)
    expect(await cluster.complete(claim(last))).toBe(true)
  },
)
