// `state.ready()` among members that have not caught up themselves, and its error if one does not answer.

import { expect, test } from 'vitest'
import type { Node } from '../../../src/host/api/node-api.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'
import { FixedSeeds } from '../members/fixed-seeds.ts'

const REQUIRED = { required: true }
const options = { logger: false } as const
const range = (length: number) => Array.from({ length }, (_, at) => at)

/** Two members that have held `flags` keys for a while. */
async function running(flags: number, seed = 1): Promise<SimCluster> {
  const cluster = await simCluster({ nodes: 2, seed, options })
  const map = cluster.node('n1').state.map('flags')
  await cluster.complete(Promise.all(range(flags).map((at) => map.set(`flag ${at}`, at * 7919))))
  await cluster.run(10_000)
  return cluster
}

async function flagsWhenReady(node: Node): Promise<number> {
  await node.state.ready(REQUIRED)
  return node.state.map('flags').keys().length
}

const startAll = (cluster: SimCluster, count: number) =>
  range(count).map((at) => cluster.start(`new-${at}`))

/** Starts newcomers, and returns as soon as they all know each other. Without UDP, none has compared with `n1` yet. */
async function joinedWithoutValues(cluster: SimCluster, count: number): Promise<Node[]> {
  cluster.block('udp', ['n1'])
  const newcomers = startAll(cluster, count)
  while (!newcomers.every((node) => node.members().length === count + 1)) await cluster.run(0.1)
  return newcomers
}

const messageOf = (promise: Promise<unknown>) => promise.then(String, ({ message }) => message)

test.each([
  [1, 10],
  [2000, 4],
  [2000, 10],
  [10, 25],
])('%i flags are at each of %i newcomers when it is ready', async (flags, added) => {
  await using cluster = await running(flags)
  const seen = await cluster.complete(Promise.all(startAll(cluster, added).map(flagsWhenReady)))
  expect(seen).toEqual(Array(added).fill(flags))
})

test('newcomers that never call ready vouch for no other either', async () => {
  await using cluster = await running(2000)
  const newcomers = startAll(cluster, 12)
  const seen = await cluster.complete(Promise.all(newcomers.slice(8).map(flagsWhenReady)))
  expect(seen).toEqual([2000, 2000, 2000, 2000])
})

test('a silent newcomer delays the others by less than a second', async () => {
  await using cluster = await running(100)
  cluster.start('stuck')
  await cluster.run(100)
  cluster.freeze('stuck', 60_000)
  const ready = Promise.all(startAll(cluster, 6).map(flagsWhenReady))
  expect(await cluster.complete(ready, { withinMs: 1000 })).toEqual(Array(6).fill(100))
})

test.each([3, 20])('%i members that start together all become ready', async (count) => {
  await using cluster = await simCluster({ nodes: 1, options })
  const ready = Promise.all(
    [cluster.node('n1'), ...startAll(cluster, count - 1)].map(flagsWhenReady),
  )
  expect(await cluster.complete(ready, { withinMs: 3000 })).toEqual(Array(count).fill(0))
})

test('members that start together become ready although one of them is killed', async () => {
  await using cluster = await simCluster({ nodes: 4, options })
  cluster.kill('n4')
  expect(await cluster.complete(Promise.all(cluster.nodes.map(flagsWhenReady)))).toEqual([0, 0, 0])
})

test('newcomers reject while the members with the values are silent, and name them', async () => {
  await using cluster = await simCluster({ nodes: 1, options })
  const { address } = cluster.node('n1')
  await cluster.run(10_000)
  await cluster.node('n1').state.map('flags').set('kill switch', true)
  const newcomers = await joinedWithoutValues(cluster, 4)
  cluster.freeze('n1', 60_000)
  const errors = newcomers.map((node) => messageOf(flagsWhenReady(node)))
  for (const error of await cluster.complete(Promise.all(errors)))
    expect(error).toContain(`waited for n1 at ${address}: check`)
})

test('members that start together become ready although the host of one is lost', async () => {
  await using cluster = await simCluster({ nodes: 1, options })
  const newcomers = await joinedWithoutValues(cluster, 3)
  cluster.crash('n1')
  expect(await cluster.complete(Promise.all(newcomers.map((node) => node.ready())))).toHaveLength(3)
})

test('seeds that restart together wait for the members that search for them', async () => {
  const seeds = ['a', 'b']
  const cluster = new FixedSeeds(seeds)
  const nodes = await cluster.form(2)
  await cluster.complete(nodes.map((node) => node.state.map('flags').set('on', true)))
  await cluster.end(seeds, 'leave')
  const seen = await cluster.complete(seeds.map((name) => flagsWhenReady(cluster.start(name))))
  expect(seen).toEqual([1, 1])
})

test('the seeds of a new cluster become ready within 3 s', async () => {
  const cluster = new FixedSeeds(['a', 'b'])
  const ready = ['a', 'b'].map((name) => cluster.start(name).state.ready())
  expect(await cluster.complete(ready)).toEqual(Array(2).fill({ settled: true, peersSynced: 1 }))
  expect(cluster.time.nowMs).toBeLessThan(3000)
})

test('a start beside a paused seed names the address that does not answer', async () => {
  await using cluster = await simCluster({ nodes: 1, options })
  const { address } = cluster.node('n1')
  cluster.freeze('n1', 60_000)
  const ready = cluster.start('new').ready({ timeoutMs: 3000 })
  expect(await cluster.complete(messageOf(ready))).toContain(
    `${address}; check whether a process there is paused`,
  )
})

test('an abort ends the search at once', async () => {
  await using cluster = await simCluster({ nodes: 2, options })
  const abort = new AbortController()
  cluster.freeze('n1', 60_000)
  const ready = messageOf(cluster.node('n2').state.ready({ signal: abort.signal }))
  await cluster.run(300)
  abort.abort(new Error('stop'))
  expect(await cluster.complete(ready, { withinMs: 10 })).toBe('stop')
})

test('a cold start of 40 members links each of them with few others', async () => {
  await using cluster = await simCluster({ nodes: 40, seed: 1, options })
  await cluster.run(5000)
  const links = cluster.nodes.map((node) => node.metrics().links_open ?? 0).sort((a, b) => a - b)
  expect(links[20]).toBeLessThanOrEqual(16)
})

test('in a cold start of 40 members, most compare with only a few others', async () => {
  await using cluster = await simCluster({ nodes: 40, seed: 1, options })
  const syncs = cluster.nodes.map((node) => node.metrics().state_syncs_total ?? 0)
  expect(syncs.sort((a, b) => a - b)[30]).toBeLessThan(15)
  expect(cluster.nowMs).toBeLessThan(2000)
})

test('a large cold start ends although the members with the first names are killed in it', async () => {
  await using cluster = await simCluster({ nodes: 1, options })
  const newcomers = await joinedWithoutValues(cluster, 24)
  const first = cluster.names.toSorted().slice(0, 6)
  for (const name of first) cluster.kill(name)
  const rest = newcomers.filter(({ name }) => !first.includes(name))
  const ready = Promise.all(rest.map((node) => node.ready()))
  expect(await cluster.complete(ready, { withinMs: 15_000 })).toHaveLength(19)
})

test('a newcomer among many busy members waits for the one that it has asked', async () => {
  await using cluster = await simCluster({ nodes: 24, seed: 1, options })
  await cluster.run(10_000)
  const others = cluster.nodes
  const received = () => others.map((one) => one.metrics().link_messages_received_total ?? 0)
  const before = received()
  for (const { name } of others) cluster.busy(name, 120)
  await cluster.add('new')
  const asked = received().filter((count, at) => count > (before[at] ?? 0))
  expect(asked.length).toBeLessThanOrEqual(2)
})
