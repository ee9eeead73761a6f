// A write reaches all members directly or through relays, and ring neighbours resend what was lost.

import { expect } from 'vitest'
import type { Cluster } from '../../../src/sim/index.ts'
import { idsOf, scenario, seconds } from '../scenario.ts'

/** Deltas without periodic comparisons, unless configured. */
const options = { stateSyncIntervalMs: 0 }

function sent(cluster: Cluster): number {
  return cluster
    .living()
    .reduce((sum, id) => sum + cluster.counter(id, 'state_messages_sent_total'), 0)
}

function missing(cluster: Cluster, name: string): readonly string[] {
  return cluster.living().filter((id) => cluster.held(id, name).length === 0)
}

for (const [members, hops] of [
  [7, 1],
  [9, 2],
  [13, 1],
  [50, 2],
] as const) {
  scenario(`a write reaches ${members} members within ${hops} × the delay`, ({ start }) => {
    const cluster = start({ members, seed: 431, options })
    const [writer = ''] = cluster.living()
    cluster.disturb({ delayMinMs: 50, delayMeanMs: 0 })
    cluster.set(writer, 'role', 'search')
    cluster.run(50 * hops + 1)
    expect(missing(cluster, writer)).toEqual([])
  })
}

scenario('a write costs each member one packet, and two more on the ring', ({ start }) => {
  const cluster = start({ members: 25, seed: 432, options })
  cluster.set('a', 'role', 'search')
  cluster.run(seconds(5))
  expect(sent(cluster)).toBeLessThanOrEqual(24 + 2 * 25)
})

scenario('ring neighbours send a write to members that the writer cannot reach', ({ start }) => {
  const cluster = start({ members: 25, seed: 433, options })
  cluster.cutOneWay(['a'], ['d', 'e', 'f', 'g'])
  cluster.set('a', 'role', 'search')
  cluster.run(200)
  expect(missing(cluster, 'a')).toEqual([])
})

scenario('a member that gets no delta receives the write by a comparison', ({ start }) => {
  const cluster = start({ members: 9, seed: 434 })
  // Names determine the neighbours: here five of eight do not reach e.
  cluster.cutOneWay(['a', 'b', 'c', 'd', 'i'], ['e'])
  cluster.set('a', 'role', 'search')
  cluster.run(seconds(3))
  expect(missing(cluster, 'a')).toEqual([])
})

scenario('with a third of all packets lost deltas still reach nearly all members', ({ start }) => {
  let missed = 0
  // Neighbours send several deltas in one packet, so a run misses none or a few at once.
  for (const seed of [435, 436, 437, 438, 439]) {
    const cluster = start({ members: 25, seed, options })
    cluster.lose(0.3)
    for (const id of idsOf(25)) cluster.set(id, 'role', id)
    cluster.run(seconds(1))
    missed += idsOf(25).flatMap((id) => missing(cluster, id)).length
  }
  // Of 3000.
  expect(missed).toBeLessThanOrEqual(15)
})

scenario('with continuous writes the writer leaves a part of the sends to others', ({ start }) => {
  const cluster = start({ members: 50, seed: 436, options })
  const before = cluster.counter('m1', 'state_bytes_sent_total')
  for (let i = 0; i < 400; i++) {
    cluster.set('m1', `key-${i % 40}`, new Uint8Array(100))
    cluster.run(5)
  }
  // 200 writes a second to 49 others would be a megabyte a second.
  const sentBytes = cluster.counter('m1', 'state_bytes_sent_total') - before
  expect(sentBytes / 2).toBeLessThan(450_000)
  cluster.run(seconds(1))
  for (const id of cluster.living()) expect(cluster.held(id, 'm1').length).toBeGreaterThan(36)
})
