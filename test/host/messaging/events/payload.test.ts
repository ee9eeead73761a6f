// Tests the text of payloads that are, or are not, UTF-8.

import { expect, test } from 'vitest'
import { payloadText } from '../../../../src/host/base/payload.ts'

test.each([
  [[0x61, 0xff], ''],
  [[0x61, 0xc3], ''],
  [[0xef, 0xbf, 0xbd], '\uFFFD'],
  [[0xef, 0xbf, 0xbd, 0xff], ''],
])('the bytes %j have the text "%s"', (bytes, text) => {
  expect(payloadText(Uint8Array.from(bytes))).toBe(text)
})
