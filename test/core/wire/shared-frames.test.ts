// A frame that several streams share opens only at its own place in each of them.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { concat } from '../../../src/core/base/bytes.ts'
import {
  decodeGreeting,
  encodeGreeting,
  Keyring,
  LINK_LENGTH_BYTES,
  LINK_SHARERS_MAX,
  LinkFrames,
  type WireSettings,
} from '../../../src/core/wire/index.ts'
import { NodeCipher, nonceSource } from '../../../src/node/cipher.ts'

const keyring = new Keyring()
keyring.add(new Uint8Array(16).fill(7))
const SETTINGS: WireSettings = {
  ...{ label: 'shop', keyring, cipher: new NodeCipher(), nonce: nonceSource() },
  ...{ verifyIncoming: true, verifyOutgoing: true, compression: false },
  ...{ cipherVersion: 1, packetBytesMax: 1400 },
}

function stream(dialled = true, nonces = concat(SETTINGS.nonce(), SETTINGS.nonce())) {
  const writer = new LinkFrames(SETTINGS, { nonces, dialled })
  return { nonces, writer, reader: new LinkFrames(SETTINGS, { nonces, dialled: !dialled }) }
}

const frameOf = (byte: number, length = 1) => new Uint8Array(LINK_LENGTH_BYTES + length).fill(byte)

function shared(streams: readonly { writer: LinkFrames }[], frame: Uint8Array): Uint8Array {
  const writers = streams.map(({ writer }) => writer)
  return concat(...LinkFrames.packShared(writers, frame))
}

/** The first byte of each frame that opens, and then the reason why the stream must end. */
function read(reader: LinkFrames, ...chunks: readonly Uint8Array[]): readonly unknown[] {
  const seen: unknown[] = []
  for (const bytes of chunks) {
    reader.push(bytes)
    for (let piece = reader.next(); piece !== undefined; piece = reader.next()) {
      if (typeof piece === 'string') return [...seen, piece]
      seen.push(piece.bytes[0])
    }
  }
  return seen
}

test('each stream reads a shared frame between its own ones, in pieces of any size', () => {
  const [a, b] = [stream(true), stream(false)]
  const first = a.writer.pack(frameOf(1))
  const both = shared([a, b], frameOf(2))
  expect(read(a.reader, first, both, a.writer.pack(frameOf(3)))).toEqual([1, 2, 3])
  expect(read(b.reader, ...Array.from(both, (byte) => Uint8Array.of(byte)))).toEqual([2])
})

test('the longest frame of the most streams is not too long', () => {
  const streams = Array.from({ length: LINK_SHARERS_MAX }, () => stream())
  const bytes = shared(streams, frameOf(1, 132_000))
  expect(streams.flatMap(({ reader }) => read(reader, bytes))).toEqual(streams.map(() => 1))
})

test('a shared frame cannot be repeated, skipped, reflected or sent elsewhere', () => {
  const [a, b] = [stream(), stream()]
  const [first, second] = [shared([a, b], frameOf(1)), shared([a, b], frameOf(2))]
  expect(read(a.reader, first, first)).toEqual([1, 'crypto'])
  expect(read(b.reader, second)).toEqual(['crypto'])
  expect(read(a.writer, first)).toEqual(['crypto'])
  expect(read(stream().reader, first)).toEqual(['crypto'])
  // A replayed hello repeats the nonce of the writer, but the reader chooses a new one.
  const replayed = stream(true, concat(a.nonces.subarray(0, 12), SETTINGS.nonce()))
  expect(read(replayed.reader, first)).toEqual(['crypto'])
})

test('the places of one frame do not open another', () => {
  const [a, b] = [stream(), stream()]
  const [first, second] = [shared([a, b], frameOf(1)), shared([a, b], frameOf(2))]
  const end = LINK_LENGTH_BYTES + 1 + 2 * 12
  expect(read(a.reader, concat(first.subarray(0, end), second.subarray(end)))).toEqual(['crypto'])
})

test('a shared frame with any wrong bit delivers nothing', () => {
  const [a, b] = [stream(), stream()]
  const bytes = shared([a, b], frameOf(99))
  for (let bit = 0; bit < 8 * bytes.length; bit++) {
    const damaged = bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit % 8)) : byte))
    expect(read(stream(true, a.nonces).reader, damaged)).not.toContain(99)
  }
})

test('any bytes in a shared frame end the stream without an exception', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 255, size: 'max' }), (bytes) => {
      const frame = concat(Uint8Array.of(0xc0, 0, 0, bytes.length), bytes)
      expect(read(stream().reader, frame)).toEqual(['crypto'])
    }),
  )
})

test('a greeting keeps its send time, without the higher bits', () => {
  const hello = {
    ...({ kind: 'hello', from: 'a', to: 'b', nonce: new Uint8Array(12) } as const),
    ...{ answers: new Uint8Array(0), session: 1, of: 0, taken: 0, refused: [], stamp: 2 ** 32 - 1 },
  }
  for (const stamp of [hello.stamp, hello.stamp + 3 * 2 ** 32])
    expect(decodeGreeting(encodeGreeting({ ...hello, stamp }))).toEqual(hello)
})
