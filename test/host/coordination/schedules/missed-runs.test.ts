// A run that no member could start is made up once, or else logged and shown.

import { expect, onTestFinished, test } from 'vitest'
import { jobHistory, runOnce, type ScheduleOptions } from '../../../../src/adapters/once.ts'
import { surveyOf } from '../../../../src/agent/activity/survey.ts'
import { checkSchedules } from '../../../../src/agent/doctor/schedule-check.ts'
import { schedulesOf } from '../../../../src/host/coordination/schedules/schedules.ts'
import type { Node } from '../../../../src/host/index.ts'
import { virtualStore } from '../../../../src/testing/index.ts'
import { loggerTo, settled } from '../rig.ts'
import { MINUTE_MS } from './rig.ts'

/** Members with a store. Times count in minutes from the first planned one, and `runs` lists those that have run. */
async function steadyRig(nodes: number, options: ScheduleOptions = {}, every = 2) {
  const lines: string[] = []
  const state = { store: virtualStore() }
  const cluster = await settled({ nodes, options: { logger: loggerTo(lines), state } })
  onTestFinished(() => cluster.close())
  const offsetMs = schedulesOf(cluster.node('n1')).wallMs() - cluster.nowMs
  const firstMs = Math.ceil((offsetMs + cluster.nowMs) / 1000) * 1000 + 10_000
  const minute = () => (offsetMs + cluster.nowMs - firstMs) / MINUTE_MS
  const runs: number[] = []
  const stopped = new Set<Node>()

  /** Acts as node-cron does. A paused process has no ticks between the minutes of `deaf`. */
  const schedule = (node: Node, step = every, deaf = [0, 0]) => {
    const after = (at: number) => Math.max(0, (Math.floor(at / step) + 1) * step)
    const dateOf = (at: number) => new Date(firstMs + at * MINUTE_MS)
    const minuteOf = (date: Date) => (date.getTime() - firstMs) / MINUTE_MS
    const timeMatcher = { getNextMatch: (date: Date) => dateOf(after(minuteOf(date))) }
    const getStatus = () => (stopped.has(node) ? 'stopped' : 'idle')
    const job = ({ date }: { date: Date }) => void runs.push(minuteOf(date))
    const ring = runOnce(node, 'report', job, { onSkip() {}, ...options })
    const plan = (at: number) =>
      cluster.after((at - minute()) * MINUTE_MS, () => {
        if (stopped.has(node) || !cluster.nodes.includes(node)) return
        const task = { timezone: 'UTC', timeMatcher, getStatus }
        const tick = { date: dateOf(at), triggeredAt: dateOf(at), task }
        if (at <= (deaf[0] ?? 0) || at >= (deaf[1] ?? 0)) void ring(tick)
        plan(after(at))
      })
    plan(after(minute()))
  }
  const until = (at: number) => cluster.run((at - minute()) * MINUTE_MS)
  /** Stops all members, and starts a single one. */
  const restart = async (from: number, to: number, how: 'kill' | 'leave' = 'leave') => {
    await until(from)
    for (const node of cluster.nodes) {
      if (how === 'kill') cluster.kill(node.name)
      else await cluster.complete(node.leave())
    }
    await until(to)
    return cluster.start('next')
  }
  const reader = () => cluster.nodes[0] as Node
  const missed = async () => (await cluster.complete(jobHistory(reader(), 'report')))?.missed
  const findings = async () =>
    checkSchedules(await cluster.complete(surveyOf(reader(), '', { timeoutMs: 1500 })))
      .filter(({ check }) => check === 'missed')
      .map(({ severity, message }) => `${severity}: ${message}`)
  const said = (text: string) => lines.filter((line) => line.includes(text))
  const tools = { schedule, until, restart, missed, findings, said }
  return { cluster, firstMs, runs, stopped, ...tools }
}

type Rig = Awaited<ReturnType<typeof steadyRig>>

const scheduleAll = (rig: Rig, deaf?: number[]) => {
  for (const node of rig.cluster.nodes) rig.schedule(node, undefined, deaf)
}

test.each([
  [1, 'leave'],
  [1, 'kill'],
  [3, 'leave'],
] as const)(
  'a run that is due while %i members %s takes place at the start',
  async (nodes, how) => {
    const rig = await steadyRig(nodes)
    scheduleAll(rig)
    rig.schedule(await rig.restart(1.5, 2.5, how))
    await rig.until(3.5)
    expect([rig.runs, rig.said('runs now').length]).toEqual([[0, 2], 1])
    await rig.until(5)
    expect([rig.runs, await rig.missed(), await rig.findings()]).toEqual([[0, 2, 4], undefined, []])
  },
)

test('members that start together make up a run once', async () => {
  const rig = await steadyRig(1)
  scheduleAll(rig)
  await rig.restart(1, 2.5)
  for (const name of ['second', 'third']) rig.cluster.start(name)
  scheduleAll(rig)
  await rig.until(5)
  expect(rig.runs).toEqual([0, 2, 4])
})

test('only the latest missed run is made up, and the log, the history and doctor show the others', async () => {
  const rig = await steadyRig(1)
  scheduleAll(rig)
  rig.schedule(await rig.restart(1, 6.5))
  await rig.until(7.5)
  expect(rig.runs).toEqual([0, 6])
  const timeOf = (minute: number) => new Date(rig.firstMs + minute * MINUTE_MS).toISOString()
  expect(rig.said('not made up')).toEqual([expect.stringContaining(`${timeOf(2)}","${timeOf(4)}`)])
  expect(await rig.missed()).toMatchObject({ count: 2, plannedMs: rig.firstMs + 4 * MINUTE_MS })
  expect(await rig.findings()).toEqual([
    expect.stringMatching(/^note: .* report has missed 2 runs/),
  ])
})

test.each([
  [{}, 59, true],
  [{}, 61, false],
  [{ makeUpWithinMs: 120 * MINUTE_MS }, 61, true],
  [{ makeUpWithinMs: 0 }, 1, false],
  [{ takeOver: false }, 1, false],
])('with %j, whether a run is made up %i minutes late is %s', async (options, late, isMadeUp) => {
  const rig = await steadyRig(1, options, 100)
  scheduleAll(rig)
  rig.schedule(await rig.restart(0.5, 100 + late))
  await rig.until(100.5 + late)
  expect([rig.runs, rig.said('not made up').length, await rig.findings()]).toEqual(
    isMadeUp ? [[0, 100], 0, []] : [[0], 1, [expect.stringMatching(/^warning: .* missed 1 run/)]],
  )
})

test('a run that is due while all members are paused is made up', async () => {
  const rig = await steadyRig(3)
  scheduleAll(rig, [1.9, 2.1])
  await rig.until(1.9)
  for (const name of rig.cluster.names) rig.cluster.freeze(name, 0.2 * MINUTE_MS)
  await rig.until(3)
  expect(rig.runs).toEqual([0, 2])
})

test('a run whose tick has found no quorum is made up after the outage', async () => {
  const rig = await steadyRig(3, {}, 6)
  rig.schedule(rig.cluster.node('n1'))
  await rig.until(5.9)
  for (const name of ['n2', 'n3']) rig.cluster.freeze(name, 3.5 * MINUTE_MS)
  await rig.until(11)
  expect(rig.runs).toEqual([0, 6])
})

test('a first start makes up nothing', async () => {
  const rig = await steadyRig(1)
  await rig.until(2.5)
  scheduleAll(rig)
  await rig.until(5)
  expect([rig.runs, rig.said('missed')]).toEqual([[4], []])
})

test('a job that a deployment has removed makes up nothing', async () => {
  const rig = await steadyRig(1)
  scheduleAll(rig)
  await rig.restart(1, 2.5)
  await rig.until(7)
  expect([rig.runs, rig.said('missed')]).toEqual([[0], []])
})

test('a job that its scheduler has stopped makes up nothing, also after a pause', async () => {
  const rig = await steadyRig(1)
  scheduleAll(rig)
  await rig.until(1)
  rig.stopped.add(rig.cluster.node('n1'))
  rig.cluster.freeze('n1', 2 * MINUTE_MS)
  await rig.until(10)
  expect([rig.runs, rig.said('missed')]).toEqual([[0], []])
})

test('a time that a changed schedule has left out is not made up', async () => {
  const rig = await steadyRig(1)
  scheduleAll(rig)
  rig.schedule(await rig.restart(1, 1.2), 5)
  await rig.until(11)
  expect([rig.runs, rig.said('missed')]).toEqual([[0, 5, 10], []])
})

test('each tick that has waited for the end of a partition runs, in whatever order they get their keys', async () => {
  const rig = await steadyRig(3)
  rig.schedule(rig.cluster.node('n3'), 1 / 16)
  await rig.until(0.1)
  rig.cluster.partition(['n3'])
  await rig.until(2.1)
  rig.cluster.heal()
  await rig.until(3.01)
  const planned = Array.from({ length: 49 }, (_, at) => at / 16)
  expect(rig.runs.toSorted((one, other) => one - other)).toEqual(planned)
})

test('a clock that is set back soon after the start makes up no run of the time before', async () => {
  const rig = await steadyRig(1)
  await rig.until(1)
  rig.schedule(rig.cluster.node('n1'), 1 / 16, [1.13, 1.7])
  await rig.until(1.1)
  rig.cluster.skewClock('n1', -30_000)
  await rig.until(3)
  expect(rig.runs.filter((minute) => minute <= 1)).toEqual([])
})

test('a process that is paused right after it got the job makes up the run of that time', async () => {
  const rig = await steadyRig(3)
  rig.schedule(rig.cluster.node('n1'))
  await rig.until(1.9)
  rig.cluster.kill('n1')
  rig.schedule(rig.cluster.node('n2'), 2, [1.9, 2.2])
  rig.cluster.freeze('n2', 18_000)
  await rig.until(3.5)
  expect(rig.runs).toEqual([0, 2])
})
