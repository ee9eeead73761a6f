// The empty feeds of former members are packed. They still keep deleted keys from returning.

import { expect } from 'vitest'
import { encodeDelta, encodeMessage, encodeRumor } from '../../../src/core/wire/index.ts'
import type { Cluster } from '../../../src/sim/index.ts'
import { minutes, scenario, seconds } from '../scenario.ts'

const OPTIONS = { stateEvictAfterMs: minutes(1) }

function add(cluster: Cluster, id: string, seed: string): void {
  cluster.start(id)
  cluster.join(id, seed)
  cluster.run(seconds(5))
}

/** Makes the living members forget these names, as they do by themselves after a day. */
function remove(cluster: Cluster, ...names: readonly string[]): void {
  for (const id of cluster.living()) {
    for (const name of names) cluster.command(id, { kind: 'remove', name })
  }
  // Each comparison opens the packed feeds again, until a minute has passed without a difference.
  cluster.run(minutes(2))
}

const packed = (cluster: Cluster, id: string) => cluster.stats(id).packedFeeds

scenario('a key stays deleted for a returning member, although all others are new', ({ start }) => {
  const setup = { members: ['a', 'b', 'e', 'w'], seed: 571, options: OPTIONS }
  const cluster = start({ ...setup, durability: 'fsync' })
  cluster.share('w', 'jobs', 'one', 'running')
  cluster.run(seconds(5))
  cluster.crash('e')
  cluster.run(seconds(30))
  cluster.unshare('w', 'jobs', 'one')
  cluster.run(seconds(5))
  cluster.crash('w')
  cluster.run(seconds(30))
  remove(cluster, 'e', 'w')
  expect([packed(cluster, 'a'), packed(cluster, 'b')]).toEqual([1, 1])
  add(cluster, 'late', 'a')
  for (const id of ['a', 'b']) {
    cluster.leave(id)
    cluster.run(seconds(10))
    cluster.crash(id)
  }
  expect(packed(cluster, 'late')).toBe(1)
  cluster.restart('e')
  cluster.join('e', 'late')
  cluster.run(seconds(30))
  expect([cluster.shared('e', 'jobs'), cluster.shared('late', 'jobs')]).toEqual([[], []])
})

scenario('members acknowledge the packed feed of a member that returns', ({ start }) => {
  const cluster = start({ members: 8, seed: 572, options: OPTIONS })
  // With so many feeds, comparisons name none of them.
  for (const id of 'abdefgh') cluster.set(id, 'role', 'worker')
  cluster.share('c', 'jobs', 'one', 'running')
  cluster.unshare('c', 'jobs', 'one')
  cluster.run(seconds(30))
  cluster.partition(['c'])
  cluster.run(seconds(30))
  remove(cluster, 'c')
  expect(packed(cluster, 'a')).toBe(1)
  cluster.heal()
  cluster.join('c', 'a')
  cluster.run(seconds(30))
  expect([packed(cluster, 'a'), cluster.stats('c').laggards]).toEqual([0, 0])
})

scenario('an operator can remove a name of which only a packed feed is left', ({ start }) => {
  const cluster = start({ members: 3, seed: 573 })
  cluster.share('c', 'jobs', 'one', 'running')
  cluster.unshare('c', 'jobs', 'one')
  cluster.run(seconds(5))
  cluster.crash('c')
  cluster.run(seconds(30))
  remove(cluster, 'c')
  expect(packed(cluster, 'a')).toBe(1)
  expect(cluster.command('a', { kind: 'remove', name: 'c' }).outcome).toEqual({ kind: 'ok' })
})

/** Sends a member the feeds of former members, each with a flag. */
function sendFlags(cluster: Cluster, to: string, from: number, count: number): void {
  const range = { channel: 1, gcVersion: 0, whole: false, above: 0, upTo: 1, aboveGaps: [] }
  const deltas = Array.from({ length: count }, (_, at) => {
    const key = `f${from + at}\0`
    const entry = {
      key,
      version: 1,
      kind: 'set',
      value: Uint8Array.of(1),
      ttlMs: undefined,
    } as const
    return encodeDelta({ ...range, name: `w${from + at}`, generation: 1, entries: [entry] })
  })
  const bytes = encodeMessage({ kind: 'user', payload: encodeRumor(deltas, [], false) })
  cluster.network.deliver({ from: cluster.address('a'), to: cluster.address(to), bytes })
}

scenario('a write fails if the other members have no room for one more feed', ({ start }) => {
  const cluster = start({ members: 2, seed: 574 })
  cluster.share('a', 'kv', 'x', '1')
  cluster.run(seconds(3))
  for (let from = 0; from < 20_000; from += 40) sendFlags(cluster, 'b', from, 40)
  cluster.run(seconds(10))
  expect([cluster.stats('a').streams, cluster.stats('b').streams]).toEqual([20_000, 20_000])
  expect(cluster.share('a', 'kv', 'y', '1').outcome).toEqual({ kind: 'ok' })
  expect(cluster.share('b', 'kv', 'y', '1').outcome).toEqual({ kind: 'no-room', what: 'streams' })
})
