// Links use memory again and avoid copies. Each received message must still have memory of its own.

import { randomBytes } from 'node:crypto'
import { expect, onTestFinished, test, vi } from 'vitest'
import { LinkFrames } from '../../../../src/core/wire/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const SIZES = [100, 100, 2000, 2000, 20_000, 20_000, 65_536, 65_536, 100, 131_072, 200_000, 100]

/** Sends messages with a key to a listener that transfers their memory. Returns the size of the longest frame. */
async function exchange(): Promise<number> {
  onTestFinished(() => void vi.restoreAllMocks())
  const pack = vi.spyOn(LinkFrames.prototype, 'packInParts')
  await using cluster = await simCluster({
    nodes: 2,
    options: { keyring: [new Uint8Array(16).fill(1)] },
  })
  const sent = SIZES.map((size) => randomBytes(size))
  const heard: Uint8Array[] = []
  cluster
    .node('n2')
    .channel('x')
    .on(({ payload }) => {
      heard.push(structuredClone(payload, { transfer: [payload.buffer as ArrayBuffer] }))
    })
  await cluster.complete(
    Promise.all(sent.map((bytes) => cluster.node('n1').channel('x').send('n2', bytes))),
  )
  expect(heard.map((bytes, at) => sent[at]?.equals(bytes))).toEqual(SIZES.map(() => true))
  return Math.max(...pack.mock.calls.map(([frame]) => frame.length - 4))
}

test('a listener may transfer each payload, also one that had a frame to itself', async () => {
  expect(await exchange()).toBeGreaterThan(131_072)
})
