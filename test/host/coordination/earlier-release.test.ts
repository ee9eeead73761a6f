// A member of 0.10.0 grants keys by its own rule, also when it is cut off and the name of the service has dropped it.

import { expect, onTestFinished, test, vi } from 'vitest'
import { Rendezvous } from '../../../src/host/base/rendezvous.ts'
import { Attendance } from '../../../src/host/coordination/council/attendance.ts'
import { activityOf } from '../../../src/host/reports/activity/activity.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

/** Three members, of which n3 announces the version of 0.10.0. */
async function mixed(options = {}): Promise<SimCluster> {
  const { memberChanged } = Attendance.prototype
  const spy = vi.spyOn(Attendance.prototype, 'memberChanged').mockImplementation(function (
    this: Attendance,
    member,
    change,
  ) {
    const shown = member.name === 'n3' ? Object.create(member, { version: { value: 14 } }) : member
    return memberChanged.call(this, shown, change)
  })
  onTestFinished(() => spy.mockRestore())
  return await simCluster({ nodes: 3, options: { logger: false, ...options } })
}

const lockAt = (cluster: SimCluster, name: string) =>
  cluster.complete(cluster.node(name).lock('stock', () => 'granted', { timeoutMs: 10_000 }))

test('an old member that falls silent stops all grants, also for later members, until it is removed', async () => {
  await using cluster = await mixed()
  cluster.crash('n3')
  await cluster.run(60_000)
  cluster.start('n4')
  await cluster.run(180_000)
  for (const name of cluster.names)
    await expect(lockAt(cluster, name)).rejects.toThrow(/n3 .*fell silent.*network. To go on/)
  for (const name of ['n1', 'n2']) await cluster.complete(cluster.node(name).remove('n3'))
  expect(await lockAt(cluster, 'n4')).toBe('granted')
})

test('beside an old member, a key keeps its old owner and has no lease, and gets one afterwards', async () => {
  await using cluster = await mixed()
  const caller = cluster.node('n1')
  const keys = Array.from({ length: 30 }, (_, at) => `room ${at}`)
  const owners = () => keys.map((key) => caller.owner(key))
  const askAll = (name: string) =>
    cluster.complete(Promise.all(keys.map((key) => caller.request({ key }, name))))
  for (const node of cluster.nodes.slice(0, 2)) {
    node.onRequest('who', ({ ownership }) => String(ownership !== undefined))
    node.onRequest('edit', () => '', { inTurn: true })
  }
  await cluster.run(1000)
  const oldOwners = (names: string[]) => keys.map((key) => new Rendezvous(names).first(key))
  expect(owners()).toEqual(oldOwners(['n1', 'n2', 'n3']))
  const before = await askAll('who')
  expect(before).toMatchObject(oldOwners(['n1', 'n2']).map((from) => ({ from, text: 'false' })))
  await expect(askAll('edit')).rejects.toThrow('once no member runs release 0.10.0')
  let seen: unknown
  caller.on('owners-change', () => {
    seen = owners()
  })
  await cluster.complete(cluster.node('n3').leave())
  await cluster.run(200)
  expect(await askAll('who')).toMatchObject(owners().map((from) => ({ from, text: 'true' })))
  expect(seen).toEqual(owners())
})

test('doctor no longer reports the stall of a job once the last old member has left', async () => {
  await using cluster = await mixed()
  const stalls = () => activityOf(cluster.node('n1'))?.jobs.stalls().length
  await cluster.complete(
    cluster
      .node('n1')
      .once('report', () => {}, { ttlMs: 1000 })
      .catch(() => {}),
  )
  expect(stalls()).toBe(1)
  await cluster.complete(cluster.node('n3').leave())
  await cluster.run(3000)
  expect(stalls()).toBe(0)
})

test('an old member that is killed stops nothing', async () => {
  await using cluster = await mixed()
  cluster.kill('n3')
  expect(await lockAt(cluster, 'n1')).toBe('granted')
})

test('with splitBrain allowed, the others go on beside a silent old member', async () => {
  await using cluster = await mixed({ splitBrain: 'allow' })
  cluster.crash('n3')
  await cluster.run(30_000)
  expect(await lockAt(cluster, 'n1')).toBe('granted')
})
