// Tests the reads of a register that do not decode all of it against its format.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeUtf8 } from '../../../../src/core/base/text.ts'
import {
  applyToRegister,
  register,
  valueView,
} from '../../../../src/core/state/lattices/register.ts'

const write = fc.record({
  name: fc.oneof(
    fc.string({ unit: 'binary', minLength: 1, maxLength: 60 }),
    fc.constant('n'.repeat(255)),
  ),
  generation: fc.maxSafeNat(),
  stamp: fc.record({ ms: fc.integer({ min: 0, max: 2 ** 48 - 1 }), counter: fc.nat(0xffff) }),
  endsMs: fc.option(fc.nat(400), { nil: undefined }),
  lease: fc.boolean(),
  value: fc.uint8Array({ maxLength: 300 }),
})

test('a view of the value has what was written, until it expires', async () => {
  await fc.assert(
    fc.property(write, fc.nat(400), ({ name, generation, stamp, ...op }, wallMs) => {
      const actor = { name, generation }
      const context = { joined: undefined, own: undefined, actor, dot: 1, stamp }
      const slot = applyToRegister({ lattice: 'register', kind: 'set', ...op }, context)
      const isOver = op.endsMs !== undefined && op.endsMs <= wallMs
      expect(slot && register.isSlot(slot)).toBe(true)
      expect(slot && valueView(slot, wallMs)).toEqual(isOver ? undefined : op.value)
    }),
  )
})

const VALID = { flags: [3], ms: [9], counter: [0, 0], name: [1, 97], generation: [5], end: [7] }
const slotWith = (parts: Partial<typeof VALID>) =>
  Uint8Array.from(Object.values({ ...VALID, ...parts }).flat())

test.each([
  ['an unknown flag', { flags: [11] }],
  ['a deletion with an end', { flags: [2] }],
  ['a deletion with a value', { flags: [0] }],
  ['a padded time', { ms: [0x89, 0] }],
  ['a time beyond 48 bits', { ms: [0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x40] }],
  ['an empty name', { name: [0] }],
  ['a padded length of the name', { name: [0x81, 0, 97] }],
  ['a name of 256 bytes', { name: [0x80, 2, ...encodeUtf8('n'.repeat(256))] }],
  ['a name that is no UTF-8', { name: [2, 97, 0xc3] }],
  ['a name that is cut off', { name: [9, 97] }],
  ['a padded generation', { generation: [0x85, 0] }],
  ['a padded end', { end: [0x87, 0] }],
  ['a missing end', { end: [] }],
])('a register with %s is refused', (_, parts) => {
  expect(register.isSlot(slotWith({}))).toBe(true)
  expect(register.isSlot(slotWith(parts))).toBe(false)
})
