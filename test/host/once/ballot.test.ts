// A ballot among members that have no room for another key.

import { expect, test } from 'vitest'
import { vote } from '../../../src/host/once/ballot.ts'
import { readSlot } from '../../../src/host/once/slot-messages.ts'

const slot = readSlot({ key: 'k', run: 'a-1', holder: 'a', ttlMs: 1000 }, 0)

test.each([
  ['ab', 'won'],
  ['abc', 'full'],
])('if of six members the nearest ones %s are full, the verdict is %s', async (full, kind) => {
  const verdict = await vote({
    slot,
    members: [...'abcdef'],
    size: 6,
    ask: async (member) => ({ size: 6, slot: full.includes(member) ? null : slot }),
    withdraw: () => {},
    needed: () => undefined,
  })
  expect(verdict.kind).toBe(kind)
})
