// Scheduled runs under partitions, stalls of the council and leaves: how often they begin, and what the log says.

import { expect, test, vi } from 'vitest'
import { runOnce, type ScheduledRun, type ScheduleOptions } from '../../../../src/adapters/once.ts'
import { schedulesOf } from '../../../../src/host/coordination/schedules/schedules.ts'
import type { Node } from '../../../../src/index.ts'
import type { SimClusterOptions } from '../../../../src/testing/index.ts'
import { loggerTo } from '../rig.ts'
import { historyRig, MINUTE_MS, plannedMsOf, scheduledRig, tickOf } from './rig.ts'

/** Three members that schedule the job. `said` returns the lines of their logs that match. */
async function loggingRig(options: ScheduleOptions = {}, plan: Partial<SimClusterOptions> = {}) {
  const lines: string[] = []
  const logging = { logger: loggerTo(lines), livesOn: true }
  const rig = await scheduledRig({ nodes: 3, seeds: 'fixed', options: logging, ...plan }, options)
  await rig.cluster.complete(
    rig.cluster.node('n1').claim('the council is founded', { ttlMs: 30_000 }),
  )
  const said = (text: string) => lines.filter((line) => line.includes(text))
  const others = () => rig.cluster.nodes.filter((node) => node !== rig.runner())
  const stall = (healMs: number) => {
    rig.cluster.partition(['n1'])
    rig.cluster.cut('n2', 'n3')
    rig.cluster.cut('n3', 'n2')
    rig.cluster.after(healMs, () => rig.cluster.heal())
  }
  return { said, others, stall, ...rig }
}

test.each([{}, { takeOver: true }, { noOverlap: true }])(
  'a run with %j outlasts a stall of two minutes',
  async (options) => {
    const rig = await loggingRig(options)
    rig.stall(2 * MINUTE_MS)
    await rig.tick(1)
    await rig.cluster.run(110_000)
    expect(rig.runs).toEqual([])
    await rig.cluster.run(MINUTE_MS)
    expect(rig.runs).toMatchObject([{ result: 'succeeded' }])
    expect(rig.said('scheduled')).toEqual([])
  },
)

test('each member reports a run that a longer stall has taken', async () => {
  const errors: Error[] = []
  const rig = await loggingRig({ onSkip: (error) => errors.push(error) })
  rig.stall(4 * MINUTE_MS)
  await rig.tick(1)
  await rig.cluster.run(5 * MINUTE_MS)
  expect([rig.runs, errors]).toMatchObject([[], Array(3).fill({ code: 'HEARSAY_NO_QUORUM' })])
})

test('a tick that has waited out a partition does not repeat a run that was cut off', async () => {
  const rig = await loggingRig({ takeOver: false }, { nodes: 5 })
  const [late, runner] = [rig.cluster.node('n1'), rig.cluster.node('n2')]
  rig.cluster.partition(['n1'], { healMs: 20_000 })
  await rig.tick(1, { tookMs: MINUTE_MS }, [late, runner])
  await rig.cluster.run(10_000)
  rig.kill(runner)
  await rig.cluster.run(2 * MINUTE_MS)
  expect(rig.runs).toMatchObject([{ member: 'n2' }])
  expect(rig.said('was cut off')).toHaveLength(1)
})

test.each([{}, { takeOver: true }])(
  'late ticks with %j repeat no run whose finished key the council has lost',
  async (options) => {
    const rig = await loggingRig(options)
    const { cluster } = rig
    // The keys of the runs seem to be another council's, since they end at once.
    const origin = vi.spyOn(schedulesOf(cluster.node('n1')), 'councilOrigin')
    origin.mockImplementation(() => `founded at ${cluster.nowMs}`)
    for (const node of cluster.nodes) {
      const { once } = node
      vi.spyOn(node, 'once').mockImplementation(async (key, job, terms) => {
        if (node.name === 'n1') await new Promise<void>((done) => cluster.after(20_000, done))
        return once(key, job, Object.assign({}, terms, { ttlMs: 1 }))
      })
    }
    for (let day = 1; day <= 20; day++) await rig.tick(day, {}, cluster.nodes.slice(0, 2))
    await cluster.run(MINUTE_MS)
    expect(rig.runs.map(({ member }) => member)).toEqual(Array(20).fill('n2'))
  },
)

test.each([{}, { takeOver: true }])(
  'a waiting member with %j that is cut off for ten minutes leaves a finished run alone',
  async (options) => {
    const rig = await loggingRig(options)
    await rig.tick(1, { tookMs: 20_000 })
    rig.cluster.partition([rig.others()[0]?.name ?? ''], { healMs: 10 * MINUTE_MS })
    await rig.cluster.run(15 * MINUTE_MS)
    expect(rig.runs).toMatchObject([{ result: 'succeeded' }])
    expect(rig.said('was cut off')).toEqual([])
  },
)

test('a runner that is killed in a stall of two minutes is replaced after it', async () => {
  const rig = await loggingRig({ takeOver: true })
  await rig.tick(1, { tookMs: 2 * MINUTE_MS })
  await rig.cluster.run(50_000)
  rig.stall(2 * MINUTE_MS)
  await rig.cluster.run(1000)
  const { name } = rig.runner()
  rig.kill(rig.runner())
  rig.cluster.start(name)
  await rig.cluster.run(7 * MINUTE_MS)
  expect(rig.runs).toMatchObject([{ result: 'started' }, { result: 'succeeded' }])
})

test('the log says that a silent runner may still finish, and the history shows that it has', async () => {
  const rig = await loggingRig({ takeOver: false })
  await rig.tick(1, { tookMs: 50_000 })
  rig.cluster.freeze(rig.runner().name, 45_000)
  await rig.cluster.run(2 * MINUTE_MS)
  expect(rig.said('by hand')).toEqual([expect.stringContaining('it may finish the run')])
  expect((await rig.read())?.last?.result).toBe('succeeded')
})

test('a run on each side of a partition is logged with both members', async () => {
  const rig = await loggingRig({}, { splitBrain: 'allow' })
  rig.cluster.partition(['n1'], { healMs: MINUTE_MS })
  await rig.cluster.run(30_000)
  await rig.tick(1, { tookMs: 3000 })
  await rig.cluster.run(2 * MINUTE_MS)
  expect(rig.runs).toHaveLength(2)
  for (const { member } of rig.runs) expect(rig.said('more than once')[0]).toContain(member)
})

test.each([
  ['freeze', true],
  ['kill', false],
])('after a %s, a repeat is logged as a second run: %s', async (fault, isLogged) => {
  const rig = await loggingRig({ takeOver: true })
  await rig.tick(1, { tookMs: 50_000 })
  if (fault === 'kill') rig.kill(rig.runner())
  else rig.cluster.freeze(rig.runner().name, 45_000)
  await rig.cluster.run(3 * MINUTE_MS)
  expect(rig.said('runs again here')).toHaveLength(1)
  expect(rig.said('more than once').length > 0).toBe(isLogged)
})

test('a late tick that repeats a run logs that', async () => {
  const rig = await loggingRig({ takeOver: true })
  await rig.cluster.run(2 * MINUTE_MS)
  await rig.tick(1, { tookMs: 50_000 }, [rig.cluster.node('n1')])
  rig.kill(rig.runner())
  await rig.cluster.run(3000)
  await rig.tick(1, {}, [rig.cluster.node('n2')])
  expect([rig.runs.length, rig.said('runs again here').length]).toEqual([2, 1])
})

test('a repeat receives a higher token', async () => {
  const { cluster } = await historyRig({ nodes: 3 })
  const runs: { name: string; token: number }[] = []
  for (const node of cluster.nodes) {
    const job = ({ token }: ScheduledRun) =>
      runs.push({ name: node.name, token }) > 1 || new Promise(() => {})
    void runOnce(node, 'report', job, { takeOver: true, withSignal: true })(tickOf(1))
  }
  await cluster.run(5000)
  cluster.kill(runs[0]?.name ?? '')
  await cluster.run(10_000)
  expect(runs[1]?.token).toBeGreaterThan(runs[0]?.token ?? Number.NaN)
})

test('a member that leaves while its start is counted leaves the run to another', async () => {
  for (let afterMs = 0; afterMs <= 80; afterMs += 5) {
    const { cluster } = await historyRig({ nodes: 3, delayMs: 5 })
    const leaver = cluster.node('n1')
    await cluster.complete(leaver.claim('the council is founded', { ttlMs: 30_000 }))
    let isLeaving = false
    const begunAfterLeave: boolean[] = []
    const tick = (name: string) => {
      const job = (_: object) => begunAfterLeave.push(isLeaving && name === 'n1')
      void runOnce(cluster.node(name), 'report', job, { takeOver: true, onSkip() {} })(tickOf(1))
    }
    tick('n1')
    await cluster.run(afterMs)
    tick('n2')
    isLeaving = true
    await cluster.complete(leaver.leave())
    await cluster.run(5000)
    expect(begunAfterLeave, `after ${afterMs} ms`).toEqual([false])
  }
})

test('a member that owns keys begins no job while leave() calls its listeners', async () => {
  const { cluster } = await historyRig({ nodes: 1 })
  const node = cluster.node('n1')
  await cluster.complete(node.claim('the council is founded', { ttlMs: 30_000 }))
  node.owner('document')
  const [leaving, job] = [
    node.leave(),
    node.claim('invoices', { ttlMs: 30_000 }).catch((error) => error.code),
  ]
  expect((await cluster.complete(Promise.all([job, leaving])))[0]).toBe('HEARSAY_LEFT')
})

test('a member that is cut off shows no run as lost, also in the first seconds', async () => {
  const { cluster, read, runner, tick } = await scheduledRig({ nodes: 3, seed: 2 })
  await tick(1, { tookMs: 3000 })
  const alone = cluster.nodes.findLast((node) => node !== runner()) as Node
  cluster.partition([alone.name])
  for (let reads = 0; reads < 50; reads++) {
    await cluster.run(200)
    expect((await read(alone))?.last?.result, `read ${reads}`).toBe('started')
  }
})

test('a member that is cut off does not say that a job has never run', async () => {
  const { cluster, read, tick } = await scheduledRig({ nodes: 7, seed: 1, seeds: 'fixed' })
  await tick(1, {}, cluster.nodes, 5000)
  for (const node of cluster.nodes) {
    cluster.partition([node.name])
    for (let reads = 0; reads < 20; reads++) {
      await cluster.run(1000)
      const outcome = await read(node).then(
        (history) => history?.last?.result,
        () => 'rejected',
      )
      expect(outcome, `${node.name}, read ${reads}`).toMatch(/succeeded|rejected/)
    }
    cluster.heal()
    await cluster.until(() => cluster.viewsAgree())
  }
})

test('a tick runs after ten later ones, if the bid of a silent member has kept its key', async () => {
  const rig = await loggingRig()
  const [n1, ...others] = rig.cluster.nodes as [Node, ...Node[]]
  // The bid of n1 arrives, and the answers do not.
  for (const { name } of others) rig.cluster.cut(name, 'n1')
  const first = [1, 2, 3, 4]
  for (const day of first) await rig.tick(day, {}, [n1], 2)
  for (const { name } of others) rig.cluster.cut('n1', name)
  for (const day of first) await rig.tick(day, {}, others, 2)
  for (let day = 5; day <= 24; day++) await rig.tick(day, {}, others, 2000)
  expect(rig.runs.at(-1)?.plannedMs).toBe(tickOf(24).date.getTime())
  expect(rig.runs.filter(({ result }) => result === 'succeeded')).toHaveLength(24)
})

test('a stale copy of the record opens no run again, also after the seats have dropped its end', async () => {
  const rig = await loggingRig()
  const { exchange, records } = schedulesOf(rig.cluster.node('n1'))
  await rig.tick(1, { tookMs: 1000 })
  const stale = records.get('report')
  for (let day = 2; day <= 20; day++) await rig.tick(day, {}, rig.cluster.nodes, 3000)
  await rig.cluster.run(6 * MINUTE_MS)
  if (stale) records.keep(stale)
  exchange.tell('report')
  await rig.cluster.run(5 * MINUTE_MS)
  for (const node of rig.cluster.nodes) await rig.cluster.complete(node.leave())
  expect([stale?.runs[0]?.result, rig.runs.length, rig.said('scheduled')]).toEqual([
    'started',
    20,
    [],
  ])
})

test('a run that is cut off is repeated after any number of later ones', async () => {
  const rig = await historyRig({ nodes: 4 })
  const worker = rig.schedule(rig.cluster.node('n4'))
  await rig.tick(1, { tookMs: 2 * MINUTE_MS })
  for (let day = 2; day <= 30; day++) await rig.tick(day)
  rig.kill(worker)
  rig.schedule(rig.cluster.start('next'))
  await rig.cluster.run(3 * MINUTE_MS)
  expect(rig.runs.slice(30)).toMatchObject([{ plannedMs: plannedMsOf(1), result: 'succeeded' }])
})
