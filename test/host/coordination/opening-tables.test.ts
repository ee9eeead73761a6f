// Many members open a table at different moments, and ask others that do not have it yet.

import { expect, test, vi } from 'vitest'
import { SharedCounts } from '../../../src/adapters/limits/shared-counts.ts'
import type { Node } from '../../../src/host/api/node-api.ts'
import { hostOf } from '../../../src/host/coordination/base/host.ts'
import { simCluster } from '../../../src/testing/index.ts'

const hit = (node: Node, key: string) =>
  SharedCounts.of(node).apply({ key, how: 'add', hits: 1, windowMs: 600_000 })

test('many members that open their rate limits one after another cause one rumor each', async () => {
  await using cluster = await simCluster({ nodes: 18, seed: 1 })
  await cluster.run(5000)
  const incarnations = () =>
    cluster
      .node('n1')
      .members()
      .map(({ incarnation }) => incarnation)
  const before = incarnations()
  for (const node of cluster.nodes) {
    void hit(node, node.name)
    await cluster.run(50)
  }
  await cluster.run(15_000)
  expect(Math.max(...incarnations().map((now, at) => now - (before[at] ?? 0)))).toBe(1)
})

test('a member that restarts just after it lacked the table shares the counts later', async () => {
  await using cluster = await simCluster({ nodes: 18, seed: 1 })
  await cluster.run(5000)
  const hitAll = async (name: string) => {
    const counts = Promise.all([...'abcdefgh'].map((key) => hit(cluster.node(name), key)))
    await cluster.run(4000)
    return (await counts).map(({ hits }) => hits)
  }
  await hitAll('n1')
  cluster.kill('n2')
  await cluster.start('n2')
  await cluster.run(3000)
  SharedCounts.of(cluster.node('n2'))
  await cluster.run(1000)
  expect(await hitAll('n2')).toEqual(Array(8).fill(2))
  expect(await hitAll('n1')).toEqual(Array(8).fill(3))
})

test.each([0, 1500])(
  'among many members, the first hit of a process that blocks for %d ms needs only the change and its copy',
  async (blockMs) => {
    await using cluster = await simCluster({ nodes: 18, seed: 1 })
    for (const node of cluster.nodes) SharedCounts.of(node)
    await cluster.run(5000)
    const asked = cluster.nodes.map((node) => vi.spyOn(hostOf(node), 'beginRequest'))
    const count = hit(cluster.node('n1'), 'client')
    if (blockMs > 0) cluster.freeze('n1', blockMs)
    await cluster.run(8000)
    expect((await count).hits).toBe(1)
    const calls = asked
      .flatMap(({ mock }) => mock.calls)
      .filter(([, name]) => name === 'hearsay:counts')
    const ops = calls.map(([, , text]) => JSON.parse(String(text)).op)
    expect(ops.toSorted()).toEqual(['changes', 'rows'])
  },
)

test('among many busy members without a rate limit, a new limiter finds each count', async () => {
  await using cluster = await simCluster({ nodes: 40, seed: 1 })
  const keys = [...'abcdefghijkl']
  SharedCounts.of(cluster.node('n2'))
  await cluster.run(5000)
  await cluster.complete(Promise.all(keys.map((key) => hit(cluster.node('n1'), key))))
  await cluster.run(5000)
  const newcomer = cluster.start('web')
  SharedCounts.of(newcomer)
  for (const [at, name] of cluster.names.entries()) cluster.busy(name, 160 + 8 * ((7 * at) % 10))
  await cluster.complete(newcomer.ready())
  await cluster.run(3000)
  const counts = await cluster.complete(Promise.all(keys.map((key) => hit(newcomer, key))))
  expect(counts.map(({ hits }) => hits)).toEqual(keys.map(() => 2))
})

test.each([60, 200])(
  'among members without a rate limit and with turns of %d ms, a leave lowers no answer',
  async (turnMs) => {
    await using cluster = await simCluster({ nodes: 18, seed: 1 })
    const limiters = cluster.nodes.slice(0, 3)
    const hitAll = (node: Node) => Promise.all([...'abcdefghijkl'].map((key) => hit(node, key)))
    for (const node of limiters) SharedCounts.of(node)
    await cluster.run(3000)
    for (const node of limiters) await cluster.complete(hitAll(node))
    await cluster.run(3000)
    for (const [at, name] of cluster.names.entries()) cluster.busy(name, turnMs + ((7 * at) % 10))
    const calls = []
    const left = cluster.node('n1').leave()
    for (let round = 0; round < 15; round++) {
      calls.push(hitAll(cluster.node('n2')))
      await cluster.run(100)
    }
    const [counts] = await cluster.complete(Promise.all([Promise.all(calls), left]))
    expect(counts.flat().filter(({ hits }) => hits <= limiters.length)).toEqual([])
  },
)
