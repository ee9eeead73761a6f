// State at its limits: members still catch up, and can always delete.

import { expect, test } from 'vitest'
import type { Cluster } from '../../../src/sim/index.ts'
import { minutes, seconds } from '../scenario.ts'
import { keys, read, start, write, writeAll } from './large-values.ts'

test.each(['a', 'b'])('a member that was away drops what %s deleted for new keys', (deleter) => {
  const cluster = start(['a', 'b', 'away'])
  writeAll(cluster, 'a', keys('old'))
  cluster.partition(['away'], ['a', 'b'])
  cluster.run(minutes(1))
  cluster.remove('a', 'away')
  for (const key of keys('old')) cluster.unshare(deleter, 'kv', key)
  cluster.run(minutes(2))
  expect(cluster.stats('a').sharedKeys).toBe(0)
  writeAll(cluster, 'a', keys('new'))
  cluster.heal()
  cluster.join('away', 'a')
  cluster.run(seconds(20))
  expect(read(cluster, 'away')).toEqual(keys('new'))
  expect(cluster.stats('away').bytes).toBe(cluster.stats('a').bytes)
})

/** Members that write 8 MB each and leave, as in deployments. */
function fill(cluster: Cluster, seed: string, writers: readonly string[]): void {
  for (const id of writers) {
    cluster.start(id)
    cluster.join(id, seed)
    writeAll(cluster, id, keys(id, 128))
    cluster.leave(id)
    cluster.run(seconds(6))
    cluster.crash(id)
  }
}

test('a member deletes keys of former members in a store that is over its limit', () => {
  const cluster = start(['a', 'b'])
  fill(cluster, 'a', ['w1', 'w2', 'w3', 'w4', 'w5', 'w6', 'w7'])
  // Each of the two has room for its writes, but not for those of both.
  for (const key of keys('a')) expect(write(cluster, 'a', key)).toBe('ok')
  writeAll(cluster, 'b', keys('b'))
  for (const id of ['a', 'b']) expect(read(cluster, id)).toHaveLength(7 * 128 + 2 * 80)
  expect(write(cluster, 'a', 'more', 1)).toBe('no-room')
  expect(write(cluster, 'a', 'a-100', 100)).toBe('ok')
  for (const key of keys('w1', 20)) expect(cluster.unshare('a', 'kv', key).outcome?.kind).toBe('ok')
  cluster.run(seconds(1))
  expect(read(cluster, 'b')).not.toContain('w1-100')
  expect(write(cluster, 'b', 'more')).toBe('ok')
  cluster.run(seconds(5))
  expect(read(cluster, 'a')).toContain('more')
})

/** Three members, of which a and b have written as many keys as one member may. */
function withFullFeeds(): Cluster {
  const cluster = start(['a', 'b', 'c'])
  for (const id of ['a', 'b']) {
    for (const key of keys(id, 10_000)) write(cluster, id, key, 1)
    expect(write(cluster, id, 'more', 1)).toBe('no-room')
  }
  cluster.run(seconds(10))
  return cluster
}

test('a member whose own feed is full deletes all keys of another one', () => {
  const cluster = withFullFeeds()
  for (const [at, key] of keys('b', 10_000).entries()) {
    expect(cluster.unshare('a', 'kv', key).outcome?.kind).toBe('ok')
    if (at % 1000 === 0) cluster.run(100)
  }
  cluster.run(seconds(10))
  for (const id of cluster.living()) expect(read(cluster, id)).toEqual(keys('a', 10_000).toSorted())
  expect(write(cluster, 'b', 'more')).toBe('ok')
})
