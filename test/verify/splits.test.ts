// The storms take a split from what the members show, and never from a fault alone.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { Splits } from '../../verify/support/splits.ts'

type Start = (name: string, options?: { aloneAfterMs?: number }) => void

async function splitsAfter(act: (cluster: SimCluster, start: Start) => void) {
  await using cluster = await simCluster({ nodes: 3, seed: 1 })
  const splits = new Splits(cluster)
  const watch = (node: SimCluster['nodes'][number]) =>
    splits.watch(node, () => cluster.nodes.includes(node))
  for (const node of cluster.nodes) watch(node)
  await cluster.run(3000)
  act(cluster, (name, options) => watch(cluster.start(name, { logger: false, ...options })))
  await cluster.run(60_000)
  return splits.all.map(({ cause, toMs }) => ({ cause, isOver: Number.isFinite(toMs) }))
}

test('a block is a split only from the verdict until the member returns', async () => {
  expect(await splitsAfter((cluster) => cluster.freeze('n1', 2500))).toEqual([])
  expect(await splitsAfter((cluster) => cluster.freeze('n1', 20_000))).toEqual([
    { cause: 'a verdict on a running member', isOver: true },
  ])
})

test('the verdict on a killed process is no split, even if its successor runs', async () => {
  const splits = await splitsAfter((cluster, start) => {
    cluster.kill('n1')
    start('n1')
  })
  expect(splits).toEqual([])
})

test('a newcomer that reaches no member is a second group only if it goes on alone', async () => {
  const startApart =
    (options: { aloneAfterMs?: number }) => (cluster: SimCluster, start: Start) => {
      start('n4', options)
      cluster.partition(['n4'], { healMs: 10_000 })
    }
  expect(await splitsAfter(startApart({}))).toEqual([])
  expect(await splitsAfter(startApart({ aloneAfterMs: 1000 }))).toEqual([
    { cause: 'groups that had not met', isOver: true },
  ])
})
