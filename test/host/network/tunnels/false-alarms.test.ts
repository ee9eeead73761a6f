// Short outages and late datagrams look like a lost member or a firewall, and must count as neither.

import { expect, test } from 'vitest'
import { simCluster } from '../../../../src/testing/index.ts'

test('with tcpOnly, nobody fails when a proxy drops all traffic for 3 s and forgets its connections', async () => {
  await using cluster = await simCluster({ nodes: 3, options: { tcpOnly: true } })
  const failed: string[] = []
  for (const node of cluster.nodes)
    node.on('member-failed', ({ member }) => failed.push(member.name))
  await cluster.run(10_000)
  for (let round = 0; round < 20; round++) {
    const name = `n${1 + (round % 3)}`
    cluster.partition([name], { healMs: 3000 })
    cluster.forgetConnections(name)
    await cluster.run(18_137)
  }
  expect(failed).toEqual([])
  for (const node of cluster.nodes) expect(node.metrics().tunnels_open).toBeLessThanOrEqual(2)
})

test('with tcpOnly, a short pause leaves no second connection behind', async () => {
  await using cluster = await simCluster({ nodes: 4, options: { tcpOnly: true } })
  await cluster.run(10_000)
  cluster.freeze('n2', 2500)
  await cluster.run(6000)
  expect(cluster.nodes.map((node) => node.metrics().tunnels_open)).toEqual([3, 3, 3, 3])
})
