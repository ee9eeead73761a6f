// Tests faults that meet a node just while it starts or leaves.

import { expect, test } from 'vitest'
import { simCluster } from '../../src/testing/index.ts'

test('an author that leaves at once repairs an event whose copies were all lost', async () => {
  await using cluster = await simCluster({ nodes: 2, options: { retransmitMult: 1 } })
  const names: string[] = []
  cluster.node('n2').on('user', ({ name }) => names.push(name))
  await cluster.run(5000)
  cluster.block('udp', ['n1'])
  cluster.after(60, () => cluster.heal())
  void cluster.node('n1').broadcast('last')
  await cluster.complete(cluster.node('n1').leave())
  await cluster.run(5000)
  expect(names).toEqual(['last'])
})

test('a node that started behind a full accept queue returns to UDP within 15 s of its end', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const node = cluster.start('n4')
  cluster.blockInbound(['n4'])
  await cluster.run(70_000)
  expect(node.metrics().outbound_only).toBe(1)
  cluster.heal()
  await cluster.run(16_000)
  expect(await cluster.complete(node.ping('n1'))).toMatchObject({ protocol: 'udp' })
})

test('a worker that returns after all have forgotten it is alive for the other workers', async () => {
  await using cluster = await simCluster({
    nodes: ['a', 'b', 'worker1', 'worker2'],
    options: (name) => ({ outboundOnly: name.startsWith('worker') }),
  })
  cluster.blockInbound(['worker1', 'worker2'])
  cluster.block('udp', ['worker1', 'worker2'])
  await cluster.run(5000)
  cluster.crash('worker2')
  await cluster.run(70_000)
  cluster.start('worker2')
  expect(await cluster.until(() => cluster.viewsAgree())).toBeLessThan(5000)
})
