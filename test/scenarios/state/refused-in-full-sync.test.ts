// A full sync brings several feeds, and the receiver refuses one of them. That feed must not count as seen.

import { expect, test } from 'vitest'
import { seconds } from '../scenario.ts'
import { read, start, write, writeAll } from './large-values.ts'

test.each([1, 2, 3])('a write that a full sync brings too early arrives later, seed %i', (seed) => {
  const cluster = start(['a', 'b'], seed)
  writeAll(cluster, 'b', ['old', 'gone'])
  // After a forgotten tombstone, a newcomer needs a full sync.
  cluster.unshare('b', 'kv', 'gone')
  cluster.run(seconds(30))
  expect(cluster.stats('a').tombstones).toBe(0)
  cluster.leave('b')
  cluster.run(seconds(60))
  cluster.crash('b')
  // Of two members, neither can tell whose clock is wrong, so the newcomer refuses this write for 30 s.
  expect(write(cluster, 'a', 'early', 1)).toBe('ok')
  cluster.start('new')
  cluster.jumpWall(['new'], -seconds(90))
  cluster.join('new', 'a')
  cluster.run(seconds(10))
  expect(read(cluster, 'new')).toEqual(['old'])
  cluster.run(seconds(25))
  expect(read(cluster, 'new')).toEqual(['early', 'old'])
})
