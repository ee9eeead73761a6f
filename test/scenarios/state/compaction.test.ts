// Processes come and go, and each adds to a counter and adds the same element to a set. Members merge
// these slots, so that the feeds can end.

import { expect } from 'vitest'
import { Random, slotKey } from '../../../src/core/index.ts'
import { encodeTable } from '../../../src/core/state/lattices/tables.ts'
import { encodeDelta, encodeMessage, encodeRumor } from '../../../src/core/wire/index.ts'
import type { Cluster } from '../../../src/sim/index.ts'
import { minutes, scenario, seconds } from '../scenario.ts'
import { disturb } from './disturb.ts'
import { compact, stateOf, visitAs } from './visitors.ts'

function add(cluster: Cluster, id: string, by = 1, map = 'jobs'): void {
  cluster.put(id, map, '', { lattice: 'counter', kind: 'add', by })
}

function change(cluster: Cluster, id: string, kind: 'add' | 'remove'): void {
  cluster.put(id, 'regions', 'north', { lattice: 'element', kind })
}

/** Processes with new names add 1 to each of these counters, add the element, and leave. */
function visit(cluster: Cluster, prefix: string, count: number, maps = (_: number) => ['jobs']) {
  visitAs(cluster, { prefix, count }, (id, at) => {
    for (const map of maps(at)) add(cluster, id, 1, map)
    change(cluster, id, 'add')
  })
}

const slots = (cluster: Cluster, id: string) =>
  stateOf(cluster, id).slots({ lattice: 'counter', map: 'jobs', key: '' })

function sum(cluster: Cluster, id: string, map = 'jobs'): number {
  const read = stateOf(cluster, id).slot('counter', map, '')?.value
  return read?.kind === 'counter' ? read.value : 0
}

const hasElement = (cluster: Cluster, id: string) =>
  stateOf(cluster, id).slot('element', 'regions', 'north') !== undefined
const elementSlots = (cluster: Cluster, id: string) =>
  stateOf(cluster, id).slots({ lattice: 'element', map: 'regions', key: 'north' })
const sums = (cluster: Cluster) => cluster.living().map((id) => sum(cluster, id))
const compacted = (cluster: Cluster, id: string) =>
  slots(cluster, id).filter(({ node }) => node.startsWith('hearsay:compacted:'))

scenario('the parts of ended processes become one slot, also in a busy counter', ({ start }) => {
  const cluster = start({ members: 3, seed: 581 })
  visit(cluster, 'w', 20)
  compact(cluster, 0)
  for (let at = 0; at < 120; at++) {
    add(cluster, 'a')
    cluster.run(seconds(3))
  }
  expect(sums(cluster)).toEqual([140, 140, 140])
  expect(cluster.living().map((id) => slots(cluster, id).length)).toEqual([2, 2, 2])
})

scenario(
  'feeds end although each has another counter, and a restart from disk keeps all',
  ({ start }) => {
    const cluster = start({ members: 2, seed: 582, durability: 'fsync' })
    visit(cluster, 'w', 16, (at) => ['jobs', `tenant-${at}`])
    compact(cluster)
    expect(cluster.stats('a').keys).toBe(19)
    for (const id of ['a', 'b']) cluster.crash(id)
    cluster.restart('a')
    cluster.run(seconds(10))
    expect([sum(cluster, 'a'), sum(cluster, 'a', 'tenant-7')]).toEqual([16, 1])
    expect(cluster.stats('a').keys).toBe(19)
  },
)

scenario('a later compaction includes an earlier one only if that doubles it', ({ start }) => {
  const cluster = start({ members: 2, seed: 583 })
  const counts = ['u', 'v', 'w'].map((prefix) => {
    visit(cluster, prefix, 16)
    compact(cluster)
    return compacted(cluster, 'a').length
  })
  expect([counts, sums(cluster)]).toEqual([
    [1, 1, 2],
    [48, 48],
  ])
})

scenario('a member that was cut off meanwhile goes on with its own row only', ({ start }) => {
  const cluster = start({ members: 3, seed: 584 })
  add(cluster, 'c', 100)
  cluster.run(seconds(5))
  const [before] = slots(cluster, 'c')
  cluster.partition(['c'])
  visit(cluster, 'w', 16)
  compact(cluster)
  expect(slots(cluster, 'a')).toHaveLength(1)
  cluster.heal()
  cluster.join('c', 'a')
  cluster.run(minutes(1))
  expect(slots(cluster, 'c')).toHaveLength(1)
  add(cluster, 'c')
  cluster.run(seconds(5))
  expect(sums(cluster)).toEqual([117, 117, 117])
  expect(slots(cluster, 'a').find(({ node }) => node === 'c')?.sizeBytes).toBe(before?.sizeBytes)
})

scenario('what a member added after the others had merged its slot still counts', ({ start }) => {
  const cluster = start({ members: 3, seed: 585 })
  add(cluster, 'c', 100)
  cluster.run(seconds(5))
  cluster.partition(['c'])
  visit(cluster, 'w', 16)
  compact(cluster)
  add(cluster, 'c', -30)
  cluster.heal()
  cluster.join('c', 'a')
  cluster.run(minutes(1))
  expect(sums(cluster)).toEqual([86, 86, 86])
})

scenario('both sides of a partition may merge the same slots', ({ start }) => {
  const cluster = start({ members: 4, seed: 586 })
  visit(cluster, 'w', 16)
  cluster.partition(['a', 'b'], ['c', 'd'])
  cluster.run(seconds(5))
  compact(cluster)
  cluster.heal()
  cluster.join('c', 'a')
  cluster.run(minutes(2))
  expect(sums(cluster)).toEqual([16, 16, 16, 16])
  expect(cluster.living().map((id) => compacted(cluster, id).length)).toEqual([2, 2, 2, 2])
})

scenario('of many adds of an element the latest stays, and a remove frees all', ({ start }) => {
  const cluster = start({ members: 3, seed: 587 })
  visit(cluster, 'w', 20, () => [])
  compact(cluster)
  for (const id of cluster.living()) {
    const adds = elementSlots(cluster, id).map(({ node, value }) => value && node)
    expect(adds).toEqual([undefined, 'w19'])
  }
  change(cluster, 'b', 'remove')
  cluster.run(minutes(1))
  expect(cluster.living().map((id) => cluster.stats(id).keys)).toEqual([0, 0, 0])
})

scenario(
  'an element that one side removes stays removed, although the other side merges it',
  ({ start }) => {
    const cluster = start({ members: 3, seed: 588, options: { stateEvictAfterMs: minutes(1) } })
    visit(cluster, 'w', 20, () => [])
    cluster.run(seconds(30))
    cluster.partition(['c'])
    change(cluster, 'a', 'remove')
    cluster.run(minutes(3))
    compact(cluster)
    expect([cluster.stats('a').keys, cluster.stats('c').keys]).toEqual([0, 2])
    cluster.heal()
    cluster.join('c', 'a')
    cluster.run(minutes(2))
    expect(cluster.living().map((id) => cluster.stats(id).keys)).toEqual([0, 0, 0])
  },
)

scenario('adds are not merged while a member may lack the latest one', ({ start }) => {
  const workers = Array.from({ length: 17 }, (_, at) => `w${at}`)
  const cluster = start({ members: ['a', 'b', 'c', ...workers], seed: 589 })
  cluster.partition(['c'])
  for (const id of workers) change(cluster, id, 'add')
  cluster.run(seconds(1))
  for (const id of workers) cluster.leave(id)
  cluster.run(seconds(5))
  for (const id of workers) cluster.crash(id)
  compact(cluster)
  expect(elementSlots(cluster, 'a')).toHaveLength(17)
})

scenario('slots above a gap are not merged, since no member could forget them', ({ start }) => {
  const cluster = start({ members: 2, seed: 591 })
  const range = { channel: 1, gcVersion: 0, whole: false, above: 1, upTo: 2, aboveGaps: [] }
  const key = slotKey({ lattice: 'counter', map: 'jobs', key: '' })
  const deltas = Array.from({ length: 16 }, (_, at) => {
    const run = { name: `w${at}`, generation: 1 }
    const value = encodeTable([{ ...run, up: 1, down: 0 }])
    const entry = { key, version: 2, kind: 'set', value, ttlMs: undefined } as const
    return encodeDelta({ ...range, ...run, entries: [entry] })
  })
  const bytes = encodeMessage({ kind: 'user', payload: encodeRumor(deltas, [], false) })
  cluster.network.deliver({ from: cluster.address('a'), to: cluster.address('b'), bytes })
  compact(cluster)
  expect([sums(cluster), compacted(cluster, 'b')]).toEqual([[16, 16], []])
})

for (const seed of [1, 2]) {
  scenario(`a counter never falls and an element stays, with faults of seed ${seed}`, ({ start }) =>
    countWithFaults(start({ members: 4, seed, durability: 'fsync' }), new Random(seed)),
  )
}

function countWithFaults(cluster: Cluster, random: Random): void {
  const lastById = new Map<string, number>()
  const withElement = new Set<string>()
  let total = 0
  for (const prefix of ['u', 'v', 'w']) {
    cluster.lose(0)
    visit(cluster, prefix, 17)
    total += 17
    compact(cluster, 0)
    for (let step = 0; step < 60; step++) {
      if (random.chance(0.3)) disturb(cluster, random)
      cluster.run(seconds(4))
      if (random.chance(0.2)) {
        add(cluster, 'abcd'.charAt(random.below(4)))
        total++
      }
      cluster.run(seconds(1))
      for (const id of cluster.living()) {
        expect(sum(cluster, id)).toBeGreaterThanOrEqual(lastById.get(id) ?? 0)
        lastById.set(id, sum(cluster, id))
        if (hasElement(cluster, id)) withElement.add(id)
        expect(hasElement(cluster, id)).toBe(withElement.has(id))
      }
    }
  }
  cluster.heal()
  cluster.lose(0)
  for (const id of 'bcd') cluster.join(id, 'a')
  compact(cluster)
  expect(sums(cluster)).toEqual([total, total, total, total])
  expect(slots(cluster, 'a').length).toBeLessThan(30)
  expect([withElement.size, elementSlots(cluster, 'a').length < 30]).toEqual([4, true])
  change(cluster, 'b', 'remove')
  cluster.run(minutes(2))
  expect(cluster.living().flatMap((id) => elementSlots(cluster, id))).toEqual([])
}
