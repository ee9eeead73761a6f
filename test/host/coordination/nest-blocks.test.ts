// The count and the block of a client of Nest's throttler may have two owners.

import { expect, test } from 'vitest'
import { nestStorage } from '../../../src/adapters/limits.ts'
import { settled } from './rig.ts'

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
