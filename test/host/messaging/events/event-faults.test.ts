// Events of any size reach every member as long as one living member holds them.

import { describe, expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

function listen(cluster: SimCluster, name: string): Uint8Array[] {
  const heard: Uint8Array[] = []
  cluster.node(name).on('user', ({ payload }) => heard.push(payload))
  return heard
}

const OUTAGES: Readonly<Record<string, (cluster: SimCluster) => void>> = {
  'a partition': (cluster) => cluster.partition(['n4']),
  'blocked TCP': (cluster) => cluster.block('tcp', ['n4']),
  'blocked UDP': (cluster) => cluster.block('udp', ['n4']),
}

describe.each(Object.entries(OUTAGES))('after two minutes of %s', (_, begin) => {
  test.each([100, 5000])(
    'a member gets the event of %i bytes of an author that has ended',
    async (size) => {
      await using cluster = await simCluster({ nodes: 4 })
      const heard = listen(cluster, 'n4')
      begin(cluster)
      await cluster.node('n1').broadcast('x', new Uint8Array(size))
      await cluster.run(1000)
      cluster.kill('n1')
      await cluster.run(120_000)
      cluster.heal()
      await cluster.run(90_000)
      expect(heard.map(({ length }) => length)).toEqual([size])
    },
  )
})

test('an author with a full store waits for room, and refuses more than may wait', async () => {
  const limits = { payloadBytes: 2000, waitingBytes: 2500 }
  await using cluster = await simCluster({ nodes: 2, options: { limits } })
  const heard = listen(cluster, 'n2')
  const calls = [1, 2, 3, 4, 5].map((i) =>
    cluster.node('n1').broadcast('x', new Uint8Array(1000).fill(i)),
  )
  const outcomes = await cluster.complete(Promise.allSettled(calls))
  await cluster.run(1000)
  expect(heard.map(([first]) => first).sort()).toEqual([1, 2, 3, 4])
  expect(outcomes[4]).toMatchObject({ reason: { code: 'HEARSAY_QUEUE_FULL' } })
})

test('a Buffer may be used again after the call', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const heard = listen(cluster, 'n2')
  const buffer = Buffer.alloc(1000, 1)
  await cluster.node('n1').broadcast('x', buffer)
  buffer.fill(2)
  await cluster.run(1000)
  expect(heard[0]?.[0]).toBe(1)
})

test('a reader of user events gets a gap when a payload has not come for 30 s', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const next = cluster
    .node('n2')
    .events({ kinds: ['user'] })
    .next()
  cluster.block('tcp', ['n2'])
  await cluster.node('n1').broadcast('x', new Uint8Array(1000), { acks: 1 })
  expect((await cluster.complete(next, { withinMs: 36_000 })).value).toMatchObject({
    kind: 'gap',
    missed: 1,
  })
})

test('a node closes while it holds an event back for an earlier write', async () => {
  await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
  const [source, received] = [cluster.node('n1'), [] as string[]]
  cluster.node('n2').on('user', ({ name }) => void received.push(name))
  cluster.block('tcp', ['n2'])
  await source.state.map('m').set('k', 'x'.repeat(5000), { acks: 1 })
  await source.broadcast('changed')
  await cluster.node('n2').close()
  await cluster.run(100)
  expect(received).toEqual([])
})
