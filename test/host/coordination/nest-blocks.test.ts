// The count and the block of a client of Nest's throttler may have two owners.

import { expect, test } from 'vitest'
import { nestStorage } from '../../../src/adapters/limits.ts'
import { settled } from './rig.ts'

test('a client that waits as long as it is told passes, also after a block shorter than its window', async () => {
  await using cluster = await settled({ nodes: 1 })
  const storage = nestStorage(cluster.node('n1'))
  const hit = () => storage.increment('client', 60_000, 1, 500, 'a')
  await hit()
  const { isBlocked, timeToBlockExpire } = await hit()
  expect([isBlocked, timeToBlockExpire]).toEqual([true, 60])
  await cluster.run(timeToBlockExpire * 1000)
  expect((await hit()).isBlocked).toBe(false)
})

test('a block that a later hit has caused refuses no hit within the limit', async () => {
  await using cluster = await settled({ nodes: 3 })
  const [slow, quick] = cluster.nodes.map(nestStorage)
  await cluster.run(3000)
  const passed: number[] = []
  for (let client = 0; client < 20; client++) {
    cluster.cut('n1', 'n3')
    cluster.after(100, () => cluster.heal())
    const hits = [slow, quick].map((one) => one?.increment(`${client}`, 60_000, 1, 60_000, 'a'))
    const answers = await cluster.complete(Promise.all(hits))
    passed.push(answers.filter((one) => one?.isBlocked === false).length)
  }
  expect(passed).toEqual(Array(20).fill(1))
})
