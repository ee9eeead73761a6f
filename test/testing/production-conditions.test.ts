// Tests busy processes, shared machines, firewalls and limits on packets in a virtual cluster.

import { expect, test } from 'vitest'
import { Random } from '../../src/core/index.ts'
import { simCluster } from '../../src/testing/index.ts'

test('a busy node answers late, also after a freeze, until it is idle again', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  cluster.node('n2').onRequest('time', () => 'now')
  const timeRequest = async () => {
    const startMs = cluster.nowMs
    const answered = cluster.node('n1').request('n2', 'time', '')
    return await cluster.complete(answered.then(() => cluster.nowMs - startMs))
  }
  cluster.busy('n2', 200)
  cluster.freeze('n2', 500)
  await cluster.run(510)
  expect(await timeRequest()).toBeGreaterThan(150)
  cluster.busy('n2', 0)
  expect(await timeRequest()).toBeLessThan(20)
})

test('nodes of one host share an IP address, and crash together', async () => {
  await using cluster = await simCluster({
    nodes: ['a1', 'a2', 'a3', 'b1'],
    options: (name) => ({ host: name.slice(0, 1) }),
  })
  const members = cluster.node('b1').members()
  expect(members.map(({ address }) => address).sort()).toEqual([
    '10.0.0.1:7946',
    '10.0.0.1:7947',
    '10.0.0.1:7948',
    '10.0.0.2:7946',
  ])
  cluster.kill('a3')
  expect(cluster.names).toEqual(['a1', 'a2', 'b1'])
  cluster.crash('a1')
  expect(cluster.names).toEqual(['b1'])
})

test('a limit on packets drops only the large datagrams of the named nodes', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const random = new Random(1)
  const arrived: string[] = []
  cluster.limitPackets(400, ['n2'])
  for (const name of ['n2', 'n3']) {
    cluster.node(name).onMessage((payload) => arrived.push(`${name} ${payload.length}`))
    await cluster.run(30_000)
    for (const length of [10, 500]) {
      const payload = Uint8Array.from({ length }, () => random.below(256))
      await cluster.complete(cluster.node('n1').send(name, payload))
      await cluster.run(100)
    }
  }
  expect(arrived).toEqual(['n2 10', 'n3 10', 'n3 500'])
})

test('a firewall rejects the traffic between its two groups only, until it heals', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  cluster.node('n2').onRequest('name', () => 'n2')
  const ask = (from: string) => cluster.complete(cluster.node(from).request('n2', 'name', ''))
  await ask('n1')
  cluster.reject(['n1'], ['n2'])
  await expect(ask('n1')).rejects.toMatchObject({ code: 'HEARSAY_NOT_TAKEN' })
  await ask('n3')
  cluster.heal()
  await cluster.run(10_000)
  await ask('n1')
})

test('wrong turns, limits and hosts are refused with their value', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  expect(() => cluster.busy('n1', -1)).toThrow('turnMs: 0, or 1 to 60000 expected, got -1')
  expect(() => cluster.limitPackets(0)).toThrow('got 0')
  expect(() => cluster.start('n2', { host: 7 as never })).toThrow('host: a string expected, got 7')
})
