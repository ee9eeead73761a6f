// The messages by which members ask each other about a third one.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  decodeCaseMessage,
  encodeCaseReply,
  encodeCaseRequest,
  isCaseMessage,
} from '../../../src/core/wire/case-messages.ts'

const name = fc.constantFrom('a', 'node-17', 'ü')
const entry = fc.record({
  type: fc.nat(255),
  ageMs: fc.nat(),
  by: name,
  numbers: fc.array(fc.nat(), { maxLength: 16 }),
  names: fc.array(name, { maxLength: 16 }),
})

test('a request and a reply are unchanged after encoding and decoding', async () => {
  await fc.assert(
    fc.property(fc.nat(), name, fc.array(entry), (id, about, entries) => {
      expect(decodeCaseMessage(encodeCaseRequest({ id, about }))).toEqual({
        kind: 'request',
        id,
        about,
      })
      const reply = decodeCaseMessage(encodeCaseReply({ id, entries }, 1_000_000))
      expect(reply).toEqual({ kind: 'reply', id, entries })
    }),
    { seed: 1 },
  )
})

test('a reply has only as many entries as its size allows', () => {
  const one = { type: 3, ageMs: 5, by: 'node-17', numbers: [1, 0, 12], names: [] }
  const bytes = encodeCaseReply({ id: 1, entries: Array(100).fill(one) }, 200)
  expect(bytes.length).toBeLessThanOrEqual(200)
  const reply = decodeCaseMessage(bytes)
  expect(reply).toMatchObject({ kind: 'reply', entries: expect.arrayContaining([one]) })
})

test('truncated, damaged and other messages are rejected', () => {
  const bytes = encodeCaseRequest({ id: 9, about: 'node-17' })
  for (let at = 0; at < bytes.length; at++) {
    expect(typeof decodeCaseMessage(bytes.subarray(0, at))).toBe('string')
    const bent = bytes.slice()
    bent[at] = (bent[at] ?? 0) ^ 0x40
    expect(typeof decodeCaseMessage(bent)).toBe('string')
  }
  expect(isCaseMessage(Uint8Array.of(0xe7, 5))).toBe(false)
})
