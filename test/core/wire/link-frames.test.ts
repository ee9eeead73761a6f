// The frames of kept connections: they arrive unchanged in pieces of any size, and no recorded, moved
// or invalid frame is accepted.

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { concat } from '../../../src/core/base/bytes.ts'
import {
  Keyring,
  LINK_LENGTH_BYTES,
  LINK_PLAIN_BYTES_MAX,
  LinkFrames,
  type WireSettings,
} from '../../../src/core/wire/index.ts'
import { toyCipher } from '../../../src/sim/index.ts'

function settingsWith(key: number | undefined): WireSettings {
  const keyring = new Keyring()
  if (key !== undefined) keyring.add(new Uint8Array(32).fill(key))
  let count = 0
  return {
    label: 'shop',
    keyring: key === undefined ? undefined : keyring,
    cipher: toyCipher,
    verifyIncoming: true,
    verifyOutgoing: true,
    compression: false,
    cipherVersion: 1,
    packetBytesMax: 1400,
    nonce: () => new Uint8Array(12).fill(++count),
  }
}

const NONCES = new Uint8Array(24).fill(1)

function pairWith(key: number | undefined, nonces = NONCES) {
  const settings = settingsWith(key)
  const writer = new LinkFrames(settings, { nonces, dialled: true })
  const reader = new LinkFrames(settings, { nonces, dialled: false })
  return { writer, reader }
}

const packed = (writer: LinkFrames, content: Uint8Array) =>
  writer.pack(concat(new Uint8Array(LINK_LENGTH_BYTES), content))

/** Everything that can be read of these bytes; text if the stream must end. */
function readAll(reader: LinkFrames, bytes: Uint8Array): readonly number[] | string {
  const content: number[] = []
  reader.push(bytes)
  for (;;) {
    const piece = reader.next()
    if (piece === undefined) return content
    if (typeof piece === 'string') return piece
    content.push(...piece.bytes)
  }
}

describe.each([
  { name: 'plain', key: undefined },
  { name: 'encrypted', key: 7 },
])('$name frames', ({ key }) => {
  test('arrive unchanged, however the bytes are cut', async () => {
    const contents = fc.array(fc.uint8Array({ maxLength: 5000 }), { minLength: 1, maxLength: 5 })
    const cuts = fc.array(fc.integer({ min: 1, max: 3000 }), { minLength: 1, maxLength: 10 })
    const check = (given: readonly Uint8Array[], sizes: readonly number[]) => {
      const { writer, reader } = pairWith(key)
      const stream = concat(...given.map((content) => packed(writer, content)))
      const read: number[] = []
      for (let at = 0, turn = 0; at < stream.length; turn++) {
        const end = at + (sizes[turn % sizes.length] ?? 1)
        read.push(...(readAll(reader, stream.slice(at, end)) as readonly number[]))
        at = end
      }
      expect(read).toEqual([...concat(...given)])
    }
    await fc.assert(fc.property(contents, cuts, check), { seed: 1, numRuns: 100 })
  })

  test('never make the reader throw, whatever they contain', async () => {
    const check = (bytes: Uint8Array) => void readAll(pairWith(key).reader, bytes)
    await fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), check), {
      seed: 2,
      numRuns: 1000,
    })
  })
})

describe('a reader with a key rejects', () => {
  const one = Uint8Array.of(1, 2, 3)

  test('a frame that comes twice', () => {
    const { writer, reader } = pairWith(7)
    const frame = packed(writer, one)
    expect(readAll(reader, frame)).toEqual([1, 2, 3])
    expect(readAll(reader, frame)).toBe('crypto')
  })

  test('a frame of another connection, and its own frames sent back', () => {
    const other = pairWith(7, new Uint8Array(24).fill(2))
    expect(readAll(pairWith(7).reader, packed(other.writer, one))).toBe('crypto')
    const { writer } = pairWith(7)
    expect(readAll(writer, packed(pairWith(7).writer, one))).toBe('crypto')
  })

  test('a frame without encryption, and one under another key', () => {
    expect(readAll(pairWith(7).reader, packed(pairWith(undefined).writer, one))).toBe('crypto')
    expect(readAll(pairWith(7).reader, packed(pairWith(8).writer, one))).toBe('crypto')
  })
})

test('a length above the limit ends the stream before any memory is taken for it', () => {
  const head = (length: number, sealed: number) =>
    Uint8Array.of((length >>> 24) | sealed, length >>> 16, length >>> 8, length)
  expect(readAll(pairWith(undefined).reader, head(LINK_PLAIN_BYTES_MAX, 0))).toEqual([])
  expect(readAll(pairWith(undefined).reader, head(LINK_PLAIN_BYTES_MAX + 1, 0))).toBe('size')
  expect(readAll(pairWith(7).reader, head(0x7fff_ffff, 0x80))).toBe('size')
})

test('two streams collect parts of encrypted frames at the same time', () => {
  const pairs = [pairWith(7), pairWith(8)]
  for (const length of [300, 200, 400]) {
    const content = new Uint8Array(length).fill(length)
    const begun = pairs.map(({ writer, reader }) => {
      const frame = packed(writer, content)
      readAll(reader, frame.subarray(0, 100))
      return { reader, rest: frame.subarray(100) }
    })
    for (const { reader, rest } of begun) expect(readAll(reader, rest)).toEqual([...content])
  }
})
