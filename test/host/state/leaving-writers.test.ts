// A writer that leaves passes its writes on to members that stay, or reports that it could not.

import { expect, test, vi } from 'vitest'
import { simCluster } from '../../../src/testing/index.ts'

test('a large transfer reaches all members, though the writer has no time to serve each', async () => {
  await using cluster = await simCluster({
    nodes: 12,
    options: { compression: false, logger: false },
  })
  const writer = cluster.node('n1')
  const keys = Array.from({ length: 200 }, (_, at) => `${at}`)
  const valueFor = (key: string) => key.padEnd(12_000, 'x')
  for (const key of keys) void writer.state.map('m').set(key, valueFor(key))
  await cluster.complete(writer.leave({ timeoutMs: 600 }))
  await cluster.run(10_000)
  const wrongKeys = cluster.nodes.map(({ state }) =>
    keys.filter((key) => state.map('m').get(key) !== valueFor(key)),
  )
  expect(wrongKeys).toEqual(Array(11).fill([]))
})

test('writers that leave together wait for the slow member that stays', async () => {
  await using cluster = await simCluster({ nodes: 9, options: { compression: false } })
  const writers = cluster.nodes.slice(1)
  cluster.busy('n1', 60)
  for (const { name, state } of writers) {
    for (let at = 0; at < 15; at++) void state.map('m').set(`${name} ${at}`, 'x'.repeat(12_000))
  }
  await cluster.complete(Promise.all(writers.map((node) => node.leave())))
  await cluster.run(1000)
  expect(cluster.node('n1').state.map('m').keys()).toHaveLength(120)
})

test('a silent member delays the leave of a writer by half a second at most', async () => {
  await using cluster = await simCluster({ nodes: 5 })
  const onLeave = vi.fn()
  cluster.node('n2').on('member-leave', onLeave)
  cluster.crash('n5')
  await cluster.node('n1').state.map('m').set('k', 1)
  void cluster.node('n1').leave()
  await cluster.run(600)
  expect(onLeave).toHaveBeenCalledOnce()
})

test('a leave reports the writes that no member has confirmed, but no leases', async () => {
  await using cluster = await simCluster({ nodes: 3, options: { logger: false } })
  const [writer, onUnfinished] = [cluster.node('n1'), vi.fn()]
  cluster.partition(['n1'])
  await writer.state.map('m').set('k', 1, { acks: 1 })
  await writer.state.map('m').set('lease', 1, { lease: true, acks: 1 })
  await cluster.complete(writer.leave({ onUnfinished }))
  expect(onUnfinished).toHaveBeenCalledWith(expect.objectContaining({ writes: 1 }))
})
