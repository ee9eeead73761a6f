// A job that stops running leaves a trace: its skipped ticks, that no member has it, or a line in the log.

import { expect, test, vi } from 'vitest'
import { runOnce, type ScheduledRun } from '../../../../src/adapters/once.ts'
import { surveyOf } from '../../../../src/agent/activity/survey.ts'
import { checkSchedules } from '../../../../src/agent/doctor/schedule-check.ts'
import { HistoryReports } from '../../../../src/host/coordination/schedules/history-reports.ts'
import {
  countOf,
  mergedSkips,
  type Skips,
} from '../../../../src/host/coordination/schedules/skips.ts'
import type { Node } from '../../../../src/host/index.ts'
import { loggerTo } from '../rig.ts'
import { historyRig, MINUTE_MS, scheduledRig, tickOf } from './rig.ts'

type Rig = Awaited<ReturnType<typeof historyRig>>

const surveyIn = ({ cluster }: Rig) =>
  cluster.complete(surveyOf(cluster.nodes[0] as Node, '', { timeoutMs: 1500 }))
const doctorIn = async (rig: Rig) =>
  checkSchedules(await surveyIn(rig)).map((one) => `${one.severity} ${one.check}: ${one.message}`)

test('each tick behind a hung run counts once, without a log line, until the next run', async () => {
  const lines: string[] = []
  const options = { logger: loggerTo(lines) }
  const rig = await scheduledRig({ nodes: 6, options }, { noOverlap: true })
  await rig.tick(1, { tookMs: MINUTE_MS })
  for (let day = 2; day <= 41; day++) await rig.tick(day)
  const counts = rig.cluster.nodes.map((node) => node.metrics().jobs_skipped_total ?? 0)
  expect([counts.reduce((sum, one) => sum + one), lines]).toEqual([40, []])
  expect(await doctorIn(rig)).toEqual([
    expect.stringContaining(
      `note skipped: the job report has skipped 40 ticks behind its run of 2200-01-01T03:00:00Z on ${rig.runner().name}`,
    ),
    // Some jobs skip by design, and scripts look for this finding.
    'ok schedule: 1 scheduled job, and no last run has failed; but see the note on report',
  ])
  await rig.cluster.run(MINUTE_MS)
  expect(await doctorIn(rig)).toEqual([expect.stringMatching(/^ok/)])
  expect((await surveyIn(rig)).schedules).toMatchObject([{ skipped: 40, isFailing: false }])
  await rig.tick(42)
  expect((await surveyIn(rig)).schedules).toMatchObject([{ skipped: 0 }])
})

test('copies of the skipped ticks that arrive again or late count no tick twice', () => {
  const copies: (Skips | undefined)[] = []
  for (let ms = 1; ms <= 100; ms++) copies.push(mergedSkips([copies.at(-1), { ticks: [ms] }], 0))
  const all = copies.toReversed().reduce((sum, one) => mergedSkips([one, sum, sum], 0))
  expect(all && countOf(all)).toBe(100)
  expect(mergedSkips([all], 98)).toEqual({ ticks: [99, 100] })
})

test('a job that only a silent or an earlier member may have is called unknown', async () => {
  const rig = await historyRig({ nodes: 4 })
  rig.schedule(rig.cluster.node('n4'))
  await rig.tick(1)
  expect(await doctorIn(rig)).toEqual(['ok schedule: 1 scheduled job, and no last run has failed'])
  rig.cluster.freeze('n4', 2000)
  expect(await doctorIn(rig)).toEqual([
    'note unscheduled: no member is known to have the job report; the jobs and skipped ticks of n4 are unknown',
    expect.stringMatching(/^ok schedule: .*; but see the note on report/),
  ])
  await rig.cluster.run(5000)
  await rig.cluster.complete(rig.cluster.node('n4').leave())
  await rig.cluster.run(1000)
  expect((await surveyIn(rig)).schedules).toMatchObject([{ isScheduled: false, isFailing: false }])
  using _ = vi.spyOn(HistoryReports.prototype, 'ownJobs').mockReturnValue(undefined)
  expect((await surveyIn(rig)).schedules?.[0]).not.toHaveProperty('isScheduled')
})

/** Runs a job for ten seconds of its minute, stops members, and returns the members that have logged the run. */
async function loggersAfter(
  nodes: number,
  options: object,
  stop: (rig: Rig, runner: Node) => Promise<unknown>,
) {
  const lines: string[] = []
  const rig = await historyRig({ nodes, options: { logger: loggerTo(lines), livesOn: true } })
  const runners: Node[] = []
  for (const node of rig.cluster.nodes) {
    const job = (run: Partial<ScheduledRun>) =>
      new Promise<void>((done) => {
        runners.push(node)
        rig.cluster.after(MINUTE_MS, done)
        run.signal?.addEventListener('abort', () => done())
      })
    void runOnce(node, 'report', job, { onSkip() {}, ...options })(tickOf(1))
  }
  await rig.cluster.run(10_000)
  await stop(rig, runners[0] as Node)
  return lines.filter((line) => line.includes('no member stays'))
}

const leaveAll = ({ cluster }: Rig) =>
  cluster.complete(Promise.allSettled(cluster.nodes.map((node) => node.leave())))

test.each([
  [1, {}],
  [1, { withSignal: true, takeOver: true }],
  [3, {}],
  [3, { withSignal: true, takeOver: true }],
  [6, { withSignal: true, takeOver: true }],
])('a run is logged if all %i members leave at once (%j)', async (nodes, options) => {
  expect(await loggersAfter(nodes, options, leaveAll)).not.toEqual([])
})

test('the last member logs the run if the members leave one by one', async () => {
  const lines = await loggersAfter(3, {}, async ({ cluster }, runner) => {
    for (const node of new Set([runner, ...cluster.nodes]))
      await cluster.complete(node.leave().catch(() => {}))
  })
  expect(lines).toHaveLength(1)
})

test('that line is missing if a member stays, or the run has ended', async () => {
  const options = { withSignal: true, takeOver: true }
  const leaveOne = ({ cluster }: Rig, runner: Node) => cluster.complete(runner.leave())
  const leaveLater = (rig: Rig) => rig.cluster.run(2 * MINUTE_MS).then(() => leaveAll(rig))
  expect(await loggersAfter(3, options, leaveOne)).toEqual([])
  expect(await loggersAfter(3, options, leaveLater)).toEqual([])
})

test.each([2, 3, 6])('it is missing if the run ends while all %i members leave', async (nodes) => {
  const leaveLate = (rig: Rig) => rig.cluster.run(48_000).then(() => leaveAll(rig))
  expect(await loggersAfter(nodes, {}, leaveLate)).toEqual([])
})

test('a repeat with noOverlap begins after a leave, and virtual time goes on', async () => {
  for (let seed = 1; seed <= 12; seed++) {
    const { cluster } = await historyRig({ nodes: 4, seed })
    const runners: Node[] = []
    for (const node of cluster.nodes) {
      const job = ({ signal }: ScheduledRun) =>
        runners.push(node) > 1 || new Promise((done) => signal.addEventListener('abort', done))
      const options = { takeOver: true, noOverlap: true, withSignal: true } as const
      void runOnce(node, 'report', job, options)(tickOf(1))
    }
    await cluster.run(5000)
    await cluster.complete((runners[0] as Node).leave())
    await cluster.run(5000)
    expect(runners).toHaveLength(2)
  }
})
