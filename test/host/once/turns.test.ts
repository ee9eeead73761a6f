// Members that want one lock take turns, also when some of them answer late.

import { expect, test } from 'vitest'
import { settled } from './rig.ts'

test.for([
  ['distant', 20, 0],
  ['busy', 1, 10],
] as const)('among %s members, no call loses its turn', async ([, delayMs, busyMs]) => {
  await using cluster = await settled({ nodes: 4, delayMs })
  for (const [at, name] of cluster.names.entries()) cluster.busy(name, (2 + at) * busyMs)
  const passedBy: number[] = []
  const loops = cluster.nodes.map(async ({ lock }) => {
    while (passedBy.length < 200) {
      const before = passedBy.length
      await lock('stock', () => passedBy.push(passedBy.length - before))
    }
  })
  await cluster.complete(Promise.all(loops))
  expect(Math.max(...passedBy)).toBeLessThanOrEqual(5)
})

test.for(['n2', 'n3', 'n4'])(
  'a block of %s, the first in line, hardly delays the next call',
  async (name) => {
    await using cluster = await settled({ nodes: 5, options: { logger: false } })
    const keys = [...'abcdefghij']
    const lockAll = (member: string) =>
      Promise.all(keys.map((key) => cluster.node(member).lock(key, () => {})))
    const held = await cluster.complete(
      Promise.all(keys.map((key) => cluster.node('n1').acquire(key))),
    )
    const first = lockAll(name)
    await cluster.run(100)
    const next = lockAll('n5')
    await cluster.run(100)
    cluster.freeze(name, 2500)
    for (const { release } of held) await release()
    await cluster.complete(next, { withinMs: 300 })
    await cluster.complete(first)
  },
)
