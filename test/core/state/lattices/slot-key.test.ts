// Tests the keys of slots.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  LATTICE_KINDS,
  type SlotPlace,
  slotKey,
  slotPlace,
} from '../../../../src/core/state/lattices/index.ts'

test('kind, map and key are read back from the key of a slot', async () => {
  const map = fc.string({ minLength: 1 }).filter((name) => !name.includes('\u0000'))
  const place = fc.record({ lattice: fc.constantFrom(...LATTICE_KINDS), map, key: fc.string() })
  await fc.assert(
    fc.property(place, (one) => {
      expect(slotPlace(slotKey(one))).toEqual(one)
    }),
    { seed: 6 },
  )
})

test('maps of different kinds have different keys', () => {
  const keys = LATTICE_KINDS.map((lattice) => slotKey({ lattice, map: 'm', key: 'k' }))
  expect(new Set(keys).size).toBe(LATTICE_KINDS.length)
  expect(keys[0]).toBe('rm\u0000k')
})

test('other keys are invalid', () => {
  const invalid: readonly string[] = ['', 'r', 'rm', 'r\u0000k', 'zm\u0000k', '\u0000', 'Rm\u0000k']
  const places: readonly (SlotPlace | undefined)[] = invalid.map(slotPlace)
  expect(places.every((one) => one === undefined)).toBe(true)
})
