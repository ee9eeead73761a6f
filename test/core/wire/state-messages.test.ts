// Tests the messages of replicated state: their fixed bytes, encoding and decoding, and the
// rejection of invalid ones.

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { ByteReader, borrowWriter } from '../../../src/core/base/bytes.ts'
import { readVarint, writeVarint } from '../../../src/core/base/varint.ts'
import type { Acknowledgement } from '../../../src/core/wire/acknowledgement.ts'
import { crc32 } from '../../../src/core/wire/crc32.ts'
import {
  type Delta,
  decodeStateMessage,
  deltaItem,
  encodeBeats,
  encodeChunk,
  encodeDelta,
  encodeItem,
  encodeMissing,
  encodePull,
  encodeRumor,
  encodeSync,
  type FeedRecord,
  type StateEntry,
  type SyncItem,
} from '../../../src/core/wire/index.ts'
import { encodeDeployed, SYNC_HEAD_BYTES } from '../../../src/core/wire/state-messages.ts'
import { bytesOf, hexOf } from '../../golden/golden.ts'

const value = Uint8Array.of(1, 2)
const delta: Delta = {
  name: 'a',
  generation: 300,
  channel: 0,
  gcVersion: 2,
  whole: false,
  above: 5,
  upTo: 9,
  aboveGaps: [{ above: 12, upTo: 14 }],
  entries: [
    { key: 'k', version: 8, kind: 'set', value, ttlMs: 128 },
    { key: 'gone', version: 9, kind: 'deleted', value: new Uint8Array(), ttlMs: undefined },
  ],
}
const DELTA = '0161ac020000020504010302020304016b80010201020101' + '04676f6e65'
const record: FeedRecord = {
  hash: { high: 1, low: 0xffffffff },
  generation: 300,
  base: 9,
  gcVersion: 2,
  gapChecksum: 7,
  isDeclined: true,
}
const RECORD = '00000001ffffffffac0209070300000007'
const acknowledged = {
  to: 0xcafe0001,
  generation: 300,
  base: 4,
  shared: { generation: 2, base: 5 },
  written: { generation: 1, base: 6 },
  ahead: undefined,
  sharedAhead: { generation: 300, base: 4, ms: 2 ** 47 },
}
const AHEAD = 'ac020480808080808020'
const range = { depth: 1, prefix: 0xa0000000 }

/** The message in hexadecimal digits without its checksum, which must be right. */
function plain(message: Uint8Array): string {
  const body = message.subarray(0, -4)
  expect(hexOf(message.subarray(-4))).toBe(crc32(body).toString(16).padStart(8, '0'))
  return hexOf(body)
}

function withChecksum(bytes: Uint8Array): Uint8Array {
  const sum = crc32(bytes)
  return Uint8Array.of(...bytes, sum >>> 24, sum >>> 16, sum >>> 8, sum)
}

describe('bytes', () => {
  test('of a rumor', () => {
    const rumor = encodeRumor([encodeDelta(delta)], [record])
    expect(plain(rumor)).toBe(`e7110001${DELTA}01${RECORD}`)
    const decoded = { kind: 'rumor', deltas: [delta], haves: [record] }
    expect(decodeStateMessage(rumor)).toEqual({ ...decoded, toAll: false })
    const toAll = encodeRumor([encodeDelta(delta)], [record], true)
    expect(plain(toAll)).toBe(`e7110101${DELTA}01${RECORD}`)
    expect(decodeStateMessage(toAll)).toEqual({ ...decoded, toAll: true })
  })

  test('of beats, as many as fit', () => {
    const beats = [
      { name: 'a', beat: 300 },
      { name: 'b', beat: 7 },
    ]
    expect(plain(encodeBeats(beats, 100))).toBe('e7130161ac02016207')
    expect(decodeStateMessage(encodeBeats(beats, 100))).toEqual({ kind: 'beats', beats })
    const one = { kind: 'beats', beats: beats.slice(0, 1) }
    expect(decodeStateMessage(encodeBeats(beats, 20))).toEqual(one)
  })

  test('of beats stay within their limit if names are not ASCII', () => {
    const beats = ['東', '西'].map((letter) => ({ name: letter.repeat(20), beat: 1 }))
    const first = { kind: 'beats', beats: beats.slice(0, 1) }
    expect(decodeStateMessage(encodeBeats(beats, 110))).toEqual(first)
  })

  test('of missing members, as many as fit', () => {
    expect(plain(encodeDeployed())).toBe('e71404')
    expect(decodeStateMessage(encodeDeployed())).toEqual({
      kind: 'missing',
      isCut: false,
      missing: [],
      isDeployed: true,
    })
    const missing = ['a', 'é']
    const all = { kind: 'missing', isCut: false, missing }
    expect(plain(encodeMissing(missing, 100))).toBe('e71400016102c3a9')
    expect(decodeStateMessage(encodeMissing(missing, 14))).toEqual(all)
    const some = { ...all, isCut: true, missing: ['a'] }
    expect(decodeStateMessage(encodeMissing(missing, 13))).toEqual(some)
  })

  test('of a comparison', () => {
    const parts = Array.from({ length: 16 }, (_, at) =>
      at === 3 ? { count: 2, high: 0xabcdef01, low: 0x1234 } : undefined,
    )
    const items: readonly Exclude<SyncItem, { kind: 'delta' }>[] = [
      { kind: 'fingerprints', range: { depth: 0, prefix: 0 }, parts },
      { kind: 'records', range, records: [record] },
      { kind: 'ask', range },
      { kind: 'want', records: [record] },
      { kind: 'total', fingerprint: { count: 300, high: 0xabcdef01, low: 0x1234 } },
    ]
    const head = { hops: 2, salt: 0xdeadbeef, acknowledged, equalMask: 0x4000, pullMask: 0x8001 }
    const encoded = [...items.map(encodeItem), deltaItem(encodeDelta(delta))]
    const sync = encodeSync(head, encoded)
    expect(plain(sync)).toBe(
      `e71202deadbeef40008001cafe0001ac02040205010604${AHEAD}${'0100000802abcdef011234'}${`0201a000000001${RECORD}`}` +
        `${'0301a0000000'}${`0401${RECORD}`}06ac02abcdef01123405${DELTA}`,
    )
    const all = [...items, { kind: 'delta', delta }]
    expect(decodeStateMessage(sync)).toEqual({ kind: 'sync', ...head, items: all })
  })

  test('of a delta that says since when its feed is empty', () => {
    const empty = { ...delta, aboveGaps: [], entries: [], emptyDay: 20_000 }
    expect(hexOf(encodeDelta(empty))).toBe('0161ac020002a09c010205040000')
    const read = (one: Delta) => decodeStateMessage(encodeRumor([encodeDelta(one)], [], false))
    expect(read(empty)).toMatchObject({ deltas: [empty] })
    expect(read({ ...delta, emptyDay: 20_000 })).toBe('msgpack')
  })

  test('of a pull and its answer', () => {
    const { hash } = record
    const resume = { hash, generation: 300, gcVersion: 2, above: 5, after: 8 }
    const pull = { name: 'b', mask: 0xffff, records: [record], resume }
    expect(plain(encodePull(pull))).toBe(`e7160162ffff01${RECORD}0100000001ffffffffac02020508`)
    expect(decodeStateMessage(encodePull(pull))).toEqual({ kind: 'pull', ...pull })
    const head = { acknowledged, more: true, isCut: false, goesOn: true }
    const chunk = encodeChunk(head, [encodeDelta(delta)])
    expect(plain(chunk)).toBe(`e71705cafe0001ac02040205010604${AHEAD}01${DELTA}`)
    expect(decodeStateMessage(chunk)).toEqual({ kind: 'chunk', ...head, deltas: [delta] })
  })

  test('of the optional parts of an acknowledgement', () => {
    const ahead = { generation: 7, base: 8, ms: 0 }
    const most = { generation: Number.MAX_SAFE_INTEGER, base: Number.MAX_SAFE_INTEGER }
    const sharedAhead = { ...most, ms: Number.MAX_SAFE_INTEGER }
    const of = (parts: Partial<Acknowledgement>) => {
      const none = { ahead: undefined, sharedAhead: undefined }
      const head = { more: false, isCut: false, goesOn: false }
      return { ...head, acknowledged: { ...acknowledged, ...none, ...parts } }
    }
    const bytes = (parts: Partial<Acknowledgement>) => plain(encodeChunk(of(parts), []))
    const START = 'e71700cafe0001ac0204020501060'
    // Optional parts that are missing use no bytes.
    expect(bytes({})).toBe(`${START}000`)
    expect(bytes({ ahead })).toBe(`${START}207080000`)
    for (const parts of [{}, { ahead }, { sharedAhead }, { ahead, sharedAhead }]) {
      const chunk = { kind: 'chunk', ...of(parts), deltas: [] }
      expect(decodeStateMessage(encodeChunk(of(parts), []))).toEqual(chunk)
    }
    const longest = { ...most, shared: most, written: most, ahead: sharedAhead }
    const head = { hops: 0, salt: 0, equalMask: 0, pullMask: 0, ...of({ ...longest, sharedAhead }) }
    expect(encodeSync(head, [])).toHaveLength(SYNC_HEAD_BYTES)
  })

  test('of numbers', () => {
    for (const number of [0, 127, 128, 2 ** 32, Number.MAX_SAFE_INTEGER]) {
      const writer = borrowWriter()
      writeVarint(writer, number)
      expect(readVarint(new ByteReader(writer.take()))).toBe(number)
    }
    const tooLong = new ByteReader(bytesOf('ffffffffffffffff01'))
    expect([readVarint(tooLong), tooLong.failure]).toEqual([0, 'form'])
  })
})

describe('an invalid message', () => {
  const rumor = (changes: Partial<Delta>) =>
    decodeStateMessage(encodeRumor([encodeDelta({ ...delta, ...changes })], []))
  const entry = (changes: Partial<StateEntry>): StateEntry => ({
    key: 'k',
    version: 8,
    kind: 'set',
    value,
    ttlMs: undefined,
    ...changes,
  })

  test.each([
    ['a GC version above the start of the range', { gcVersion: 6 }],
    ['a whole feed that does not begin at 0', { whole: true }],
    [
      'more than 64 ranges above gaps',
      {
        aboveGaps: Array.from({ length: 65 }, (_, i) => ({ above: 10 + 2 * i, upTo: 11 + 2 * i })),
      },
    ],
    ['a span above 2³²', { upTo: 5 + 2 ** 32 + 1, aboveGaps: [] }],
    [
      'a version beyond 2⁵³−1',
      { above: Number.MAX_SAFE_INTEGER, upTo: Number.MAX_SAFE_INTEGER + 1, aboveGaps: [] },
    ],
    ['a key of 257 bytes', { entries: [entry({ key: 'k'.repeat(257) })] }],
    ['an empty key', { entries: [entry({ key: '' })] }],
    ['a value of 64 KiB and one byte', { entries: [entry({ value: new Uint8Array(65_537) })] }],
    ['a repeated version', { entries: [entry({}), entry({ key: 'j' })] }],
    ['an empty name', { name: '' }],
    [
      'more than 1 000 entries',
      {
        above: 0,
        gcVersion: 0,
        entries: Array.from({ length: 1001 }, (_, i) => entry({ version: i + 1 })),
      },
    ],
  ])('has %s', (_what, changes) => {
    expect(rumor(changes)).toBe('msgpack')
  })

  test('is not one with the largest key and value', () => {
    expect(
      rumor({ entries: [entry({ key: 'k'.repeat(256), value: new Uint8Array(65_536) })] }),
    ).toMatchObject({ kind: 'rumor' })
  })

  test('has a missing or additional byte, an unknown type, or a wrong checksum', () => {
    const bytes = encodeRumor([encodeDelta(delta)], [])
    const body = bytes.subarray(0, -4)
    expect(decodeStateMessage(withChecksum(Uint8Array.of(...body, 0)))).toBe('msgpack')
    expect(decodeStateMessage(withChecksum(body.subarray(0, -1)))).toBe('msgpack')
    expect(decodeStateMessage(bytes.subarray(0, -1))).toBe('crc')
    expect(decodeStateMessage(bytesOf('e71f'))).toBe('type')
    expect(decodeStateMessage(bytesOf('0111'))).toBe('type')
    expect(decodeStateMessage(bytesOf('e71700'))).toBe('truncated')
    for (let at = 2; at < bytes.length; at++) {
      const damaged = Uint8Array.from(bytes)
      damaged[at] = (damaged[at] ?? 0) ^ 0x10
      expect(decodeStateMessage(damaged)).toBe('crc')
    }
  })

  test('has an acknowledgement with unknown flags or missing parts', () => {
    const head = { acknowledged, more: false, isCut: false, goesOn: false }
    const body = encodeChunk(head, []).subarray(0, -4)
    // E7, type, flags, the receiver, then 300, 4, 2, 5, 1, 6.
    const at = 2 + 1 + 4 + 7
    expect(body[at]).toBe(4)
    for (const flags of [5, 8, 0x84, 0xff]) {
      const other = Uint8Array.from(body)
      other[at] = flags
      expect(decodeStateMessage(withChecksum(other))).toBe('msgpack')
    }
    for (let end = at; end < body.length; end++) {
      expect(decodeStateMessage(withChecksum(body.subarray(0, end)))).toBe('msgpack')
    }
  })

  test('has a count above the number of its bytes', () => {
    expect(decodeStateMessage(withChecksum(bytesOf('e711ffffffff0f')))).toBe('msgpack')
    expect(decodeStateMessage(withChecksum(bytesOf('e71100ffffffff0f')))).toBe('msgpack')
  })

  test('never makes the decoder throw', async () => {
    const any = fc.tuple(fc.integer({ min: 0x10, max: 0x18 }), fc.uint8Array({ maxLength: 200 }))
    await fc.assert(
      fc.property(any, ([type, rest]) => {
        decodeStateMessage(withChecksum(Uint8Array.of(0xe7, type, ...rest)))
      }),
      { numRuns: 5000, seed: 42 },
    )
  })
})
