// A leave reports the application's unfinished work, and none of hearsay's own requests.

import { expect, test } from 'vitest'
import type { HearsayNode, Unfinished } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

async function leaveBesideBlockedNewcomer(nodes: number, work = (_node: HearsayNode) => {}) {
  await using cluster = await simCluster({ nodes, options: { logger: false } })
  const node = cluster.node('n1')
  await cluster.complete(node.once('migrate', () => {}, { ttlMs: 3_600_000 }))
  await cluster.start('new')
  await cluster.run(50)
  cluster.freeze('new', 8000)
  work(node)
  const reports: Unfinished[] = []
  await cluster.complete(node.leave({ timeoutMs: 3000, onUnfinished: (one) => reports.push(one) }))
  return reports
}

test('a clean leave beside a member that blocks during its start reports nothing', async () => {
  expect(await leaveBesideBlockedNewcomer(3)).toEqual([])
})

test('a request of the application to that member is reported', async () => {
  const ask = (node: HearsayNode) => void node.request('new', 'price').catch(() => {})
  expect(await leaveBesideBlockedNewcomer(3, ask)).toEqual([
    { handlers: 0, requests: 1, messages: 1, events: 0 },
  ])
})

test('the keys of jobs are reported if only that member could have taken them', async () => {
  expect(await leaveBesideBlockedNewcomer(1)).toMatchObject([{ hasJobKeys: true, requests: 0 }])
})

test('keys that one member has taken are not reported, and reach the newcomers that blocked', async () => {
  await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
  await cluster.complete(cluster.node('n1').claim('migrate', { ttlMs: 30_000 }))
  const newcomers = ['new1', 'new2', 'new3']
  for (const name of newcomers) await cluster.start(name)
  await cluster.run(50)
  // Each one answers between two blocks, and so becomes an owner again.
  for (const name of newcomers) cluster.busy(name, 1100)
  const reports: Unfinished[] = []
  await cluster.complete(cluster.node('n1').leave({ onUnfinished: (one) => reports.push(one) }))
  expect(reports).toEqual([])

  for (const name of newcomers) cluster.busy(name, 0)
  await cluster.run(10_000)
  cluster.kill('n2')
  expect(await cluster.complete(cluster.node('new1').claim('migrate', { ttlMs: 30_000 }))).toBe(
    false,
  )
})
