// Tests messages on real sockets. These read into one shared buffer, so no message may refer to it.

import { createHash, randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import type { Node } from '../../src/index.ts'
import { create } from './fast-nodes.ts'

const SIZES = [0, 1, 100, 1023, 2048, 16_384, 65_000, 262_144, 1_048_576, 1_048_576, 3_000_001, 7]

const hashOf = (bytes: Uint8Array) => createHash('sha1').update(bytes).digest('hex')

/** Sends messages of many sizes at once; returns them, and the arrays that the listener got. */
async function exchange(from: Node, to: Node) {
  const sent = [...SIZES, ...SIZES].map((size) => randomBytes(size))
  const received: Uint8Array[] = []
  to.channel('bytes').on(({ payload }) => void received.push(payload))
  await Promise.all(sent.map((payload) => from.channel('bytes').send(to.name, payload)))
  return { sent, received }
}

test.each([
  ['without a key', {}],
  ['with a key', { keyring: [randomBytes(32)] }],
])('messages keep their bytes while later ones arrive, %s', async (_, keys) => {
  // A busy machine must not make a member fail.
  const options = { ...keys, probeIntervalMs: 10_000 }
  const one = await create({ ...options, name: 'one' })
  const two = await create({ ...options, name: 'two', join: one.address })
  await Promise.all([one, two].map((node) => node.ready({ atLeast: 2 })))
  for (const { sent, received } of await Promise.all([exchange(one, two), exchange(two, one)])) {
    expect(received.map(hashOf)).toEqual(sent.map(hashOf))
  }
})
