// The messages by which members change each other's encryption keys.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  decodeKeyMessage,
  encodeKeyReply,
  encodeKeyRequest,
  isKeyMessage,
} from '../../../src/core/wire/key-messages.ts'

const u32 = fc.nat(4_294_967_295)
const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length })

test('a request and a reply are unchanged after encoding and decoding', async () => {
  const request = fc.record({
    id: u32,
    action: fc.constantFrom('look', 'install', 'use', 'remove'),
    edition: u32,
    key: fc.oneof(bytes(0), bytes(8), bytes(16), bytes(32)),
  })
  const reply = fc.record({
    id: u32,
    problem: fc.constantFrom(undefined, 'full', 'open', 'invalid'),
    edition: u32,
    sealed: fc.nat(2 ** 40),
    held: fc.array(bytes(8), { maxLength: 8 }),
  })
  await fc.assert(
    fc.property(request, reply, (asked, said) => {
      expect(decodeKeyMessage(encodeKeyRequest(asked))).toEqual({ kind: 'request', ...asked })
      expect(decodeKeyMessage(encodeKeyReply(said))).toEqual({ kind: 'reply', ...said })
    }),
    { seed: 1 },
  )
})

test('truncated, damaged and oversized messages are rejected', () => {
  const whole = encodeKeyRequest({ id: 9, action: 'use', edition: 7, key: new Uint8Array(8) })
  for (let at = 0; at < whole.length; at++) {
    expect(typeof decodeKeyMessage(whole.subarray(0, at))).toBe('string')
    const bent = whole.slice()
    bent[at] = (bent[at] ?? 0) ^ 0x40
    expect(typeof decodeKeyMessage(bent)).toBe('string')
  }
  const long = encodeKeyRequest({ id: 9, action: 'install', edition: 7, key: new Uint8Array(33) })
  expect(decodeKeyMessage(long)).toBe('msgpack')
  const held = Array<Uint8Array>(9).fill(new Uint8Array(8))
  const many = encodeKeyReply({ id: 9, problem: undefined, edition: 7, sealed: 0, held })
  expect(decodeKeyMessage(many)).toBe('msgpack')
  expect(isKeyMessage(Uint8Array.of(0xe7, 9))).toBe(false)
})
