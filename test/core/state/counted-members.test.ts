// Tests the cluster size in deployments, failures and partitions.

import { expect, test } from 'vitest'
import { CountedMembers } from '../../../src/core/majority/counted-members.ts'
import { majorityOf } from '../../../src/core/majority/majority.ts'

const KEEP_MS = 1000

/** Replaces the lists of members, each named by one letter. The latest failures come first. */
function look(counted: CountedMembers, living: string, gone = '', nowMs = 0, left = ''): number {
  const ofGone = [...gone].map((name, at) => ({ name, sinceMs: -at }))
  const view = { living: new Set(living), gone: ofGone, left: new Set(left) }
  counted.update({ ...view, nowMs, keepMs: KEEP_MS })
  return counted.size
}

test('a majority is more than half', () => {
  expect([1, 2, 3, 4, 5].map(majorityOf)).toEqual([1, 2, 2, 3, 3])
})

test('the size is the highest number of members alive at the same time', () => {
  const counted = new CountedMembers()
  expect([look(counted, 'a'), look(counted, 'abc'), look(counted, 'ab', 'c')]).toEqual([1, 3, 3])
  expect(counted.missing).toEqual(['c'])
})

test('new members replace failed ones', () => {
  const counted = new CountedMembers()
  look(counted, 'abc')
  expect(look(counted, 'bcd', 'a')).toBe(3)
  expect(look(counted, 'cde', 'ba')).toBe(3)
  expect(counted.missing).toEqual([])
  expect(counted.isComplete).toBe(true)
})

test('a leave lowers the size at once, a failure after a while', () => {
  const counted = new CountedMembers()
  look(counted, 'abcde')
  expect(look(counted, 'abcd', '', 0, 'e')).toBe(4)
  expect(look(counted, 'abc', 'd', 1)).toBe(4)
  expect(look(counted, 'abc', 'd', KEEP_MS)).toBe(4)
  expect(look(counted, 'abc', 'd', 1 + KEEP_MS)).toBe(3)
})

test('the size follows members that come and go between two updates', () => {
  const counted = new CountedMembers()
  look(counted, 'abcde')
  const drop = (name: string, nowMs: number, hasLeft = false) =>
    counted.drop(name, { hasLeft, aliveSinceMs: 0, nowMs, keepMs: KEEP_MS })
  const sizes = (...times: readonly number[]) => times.map((at) => counted.sizeAt(at, KEEP_MS))
  drop('e', 500)
  drop('d', 600)
  expect(sizes(600, 499 + KEEP_MS, 500 + KEEP_MS)).toEqual([5, 5, 3])
  expect(counted.missingCount).toBe(2)
  drop('c', 2000)
  expect(sizes(2000, 1999 + KEEP_MS, 2000 + KEEP_MS)).toEqual([3, 3, 2])
  counted.join('f', 9000)
  drop('b', 9000, true)
  expect(sizes(9000)).toEqual([2])
})

test('a member is replaced even if a newer one failed before, once the place of that one is taken', () => {
  const counted = new CountedMembers()
  for (const name of 'ab') counted.join(name, 0)
  counted.join('x', 900)
  counted.drop('x', { hasLeft: false, aliveSinceMs: 900, nowMs: 910, keepMs: KEEP_MS })
  for (const name of 'yc') counted.join(name, 1000)
  counted.drop('b', { hasLeft: false, aliveSinceMs: 0, nowMs: 2000, keepMs: KEEP_MS })
  expect(counted.hasGrownForMissing(0, 500)).toBe(true)
})

test('a missing member that this node never met is not replaced', () => {
  const counted = new CountedMembers()
  for (const name of 'abc') counted.join(name, 1000)
  counted.raise(4, ['d'])
  counted.drop('c', { hasLeft: true, aliveSinceMs: 1000, nowMs: 2000, keepMs: KEEP_MS })
  expect(counted.hasGrownForMissing(0, 500)).toBe(false)
})

test('the smaller side of a partition never lowers the size', () => {
  const [small, large] = [new CountedMembers(), new CountedMembers()]
  for (const counted of [small, large]) look(counted, 'abcde')
  for (const nowMs of [0, KEEP_MS, 10 * KEEP_MS]) {
    look(small, 'ab', 'cde', nowMs)
    look(large, 'cde', 'ab', nowMs)
  }
  expect([small.size, large.size]).toEqual([5, 3])
})

test('an operator can remove failed members', () => {
  const counted = new CountedMembers()
  look(counted, 'abc')
  look(counted, 'a', 'bc')
  for (const name of ['b', 'b', 'x']) counted.remove(name)
  expect([counted.size, counted.missing]).toEqual([2, ['c']])
})

test('a new member learns the size from others', () => {
  const counted = new CountedMembers()
  look(counted, 'ab')
  counted.raise(5)
  counted.raise(3)
  expect(counted.size).toBe(5)
})

test('a member that has just failed is named, and not one that was replaced before', () => {
  const counted = new CountedMembers()
  look(counted, 'bcd', 'a')
  counted.drop('d', { hasLeft: false, aliveSinceMs: 0, nowMs: 1, keepMs: KEEP_MS })
  expect(counted.removable).toEqual(['d'])
})
