// Tests the messages that find and repair missing events, also with damaged bytes, and the author
// of an event, which Serf's decoders ignore.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  decodeEventMessage,
  encodeBatch,
  encodeDigest,
  encodeRepair,
  encodeRequest,
  isEventMessage,
} from '../../../src/core/wire/event-messages.ts'
import { decodeSerfMessage, encodeSerfMessage } from '../../../src/core/wire/serf-messages.ts'

const feed = { author: fc.constantFrom('a', 'node-17', 'ü'), generation: fc.nat() }
const number = fc.integer({ min: 1, max: 2 ** 40 })
const ranges = fc
  .uniqueArray(fc.nat(10_000), { minLength: 2, maxLength: 8 })
  .map((ends) => ends.sort((a, b) => a - b))
  .map((ends) =>
    ends.flatMap((from, at) => (at % 2 === 0 ? [{ from, to: ends[at + 1] ?? from }] : [])),
  )

test('a digest, a request and a repair are unchanged after encoding and decoding', async () => {
  const digest = fc.array(fc.record({ ...feed, last: number, ageMs: fc.nat() }), { minLength: 1 })
  const request = fc.array(fc.record({ ...feed, withinMs: fc.nat(), missing: ranges }), {
    minLength: 1,
  })
  const repair = fc.record({
    more: fc.boolean(),
    starts: fc.array(fc.record({ ...feed, first: number })),
    events: fc.array(fc.record({ ageMs: fc.nat(), bytes: fc.uint8Array() })),
  })
  await fc.assert(
    fc.property(digest, request, repair, (seen, asked, brought) => {
      const read = (bytes: Uint8Array | undefined) => bytes && decodeEventMessage(bytes)
      expect(read(encodeDigest(seen, 65_536))).toEqual({ kind: 'digest', items: seen })
      expect(read(encodeRequest(asked, 65_536))).toEqual({ kind: 'request', items: asked })
      expect(read(encodeRepair(brought))).toEqual({ kind: 'repair', ...brought })
    }),
  )
})

test('a batch is unchanged after encoding and decoding', async () => {
  const spans = fc.integer({ min: 0, max: 2 ** 32 - 1 })
  await fc.assert(
    fc.property(spans, fc.array(fc.uint8Array()), (span, events) => {
      expect(decodeEventMessage(encodeBatch(span, events))).toEqual({ kind: 'batch', span, events })
    }),
  )
})

test('a digest has as many feeds as fit, possibly none', () => {
  const items = [1, 2, 3].map((last) => ({ author: 'a', generation: 1, last, ageMs: 0 }))
  const bytes = encodeDigest(items, 29) ?? new Uint8Array()
  expect(bytes.length).toBeLessThanOrEqual(29)
  expect(decodeEventMessage(bytes)).toEqual({ kind: 'digest', items: items.slice(0, 2) })
  expect(encodeDigest(items, 10)).toBeUndefined()
})

test('damaged bytes give no message and never throw', async () => {
  const items = [{ author: 'a', generation: 1, withinMs: 9, missing: [{ from: 3, to: 9 }] }]
  const bytes = encodeRequest(items, 100) ?? new Uint8Array()
  for (let at = 2; at < bytes.length; at++) {
    const damaged = bytes.map((byte, i) => (i === at ? byte ^ 4 : byte))
    expect(decodeEventMessage(damaged)).toBe('crc')
    expect(typeof decodeEventMessage(bytes.subarray(0, at))).toBe('string')
  }
  await fc.assert(
    fc.property(fc.uint8Array(), fc.constantFrom(5, 6, 7, 15), (rest, type) => {
      const message = Uint8Array.of(0xe7, type, ...rest)
      expect(isEventMessage(message)).toBe(true)
      expect(typeof decodeEventMessage(message)).toBe('string')
    }),
  )
})

test('an event has its author, and equals that of Serf without one', () => {
  const plain = {
    kind: 'event',
    ltime: 3n,
    name: 'n',
    payload: Uint8Array.of(1),
    coalesce: false,
  } as const
  const origin = { author: 'node-1', generation: 7, seq: 300 }
  const [bare, signed] = [encodeSerfMessage(plain), encodeSerfMessage({ ...plain, origin })]
  expect(decodeSerfMessage(bare)).toEqual(plain)
  expect(decodeSerfMessage(signed)).toEqual({ ...plain, origin })
  expect(String.fromCharCode(...bare)).not.toContain('Origin')
})
