// The quorum of a term, and the order of terms.

import { expect, test } from 'vitest'
import {
  epochOf,
  idOf,
  isQuorum,
  isSameSeating,
} from '../../../../src/host/coordination/council/term.ts'
import { among, seatOf, termOf } from './terms.ts'

test.each([
  ['a', 'a', true],
  ['a', 'b', false],
  ['ab', 'a', true],
  ['ab', 'b', false],
  ['abc', 'a', false],
  ['abc', 'bc', true],
  ['abcd', 'ad', true],
  ['abcd', 'cd', false],
  ['abcd', 'bcd', true],
  ['abcde', 'ab', false],
  ['abcde', 'cde', true],
])('of the seats %s, %s are a quorum: %s', (seats, voters, expected) => {
  expect(isQuorum(termOf(1, seats), among(voters))).toBe(expected)
})

test.each(['a', 'ab', 'abc', 'abcd', 'abcde'])(
  'each split of %s leaves a quorum on exactly one side',
  (seats) => {
    const term = termOf(1, seats)
    for (let split = 0; split < 2 ** seats.length; split++) {
      const isLeft = among([...seats].filter((_, at) => split & (1 << at)).join(''))
      expect(isQuorum(term, isLeft)).toBe(!isQuorum(term, (seat) => !isLeft(seat)))
    }
  },
)

test.each([
  ['ab', 'ab', undefined, true],
  ['ab', 'a', undefined, false],
  ['ab', 'a', 'b', false],
  ['ab', 'b', 'b', true],
  ['abcd', 'ab', 'c', false],
  ['abcd', 'cd', 'c', true],
  ['abcd', 'c', 'c', false],
  ['abcd', 'abd', 'c', true],
])('beside a witness, of %s, %s with the winner %s: %s', (seats, voters, winner, expected) => {
  expect(isQuorum({ ...termOf(1, seats), tie: 1 }, among(voters), winner)).toBe(expected)
})

test('ids sort by their epoch, and then by their process', () => {
  const ids = [idOf(0, 'z'), idOf(9, 'a'), idOf(9, 'b'), idOf(10, 'a')]
  expect([...ids].reverse().sort()).toEqual(ids)
  expect(ids.map(epochOf)).toEqual([0, 9, 9, 10])
})

test('a seating changes with its order, its size, a process, an address or a listing', () => {
  const [a, b] = [seatOf('a'), seatOf('b')]
  const moved = [{ process: 'new' }, { address: 'new' }, { listedBy: 'name' }]
  const others = [[b, a], [a], [a, b, seatOf('c')], ...moved.map((one) => [a, { ...b, ...one }])]
  expect(isSameSeating([a, b], termOf(1, 'ab').seats)).toBe(true)
  expect(others.filter((other) => isSameSeating([a, b], other))).toEqual([])
})
