// The source of a write sends at most twice as much as the source of an event.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const VALUE = 'x'.repeat(100)
const options = { compression: false, stateSyncIntervalMs: 0, probeIntervalMs: 60_000 }

/** The least that the first node sends for one of three calls, which leaves out its pings. */
async function bytesOf(cluster: SimCluster, call: (key: string) => unknown): Promise<number> {
  const sent = () => cluster.node('n1').metrics().packet_bytes_sent_total ?? 0
  const sizes: number[] = []
  for (const key of ['a', 'b', 'c']) {
    const before = sent()
    call(key)
    await cluster.run(1000)
    sizes.push(sent() - before)
  }
  return Math.min(...sizes)
}

test.each([3, 7, 8, 9, 13, 17, 40])(
  'among %i members a write costs its source at most two events, also with acks',
  async (nodes) => {
    await using cluster = await simCluster({ nodes, options })
    await cluster.run(5000)
    const source = cluster.node('n1')
    const map = source.state.map('m')
    const event = await bytesOf(cluster, (key) => source.broadcast(key, VALUE))
    expect(await bytesOf(cluster, (key) => map.set(key, VALUE))).toBeLessThan(2 * event)
    const acked = await bytesOf(cluster, (key) => map.set(key, VALUE, { acks: 'all' }))
    expect(acked).toBeLessThan(2 * event)
  },
)
