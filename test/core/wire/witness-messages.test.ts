// The messages of witnesses on the wire.

import { expect, test } from 'vitest'
import { beginFrame, endFrame, FRAME_CRC_BYTES } from '../../../src/core/wire/own-frame.ts'
import {
  decodeWitnessMessage,
  encodeWitnessMessage,
  listedBytes,
} from '../../../src/core/wire/witness-messages.ts'

test.each(['request', 'refused'] as const)('only a whole message %s is read', (kind) => {
  const message = { kind, seqNo: 2 ** 32 - 1, incarnation: 2 ** 32 - 2, node: 'web-1' }
  const bytes = encodeWitnessMessage(message)
  expect(decodeWitnessMessage(bytes)).toEqual(message)
  for (let end = 2; end < bytes.length - FRAME_CRC_BYTES; end++) {
    const writer = beginFrame(bytes[1] ?? 0)
    writer.raw(bytes.subarray(2, end))
    expect(decodeWitnessMessage(endFrame(writer))).toBe('msgpack')
  }
})

test.each([0, 126, 127, 128, 2 ** 14 - 1, 2 ** 14, 2 ** 32 - 1])(
  'a listed crash with the incarnation %i is read, and needs at most the bytes that it reserves',
  (incarnation) => {
    const crash = { position: 2 ** 32 - 1, incarnation, accuser: 0 }
    const [one, two] = [[crash], [crash, crash]].map((crashes) =>
      encodeWitnessMessage({ kind: 'list', crashes }),
    ) as [Uint8Array, Uint8Array]
    expect(decodeWitnessMessage(two)).toEqual({ kind: 'list', crashes: [crash, crash] })
    expect(two.length - one.length).toBeLessThanOrEqual(listedBytes(crash))
  },
)

test('a list whose last crash is cut short is not read', () => {
  const crash = { position: 1, incarnation: 1, accuser: 2 }
  const bytes = encodeWitnessMessage({ kind: 'list', crashes: [crash, crash] })
  const writer = beginFrame(bytes[1] ?? 0)
  writer.raw(bytes.subarray(2, -FRAME_CRC_BYTES - 1))
  expect(decodeWitnessMessage(endFrame(writer))).toBe('msgpack')
})
