// Tests what a stored value keeps in memory.

import { expect, test } from 'vitest'
import { keptCopy } from '../../../src/core/base/bytes.ts'
import { ENTRY_OVERHEAD_BYTES } from '../../../src/core/base/limits.ts'
import { OwnFeed } from '../../../src/core/state/own-feed.ts'
import { isFreed } from '../../v8.ts'
import { storeOf } from './feeds.ts'

const openFeed = () => new OwnFeed(storeOf().open({ name: 'self', generation: 1, channel: 0 }, 0))

test('small values share a buffer, and none keeps more than 1 KiB of others in memory', () => {
  const source = Uint8Array.from({ length: 2000 }, (_, at) => at)
  const copies = Array.from({ length: 2000 }, (_, from) => keptCopy(source, from))
  for (const [from, copy] of copies.entries()) {
    expect(Buffer.compare(copy, source.subarray(from))).toBe(0)
    expect(copy.buffer.byteLength).toBeLessThanOrEqual(Math.max(1024, copy.length))
  }
  const hundreds = Array.from({ length: 40 }, () => keptCopy(source, 0, 100).buffer)
  expect(new Set(hundreds).size).toBeLessThanOrEqual(11)
})

test('an overwritten value is freed at once', async () => {
  const owned = openFeed()
  for (const key of ['a', 'b', 'c']) owned.set({ key, value: new Uint8Array(100) }, 0)
  const first = new WeakRef(owned.feed.replica.find('a')?.value ?? owned)
  owned.set({ key: 'a', value: Uint8Array.of(1) }, 0)
  expect(await isFreed(first)).toBe(true)
  expect(owned.feed.replica.size).toBe(3)
})

test('the size of unsent writes counts only the last write of each key', () => {
  const owned = openFeed()
  owned.set({ key: 'sent', value: new Uint8Array(50) }, 0)
  owned.nextDelta(0)
  for (const length of [30, 10]) owned.set({ key: 'k', value: new Uint8Array(length) }, 0)
  owned.delete('sent', 0)
  expect(owned.unsentBytes).toBe('k'.length + 10 + 'sent'.length + 2 * ENTRY_OVERHEAD_BYTES)
})
