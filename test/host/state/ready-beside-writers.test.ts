// `state.ready()` needs the values from before its call, although its store never equals that of a writer.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const WRITERS = ['n1', 'n2', 'n3']

/** Each writer keeps raising its own number. Returns the last numbers. */
function keepWriting(cluster: SimCluster, everyMs: number, bytes: number): number[] {
  const counts = WRITERS.map(() => 0)
  for (const [at, name] of WRITERS.entries()) {
    const map = cluster.node(name).state.map('load')
    const write = (count: number) => {
      counts[at] = count
      map.set(name, `${count}`.padEnd(bytes)).catch(() => {})
      cluster.after(everyMs, () => write(count + 1))
    }
    cluster.after((at * everyMs) / WRITERS.length, () => write(1))
  }
  return counts
}

test.each([
  { nodes: 3, turnMs: 500, everyMs: 500, bytes: 1 },
  { nodes: 3, turnMs: 150, everyMs: 50, bytes: 2000 },
  { nodes: 8, turnMs: 500, everyMs: 200, bytes: 2000 },
])(
  'a newcomer with turns of $turnMs ms becomes ready beside $nodes members that write $bytes bytes',
  async ({ nodes, turnMs, everyMs, bytes }) => {
    await using cluster = await simCluster({ nodes, seed: 1, options: { logger: false } })
    await cluster.run(5000)
    const counts = keepWriting(cluster, everyMs, bytes)
    await cluster.run(1000)
    const [{ state }, before] = [cluster.start('new'), [...counts]]
    cluster.busy('new', turnMs)
    const ready = await cluster.complete(state.ready({ required: true, timeoutMs: 8000 }))
    expect(ready.peersSynced).toBeGreaterThanOrEqual(3)
    for (const [at, count] of before.entries())
      expect(Number(state.map('load').get(`n${at + 1}`))).toBeGreaterThanOrEqual(count)
  },
)
