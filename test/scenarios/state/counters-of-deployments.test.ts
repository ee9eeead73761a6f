// Each process of each deployment counts in the same thousands of counters. Their room must not grow for ever.

import { expect, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'

const COUNTERS = 9000
/** Long names make each deployment take as much room as several do with usual ones. */
const nameOf = (release: number, at: number) => `${release}-${at}-${'x'.repeat(120)}`

test('after 36 deployments, each view counts once, and the store has room', async () => {
  await using cluster = await simCluster({
    nodes: [0, 1].map((at) => nameOf(0, at)),
    options: { logger: false },
  })
  const sizes: number[] = []
  for (let release = 1; release <= 36; release++) {
    for (const { state } of cluster.nodes)
      for (let at = 0; at < COUNTERS; at++) {
        await state.counter(`views/${at}`).add(at % 2 ? -1 : 2, { acks: 1 })
        if (at % 1000 === 0) await cluster.run(200)
      }
    for (const [at, old] of cluster.nodes.entries()) {
      await cluster.complete(cluster.start(nameOf(release, at)).ready())
      await cluster.complete(old.leave())
      // The cluster keeps the last node of each name, and 72 stores would fill the heap.
      cluster.start(old.name)
      cluster.kill(old.name)
    }
    for (let seconds = 0; seconds < 60; seconds++) {
      await cluster.run(1000)
      for (const { state } of cluster.nodes)
        expect([0, COUNTERS - 1].map((at) => state.counter(`views/${at}`).value)).toEqual([
          4 * release,
          -2 * release,
        ])
    }
    sizes.push(cluster.nodes[0]?.state.stats().bytes ?? 0)
  }
  expect(Math.max(...sizes)).toBeLessThan(48 * 2 ** 20)
})
