// A scheduled run that is cut off is repeated or reported, also by members that did not see it begin.
// A finished one is neither.

import { afterEach, expect, test, vi } from 'vitest'
import { runOnce, type ScheduledRun, type ScheduleOptions } from '../../../src/adapters/once.ts'
import type { Node } from '../../../src/host/api/node-api.ts'
import { JobRecords } from '../../../src/host/coordination/schedules/job-records.ts'
import { ON_LEASE } from '../../../src/host/reports/activity/jobs.ts'
import { collectGarbage } from '../../v8.ts'
import { loggerTo, settled } from './rig.ts'

// The planned time is fixed, so each call would warn that it is late.
afterEach(() => void vi.restoreAllMocks())

const DATE = new Date(3_600_000)
const TICK = { date: DATE, triggeredAt: DATE }
const TAKE_OVER = { takeOver: true }
const MINUTE_MS = 60_000

/** A cluster with a job that takes `tookMs`, unless its process ends first. */
async function rigWith(options: ScheduleOptions, tookMs: number, { nodes = 3 } = {}) {
  const lines: string[] = []
  const logger = loggerTo(lines)
  const cluster = await settled({ nodes, options: { logger } })
  const [begun, finished, dates]: [string[], string[], Date[]] = [[], [], []]
  const schedule = (node: Node) => {
    const job = ({ date }: { date: Date }) =>
      new Promise<void>((resolve) => {
        begun.push(node.name)
        dates.push(date)
        cluster.after(tookMs, () => {
          if (!cluster.nodes.includes(node)) return
          finished.push(node.name)
          resolve()
        })
      })
    return runOnce(node, 'billing', job, options)
  }
  const begin = async (names = cluster.names) => {
    for (const name of names) void schedule(cluster.node(name))(TICK)
    await cluster.run(500)
  }
  const lost = () =>
    cluster.nodes.reduce((sum, one) => sum + (one.metrics().jobs_lost_total ?? 0), 0)
  /** Replaces each member, the one with the job first. */
  const deploy = async (end: 'leave' | 'kill', prepare: (node: Node) => unknown = schedule) => {
    for (const name of new Set([...begun, ...cluster.names])) {
      prepare(cluster.start(`new-${name}`))
      await cluster.run(3000)
      if (end === 'kill') cluster.kill(name)
      else await cluster.complete(cluster.node(name).leave())
    }
  }
  const rig = { cluster, lines, begun, finished, dates, schedule, begin, lost, deploy }
  return { ...rig, [Symbol.asyncDispose]: () => cluster.close() }
}

test.each([
  ['leave', {}],
  ['kill', {}],
  ['kill', TAKE_OVER],
  ['kill', { ...TAKE_OVER, noOverlap: true }],
  ['kill', { ...TAKE_OVER, quorum: 2 }],
] as const)('a run outlasts a deployment by %s with %j', async (end, options) => {
  await using rig = await rigWith(options, 2 * MINUTE_MS)
  await rig.begin()
  await rig.deploy(end)
  await rig.cluster.run(4 * MINUTE_MS)
  expect(rig.finished).toEqual([expect.stringMatching(/^new-/)])
  expect(rig.dates.at(-1)).toEqual(DATE)
  expect(rig.lost()).toBe(0)
})

test('a run is repeated if the shutdown closes the database under a job that has not read its signal', async () => {
  const lines: string[] = []
  await using cluster = await settled({
    nodes: 2,
    options: { logger: loggerTo(lines), livesOn: true },
  })
  const [query, begun] = [Promise.withResolvers<void>(), [] as string[]]
  for (const node of cluster.nodes)
    void runOnce(node, 'billing', (_: object) => begun.push(node.name) === 1 && query.promise)(TICK)
  await cluster.run(500)
  await cluster.complete(cluster.node(begun[0] as string).leave())
  query.reject(new Error('the pool has ended'))
  await cluster.run(5000)
  expect(begun.toSorted()).toEqual(['n1', 'n2'])
  expect(lines.filter((line) => line.includes('counts as cut off'))).toHaveLength(1)
})

test('without takeOver, one later member reports the loss', async () => {
  await using rig = await rigWith({ takeOver: false }, MINUTE_MS)
  await rig.begin(['n1'])
  await rig.deploy('kill')
  await rig.cluster.run(2 * MINUTE_MS)
  expect([rig.begun, rig.lost()]).toEqual([['n1'], 1])
  expect(rig.lines.filter((line) => line.includes('by hand'))).toHaveLength(1)
})

test.each([
  ['a member', 3, {}],
  ['a worker', 3, { outboundOnly: true }],
  ['one of many members', 20, {}],
])('%s repeats a run that only members without the job have kept', async (_, nodes, options) => {
  await using rig = await rigWith(TAKE_OVER, 10_000, { nodes })
  await rig.begin(['n1'])
  rig.cluster.kill('n1')
  await rig.cluster.run(MINUTE_MS)
  rig.schedule(rig.cluster.start('late', options))
  await rig.cluster.run(20_000)
  expect(rig.finished).toEqual(['late'])
})

test('the successor of the only member may define the job after that one has gone', async () => {
  await using rig = await rigWith(TAKE_OVER, MINUTE_MS, { nodes: 1 })
  await rig.begin()
  await rig.deploy('kill', () => {})
  await rig.cluster.run(5000)
  rig.schedule(rig.cluster.node('new-n1'))
  await rig.cluster.run(2 * MINUTE_MS)
  expect(rig.finished).toEqual(['new-n1'])
})

test('a run is still known after a quarter of an hour', async () => {
  await using rig = await rigWith(TAKE_OVER, 20 * MINUTE_MS)
  await rig.begin(['n1'])
  await rig.cluster.run(15 * MINUTE_MS)
  rig.cluster.kill('n1')
  rig.schedule(rig.cluster.start('late'))
  await rig.cluster.run(10_000)
  expect(rig.begun).toEqual(['n1', 'late'])
})

test('later members leave a run alone that goes on and finishes', async () => {
  await using rig = await rigWith(TAKE_OVER, MINUTE_MS)
  await rig.begin(['n1'])
  rig.schedule(rig.cluster.start('late'))
  await rig.cluster.run(10 * MINUTE_MS)
  expect([rig.begun, rig.finished, rig.lost()]).toEqual([['n1'], ['n1'], 0])
})

test.each([1, 3.9, 5.1])(
  'a finished run whose end comes without its record is not repeated by a member that starts %d minutes later',
  async (minutes) => {
    await using rig = await rigWith(TAKE_OVER, 1000)
    const { sentWith } = JobRecords.prototype
    vi.spyOn(JobRecords.prototype, 'sentWith').mockImplementation(function (this: JobRecords, all) {
      return sentWith.call(
        this,
        all.filter((one) => 'job' in one),
      )
    })
    await rig.begin(['n1'])
    await rig.cluster.run(2000)
    rig.cluster.kill('n1')
    await rig.cluster.run(minutes * MINUTE_MS)
    rig.schedule(rig.cluster.start('late'))
    await rig.cluster.run(3 * MINUTE_MS)
    expect(rig.begun).toEqual(['n1'])
  },
)

test('a waiting member that was paused for longer than the key lasts does not repeat the run', async () => {
  await using rig = await rigWith(TAKE_OVER, 10_000)
  await rig.begin()
  rig.cluster.freeze(rig.cluster.names.find((name) => name !== rig.begun[0]) ?? '', 6 * MINUTE_MS)
  await rig.cluster.run(8 * MINUTE_MS)
  expect(rig.begun).toHaveLength(1)
})

test('a later member passes no argument to a job whose parameter has a default', async () => {
  await using rig = await rigWith(TAKE_OVER, MINUTE_MS)
  const days: string[] = []
  await rig.begin(['n1'])
  rig.cluster.kill('n1')
  runOnce(rig.cluster.node('n2'), 'billing', (day: string = 'today') => days.push(day), TAKE_OVER)
  await rig.cluster.run(5000)
  expect(days).toEqual(['today'])
})

test('a repeat that throws on a later member is logged, and not repeated', async () => {
  await using rig = await rigWith(TAKE_OVER, MINUTE_MS)
  const [job, error] = [vi.fn(() => Promise.reject(new Error('no database'))), vi.fn()]
  await rig.begin(['n1'])
  rig.cluster.kill('n1')
  const late = rig.cluster.start('late', { logger: { ...loggerTo([]), error } })
  runOnce(late, 'billing', job, TAKE_OVER)
  await rig.cluster.run(3 * MINUTE_MS)
  expect(job).toHaveBeenCalledOnce()
  expect(error.mock.calls).toEqual([
    [expect.objectContaining({ job: 'billing' }), expect.any(String)],
  ])
})

test.each([false, true])(
  'a job that stops on its signal is repeated at once, and its call does not reject (noOverlap: %s)',
  async (noOverlap) => {
    await using cluster = await settled({ nodes: 3, options: { logger: false } })
    const runs: { name: string; date: Date }[] = []
    const calls = cluster.nodes.map((node) => {
      const job = ({ signal, date }: ScheduledRun) =>
        runs.push({ name: node.name, date }) > 1 ||
        new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))
      return runOnce(node, 'billing', job, { takeOver: true, withSignal: true, noOverlap })(TICK)
    })
    await cluster.run(500)
    const leaving = cluster.node(runs[0]?.name ?? '').leave()
    await cluster.complete(Promise.all([leaving, ...calls]), { withinMs: 5000 })
    expect(runs.map(({ date }) => date)).toEqual([DATE, DATE])
  },
)

test.each([
  [4, 45_000],
  [2, 45_000],
  [20, 0],
])(
  'among %i members, a run that ends its process after %i ms is repeated three times',
  async (nodes, afterMs) => {
    await using rig = await rigWith(TAKE_OVER, 0, { nodes })
    const { cluster } = rig
    let crashes = 0
    const crash = ({ name }: Node) => {
      crashes++
      cluster.kill(name)
      cluster.after(5000, () => void schedule(cluster.start(name)))
    }
    const schedule = (node: Node) => {
      const job = (_: object) =>
        new Promise(() => (afterMs === 0 ? crash(node) : cluster.after(afterMs, () => crash(node))))
      return runOnce(node, 'billing', job, TAKE_OVER)
    }
    for (const node of cluster.nodes) void schedule(node)(TICK)
    await cluster.run(MINUTE_MS + 10 * afterMs)
    expect(crashes).toBe(4)
    expect(rig.lost()).toBe(1)
    expect(rig.lines.filter((line) => line.includes('is given up'))).toHaveLength(1)
  },
)

test('six clean ends of its process leave a run its three repeats after crashes', async () => {
  await using rig = await rigWith(TAKE_OVER, MINUTE_MS)
  await rig.begin()
  for (let round = 0; round < 9; round++) {
    const runner = rig.cluster.node(rig.begun[round] ?? '')
    rig.schedule(rig.cluster.start(`new-${round}`))
    if (round < 6) runner.leave().catch(() => {})
    await rig.cluster.run(round % 2 === 0 ? 1000 : 6000)
    rig.cluster.kill(runner.name)
    await rig.cluster.run(35_000)
  }
  await rig.cluster.run(MINUTE_MS)
  expect([rig.begun.length, rig.finished.length, rig.lost()]).toEqual([10, 1, 0])
})

test('each member that got the tick repeats a run before any newcomer', async () => {
  await using rig = await rigWith(TAKE_OVER, MINUTE_MS)
  await rig.begin()
  for (let at = 0; at < 8; at++) rig.schedule(rig.cluster.start(`new-${at}`))
  for (let round = 0; round < 3; round++) {
    await rig.cluster.run(8000)
    rig.cluster.kill(rig.begun[round] ?? '')
  }
  await rig.cluster.run(8000)
  expect(rig.begun.map((name) => name.startsWith('new'))).toEqual([false, false, false, true])
})

test.each([
  ['leaves the run to a successor', ['late'], 0],
  ['reports the loss if no successor comes', [], 1],
])('a process that had the job and got no tick %s', async (_, successors, lost) => {
  await using rig = await rigWith(TAKE_OVER, 10_000)
  for (const name of ['n2', 'n3']) rig.schedule(rig.cluster.node(name))
  await rig.begin(['n1'])
  rig.cluster.kill('n1')
  await rig.cluster.run(2 * MINUTE_MS)
  for (const name of successors) rig.schedule(rig.cluster.start(name))
  await rig.cluster.run(2 * MINUTE_MS)
  expect([rig.begun, rig.lost()]).toEqual([['n1', ...successors], lost])
})

test('jobs that the application has dropped are freed, and a kept one still reports losses', async () => {
  await using rig = await rigWith({ takeOver: false }, MINUTE_MS)
  const node = rig.cluster.node('n2')
  const kept = rig.schedule(node)
  const jobs = Array.from({ length: 300 }, (_, at) => {
    const job = () => at
    runOnce(node, `remind ${at}`, job)
    return new WeakRef(job)
  })
  await rig.cluster.run(20_000)
  await collectGarbage()
  expect(jobs.filter((job) => job.deref() !== undefined)).toEqual([])
  await rig.begin(['n1'])
  rig.cluster.kill('n1')
  await rig.cluster.run(MINUTE_MS)
  expect([rig.lost(), typeof kept]).toEqual([1, 'function'])
})

test('a job still reports losses after further ones of its name were dropped', async () => {
  await using rig = await rigWith({ takeOver: false }, MINUTE_MS)
  const node = rig.cluster.node('n2')
  const kept = rig.schedule(node)
  for (let at = 0; at < 50; at++) rig.schedule(node)
  await rig.cluster.run(20_000)
  await collectGarbage()
  await rig.begin(['n1'])
  rig.cluster.kill('n1')
  await rig.cluster.run(MINUTE_MS)
  expect([rig.lost(), typeof kept]).toEqual([1, 'function'])
})

test.each([{ withSignal: true }, { noOverlap: true }])(
  'a run with %j begins once, with a fresh signal, if its member leaves just after the tick',
  async (more) => {
    for (const afterMs of [4, 10, 20, 40]) {
      await using cluster = await settled({ nodes: 3, options: { logger: false } })
      const aborted: boolean[] = []
      const job = (run: Partial<ScheduledRun>) => aborted.push(run.signal?.aborted === true)
      const options: ScheduleOptions = { onSkip() {}, ...TAKE_OVER, ...more }
      const tick = (name: string) => runOnce(cluster.node(name), 'billing', job, options)(TICK)
      const first = tick('n1')
      await cluster.run(afterMs)
      await cluster.complete(Promise.all([first, tick('n2'), cluster.node('n1').leave()]))
      expect(aborted).toEqual([false])
    }
  },
)

test('a newcomer passes its turn also if its node is of a release that cannot decline a key', async () => {
  await using rig = await rigWith(TAKE_OVER, 10_000)
  await rig.begin(['n1'])
  rig.cluster.kill('n1')
  const node = rig.cluster.start('late')
  const { once } = node
  const calls = vi.spyOn(node, 'once').mockImplementation((key, job, options) => {
    const onLease = Reflect.get(options, ON_LEASE)
    const withoutField = (lease: object) => onLease(Object.assign(lease, { isDeclined: undefined }))
    return once(key, job, Object.assign({}, options, { [ON_LEASE]: withoutField }))
  })
  rig.schedule(node)
  await rig.cluster.run(MINUTE_MS)
  expect([rig.finished, rig.lost(), calls.mock.calls.length]).toEqual([['late'], 0, 2])
})

test('an imitation of a node is refused when the job is set up', () => {
  const once = (_: string, job: () => unknown) => job()
  expect(() => runOnce({ once } as unknown as Node, 'billing', () => {})).toThrow(
    'pass the result of await createNode()',
  )
})
