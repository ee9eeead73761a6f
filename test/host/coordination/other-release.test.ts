// Beside a member of another release, a node holds no key and grants none, but inherits the claims.
// Members whose name begins with `old` stand for the last release, which takes all others for its equals.

import { expect, onTestFinished, test, vi } from 'vitest'
import { Coordination } from '../../../src/host/coordination/coordination.ts'
import { ReleaseCheck } from '../../../src/host/coordination/council/release-check.ts'
import { ClaimRecords } from '../../../src/host/coordination/leases/voter/claim-records.ts'
import { activityOf } from '../../../src/host/reports/activity/activity.ts'
import { type SimCluster, simCluster, virtualStore } from '../../../src/testing/index.ts'
import { loggerTo, type Run, recordedJob, seatsOf } from './rig.ts'
import { scheduledRig } from './schedules/rig.ts'

const CAUSE = /old1.* runs another release of hearsay.*complete the upgrade/
const DAY_MS = 86_400_000
const isOld = (name: string) => name.startsWith('old')

async function clusterOf(...names: string[]) {
  const { memberChanged } = Coordination.prototype
  const spy = vi.spyOn(Coordination.prototype, 'memberChanged').mockImplementation(function (
    this: Coordination,
    notice,
  ) {
    const { member } = notice
    const isOther = isOld(member.name) && !isOld(this.host.selfName)
    const shown = isOther ? Object.create(member, { version: { value: 16 } }) : member
    memberChanged.call(this, { ...notice, member: shown })
  })
  onTestFinished(() => spy.mockRestore())
  const warnings: string[] = []
  const cluster = await simCluster({ nodes: names, options: { logger: loggerTo(warnings) } })
  await cluster.run(3000)
  return Object.assign(cluster, { warnings })
}

const lockAt = (cluster: SimCluster, name: string) =>
  cluster.complete(cluster.node(name).lock('stock', ({ token }) => token, { timeoutMs: 10_000 }))

test('a new member gets no lock, job or shard key, also where the old members are a quorum', async () => {
  await using cluster = await clusterOf('old1', 'old2', 'new')
  const node = cluster.node('new')
  const work = vi.fn()
  node.onRequest('edit', work)
  expect(await lockAt(cluster, 'old1')).toBeGreaterThan(0)
  for (const call of [
    () => node.lock('stock', work),
    () => node.once('report', work, { ttlMs: DAY_MS, timeoutMs: 20_000 }),
    () => node.claim('webhook', { ttlMs: DAY_MS, timeoutMs: 20_000 }),
    () => node.request({ key: 'room' }, 'edit'),
  ])
    await expect(cluster.complete<unknown>(call())).rejects.toThrow(CAUSE)
  expect(work).not.toHaveBeenCalled()
})

test('new seats grant no key to an old member, but renew and free the one that it has', async () => {
  await using cluster = await clusterOf('old1')
  const held = await cluster.complete(cluster.node('old1').acquire('desk'))
  for (const name of ['new1', 'new2']) await cluster.add(name)
  await cluster.run(90_000)
  await expect(lockAt(cluster, 'old1')).rejects.toMatchObject({ reason: 'silent' })
  expect(await seatsOf(cluster)).toHaveLength(3)
  expect(held.signal.aborted).toBe(false)
  await cluster.complete(Promise.resolve(held.release()))
  await cluster.complete(cluster.node('old1').leave())
  await cluster.run(1000)
  await cluster.complete(cluster.node('new1').acquire('desk', { timeoutMs: 0 }))
})

test.each([undefined, 2000])(
  'an update with the limit %s rejects with the cause, and writes nothing',
  async (timeoutMs) => {
    await using cluster = await clusterOf('old1', 'new')
    const map = cluster.node('new').state.map<number>('stock')
    const updating = map.update('a', (count = 0) => count + 1, timeoutMs ? { timeoutMs } : {})
    const outcome = updating.catch(String)
    await cluster.run(30_000)
    expect(await cluster.complete(outcome)).toMatch(CAUSE)
    await cluster.complete(cluster.node('old1').leave())
    await cluster.run(15_000)
    expect(map.get('a')).toBeUndefined()
  },
)

test.each([
  ['an upgrade', 'old', 'new', 1],
  ['an upgrade', 'old', 'new', 3],
  ['a rollback', 'new', 'old', 1],
  ['a rollback', 'new', 'old', 3],
])(
  '%s from %s to %s of %i members keeps the finished jobs, also those that end during a leave',
  async (_, from, to, size) => {
    const numbers = Array.from({ length: size }, (_, at) => at + 1)
    await using cluster = await clusterOf(...numbers.map((at) => from + at))
    const last = cluster.node(from + size)
    await cluster.complete(last.once('early', () => {}, { ttlMs: DAY_MS }))
    const end = Promise.withResolvers<void>()
    last.once('late', () => end.promise, { ttlMs: DAY_MS }).catch(() => {})
    const token = await lockAt(cluster, last.name)
    for (const at of numbers) {
      await cluster.add(to + at)
      if (at === size) cluster.after(500, end.resolve)
      await cluster.complete(cluster.node(from + at).leave())
    }
    const job = vi.fn()
    for (const key of ['early', 'late'])
      await cluster.complete(cluster.node(`${to}1`).once(key, job, { ttlMs: DAY_MS }))
    expect(job).not.toHaveBeenCalled()
    expect(cluster.warnings.join()).not.toContain('unfinished')
    expect(await lockAt(cluster, `${to}1`)).toBeGreaterThan(token)
  },
)

test('a waiting job begins when the last old member has left, and doctor reports no stall then', async () => {
  await using cluster = await clusterOf('old1', 'new')
  const node = cluster.node('new')
  const stalls = () => activityOf(node)?.jobs.stalls().length
  await cluster.complete(node.once('report', () => {}, { ttlMs: 1000 }).catch(() => {}))
  expect(stalls()).toBe(1)
  const waiting = node.once('invoices', () => {}, { ttlMs: DAY_MS })
  await cluster.run(5000)
  await cluster.complete(cluster.node('old1').leave())
  expect(await cluster.complete(waiting)).toMatchObject({ ran: true })
  await cluster.run(3000)
  expect(stalls()).toBe(0)
})

test('a holder loses its key when an old member joins', async () => {
  await using cluster = await clusterOf('new1', 'new2')
  const runs: Run[] = []
  cluster.node('new2').singleton('watch', recordedJob(cluster, runs, 'new2'))
  await cluster.run(1000)
  await cluster.add('old1')
  await cluster.run(60_000)
  expect(runs.map(({ signal }) => signal.reason?.message)).toEqual([
    expect.stringContaining('another release'),
  ])
})

test.each(['kill', 'crash'] as const)(
  'after a %s of the last old member, a quorum of new ones goes on',
  async (fault) => {
    await using cluster = await clusterOf('old1', 'new1', 'new2')
    cluster[fault]('old1')
    await cluster.run(15_000)
    expect(await lockAt(cluster, 'new1')).toBeGreaterThan(0)
  },
)

test('new members get no lock while an old quorum goes on behind a partition', async () => {
  await using cluster = await clusterOf('old1', 'old2', 'new')
  cluster.partition(['old1', 'old2'])
  await cluster.run(120_000)
  expect(await lockAt(cluster, 'old1')).toBeGreaterThan(0)
  await expect(lockAt(cluster, 'new')).rejects.toThrow('fell silent')
})

test('a new member starts from the store, since the old ones hand over no counts of rate limits', async () => {
  await using cluster = await clusterOf('old1')
  const store = virtualStore()
  const options = { logger: false, state: { store } } as const
  await cluster.add('old2', options)
  store.isDown = true
  const member = cluster.start('new', options)
  await expect(cluster.complete(member.ready({ timeoutMs: 10_000 }))).rejects.toThrow('state.store')
  store.isDown = false
  await cluster.complete(member.ready())
})

test('an old member with full tags shows its release by its answer', async () => {
  const { noteAnswer } = ReleaseCheck.prototype
  const spy = vi.spyOn(ReleaseCheck.prototype, 'noteAnswer').mockImplementation(function (
    this: ReleaseCheck,
    name,
    version,
  ) {
    noteAnswer.call(this, name, isOld(name) ? undefined : version)
  })
  onTestFinished(() => spy.mockRestore())
  const options = { logger: false, tags: { k: 'x'.repeat(500) } } as const
  await using cluster = await simCluster({ nodes: 2, options })
  await cluster.add('old1')
  await expect(lockAt(cluster, 'n1')).rejects.toThrow(CAUSE)
  await cluster.complete(cluster.node('old1').leave())
  expect(await lockAt(cluster, 'n1')).toBeGreaterThan(0)
})

test('the copies of the council keep job records out of the rows that each release reads', async () => {
  const page = vi.spyOn(ClaimRecords.prototype, 'page')
  onTestFinished(() => page.mockRestore())
  const { deploy, read, tick } = await scheduledRig({ nodes: 2 })
  await tick(1)
  await deploy('leave')
  const rows = page.mock.results.flatMap(({ value }) => value.rows)
  expect(rows).toContainEqual(expect.objectContaining({ isDone: true }))
  expect(rows.filter((row) => !('key' in row || 'trace' in row))).toEqual([])
  expect((await read())?.lastSuccess).toBeDefined()
})
