// Any member answers with the last run, success and failure of a scheduled job.

import { expect, onTestFinished, test, vi } from 'vitest'
import { jobHistory, runOnce, type ScheduledRun } from '../../../../src/adapters/once.ts'
import { metricsText } from '../../../../src/agent/health.ts'
import { Schedules, schedulesOf } from '../../../../src/host/coordination/schedules/schedules.ts'
import type { Node } from '../../../../src/host/index.ts'
import { activityOf } from '../../../../src/host/reports/activity/activity.ts'
import { loggerTo, messagesOf } from '../rig.ts'
import { historyRig, MINUTE_MS, plannedMsOf, scheduledRig, tickOf } from './rig.ts'

const LOGIN = Object.assign(new Error('wrong password tulip-42'), { code: 'E_LOGIN' })
const TAKE_OVER = { takeOver: true }
const keptBy = (node: Node) => schedulesOf(node).records.list()
const isSeat = (node: Node) => activityOf(node)?.council()?.seats.includes(node.name) === true

test.each([
  [5, 'leave'],
  [5, 'kill'],
  [1, 'leave'],
  [20, 'kill'],
] as const)('the history outlasts a deployment of %i members by %s', async (nodes, end) => {
  const { cluster, deploy, read, runs, tick } = await scheduledRig({ nodes })
  await tick(1, { tookMs: 4000 })
  await cluster.run(MINUTE_MS)
  await tick(2, { tookMs: 1000, error: LOGIN })
  await cluster.run(5 * MINUTE_MS)
  const before = await read()
  await deploy(end)
  const near = (ms = 0) => expect.closeTo(ms, -3)
  const last = {
    ...{ member: runs[1]?.member, plannedMs: plannedMsOf(2), startMs: near(before?.last?.startMs) },
    ...{ durationMs: 1000, result: 'failed', errorType: 'E_LOGIN' },
  }
  const lastSuccess = {
    ...{ member: runs[0]?.member, plannedMs: plannedMsOf(1), durationMs: 4000 },
    ...{ result: 'succeeded', startMs: near((before?.last?.startMs ?? 0) - MINUTE_MS - 500) },
  }
  const history = { sinceMs: near(before?.sinceMs), last, lastSuccess, lastFailure: last }
  for (const node of cluster.nodes) expect(await read(node)).toStrictEqual(history)
})

test('the history outlasts all voters leaving at once', async () => {
  const { cluster, read, tick } = await scheduledRig({ nodes: 3 })
  await tick(1)
  await cluster.run(5 * MINUTE_MS)
  const keepers = cluster.nodes
  await cluster.complete(cluster.start('next').ready())
  await tick(2, {}, keepers)
  const left = await cluster.complete(Promise.all(keepers.map((node) => node.leave())))
  expect(left).toEqual([undefined, undefined, undefined])
  await cluster.run(3000)
  expect((await read())?.last?.plannedMs).toBe(plannedMsOf(2))
})

test('records do not delay the leave of a busy member', async () => {
  const leaveMs = async () => {
    const { cluster } = await scheduledRig({ nodes: 3 })
    await cluster.run(8000)
    cluster.busy('n1', 500)
    await cluster.run(300)
    const startMs = cluster.nowMs
    const leaving = cluster.node('n1').leave()
    return await cluster.complete(leaving.then(() => cluster.nowMs - startMs))
  }
  const recordedMs = await leaveMs()
  const schedule = vi.spyOn(Schedules.prototype, 'follow').mockReturnValue()
  onTestFinished(() => schedule.mockRestore())
  expect(recordedMs).toBeCloseTo(await leaveMs(), -2)
})

test('a leave beside a lost host reports no unfinished work for a history', async () => {
  const { cluster } = await scheduledRig({ nodes: 2 })
  const onUnfinished = vi.fn()
  cluster.crash('n2')
  await cluster.complete(cluster.node('n1').leave({ onUnfinished }))
  expect(onUnfinished).not.toHaveBeenCalled()
})

test('the record of a thrown run needs no further iteration of the event loop', async () => {
  const error = () => {
    cluster.freeze('n4', 5000)
    cluster.after(1000, () => cluster.kill('n4'))
  }
  const options = { logger: { ...loggerTo([]), error } }
  const { cluster, read, schedule, tick } = await historyRig({ nodes: 4, options })
  schedule(cluster.node('n4'))
  await tick(1, { tookMs: 200, error: LOGIN })
  await cluster.run(MINUTE_MS)
  expect(cluster.names).not.toContain('n4')
  expect((await read())?.last).toMatchObject({ result: 'failed', errorType: 'E_LOGIN' })
})

test('a job that has not run has only its first time, and an unknown one has no history', async () => {
  const { cluster, read, schedule } = await historyRig({ nodes: 5 })
  schedule(cluster.node('n2'))
  await cluster.run(1000)
  expect(await read()).toStrictEqual({ sinceMs: expect.any(Number) })
  expect(await read(undefined, 'backup')).toBeUndefined()
})

test('a worker and a member that has just started read the history', async () => {
  const { cluster, read, tick } = await scheduledRig({ nodes: 5 })
  await tick(1)
  for (const outboundOnly of [false, true]) {
    const node = cluster.start(`late-${outboundOnly}`, { outboundOnly })
    expect((await read(node))?.last?.result).toBe('succeeded')
  }
})

test('a long run shows as started throughout', async () => {
  const { cluster, read, runner, tick } = await scheduledRig({ nodes: 4 })
  await tick(1, { tookMs: 20 * MINUTE_MS })
  await cluster.run(15 * MINUTE_MS)
  expect(await read()).toStrictEqual({
    sinceMs: expect.any(Number),
    last: {
      ...{ member: runner().name, plannedMs: plannedMsOf(1) },
      ...{ startMs: expect.any(Number), result: 'started' },
    },
  })
})

test.each([
  ['during its work', { tookMs: MINUTE_MS }],
  ['while it blocks its process', { crashes: true }],
])('a run that is killed %s shows as lost, also after the next run', async (_, work) => {
  const { cluster, kill, read, runner, runs, schedule, tick } = await scheduledRig(
    { nodes: 4 },
    { takeOver: false },
  )
  await tick(1, work)
  if ('crashes' in work) await cluster.run(3000)
  else kill(runner())
  const member = runs[0]?.member ?? ''
  schedule(cluster.start(member))
  await cluster.run(40_000)
  const lost = { member, plannedMs: plannedMsOf(1), startMs: expect.any(Number), result: 'lost' }
  expect((await read())?.last).toStrictEqual(lost)
  await tick(2)
  expect(await read()).toMatchObject({ last: { result: 'succeeded' }, lastFailure: lost })
})

test.each([
  ['stays down', 20_000, false],
  ['returns without the job', 5 * MINUTE_MS, true],
])('a run shows as lost if its only scheduler %s', async (_, afterMs, returns) => {
  const { cluster, kill, read, runner, schedule, tick } = await historyRig({ nodes: 4 })
  schedule(cluster.node('n4'))
  await tick(1, { tookMs: 10 * MINUTE_MS })
  kill(runner())
  if (returns) cluster.start('n4')
  await cluster.run(afterMs)
  expect((await read())?.last).toMatchObject({ member: 'n4', result: 'lost' })
  await cluster.run(5 * MINUTE_MS)
  schedule(cluster.node('n1'))
  await tick(2)
  expect((await read())?.lastFailure).toMatchObject({ member: 'n4', result: 'lost' })
})

test('a killed run is the last failure also if a later run has overlapped it', async () => {
  const { cluster, kill, read, schedule, tick } = await historyRig({ nodes: 4 })
  const [first, second] = [schedule(cluster.node('n4')), schedule(cluster.node('n3'))]
  await tick(1, { tookMs: MINUTE_MS }, [first])
  await cluster.run(5000)
  await tick(2, {}, [second])
  for (const node of [first, second]) kill(node)
  await cluster.run(20_000)
  expect((await read())?.lastFailure).toMatchObject({ member: 'n4', result: 'lost' })
})

test('with takeOver, the repeat is the last run, and the killed one the last failure', async () => {
  const { cluster, kill, read, runner, runs, tick } = await scheduledRig({ nodes: 4 }, TAKE_OVER)
  await tick(1, { tookMs: 5000 })
  kill(runner())
  await cluster.run(MINUTE_MS)
  expect(await read()).toMatchObject({
    last: { member: runs[1]?.member, result: 'succeeded' },
    lastFailure: { member: runs[0]?.member, result: 'lost' },
  })
})

test('a run that blocks each of its processes is lost on the last of them', async () => {
  const { cluster, read, runs, tick } = await scheduledRig({ nodes: 6 }, TAKE_OVER)
  await tick(1, { crashes: true })
  await cluster.run(3 * MINUTE_MS)
  expect((await read())?.last).toMatchObject({ member: runs[3]?.member, result: 'lost' })
})

test('a runner that was only paused corrects its loss, and the failure before it counts again', async () => {
  const { cluster, read, runner, tick } = await scheduledRig({ nodes: 4 }, { takeOver: false })
  await tick(1, { error: LOGIN })
  await tick(2, { tookMs: 2 * MINUTE_MS })
  const other = cluster.nodes.find((node) => node !== runner())
  cluster.freeze(runner().name, MINUTE_MS)
  await cluster.run(50_000)
  expect((await read(other))?.last?.result).toBe('lost')
  await cluster.run(2 * MINUTE_MS)
  expect(await read(other)).toMatchObject({
    last: { result: 'succeeded' },
    lastFailure: { errorType: 'E_LOGIN' },
  })
})

test('a run that outlasts leave() shows as started, and then with its result', async () => {
  const { cluster, read, runner, tick } = await scheduledRig({ nodes: 4 })
  await tick(1, { tookMs: 6 * MINUTE_MS })
  await cluster.complete(runner().leave())
  await cluster.run(5 * MINUTE_MS)
  expect((await read())?.last?.result).toBe('started')
  await cluster.run(MINUTE_MS)
  expect((await read())?.last).toMatchObject({ result: 'succeeded', durationMs: 6 * MINUTE_MS })
})

test('a run that stops at its signal shows as interrupted', async () => {
  const { cluster, read } = await historyRig({ nodes: 3 })
  const job = ({ signal }: ScheduledRun) =>
    new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))
  void runOnce(cluster.node('n3'), 'report', job, { withSignal: true })(tickOf(1))
  await cluster.run(1000)
  await cluster.complete(cluster.node('n3').leave())
  const { last, lastFailure } = (await read()) ?? {}
  expect([last?.result, last?.errorType, lastFailure]).toEqual(['interrupted', undefined, last])
})

test('a run on a member whose clock is a year ahead hides no later run', async () => {
  const { cluster, read, tick } = await scheduledRig({ nodes: 3 })
  cluster.skewClock('n3', 365 * 86_400_000)
  await tick(366, {}, [cluster.node('n3')])
  await cluster.run(MINUTE_MS)
  await tick(2, { error: LOGIN }, [cluster.node('n2')])
  const { last, lastSuccess } = (await read()) ?? {}
  expect(last?.member).toBe('n2')
  expect((last?.startMs ?? 0) - (lastSuccess?.startMs ?? 0)).toBeCloseTo(MINUTE_MS + 500, -3)
})

test.each([
  [new TypeError('tulip-42'), 'TypeError'],
  [Object.assign(new RangeError('a'), { code: 'password tulip-42' }), 'RangeError'],
  [new DOMException('tulip-42', 'TimeoutError'), 'TimeoutError'],
  [{ code: '23505', detail: 'tulip-42' }, '23505'],
  [{ name: 'tulip-42' }, undefined],
  ['tulip-42', undefined],
])('of the error %s, only %s leaves the process, and the log has it whole', async (err, type) => {
  const error = vi.fn()
  const options = { logger: { ...loggerTo([]), error } }
  const { cluster, read, tick } = await scheduledRig({ nodes: 3, options })
  await tick(1, { error: err })
  expect((await read())?.last?.errorType).toBe(type)
  const reports = cluster.nodes.map((node) => activityOf(node)?.report(''))
  expect(JSON.stringify(reports) + (await metricsText(cluster.node('n1')))).not.toContain('tulip')
  expect(cluster.node('n1').state.stats().shared).toBeUndefined()
  const fields = { job: 'report', plannedFor: '2200-01-01T03:00:00.000Z', err }
  expect(error.mock.calls).toEqual([[expect.objectContaining(fields), expect.any(String)]])
})

test.each([
  ['is very long', 'report '.repeat(500)],
  ['begins with a byte order mark', '\ufeffreport'],
])('a job whose name %s has its history under that name', async (_, name) => {
  const { cluster, read } = await historyRig({ nodes: 4 })
  await cluster.complete(runOnce(cluster.node('n2'), name, (_: object) => {})(tickOf(1)))
  await cluster.run(1000)
  for (const node of cluster.nodes) expect((await read(node, name))?.last?.member).toBe('n2')
})

test('a number as a name is refused', async () => {
  const { cluster } = await historyRig({ nodes: 1 })
  expect(() => runOnce(cluster.node('n1'), 42 as never, () => {})).toThrow('name: a string')
})

test('a new outbound-only member waits for a slow keeper, and does not say that the job has never run', async () => {
  const { cluster, tick, read, schedule } = await scheduledRig({ nodes: 1 })
  await tick(1)
  const reader = cluster.start('new', { logger: false, outboundOnly: true })
  await cluster.complete(reader.ready())
  cluster.freeze('n1', 2000)
  expect((await read(schedule(reader)))?.last).toMatchObject({ member: 'n1' })
})

test('a member that has the last run waits only once for a silent owner', async () => {
  const { cluster, read, tick } = await scheduledRig({ nodes: 2 })
  await tick(1)
  cluster.block('tcp', ['n2'])
  await read()
  const reading = jobHistory(cluster.node('n1'), 'report', { timeoutMs: 100 })
  expect((await cluster.complete(reading))?.last?.result).toBe('succeeded')
})

test('a read rejects if no voter answers', async () => {
  const { cluster, read, tick } = await scheduledRig({ nodes: 6 })
  await tick(1)
  const asker = cluster.nodes.find((node) => !isSeat(node)) as Node
  for (const { name } of cluster.nodes) if (name !== asker.name) cluster.freeze(name, MINUTE_MS)
  const limited = jobHistory(asker, 'report', { timeoutMs: 100 })
  await expect(cluster.complete(limited)).rejects.toMatchObject({ code: 'HEARSAY_TIMEOUT' })
  await expect(read(asker)).rejects.toThrow(/^jobHistory report: /)
})

test('three thousand one-time jobs fill each table, displace no recurring job, add no series, and come to rest', async () => {
  const lines: string[] = []
  const options = { logger: loggerTo(lines) }
  const { cluster, read, tick } = await scheduledRig({ nodes: 3, options })
  await tick(1)
  await tick(2)
  for (let at = 0; at < 3000; at++) runOnce(cluster.nodes[at % 3] as Node, `remind ${at}`, () => {})
  await cluster.run(2 * MINUTE_MS)
  expect(cluster.nodes.map((node) => keptBy(node).length)).toEqual([1000, 1000, 1000])
  expect((await read())?.last?.plannedMs).toBe(plannedMsOf(2))
  expect((await metricsText(cluster.node('n1'))).match(/^hearsay_schedule_since.*/gm)).toEqual([
    expect.stringContaining('{name="report"}'),
  ])
  expect(lines.filter((line) => line.includes('forgets the oldest'))).toHaveLength(3)
  const before = messagesOf(cluster)
  await cluster.run(10_000)
  expect(messagesOf(cluster) - before).toBeLessThan(20)
})

test('a cluster without scheduled jobs sends and reports nothing for their history', async () => {
  const { cluster } = await historyRig({ nodes: 4 })
  const before = messagesOf(cluster)
  await cluster.run(5 * MINUTE_MS)
  expect(messagesOf(cluster)).toBe(before)
  expect(activityOf(cluster.node('n1'))?.report('')).not.toHaveProperty('history')
})

test('an error whose code cannot be read is recorded without a type', async () => {
  const { cluster, read, tick } = await scheduledRig({ nodes: 3 })
  const error = Object.defineProperty(new Error('no report'), 'code', {
    get() {
      throw new TypeError('the response is missing')
    },
  })
  await tick(1, { error })
  await cluster.run(MINUTE_MS)
  const last = (await read())?.last
  expect([last?.result, last?.errorType]).toEqual(['failed', undefined])
})
