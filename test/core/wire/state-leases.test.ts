// Reports of leases and the extras of a rumor: both survive encoding, and no bytes make their readers throw.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { beginFrame, endFrame } from '../../../src/core/wire/own-frame.ts'
import { encodeLeases } from '../../../src/core/wire/state-leases.ts'
import { decodeStateMessage, encodeRumor } from '../../../src/core/wire/state-messages.ts'
import { TYPE } from '../../../src/core/wire/state-parts.ts'

const hash = { high: 1, low: 2 }

test('a report of leases keeps its ages, and is cut to its room', () => {
  const absent = [5000, Number.POSITIVE_INFINITY].map((absentMs) => ({ hash, base: 3, absentMs }))
  const report = { asks: true, held: { generation: 7, gcVersion: 4, count: 1 }, absent }
  expect(decodeStateMessage(encodeLeases(report, 100))).toEqual({ kind: 'leases', ...report })
  expect(decodeStateMessage(encodeLeases(report, 40))).toMatchObject({ absent: [absent[0]] })
})

test('a rumor keeps its level, its question and its ranges', () => {
  const have = { hash, generation: 7, base: 3, gcVersion: 0, gapChecksum: 9, isDeclined: false }
  const extras = { level: 0, asks: true, ranges: [[{ above: 4, upTo: 6 }]] }
  expect(decodeStateMessage(encodeRumor([], [have], true, extras))).toMatchObject(extras)
})

test('any body with a right checksum is read or refused', async () => {
  const read = (type: number, body: Uint8Array) => {
    const writer = beginFrame(type)
    writer.raw(body)
    expect(decodeStateMessage(endFrame(writer))).toBeDefined()
  }
  await fc.assert(
    fc.property(fc.constantFrom(TYPE.leases, TYPE.rumor), fc.uint8Array({ size: 'medium' }), read),
  )
})
