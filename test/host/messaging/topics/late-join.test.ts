// A node that starts alone subscribes before its join. The tree brings no message from before the join,
// so each one that is published in between needs a gap.

import { expect, test } from 'vitest'
import { start } from './support.ts'

/** With so few copies, a topic with three subscribers takes the tree. From eight members on, no publisher asks for lists. */
const options = { limits: { payloadCopies: 2 }, logger: false } as const

/** The newcomers subscribe to the topics a and b behind a partition. n1 publishes to a. */
async function withNewcomers(nodes: number, names = ['late'], seed = 1) {
  const cluster = await start({ nodes, seed, options })
  await cluster.run(3000)
  for (const name of ['n2', 'n3', 'n4']) await cluster.listen(name, 'a')
  const publish = (text: string) =>
    cluster.complete(cluster.node('n1').topic('a', { receipts: false }).publish(text))
  const isolate = async () => {
    for (const name of names) cluster.start(name, { ...options, aloneAfterMs: 1000 })
    cluster.partition(names)
    return await cluster.listen('late', 'a', 'b')
  }
  const join = () => {
    cluster.heal()
    // The first try may share a connection that has begun during the partition.
    const once = () => cluster.node('late').join('n1')
    return cluster.complete(once().catch(once))
  }
  return Object.assign(cluster, { publish, isolate, join })
}

test.each([
  { nodes: 4, afterMs: 2000, gap: 'gap in a' },
  { nodes: 4, afterMs: 40_000, gap: 'gap in a' },
  { nodes: 9, afterMs: 2000, gap: 'gap in a,b' },
  { nodes: 9, afterMs: 40_000, gap: 'gap in a,b' },
])(
  'among $nodes members, a message from $afterMs ms before the join is a $gap',
  async ({ nodes, afterMs, gap }) => {
    await using cluster = await withNewcomers(nodes)
    const heard = await cluster.isolate()
    await cluster.publish('missed')
    await cluster.run(afterMs)
    await cluster.join()
    await cluster.run(2000)
    expect(heard).toEqual([gap])
  },
)

test.each([1, 2, 3, 4, 5, 6])(
  'a newcomer that has met only another one gets a message that digests are about to omit, or a gap (seed %i)',
  async (seed) => {
    await using cluster = await withNewcomers(5, ['late', 'other'], seed)
    const heard = await cluster.isolate()
    await cluster.complete(cluster.node('late').join('other'))
    await cluster.publish('missed')
    await cluster.run(29_600)
    await cluster.join()
    await cluster.run(5000)
    expect(heard[0]).toBeOneOf(['missed', 'gap in a'])
  },
)

test('a message from before the subscription is no gap after a late join', async () => {
  await using cluster = await withNewcomers(4)
  await cluster.publish('earlier')
  const heard = await cluster.isolate()
  await cluster.run(2000)
  await cluster.join()
  await cluster.run(60_000)
  expect(heard).toEqual([])
})

test.each([4, 9])('a newcomer that joins %i members at once has no gap', async (nodes) => {
  await using cluster = await withNewcomers(nodes)
  await cluster.publish('earlier')
  await cluster.run(2000)
  cluster.start('new')
  const heard = await cluster.listen('new', 'a')
  await cluster.publish('later')
  await cluster.run(60_000)
  expect(heard).toEqual(['later'])
})
