// Which entry a full table drops.

import { expect, test } from 'vitest'
import { BoundedMap } from '../../src/core/base/bounded-map.ts'

test('a full map drops its oldest key, and only setNewest makes a key young again', () => {
  const map = new BoundedMap<string, number>(2).set('a', 1).set('b', 2).set('a', 3).set('c', 4)
  expect([...map.keys()]).toEqual(['b', 'c'])
  expect(map.setNewest('b', 5)).toBeUndefined()
  expect(map.setNewest('d', 6)).toBe(4)
  expect([...map.keys()]).toEqual(['b', 'd'])
})
