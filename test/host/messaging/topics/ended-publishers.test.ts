// The end of a publisher causes one gap after a crash, and none after a leave, however late its last messages are read.

import { expect, test } from 'vitest'
import { start } from './support.ts'

/** With so few copies, a topic with three subscribers takes the tree. */
const options = { limits: { payloadCopies: 2 }, logger: false } as const

async function relayed() {
  const cluster = await start({ nodes: 8, options })
  for (const name of ['n3', 'n4', 'n5']) await cluster.listen(name, 'a')
  const publish = (text: string) => cluster.node('n1').topic('a', { receipts: false }).publish(text)
  return Object.assign(cluster, { publish })
}

test('a message of a killed publisher that is repaired after its restart causes no later gap', async () => {
  await using cluster = await relayed()
  const heard = await cluster.listen('n2', 'a')
  await cluster.publish('first')
  await cluster.run(3000)
  cluster.freeze('n2', 300)
  cluster.partition(['n2'], { healMs: 200 })
  await cluster.publish('late')
  await cluster.run(200)
  cluster.kill('n1')
  await cluster.complete(cluster.start('n1', options).ready())
  await cluster.run(60_000)
  expect(heard.splice(0).sort()).toEqual(['first', 'gap in a', 'late'])
  await cluster.publish('next')
  await cluster.run(3000)
  expect(heard).toEqual(['next'])
})

test('a newcomer has no gap for a publisher that was killed before its start', async () => {
  await using cluster = await relayed()
  await cluster.publish('old')
  await cluster.run(100)
  cluster.kill('n1')
  await cluster.complete(cluster.start('n1', options).ready())
  cluster.start('new', options)
  const heard = await cluster.listen('new', 'a')
  await cluster.run(60_000)
  await cluster.publish('next')
  await cluster.run(3000)
  expect(heard.filter((text) => text !== 'old')).toEqual(['next'])
})

test('a newcomer that blocks after its subscribe, and during the whole leave of the publisher, has no gap', async () => {
  await using cluster = await start({ nodes: 2, options: { logger: false } })
  await cluster.complete(cluster.node('n1').topic('a').publish('old'))
  cluster.start('new', { logger: false })
  const heard = await cluster.listen('new', 'a')
  cluster.freeze('new', 6000)
  await cluster.complete(cluster.node('n1').leave())
  await cluster.run(40_000)
  expect(heard).toEqual([])
})

test('a subscriber that blocks before it confirms an update of the leaving publisher has no gap', async () => {
  await using cluster = await start({ nodes: 2, options: { logger: false } })
  await cluster.complete(cluster.node('n1').topic('a').publish('old'))
  const heard = await cluster.listen('n2', 'a')
  await cluster.run(1000)
  // The hint at a further topic makes the publisher check the path with an update.
  void cluster
    .node('n2')
    .topic('b')
    .subscribe(() => {})
  cluster.after(0, () => cluster.freeze('n2', 7000))
  await cluster.complete(cluster.node('n1').leave())
  await cluster.run(40_000)
  expect(heard).toEqual([])
})
