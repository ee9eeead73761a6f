// A member of 0.10.0 grants keys by its own rule, also when it is cut off and the name of the service has dropped it.

import { expect, onTestFinished, test, vi } from 'vitest'
import { Attendance } from '../../../src/host/coordination/council/attendance.ts'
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
