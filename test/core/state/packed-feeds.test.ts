// Packing empty feeds changes nothing that other members can see.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { contextSumOf, fingerprintOf, recordOf, recordsIn } from '../../../src/core/state/digest.ts'
import {
  compareHashes,
  hashOfKey,
  rangeAround,
  WHOLE_SPACE,
} from '../../../src/core/state/feed-hash.ts'
import { feedKeyOf } from '../../../src/core/state/feed-id.ts'
import { PackedFeeds } from '../../../src/core/state/packed-feeds.ts'
import type { Store } from '../../../src/core/state/store.ts'
import { delta, storeOf } from './feeds.ts'

const idOf = (at: number) => ({ name: `wörker-${at % 150}`, generation: 2 ** 40 + at, channel: 1 })

/** A store with the own keys of two members, and 300 empty feeds. */
function filled(): Store {
  const store = storeOf('a', 'b')
  for (let at = 0; at < 300; at++) {
    const feed = store.open(idOf(at), 0)
    feed.replica.catchUp({ upTo: at + 2, gcVersion: at, aboveGaps: [] })
    feed.emptyDay = 20_000 + at
  }
  return store
}

const pack = (store: Store) => store.pack(store.feeds.filter(PackedFeeds.fits))

/** Reads a store in one of several ways, most of which open some packed feeds. */
function read(store: Store, way: number, at: number, depth: number): unknown {
  const key = feedKeyOf(idOf(at))
  const range = rangeAround(hashOfKey(key), depth)
  if (way === 0) return store.find(key)?.emptyDay
  if (way === 1) return store.at(hashOfKey(key))?.name
  if (way === 2) return store.feedsIn(range).map((feed) => [feed.key, recordOf(feed, 0)])
  if (way === 3) return [store.countIn(range), store.size, contextSumOf(store, at)]
  if (way === 4) return fingerprintOf({ store, scope: 'all', salt: at }, range)
  if (way === 5) {
    return recordsIn(store, range, 0, 0).toSorted((one, two) => compareHashes(one.hash, two.hash))
  }
  store.unpackNewestOf(idOf(at).name)
  return store.feedsOf(idOf(at).name).at(-1)?.generation
}

test('a store reads the same, however its feeds are packed and opened', async () => {
  const step = fc.tuple(fc.nat(6), fc.nat(320), fc.nat(3), fc.boolean())
  const property = fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
    const [open, packed] = [filled(), filled()]
    pack(packed)
    for (const [way, at, depth, packsAgain] of steps) {
      expect(read(packed, way, at, depth)).toEqual(read(open, way, at, depth))
      if (packsAgain) pack(packed)
    }
  })
  await fc.assert(property, { numRuns: 40, seed: 7 })
})

test('comparisons and lookups of other feeds leave feeds packed', () => {
  const store = filled()
  pack(store)
  for (const way of [3, 4, 5]) read(store, way, 1, 0)
  store.find('a')
  store.find('unknown')
  expect([store.feeds.length, store.packed.size, store.packed.oldestDay]).toEqual([2, 300, 20_000])
})

test('a name with thousands of ended runs opens only a few of them when it joins again', () => {
  const store = storeOf()
  for (let generation = 1; generation <= 3000; generation++) {
    store.open({ name: 'cron', generation, channel: 1 }, 0).emptyDay = 1
  }
  pack(store)
  store.unpackNewestOf('cron')
  const generations = store.feedsOf('cron').map(({ generation }) => generation)
  expect(generations).toEqual(generations.toSorted((one, other) => one - other))
  expect(generations.at(-1)).toBe(3000)
  expect(generations.length).toBeLessThan(30)
})

test('a packed feed still refuses its deleted writes', () => {
  const store = filled()
  pack(store)
  const admission = store.admit({ ...delta('', 3, 4), ...idOf(9) }, 0)
  expect(admission).toMatchObject({ kind: 'taken', isNews: false })
  expect(store.keys).toBe(2)
})

test('a feed is not packed if that would lose a gap, a version or a part of its name', () => {
  const store = storeOf()
  const gap = [{ above: 5, upTo: 6 }]
  for (const [name, upTo, aboveGaps] of [
    ['a', 1, gap],
    ['b', 2 ** 32, []],
    ['c\0', 1, []],
  ] as const) {
    const feed = store.open({ name, generation: 1, channel: 1 }, 0)
    feed.replica.catchUp({ upTo, gcVersion: 0, aboveGaps })
    feed.emptyDay = 1
  }
  pack(store)
  expect(store.feeds).toHaveLength(store.countIn(WHOLE_SPACE))
})
