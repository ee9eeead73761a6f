// State that needs many parts, fetched over connections that break: every member ends with exactly what
// was written.

import { expect, test } from 'vitest'
import { Random } from '../../../src/core/base/random.ts'
import type { Cluster } from '../../../src/sim/index.ts'
import { minutes, seconds } from '../scenario.ts'
import { keys, read, start, write, writeAll } from './large-values.ts'

test('a newcomer fetches more than a member sends in a second, after deletions', () => {
  const cluster = start(['a', 'b', 'c'])
  for (const id of cluster.living()) {
    write(cluster, id, `deleted by ${id}`, 1)
    cluster.unshare(id, 'kv', `deleted by ${id}`)
    writeAll(cluster, id, keys(id, 110))
  }
  cluster.run(minutes(1))
  cluster.start('new')
  cluster.join('new', 'a')
  cluster.run(seconds(6))
  expect(read(cluster, 'new')).toHaveLength(330)
  const pulls = cluster.counter('new', 'state_pulls_total')
  cluster.run(seconds(10))
  expect(cluster.counter('new', 'state_pulls_total')).toBe(pulls)
})

const MEMBERS = ['a', 'b', 'c']
const HELD_BYTES = 2 * 60 * 64_000

/** A forgotten deletion makes the newcomer begin a full sync. */
const STORES = [1, 2].flatMap((seed) => [{ seed }, { seed, deletedBy: 'c' }])

interface LargeStore {
  readonly seed: number
  readonly deletedBy?: string
  /** How many of the values `a` writes. `b` writes the others. */
  readonly writtenByA?: number
}

/** A newcomer has just joined three members that hold 120 large values. */
function joinLargeStore({ seed, deletedBy, writtenByA = 60 }: LargeStore): Cluster {
  const cluster = start(MEMBERS, seed)
  if (deletedBy !== undefined) {
    write(cluster, deletedBy, 'deleted', 1)
    cluster.unshare(deletedBy, 'kv', 'deleted')
  }
  writeAll(cluster, 'a', keys('a', writtenByA))
  writeAll(cluster, 'b', keys('b', 120 - writtenByA))
  cluster.run(minutes(1))
  cluster.start('new')
  cluster.join('new', 'a')
  return cluster
}

function bytesSent(cluster: Cluster): readonly number[] {
  return MEMBERS.map((id) => cluster.counter(id, 'state_chunk_bytes_sent_total'))
}

function bytesSentSince(cluster: Cluster, before: readonly number[]): readonly number[] {
  return bytesSent(cluster).map((bytes, at) => bytes - (before[at] ?? 0))
}

test.each(STORES)('a newcomer fetches a large store once, %j', (store) => {
  const cluster = joinLargeStore(store)
  const before = bytesSent(cluster)
  cluster.run(seconds(3))
  expect(read(cluster, 'new')).toHaveLength(120)
  const fetched = bytesSentSince(cluster, before).reduce((sum, bytes) => sum + bytes)
  expect(fetched / HELD_BYTES).toBeLessThan(1.15)
})

test.each(STORES)('a newcomer uses another member when its source crashes, %j', (store) => {
  const cluster = joinLargeStore(store)
  const before = bytesSent(cluster)
  const source = () => MEMBERS[bytesSentSince(cluster, before).findIndex((one) => one > 2_000_000)]
  for (let ms = 0; ms < seconds(3) && source() === undefined; ms++) cluster.run(1)
  cluster.crash(source() ?? 'no source')
  expect(cluster.stats('new').sharedKeys).toBeLessThan(120)
  cluster.run(seconds(1))
  expect(read(cluster, 'new')).toHaveLength(120)
})

test.each([1, 2])(
  'a forgotten deletion makes a newcomer fetch only that large feed twice, seed %i',
  (seed) => {
    // The smaller feed comes first, and shows that a full sync is needed.
    const cluster = joinLargeStore({ seed, deletedBy: 'a', writtenByA: 30 })
    const before = bytesSent(cluster)
    cluster.run(seconds(6))
    expect(read(cluster, 'new')).toHaveLength(120)
    const fetched = bytesSentSince(cluster, before).reduce((sum, bytes) => sum + bytes)
    expect(fetched / HELD_BYTES).toBeLessThan(1.5)
  },
)

const WRITERS = ['a', 'b', 'c']

test.each([1, 2, 3])('no key is lost or returns when transfers break, seed %i', (seed) => {
  const random = new Random(seed)
  const cluster = start([...WRITERS, 'reader'], seed)
  const written = new Set<string>()
  const change = (id: string) => {
    const key = `${id}-${random.below(30)}`
    if (random.chance(0.3)) {
      cluster.unshare(id, 'kv', key)
      written.delete(key)
    } else {
      write(cluster, id, key, random.chance(0.3) ? 10 : 60_000)
      written.add(key)
    }
  }
  for (let round = 0; round < 12; round++) {
    cluster.disturb({ streamReset: 0.1 })
    const writer = WRITERS[random.below(3)] ?? 'a'
    for (let left = random.below(25); left > 0; left--) change(writer)
    if (random.chance(0.4)) {
      cluster.crash('reader')
      cluster.restart('reader')
      cluster.join('reader', 'a')
    }
    cluster.run(random.below(50))
    for (const id of WRITERS) change(id)
    if (random.chance(0.5)) cluster.block('tcp')
    cluster.run(random.below(seconds(15)))
    cluster.heal()
    cluster.run(random.below(seconds(15)))
  }
  cluster.join('reader', 'a')
  cluster.run(minutes(2))
  for (const id of cluster.living()) expect(read(cluster, id)).toEqual([...written].sort())
})

test('a newcomer soon asks again when a member has used up its bytes a second', () => {
  const cluster = start(['a', 'b'])
  // Together, a little more than the 8 MiB that one member sends at once.
  for (const id of ['a', 'b']) writeAll(cluster, id, keys(id, 76))
  cluster.leave('b')
  cluster.run(seconds(6))
  cluster.crash('b')
  cluster.start('late')
  cluster.join('late', 'a')
  const refusals = () => cluster.counter('a', 'rx_drop_state_pulls_total')
  for (let ms = 0; ms < seconds(5) && refusals() === 0; ms++) cluster.run(1)
  expect(cluster.stats('late').sharedKeys).toBeLessThan(152)
  cluster.run(150)
  expect(cluster.stats('late').sharedKeys).toBe(152)
})

test('a new value travels uncompressed, and the whole feed to a newcomer compressed', () => {
  const cluster = start(['a', 'b'], 1, true)
  const sent = () => ['a', 'b'].map((id) => cluster.counter(id, 'stream_bytes_sent_total'))
  const total = () => sent().reduce((sum, bytes) => sum + bytes)
  writeAll(cluster, 'a', keys('a', 1))
  const before = total()
  expect(before).toBeGreaterThan(64_000)
  cluster.start('new')
  cluster.join('new', 'a')
  cluster.run(seconds(3))
  expect(read(cluster, 'new')).toHaveLength(1)
  expect(total() - before).toBeLessThan(32_000)
})
