// Tests when all members are known to hold what this node held at one moment.

import { expect, test } from 'vitest'
import { Agreement } from '../../../src/core/state/agreement.ts'
import { sixteenthsOf, WHOLE_SPACE } from '../../../src/core/state/feed-hash.ts'

const REACH = { generation: 1, base: 5 }
const make = () => new Agreement(100, new Map(), ['b', 'c'])

test('waits until each member holds everything, and has said how far it has written', () => {
  const agreement = make()
  agreement.noteWritten('b', REACH)
  expect(agreement.waitingFor(() => true)).toEqual(['b', 'c'])
  agreement.confirm('b', WHOLE_SPACE)
  expect(agreement.waitingFor(() => true)).toEqual(['b', 'c'])
  agreement.noteWritten('b', REACH)
  expect(agreement.waitingFor(() => true)).toEqual(['c'])
  expect(agreement.waitingFor((name) => name !== 'b')).toEqual(['b', 'c'])
})

test('adds up confirmed parts of the space, but ignores those smaller than a 256th', () => {
  const agreement = make()
  const [last = WHOLE_SPACE, ...others] = sixteenthsOf(WHOLE_SPACE)
  for (const range of others) agreement.confirm('b', range)
  for (const range of sixteenthsOf(last).flatMap(sixteenthsOf)) {
    agreement.confirm('b', range)
    agreement.noteWritten('b', REACH)
  }
  expect(agreement.waitingFor(() => true)).toEqual(['b', 'c'])
  for (const range of sixteenthsOf(last)) agreement.confirm('b', range)
  agreement.noteWritten('b', REACH)
  expect(agreement.waitingFor(() => true)).toEqual(['c'])
})

test('is void when the living members change', () => {
  expect(make().isFor(new Set(['a', 'b', 'c']))).toBe(true)
  expect(make().isFor(new Set(['a', 'b']))).toBe(false)
  expect(make().isFor(new Set(['a', 'b', 'd']))).toBe(false)
})
