// Merging the slots of a custom value: the result is a valid slot, loses nothing, and takes little time.

import { expect, test } from 'vitest'
import { mergeCustom } from '../../../src/core/state/compaction.ts'
import { custom, encodeCustom } from '../../../src/core/state/lattices/custom.ts'

/** A value is a set of numbers below its length. Each number has one byte, 1 if it is in the set. */
function merge(one: Uint8Array, other: Uint8Array): Uint8Array {
  const length = Math.max(one.length, other.length)
  return Uint8Array.from({ length }, (_, at) => (one[at] ?? 0) | (other[at] ?? 0))
}

const slotOf = (number: number) => encodeCustom(new Uint8Array(number + 1).fill(1, number))
const slotsOf = (numbers: readonly number[]) => numbers.map((one) => [one, slotOf(one)] as const)
const from = (first: number, length: number) => Array.from({ length }, (_, at) => first + at)
const isSmall = (value: Uint8Array) => value.filter(Boolean).length <= 2

test('of 600 small slots, 500 are merged with the earlier result', () => {
  const rules = custom({ merge })
  const { value, taken } = mergeCustom(rules, slotsOf(from(0, 600)), slotsOf([700]))
  expect(taken).toEqual([...from(0, 500), 700])
  expect(taken.every((number) => rules.covers(value, slotOf(number)))).toBe(true)
})

test('of 20 slots of 60 kB, five are merged with the earlier result', () => {
  const { taken } = mergeCustom(custom({ merge }), slotsOf(from(60_000, 20)), slotsOf([7]))
  expect(taken).toEqual([...from(60_000, 5), 7])
})

test('a slot stays out if the result would be too large', () => {
  const rules = custom({ merge: (one, other) => Uint8Array.from([...one, ...other]) })
  expect(mergeCustom(rules, slotsOf([40_000, 40_001, 1]), []).taken).toEqual([40_000, 1])
})

test('a slot stays out if the result would be invalid', () => {
  const rules = custom({ merge, validate: isSmall })
  expect(mergeCustom(rules, slotsOf([1, 2, 3]), []).taken).toEqual([1, 2])
})

test('an earlier result stays out if this member finds it invalid', () => {
  const rules = custom({ merge, validate: isSmall })
  const earlier = [[9, encodeCustom(Uint8Array.of(1, 1, 1))] as const]
  expect(mergeCustom(rules, slotsOf([1]), earlier).taken).toEqual([1])
})

test('invalid slots do not keep a valid one waiting, and are no reason to copy the earlier result', () => {
  const rules = custom({ merge, validate: (value) => value.length < 100 })
  const invalid = slotsOf(from(1000, 600))
  expect(mergeCustom(rules, [...invalid, ...slotsOf([1])], slotsOf([2])).taken).toEqual([1, 2])
  expect(mergeCustom(rules, invalid, slotsOf([2])).taken).toEqual([])
})
