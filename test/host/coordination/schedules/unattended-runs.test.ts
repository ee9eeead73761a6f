// A single worker has the job, and the members that stay do not. They keep its cut-off run for the next worker.

import { expect, test } from 'vitest'
import { RECORD_MS } from '../../../../src/host/coordination/schedules/job-record.ts'
import { schedulesOf } from '../../../../src/host/coordination/schedules/schedules.ts'
import { type SimClusterOptions, virtualStore } from '../../../../src/testing/index.ts'
import { loggerTo } from '../rig.ts'
import { historyRig, MINUTE_MS } from './rig.ts'

/** The worker `n1` has begun a run of 30 s. `resultsWithNextWorker` starts another, and returns the results of all runs. */
async function workerRig(plan: SimClusterOptions, scheduleOptions = {}) {
  const lines: string[] = []
  const options = { logger: loggerTo(lines), livesOn: true, ...plan.options }
  const rig = await historyRig({ ...plan, options }, scheduleOptions)
  const worker = rig.schedule(rig.cluster.node('n1'))
  await rig.cluster.run(1000)
  await rig.tick(1, { tookMs: 30_000 }, [worker], 5000)
  const resultsWithNextWorker = async (name = 'next') => {
    rig.schedule(rig.cluster.start(name))
    await rig.cluster.run(2 * MINUTE_MS)
    return rig.runs.map(({ result }) => result)
  }
  return { lines, worker, resultsWithNextWorker, ...rig }
}

test.each([
  [2, 6],
  [3, 6],
  [3, 20],
  [6, 6],
])('among %i members, a killed run is repeated once after %i minutes', async (nodes, minutes) => {
  const rig = await workerRig({ nodes })
  rig.kill(rig.worker)
  await rig.cluster.run(minutes * MINUTE_MS)
  expect(rig.lines.filter((line) => line.includes('report'))).toEqual([])
  expect(await rig.resultsWithNextWorker()).toEqual(['started', 'succeeded'])
  expect((await rig.read())?.last).toMatchObject({ member: 'next', result: 'succeeded' })
  rig.kill(rig.runner())
  await rig.cluster.run(6 * MINUTE_MS)
  expect(await rig.resultsWithNextWorker('third')).toHaveLength(2)
})

test('a run whose host was lost outlasts a deployment of the members that stay', async () => {
  const rig = await workerRig({ nodes: 4 })
  rig.cluster.crash('n1')
  for (const name of ['n2', 'n3', 'n4']) {
    rig.cluster.start(`new-${name}`)
    await rig.cluster.run(2 * MINUTE_MS)
    await rig.cluster.complete(rig.cluster.node(name).leave())
  }
  await rig.resultsWithNextWorker()
  expect(rig.runs.map(({ member }) => member)).toEqual(['n1', 'next'])
})

test('after a full stop, the worker may start long after the others', async () => {
  const rig = await workerRig({ nodes: 3, options: { state: { store: virtualStore() } } })
  for (const node of rig.cluster.nodes) rig.kill(node)
  await rig.cluster.run(10 * MINUTE_MS)
  rig.cluster.start('web')
  await rig.cluster.run(10 * MINUTE_MS)
  expect(await rig.resultsWithNextWorker()).toEqual(['started', 'succeeded'])
})

test('with takeOver: false, the next worker reports the loss', async () => {
  const rig = await workerRig({ nodes: 3 }, { takeOver: false })
  rig.kill(rig.worker)
  await rig.cluster.run(6 * MINUTE_MS)
  expect(await rig.resultsWithNextWorker()).toEqual(['started'])
  expect(rig.cluster.node('next').metrics().jobs_lost_total).toBe(1)
})

test('a run is forgotten after 35 days', async () => {
  const rig = await workerRig({ nodes: 3 })
  const { records } = schedulesOf(rig.cluster.node('n2'))
  const runs = records
    .get('report')
    ?.runs.map((run) => ({ ...run, startMs: run.startMs - RECORD_MS }))
  records.write('report', { runs: runs ?? [] })
  rig.kill(rig.worker)
  expect(await rig.resultsWithNextWorker()).toEqual(['started'])
})

test.each([0, 5])(
  'a run that has ended just before its process is not repeated, with a stall of %i minutes',
  async (minutes) => {
    const rig = await workerRig({ nodes: 3, seeds: 'fixed' })
    await rig.cluster.run(30_000)
    rig.kill(rig.worker)
    if (minutes > 0) rig.cluster.partition(['n2'], { healMs: minutes * MINUTE_MS })
    await rig.cluster.run(8 * MINUTE_MS)
    expect(await rig.resultsWithNextWorker()).toEqual(['succeeded'])
  },
)

test.each([1, 2, 3])(
  'a run that has ended behind a long partition is not repeated after it (seed %i)',
  async (seed) => {
    const rig = await workerRig({ nodes: 3, seed, seeds: 'fixed' })
    rig.cluster.partition(['n1'])
    await rig.cluster.run(10 * MINUTE_MS)
    rig.cluster.heal()
    await rig.cluster.until(() => rig.cluster.viewsAgree())
    await rig.cluster.run(5000)
    expect(await rig.resultsWithNextWorker()).toEqual(['succeeded'])
  },
)
