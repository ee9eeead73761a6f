// A newcomer fetches a feed in many chunks while the other members forget tombstones. The transfer ends, and
// no deleted key returns.

import { expect, test } from 'vitest'
import type { Cluster, Pending } from '../../../src/sim/index.ts'
import { seconds } from '../scenario.ts'
import { own, shared } from './key-kinds.ts'
import { keys, read, start, write, writeAll } from './large-values.ts'

const KEYS_MAX = 10_000

/** Starts a newcomer on a network where a chunk takes over 100 ms. */
function joinSlowly(cluster: Cluster): void {
  cluster.disturb({ delayMinMs: 30 })
  cluster.start('new')
  cluster.join('new', 'a')
}

/** The newcomer can fetch from this member alone. */
function serveFrom(cluster: Cluster, sender: string): void {
  const others = ['a', 'b'].filter((id) => id !== sender)
  cluster.runUntil(() => 'b' in cluster.view('new'), seconds(1))
  cluster.block('tcp', others)
}

/** Lets a member forget a tombstone, so that newcomers need a full sync. */
function forgetOne(cluster: Cluster, id = 'a'): void {
  write(cluster, id, 'gone', 1)
  cluster.unshare(id, 'kv', 'gone')
  cluster.run(seconds(30))
  expect(cluster.stats(id).tombstones).toBe(0)
}

test.each(['own', 'shared'] as const)(
  'a newcomer gets a full feed that replaces %s keys',
  (name) => {
    const kind = { own, shared }[name]
    const cluster = start(['a'])
    for (const key of keys('old', KEYS_MAX)) kind.set(cluster, key)
    for (const [at, key] of keys('old', 100).entries()) {
      kind.unset(cluster, key)
      expect(kind.set(cluster, `new for ${key}`)).toBe('ok')
      if (at === 1) joinSlowly(cluster)
      cluster.run(50)
    }
    expect(kind.read(cluster, 'new')).toEqual(kind.read(cluster, 'a'))
  },
)

test.each(['a', 'b'])('keys that b deletes to make room for a stay deleted; %s sends', (sender) => {
  const cluster = start(['a', 'b'])
  for (const key of keys('old', KEYS_MAX - 1)) shared.set(cluster, key)
  forgetOne(cluster)
  shared.set(cluster, 'last')
  joinSlowly(cluster)
  serveFrom(cluster, sender)
  for (const key of keys('old', 30)) {
    cluster.unshare('b', 'kv', key)
    cluster.run(100)
    expect(shared.set(cluster, `new for ${key}`)).toBe('ok')
  }
  cluster.run(200)
  expect(read(cluster, 'new')).toEqual(read(cluster, 'a'))
})

/** `b` deletes keys of `a` while a member is missing. Its feed is the larger one, so it is fetched later. */
function deleteInLargerFeed(count: number, forgetter = 'a'): Cluster {
  const cluster = start(['a', 'b', 'missing'])
  forgetOne(cluster, forgetter)
  for (const key of keys('old', KEYS_MAX)) shared.set(cluster, key)
  writeAll(cluster, 'missing', keys('medium', 110))
  writeAll(cluster, 'b', keys('large', 120))
  cluster.crash('missing')
  for (const key of keys('old', count)) cluster.unshare('b', 'kv', key)
  return cluster
}

/** Starts a newcomer, and waits until it has the deleted values, but not their tombstones. */
function fetchValues(cluster: Cluster): void {
  cluster.start('new')
  cluster.join('new', 'b')
  serveFrom(cluster, 'b')
  const hasTwoFeeds = () => cluster.stats('new').sharedKeys >= KEYS_MAX + 110
  expect(cluster.runUntil(hasTwoFeeds, seconds(2))).toBeDefined()
  expect(cluster.stats('new').tombstones).toBe(0)
}

test('a member forgets no old tombstones while a newcomer fetches from it', () => {
  const cluster = deleteInLargerFeed(6000)
  // So many tombstones go after a minute. A join makes members look for them.
  cluster.run(59_800)
  fetchValues(cluster)
  cluster.start('other')
  cluster.join('other', 'b')
  cluster.run(seconds(1))
  expect(read(cluster, 'new')).toEqual(read(cluster, 'b'))
  cluster.run(seconds(15))
  expect(cluster.stats('b').tombstones).toBeLessThan(6000)
})

test('a member forgets no tombstones for the writes of others while a newcomer fetches from it', () => {
  const cluster = deleteInLargerFeed(10)
  cluster.run(seconds(5))
  fetchValues(cluster)
  expect(shared.set(cluster, 'one more')).toBe('ok')
  cluster.run(seconds(1))
  expect(read(cluster, 'new')).toEqual(read(cluster, 'b'))
})

test('a newcomer with a full feed keeps new tombstones between two chunks', () => {
  // The feed of `a` arrives first and complete. The next one starts the full sync.
  const cluster = deleteInLargerFeed(0, 'missing')
  fetchValues(cluster)
  // Each deletion takes the feed of `a` further over its limit. The values are still on their way.
  for (const key of keys('large', 5)) {
    cluster.unshare('a', 'kv', key)
    cluster.run(20)
  }
  expect(cluster.stats('new').tombstones).toBe(5)
  cluster.run(seconds(4))
  expect(read(cluster, 'new')).toEqual(read(cluster, 'b'))
})

test('a newcomer forgets no tombstones before the values that they delete have arrived', () => {
  const cluster = start(['a', 'b'])
  forgetOne(cluster)
  const old = keys('old', KEYS_MAX)
  for (const key of old) shared.set(cluster, key)
  cluster.run(seconds(40))
  joinSlowly(cluster)
  serveFrom(cluster, 'b')
  cluster.run(400)
  // These values are the last of the feed. With the new keys, it is over its limit before they arrive.
  for (const key of old.slice(-30)) cluster.unshare('b', 'kv', key)
  cluster.run(200)
  for (const key of keys('new', 30)) expect(shared.set(cluster, key)).toBe('ok')
  cluster.run(seconds(3))
  expect(read(cluster, 'new')).toEqual(read(cluster, 'a'))
})

/** Two members replace keys of their full feeds for 15 s, while a newcomer joins. `step` runs after each pair. */
function replaceInTwoFullFeeds(step?: (cluster: Cluster, at: number) => void): Cluster {
  const cluster = start(['a', 'b'])
  const replace = (id: string, key: string) => {
    cluster.unshare(id, 'kv', key)
    expect(write(cluster, id, `new for ${key}`, 1)).toBe('ok')
  }
  for (const id of ['a', 'b']) for (const key of keys(id, KEYS_MAX)) write(cluster, id, key, 1)
  cluster.run(seconds(10))
  for (let at = 0; at < 100; at++) {
    for (const id of ['a', 'b']) replace(id, `${id}-${100 + at}`)
    if (at === 1) joinSlowly(cluster)
    step?.(cluster, at)
    cluster.run(150)
  }
  return cluster
}

const wholeFeeds = (cluster: Cluster) => cluster.counter('new', 'state_whole_streams_taken_total')

test('a full sync ends although each of two full feeds forgets while the other arrives', () => {
  const cluster = replaceInTwoFullFeeds()
  expect(wholeFeeds(cluster)).toBeGreaterThan(0)
  expect(read(cluster, 'new')).toEqual(read(cluster, 'a'))
})

test('sync goes on after a full sync that has stopped asking for a feed', () => {
  let call: Pending | undefined
  const outcomeByFeeds = new Map<number, string>()
  const cluster = replaceInTwoFullFeeds((cluster, at) => {
    // A call at this early step starts a full sync of its own.
    if (at === 2) call = cluster.command('new', { kind: 'state-sync', peers: 2, timeoutMs: 60_000 })
    const feeds = at > 2 ? wholeFeeds(cluster) : 0
    if (feeds > 0 && !outcomeByFeeds.has(feeds))
      outcomeByFeeds.set(feeds, call?.outcome?.kind ?? 'waiting')
  })
  // The newcomer's own exchange takes two feeds, and so does the one that the call has started.
  expect(outcomeByFeeds.get(4)).toBe('waiting')
  cluster.runUntil(() => call?.outcome !== undefined, seconds(15))
  expect(call?.outcome).toEqual({ kind: 'synced', synced: 2, needed: 2 })
})
