// Tests the deltas that a node is gossiping, and which members have them.

import { describe, expect, test } from 'vitest'
import { feedKeyOf } from '../../../src/core/state/feed-id.ts'
import { Receivers, RumorPool, rumorItem } from '../../../src/core/state/rumor-pool.ts'
import { delta } from './feeds.ts'

describe('the pool', () => {
  const origin = { sizeBytes: 100, atMs: 0, source: 'b' }
  const list = (pool: RumorPool) => pool.items.map(({ delta: { name, upTo } }) => `${name}${upTo}`)

  const holders = (pool: RumorPool) =>
    pool.items.map(({ reached }) =>
      ['b', 'c', 'd'].filter((name) => reached.isConfirmed(name)).join(' '),
    )

  test('drops deltas that are contained in a new one, and those of earlier generations', () => {
    const pool = new RumorPool()
    pool.add(rumorItem(delta('a', 3, 4), origin))
    pool.add(rumorItem(delta('a', 4, 5), origin))
    pool.add(rumorItem(delta('b', 3, 4), origin))
    expect(list(pool)).toEqual(['a4', 'a5', 'b4'])
    pool.add(rumorItem(delta('a', 3, 6), origin))
    expect(list(pool)).toEqual(['b4', 'a6'])
    pool.add(rumorItem(delta('b', 0, 1, 2), origin))
    expect(list(pool)).toEqual(['a6', 'b1'])
  })

  test('gives the next turn to the feeds that did not fit an announcement', () => {
    const pool = new RumorPool()
    for (const key of 'abc') pool.announce(key)
    pool.countAnnouncements(['a', 'b'], 2, 4)
    pool.countAnnouncements(['c', 'a'], 2, 4)
    expect(pool.feeds).toEqual(['b', 'c'])
  })

  test('takes a delta that a member sends back as its confirmation', () => {
    const pool = new RumorPool()
    for (const upTo of [2, 4]) pool.add(rumorItem(delta('a', upTo - 1, upTo), origin))
    pool.echo(delta('a', 1, 2), 'c')
    pool.echo(delta('a', 1, 4), 'd')
    expect(holders(pool)).toEqual(['b c', 'b'])
    pool.drop(({ reached }) => reached.isConfirmed('c'))
    expect(list(pool)).toEqual(['a4'])
    pool.drop(() => true)
    expect([list(pool), pool.size, pool.bytes]).toEqual([[], 0, 0])
  })

  test('records the members that hold a delta, by how far they hold the feed', () => {
    const pool = new RumorPool()
    for (const upTo of [2, 4]) pool.add(rumorItem(delta('a', upTo - 1, upTo), origin))
    const key = feedKeyOf(delta('a', 1, 2))
    pool.confirm(key, { generation: 1, base: 3, ranges: [] }, 'c')
    pool.confirm(key, { generation: 7, base: 9, ranges: [] }, 'd')
    expect(holders(pool)).toEqual(['b c', 'b'])
    pool.confirm(key, { generation: 1, base: 0, ranges: [{ above: 2, upTo: 4 }] }, 'd')
    expect(holders(pool)).toEqual(['b c', 'b d'])
  })

  test('counts no delta as crowded out that has waited a second for a stalled neighbour', () => {
    const pool = new RumorPool()
    for (let at = 0; at < 1024; at++) pool.add(rumorItem(delta('a', at, at + 1), origin))
    expect(pool.add(rumorItem(delta('b', 0, 1), { ...origin, atMs: 500 }))).toBe(1)
    expect(pool.add(rumorItem(delta('b', 1, 2), { ...origin, atMs: 1000 }))).toBe(0)
  })

  test('holds at most 1 024 deltas and 1 MiB, and drops the oldest', () => {
    const pool = new RumorPool()
    for (let i = 0; i < 1100; i++) pool.add(rumorItem(delta(`m${i}`, 0, 1), origin))
    expect([pool.size, list(pool)[0]]).toEqual([1024, 'm761'])
    for (let i = 0; i < 5; i++)
      pool.add(rumorItem(delta(`large${i}`, 0, 1), { ...origin, sizeBytes: 400_000 }))
    expect(pool.bytes).toBeLessThanOrEqual(1_048_576)
  })
})

test('a member that was sent a delta does not count as holding it until it confirms', () => {
  const reached = new Receivers('b')
  reached.noteSent('c', 5)
  reached.noteSent('b', 5)
  expect(['b', 'c', 'd'].map((name) => reached.has(name))).toEqual([true, true, false])
  expect(['b', 'c', 'd'].map((name) => reached.isConfirmed(name))).toEqual([true, false, false])
  expect(reached.sentMs('c')).toBe(5)
  reached.confirm('c')
  reached.noteSent('c', 9)
  expect(reached.isConfirmed('c')).toBe(true)
})
