// Datagrams that a busy or distant member reads late are no sign of a firewall.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'
import { loggerInto } from '../../fake-node.ts'

const total = ({ nodes }: SimCluster, metric: string) =>
  nodes.reduce((sum, node) => sum + (node.metrics()[metric] ?? 0), 0)
const blames = (lines: readonly string[]) => lines.filter((line) => line.startsWith('warn UDP'))

/** The others broadcast in turn, one event in a datagram. Returns the delays at n1. */
async function broadcastFor(cluster: SimCluster, ms: number, perSecond: number) {
  const delays: number[] = []
  cluster.node('n1').on('user', ({ text }) => delays.push(cluster.nowMs - Number(text)))
  const [, ...others] = cluster.nodes
  for (let sent = 0; sent < (ms * perSecond) / 1000; sent++) {
    void others[sent % others.length]?.broadcast('e', String(cluster.nowMs))
    await cluster.run(1000 / perSecond)
  }
  await cluster.run(2000)
  return delays
}

test('a member with long turns keeps up with events, blames no firewall, and returns to UDP', async () => {
  const lines: string[] = []
  await using cluster = await simCluster({ nodes: 4, options: { logger: loggerInto(lines) } })
  cluster.busy('n1', 200)
  const delays = await broadcastFor(cluster, 5000, 300)
  expect(delays).toHaveLength(1500)
  expect(Math.max(...delays)).toBeLessThan(2000)
  expect(lines.filter((line) => line.startsWith('warn'))).toEqual([])
  await cluster.run(35_000)
  expect(total(cluster, 'tunnels_open')).toBe(0)
})

test('a member with long turns that reads all its datagrams keeps UDP', async () => {
  await using cluster = await simCluster({ nodes: 4 })
  cluster.busy('n1', 100)
  await broadcastFor(cluster, 3000, 100)
  expect(total(cluster, 'tunnel_packets_sent_total')).toBe(0)
})

test('a socket that has overflowed during a pause is no firewall', async () => {
  const lines: string[] = []
  await using cluster = await simCluster({ nodes: 4, options: { logger: loggerInto(lines) } })
  cluster.busy('n1', 100)
  cluster.freeze('n1', 3000)
  await broadcastFor(cluster, 4000, 300)
  expect(blames(lines)).toEqual([])
})

test('distant members keep UDP', async () => {
  await using cluster = await simCluster({ nodes: 9, delayMs: 300, loss: 0.01 })
  await cluster.run(120_000)
  expect(total(cluster, 'probes_indirect_total')).toBeGreaterThan(100)
  expect(total(cluster, 'tunnel_packets_sent_total')).toBe(0)
})

test.each([
  ['busy', { delayMs: 1, turnMs: 100 }],
  ['distant', { delayMs: 150, turnMs: 0 }],
])('%s members change to TCP within 5 s where UDP is blocked', async (_, { delayMs, turnMs }) => {
  const lines: string[] = []
  const options = { logger: loggerInto(lines) }
  await using cluster = await simCluster({ nodes: 4, delayMs, options })
  for (const name of cluster.names) cluster.busy(name, turnMs)
  await cluster.run(20_000)
  cluster.block('udp', cluster.names)
  await cluster.run(5000)
  for (const node of cluster.nodes)
    expect(node.metrics().tunnel_packets_sent_total).toBeGreaterThan(0)
  expect(blames(lines)).toHaveLength(4)
})

test('where UDP is blocked, the first join delays a lock by half a second at most', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  await cluster.run(5000)
  cluster.start('new')
  cluster.block('udp', cluster.names)
  await cluster.run(30)
  await cluster.complete(
    cluster.node('n1').lock('key', () => {}),
    { withinMs: 500 },
  )
})
