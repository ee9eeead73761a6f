// Tests which deltas a store accepts, by generation and by room, and its totals.

import { describe, expect, test } from 'vitest'
import { compactedName } from '../../../src/core/state/compaction.ts'
import { hashOfKey } from '../../../src/core/state/feed-hash.ts'
import { feedKeyOf, SHARED_CHANNEL } from '../../../src/core/state/feed-id.ts'
import type { StoreLimits } from '../../../src/core/state/room.ts'
import { Store } from '../../../src/core/state/store.ts'
import type { Delta, StateEntry } from '../../../src/core/wire/state-parts.ts'
import { drop } from './feeds.ts'

const LIMITS: StoreLimits = {
  feedKeysMax: 4,
  feedBytesMax: 100,
  feedsMax: 3,
  keysMax: 8,
  bytesMax: 150,
  gapsMax: 9,
}

/** A whole feed of `keys` with values of `sizeBytes`, up to version `keys.length`. */
function deltaOf(
  name: string,
  keys: readonly string[],
  {
    sizeBytes = 1,
    generation = 1,
  }: { readonly sizeBytes?: number; readonly generation?: number } = {},
): Delta {
  const entries: readonly StateEntry[] = keys.map((key, at) => ({
    key,
    version: at + 1,
    kind: 'set',
    value: new Uint8Array(sizeBytes),
    ttlMs: undefined,
  }))
  const range = { above: 0, upTo: keys.length, gcVersion: 0, whole: true, aboveGaps: [] }
  return { name, generation, channel: 0, ...range, entries }
}

const keys = (count: number) => Array.from({ length: count }, (_, i) => `k${i}`)

/** Returns the result of `admit`, and the totals after it. */
function admit(store: Store, delta: Delta): string {
  const admission = store.admit(delta, 0)
  const what = admission.kind === 'full' ? `full ${admission.what}` : admission.kind
  return `${what}: ${store.size} feeds, ${store.keys} keys, ${store.bytes} bytes`
}

test('a feed changes with a write, and not because another member has forgotten a part of it', () => {
  const store = new Store(LIMITS)
  const first = deltaOf('a', keys(2))
  const changedAfter = (delta: Delta, nowMs: number) => {
    store.admit(delta, nowMs)
    return store.find(feedKeyOf(first))?.changedMs
  }
  expect(changedAfter(first, 1000)).toBe(1000)
  expect(changedAfter({ ...first, gcVersion: 1 }, 2000)).toBe(1000)
  expect(changedAfter(deltaOf('a', keys(3)), 3000)).toBe(3000)
})

test('a store tells refused own keys from refused shared keys', () => {
  const store = new Store(LIMITS)
  const [own, shared] = ['a', feedKeyOf({ name: 'a', generation: 1, channel: SHARED_CHANNEL })]
  for (const key of [own, shared]) store.refuse(key, 0)
  const answers = [own, shared, 'b'].map((key) => store.refusesOwnKeysAt(hashOfKey(key)))
  expect(answers).toEqual([true, false, false])
})

describe('generations', () => {
  test('a newer one replaces an older one, whatever its versions', () => {
    const store = new Store(LIMITS)
    admit(store, deltaOf('a', ['old', 'kept'], { generation: 5 }))
    const admission = store.admit(deltaOf('a', ['kept'], { generation: 6 }), 0)
    if (admission.kind !== 'taken') throw new Error('it is taken')
    expect(admission.change.keys.map(({ kind, key }) => `${kind} ${key}`)).toEqual([
      'delete old',
      'set kept',
    ])
    expect(admit(store, deltaOf('a', ['x'], { generation: 5 }))).toMatch(/^outdated: 1 feeds/)
  })
})

describe('room', () => {
  test.each([
    ['keys of a feed', deltaOf('a', keys(4)), 'taken', deltaOf('a', keys(5)), 'stream-keys'],
    ['far too many keys', deltaOf('a', keys(4)), 'taken', deltaOf('b', keys(900)), 'stream-keys'],
    [
      'bytes of a feed',
      deltaOf('a', ['k0'], { sizeBytes: 98 }),
      'taken',
      deltaOf('b', ['k0'], { sizeBytes: 99 }),
      'stream-bytes',
    ],
    [
      'far too many bytes',
      deltaOf('a', ['k0'], { sizeBytes: 98 }),
      'taken',
      deltaOf('b', ['k0'], { sizeBytes: 60_000 }),
      'stream-bytes',
    ],
    [
      'bytes in all',
      deltaOf('a', ['k0'], { sizeBytes: 98 }),
      'taken',
      deltaOf('b', ['k0'], { sizeBytes: 49 }),
      'bytes',
    ],
  ])('for %s ends at the limit', (_what, fits, first, over, what) => {
    const store = new Store(LIMITS)
    expect(admit(store, fits)).toContain(`${first}: `)
    const before = [store.keys, store.bytes]
    const after = admit(store, over)
    expect(after).toBe(`full ${what}: 1 feeds, ${before[0]} keys, ${before[1]} bytes`)
  })

  test('for feeds and keys in all ends at the limit', () => {
    const store = new Store(LIMITS)
    for (const name of ['a', 'b']) expect(admit(store, deltaOf(name, keys(4)))).toMatch(/^taken/)
    expect(admit(store, deltaOf('c', keys(1)))).toMatch(/^full keys: 2 feeds, 8 keys/)
    expect(admit(store, deltaOf('c', []))).toMatch(/^taken: 3 feeds/)
    expect(admit(store, deltaOf('d', []))).toMatch(/^full streams: 3 feeds/)
  })

  test('remains for a compacted feed, which frees others', () => {
    const store = new Store(LIMITS)
    for (const name of ['a', 'b', 'c']) admit(store, deltaOf(name, []))
    expect(admit(store, deltaOf(compactedName([1, 2]), keys(1)))).toMatch(/^taken/)
  })

  test('returns when a feed is dropped', () => {
    const store = new Store(LIMITS)
    for (const name of ['a', 'b']) admit(store, deltaOf(name, keys(4)))
    expect(drop(store, 'a')).toHaveLength(4)
    expect(admit(store, deltaOf('c', keys(4)))).toBe('taken: 2 feeds, 8 keys, 24 bytes')
    drop(store, 'b')
    drop(store, 'c')
    expect([store.size, store.keys, store.bytes]).toEqual([0, 0, 0])
  })

  test('that is missing makes a feed unwanted for a minute, or until it is welcome', () => {
    const store = new Store(LIMITS)
    store.admit(deltaOf('a', keys(5)), 0)
    expect(store.isUnwanted(hashOfKey('a'), 59_999)).toBe(true)
    expect(store.isUnwanted(hashOfKey('b'), 0)).toBe(false)
    expect(store.unwanted(59_999)).toEqual([hashOfKey('a')])
    expect(store.isUnwanted(hashOfKey('a'), 60_000)).toBe(false)
    expect(store.unwanted(60_000)).toEqual([])
    store.refuse('b', 0)
    store.welcome('b')
    expect(store.unwanted(0)).toEqual([])
    for (let i = 0; i < 10_000; i++) store.refuse(`invented-${i}`, 0)
    expect(store.unwanted(0).length).toBeLessThanOrEqual(256)
  })
})

test('keys expire once, in the order of their times', () => {
  const store = new Store(LIMITS)
  const delta = deltaOf('a', ['late', 'early', 'ever'])
  const ttls = [200, 100, undefined]
  const entries = delta.entries.map((entry, at) => ({ ...entry, ttlMs: ttls[at] }))
  store.admit({ ...delta, entries }, 1000)
  expect(store.nextExpiryMs).toBe(1100)
  expect(store.expireNext(1099)).toBeUndefined()
  expect(store.expireNext(1300)?.keys[0]?.key).toBe('early')
  expect(store.expireNext(1300)?.keys[0]?.key).toBe('late')
  expect(store.expireNext(9999)).toBeUndefined()
  expect([store.nextExpiryMs, store.keys]).toEqual([Number.POSITIVE_INFINITY, 3])
})
