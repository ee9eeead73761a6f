// Tests `node.ping` where packets go by TCP, so that a ping may have to open a connection first.

import { expect, onTestFinished, test } from 'vitest'
import { simCluster } from '../../../../src/testing/index.ts'

const NODES = 30

/** Starts a cluster, and returns a function that pings all other members from the newest. */
async function overTcp(delayMs: number, turnMs = 0) {
  const options = () => ({ tcpOnly: true, logger: false as const })
  const cluster = await simCluster({ nodes: NODES - 1, delayMs, options })
  onTestFinished(() => cluster.close())
  // Members that start together compare their values, each with all others.
  const node = await cluster.add('new')
  await cluster.until(() => cluster.viewsAgree())
  if (turnMs > 0) for (const name of cluster.names) cluster.busy(name, turnMs)
  // Gossip has not connected this node to all members yet.
  expect(node.metrics().tunnels_open).toBeLessThan(NODES - 5)
  const pingAll = (timeoutMs?: number) =>
    cluster.complete(
      Promise.all(cluster.names.slice(0, -1).map((name) => node.ping(name, { timeoutMs }))),
    )
  return { cluster, node, pingAll }
}

test('busy members answer a ping that has to connect first', async () => {
  const { pingAll } = await overTcp(20, 100)
  for (const { protocol } of await pingAll()) expect(protocol).toBe('tcp')
})

test('the round trip does not include the time to connect', async () => {
  const { pingAll } = await overTcp(50)
  const sumMs = (await pingAll(5000)).reduce((sum, { rttMs }) => sum + rttMs, 0)
  expect(sumMs / (NODES - 1)).toBeLessThan(1.25 * 2 * 50)
})

test('a ping of a silent member ends within its timeoutMs', async () => {
  const { cluster, node } = await overTcp(1)
  cluster.crash('n2')
  const startMs = cluster.nowMs
  let endMs = Number.POSITIVE_INFINITY
  const noteEnd = () => {
    endMs = cluster.nowMs
  }
  const ping = cluster.complete(node.ping('n2', { timeoutMs: 200 }).finally(noteEnd))
  await expect(ping).rejects.toMatchObject({ code: 'HEARSAY_TIMEOUT' })
  expect(endMs - startMs).toBeLessThan(250)
})
