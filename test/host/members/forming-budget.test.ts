// The budget of a start: what each of 300 whole nodes with a key may send until all are ready and know each other.
// Each joins three seeds. The budgets lie about a third above the costs.

import { expect, test } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'

const NODES = 300
const KEY = new Uint8Array(32).fill(7)
/** The costs that a start has only put off count too. */
const AFTERWARDS_MS = 5000

async function costsOfForming(gapMs: number) {
  await using cluster = await simCluster({ nodes: 1, seed: 1, options: { keyring: [KEY] } })
  const ready: Promise<unknown>[] = []
  for (let number = 2; number <= NODES; number++) {
    const node = cluster.start(`n${number}`)
    ready.push(node.ready({ atLeast: NODES }))
    await cluster.run(gapMs)
  }
  await cluster.complete(Promise.all(ready))
  await cluster.run(AFTERWARDS_MS)
  const all = cluster.nodes.map((node) => node.metrics())
  const each = (name: string) => all.reduce((sum, one) => sum + (one[name] ?? 0), 0) / NODES
  return {
    suspicions: each('suspicions_total'),
    streams: each('streams_dialled_total'),
    packets: each('packets_sent_total'),
    bytes: each('packet_bytes_sent_total') + each('tcp_bytes_sent_total'),
  }
}

test.each([
  ['in turn', 30, { streams: 9, packets: 135, bytes: 30_000 }],
  ['at once', 0, { streams: 22, packets: 130, bytes: 50_000 }],
])(
  '300 nodes that start %s stay within the budget of each member',
  async (_, gapMs, budget) => {
    const costs = await costsOfForming(gapMs)
    expect(costs.suspicions).toBe(0)
    for (const cost of ['streams', 'packets', 'bytes'] as const)
      expect.soft(costs[cost], cost).toBeLessThanOrEqual(budget[cost])
  },
  600_000,
)
