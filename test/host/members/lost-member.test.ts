// A node whose only member ends during its start, or soon after it.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'
import { QUIET } from './starts.ts'

const aloneAfterMs = 20_000
const ENDS = {
  'loses its host': (cluster: SimCluster) => cluster.crash('n1'),
  'is killed': (cluster: SimCluster) => cluster.kill('n1'),
  leaves: (cluster: SimCluster) => void cluster.node('n1').leave({ onUnfinished: () => {} }),
}
/** They cover each step of a start. */
const DELAYS_MS = Array.from({ length: 10 }, (_, at) => at)

async function running(): Promise<SimCluster> {
  const cluster = await simCluster({ nodes: 1, options: QUIET })
  await cluster.complete(cluster.node('n1').state.map('flags').set('on', true))
  await cluster.run(10_000)
  return cluster
}

test.each(
  Object.entries(ENDS).flatMap(([how, end]) => [1, 2].map((count) => ({ count, how, end }))),
)('$count new nodes are ready after aloneAfterMs if their member $how', async ({ count, end }) => {
  const unready: unknown[] = []
  for (const delayMs of DELAYS_MS) {
    await using cluster = await running()
    const names = ['a', 'b'].slice(0, count)
    const nodes = names.map((name) => cluster.start(name, { ...QUIET, aloneAfterMs }))
    await cluster.run(delayMs)
    end(cluster)
    const ready = Promise.all(nodes.map((node) => node.ready({ timeoutMs: aloneAfterMs + 90_000 })))
    await cluster
      .complete(ready, { withinMs: 120_000 })
      .catch(({ message }) => unready.push([delayMs, message]))
  }
  expect(unready).toEqual([])
})

test('a node never begins alone beside a member that blocks during its start', async () => {
  for (const delayMs of DELAYS_MS) {
    await using cluster = await running()
    const node = cluster.start('new', { ...QUIET, aloneAfterMs })
    await cluster.run(delayMs)
    cluster.freeze('n1', 4 * aloneAfterMs)
    const flag = node.ready({ timeoutMs: 170_000 }).then(() => node.state.map('flags').get('on'))
    expect(await cluster.complete(flag, { withinMs: 180_000 })).toBe(true)
  }
})
