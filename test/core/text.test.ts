// Tests what the core makes of bytes that should be UTF-8.

import { expect, test } from 'vitest'
import { decodeUtf8, decodeUtf8Lossy, encodeUtf8, isUtf8 } from '../../src/core/base/text.ts'

test('a byte order mark at the start stays part of the text', () => {
  const bytes = encodeUtf8('\ufeffname')
  expect([decodeUtf8(bytes), decodeUtf8Lossy(bytes)]).toEqual(['\ufeffname', '\ufeffname'])
})

test('only the given range is read', () => {
  const bytes = Uint8Array.of(0xff, 0xc3, 0xa9, 0xff)
  expect([decodeUtf8(bytes, 1, 3), decodeUtf8Lossy(bytes, 1, 3)]).toEqual(['é', 'é'])
  expect([isUtf8(bytes, 1, 3), isUtf8(bytes, 1, 2)]).toEqual([true, false])
})

test.each([
  ['an overlong form', [0xc0, 0x80]],
  ['a surrogate', [0xed, 0xa0, 0x80]],
  ['a value above U+10FFFF', [0xf4, 0x90, 0x80, 0x80]],
  ['a cut character', [0xe2, 0x82]],
])('%s is refused or replaced, and does not affect the next text', (_, numbers) => {
  const bytes = Uint8Array.from(numbers)
  expect(decodeUtf8(bytes)).toBeUndefined()
  expect(decodeUtf8Lossy(bytes)).toMatch(/^\ufffd+$/)
  const next = encodeUtf8('€')
  expect([decodeUtf8(next), decodeUtf8Lossy(next)]).toEqual(['€', '€'])
})
