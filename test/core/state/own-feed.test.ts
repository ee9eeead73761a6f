// Tests the feed that a node writes.

import { describe, expect, test } from 'vitest'
import { OwnFeed } from '../../../src/core/state/own-feed.ts'
import { storeOf } from './feeds.ts'

describe('an own feed', () => {
  const open = () => new OwnFeed(storeOf().open({ name: 'self', generation: 1, channel: 0 }, 0))
  const set = (owned: OwnFeed, key: string, text: string) =>
    owned.set({ key, value: Uint8Array.from(text, (c) => c.charCodeAt(0)), ttlMs: undefined }, 0)

  test('gets no new version if nothing changes', () => {
    const owned = open()
    expect(set(owned, 'k', 'x')).toHaveLength(1)
    expect(set(owned, 'k', 'x')).toEqual([])
    expect(owned.delete('other', 0)).toEqual([])
    expect(owned.feed.replica.base).toBe(1)
  })

  test('has deltas that begin at the newest entry that was not overwritten', () => {
    const owned = open()
    set(owned, 'old', '1')
    for (let i = 0; i < 100; i++) set(owned, 'new', `${i}`)
    owned.nextDelta(0)
    set(owned, 'new', 'last')
    expect(owned.hasUnsent).toBe(true)
    expect(owned.nextDelta(0)).toMatchObject({ above: 1, upTo: 102, entries: [{ key: 'new' }] })
    expect(owned.hasUnsent).toBe(false)
  })

  test('forgets a tombstone when all members have acknowledged it for this generation', () => {
    const owned = open()
    set(owned, 'k', 'x')
    owned.delete('k', 0)
    owned.noteHeld('b', { generation: 1, base: 2 })
    owned.noteHeld('c', { generation: 7, base: 9 })
    expect(owned.collect(['b', 'c'])).toBe(false)
    owned.noteHeld('c', { generation: 1, base: 1 })
    expect(owned.collect(['b', 'c'])).toBe(true)
    expect([owned.feed.replica.gcVersion, owned.feed.replica.tombstones]).toEqual([1, 1])
    owned.noteHeld('c', { generation: 1, base: 2 })
    expect(owned.collect(['b', 'c'])).toBe(true)
    expect([owned.feed.replica.gcVersion, owned.feed.replica.size]).toEqual([2, 0])
    owned.forget('b')
    expect(owned.heldBy('b')).toBe(0)
    // This member has restarted without its disk.
    owned.noteHeld('c', { generation: 0, base: 0 })
    expect(owned.heldBy('c')).toBe(0)
  })
})
