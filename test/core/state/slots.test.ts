// Tests the values of shared keys: however feeds change, a row is the join of the present slots,
// and a key without slots has no row.

import * as fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import type { KeyChange } from '../../../src/core/state/entry.ts'
import { encodeNumber } from '../../../src/core/state/lattices/extremes.ts'
import { type CustomRules, Lattices, slotKey } from '../../../src/core/state/lattices/index.ts'
import { Slots } from '../../../src/core/state/slots.ts'
import { haveSameClass } from '../../v8.ts'

const keyOf = (index: number) => slotKey({ lattice: 'max', map: `m${index % 2}`, key: `k${index}` })

function set(index: number, value: number): KeyChange {
  return { kind: 'set', key: keyOf(index), version: 1, value: encodeNumber(value) }
}

function remove(index: number): KeyChange {
  return { kind: 'delete', key: keyOf(index), version: 1, value: new Uint8Array(0) }
}

const CUSTOM_KEY = slotKey({ lattice: 'custom', map: 'greatest', key: 'k' })

/** The feeds 1, 2 and 3 each have their number as a custom value. */
function customSlots(rules?: CustomRules): Slots {
  const lattices = new Lattices()
  if (rules !== undefined) lattices.define('greatest', rules)
  const slots = new Slots(lattices)
  for (const number of [1, 2, 3]) {
    const value = Uint8Array.of(1, 1, number)
    slots.follow(String(number), [{ kind: 'set', key: CUSTOM_KEY, version: 1, value }], 0)
  }
  return slots
}

const slotChange = fc.record({
  feed: fc.constantFrom('a', 'b', 'c'),
  index: fc.nat(3),
  value: fc.option(fc.nat(9), { nil: undefined }),
})

describe('rows', () => {
  test('share one hidden class, so that a row is small and fast to read', () => {
    const slots = new Slots(new Lattices())
    for (let index = 0; index < 1000; index++) slots.follow('a', [set(index, 1)], 0)
    const [one, other] = [...slots.rows].slice(-2)
    expect(haveSameClass(one, other)).toBe(true)
  })

  test('are the join of all present slots after any changes', async () => {
    await fc.assert(
      fc.property(fc.array(slotChange), (slotChanges) => {
        const lattices = new Lattices()
        const slots = new Slots(lattices)
        const held = new Map<string, number>()
        for (const { feed, index, value } of slotChanges) {
          slots.follow(feed, [value === undefined ? remove(index) : set(index, value)], 0)
          if (value === undefined) held.delete(`${feed} ${index}`)
          else held.set(`${feed} ${index}`, value)
        }
        for (let index = 0; index < 4; index++) {
          const values = ['a', 'b', 'c'].flatMap((feed) => held.get(`${feed} ${index}`) ?? [])
          const row = slots.find(keyOf(index))
          const expected = values.length === 0 ? undefined : encodeNumber(Math.max(...values))
          expect(row?.joined).toEqual(expected)
          expect(row?.bytesByFeed.size ?? 0).toBe(values.length)
        }
        expect(slots.size).toBe(new Set([...held.keys()].map((key) => key.slice(2))).size)
      }),
    )
  })

  test('are reported only if their join changes', () => {
    const slots = new Slots(new Lattices())
    const follow = (feed: string, change: KeyChange) =>
      slots.follow(feed, [change], 0).map(({ before, after }) => [before, after])
    const [one, five] = [encodeNumber(1), encodeNumber(5)]
    expect(follow('a', set(0, 1))).toEqual([[undefined, one]])
    expect(follow('b', set(0, 1))).toEqual([])
    expect(follow('b', set(0, 5))).toEqual([[one, five]])
    expect(follow('a', remove(0))).toEqual([])
    expect(follow('a', remove(0))).toEqual([])
    expect(follow('b', remove(0))).toEqual([[five, undefined]])
  })

  test('are listed by map', () => {
    const slots = new Slots(new Lattices())
    slots.follow('a', [set(0, 1), set(1, 1), set(2, 1)], 0)
    const keys = (map: string) => [...slots.of({ lattice: 'max', map })].map(({ key }) => key)
    expect([keys('m0'), keys('m1'), keys('m')]).toEqual([['k0', 'k2'], ['k1'], []])
    expect([...slots.of({ lattice: 'min', map: 'm0' })]).toEqual([])
  })

  test('of custom values are joined again when the application sets its merge rules', () => {
    const lattices = new Lattices()
    const slots = new Slots(lattices)
    const key = slotKey({ lattice: 'custom', map: 'longest', key: 'k' })
    // A slot with one value: a count, a length, the bytes.
    const of = (...bytes: readonly number[]) => Uint8Array.of(1, bytes.length, ...bytes)
    const change = (value: Uint8Array): KeyChange => ({ kind: 'set', key, version: 1, value })
    slots.follow('a', [change(of(7))], 0)
    slots.follow('b', [change(of(8, 8))], 0)
    const read = () => {
      const joined = slots.find(key)?.joined
      return joined && lattices.of('custom', 'longest').read(joined, 0)
    }
    expect(read()).toBeUndefined()
    lattices.define('longest', { merge: (one, other) => (one.length > other.length ? one : other) })
    expect(slots.rejoin({ lattice: 'custom', map: 'longest' })).toHaveLength(1)
    expect(read()).toEqual({ kind: 'custom', value: Uint8Array.of(8, 8) })
  })

  test('of custom values are not merged again when a compacted slot goes', () => {
    const merge = vi.fn((one: Uint8Array, other: Uint8Array) => (one > other ? one : other))
    const slots = customSlots({ merge })
    merge.mockClear()
    expect(slots.drop(CUSTOM_KEY, ['1'], 0)).toBeUndefined()
    expect(merge).not.toHaveBeenCalled()
  })

  test('of custom values without merge rules keep only the values of present slots', () => {
    const slots = customSlots()
    slots.drop(CUSTOM_KEY, ['1'], 0)
    expect(slots.find(CUSTOM_KEY)?.joined).toEqual(Uint8Array.of(2, 1, 2, 1, 3))
  })
})
