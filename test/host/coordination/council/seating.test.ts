// Which members get the seats of the next term.

import { expect, test } from 'vitest'
import { chooseSeats, SEASON_MS } from '../../../../src/host/coordination/council/seating.ts'

const NOW_MS = 1_000_000

/** A member is written as its host and a number. It is old unless its age is given. */
function seatsOf(
  staying: string,
  others: string,
  ageMsByName: Record<string, number> = {},
  size?: number,
) {
  const applicantsOf = (names: string) =>
    (names.match(/\w+/g) ?? []).map((name) => ({
      name,
      host: name.charAt(0),
      bornMs: NOW_MS - (ageMsByName[name] ?? NOW_MS),
    }))
  const seats = applicantsOf(staying)
  const applicants = {
    staying: seats,
    others: applicantsOf(others),
    size: size ?? seats.length,
    nowMs: NOW_MS,
  }
  return chooseSeats(applicants)
    .map(({ name }) => name)
    .join(' ')
}

test('the seats keep their order, and older members get the next ones, up to five', () => {
  const ages = { c1: 70_000, d1: 80_000, e1: 90_000, f1: 100_000 }
  expect(seatsOf('b1 a1', 'c1 d1 e1 f1', ages)).toBe('b1 a1 f1 e1 d1')
})

test('a later member gets a further seat only at the age of a minute', () => {
  expect(seatsOf('a1', 'b1', { b1: SEASON_MS - 1 })).toBe('a1')
  expect(seatsOf('a1', 'b1', { b1: SEASON_MS })).toBe('a1 b1')
})

test('members that start together get their seats at once', () => {
  expect(seatsOf('', 'c1 b1 a1', { a1: 20_000, b1: 5000, c1: 4999 })).toBe('a1 b1')
})

test('a vacated seat goes to a young member at once', () => {
  expect(seatsOf('a1 b1', 'c1 d1', { c1: 1, d1: 2 }, 3)).toBe('a1 b1 d1')
})

test('a full council stays as it is if a further host adds nothing', () => {
  expect(seatsOf('a1 b1 c1 d1 e1', 'f1')).toBe('a1 b1 c1 d1 e1')
})

test('all seats may be on one host or two', () => {
  expect(seatsOf('a1', 'a2 a3 a4 a5 a6')).toBe('a1 a2 a3 a4 a5')
  expect(seatsOf('a1 a2 a3 a4 a5', 'b1')).toBe('a1 a2 a3 a4 b1')
})

test.each([
  ['a1 a2 a3 a4 a5', 'b1 c1', 'a1 b1 c1'],
  ['a1 a2 b1', 'c1', 'a1 b1 c1'],
  ['a1 a2 a3 b1 b2', 'c1', 'a1 a2 b1 b2 c1'],
])('from three hosts on, none has half of the seats: %s beside %s', (staying, others, expected) => {
  expect(seatsOf(staying, others)).toBe(expected)
})

test('without applicants there are no seats', () => {
  expect(seatsOf('', '', {}, 3)).toBe('')
})
