// A stream that carries bytes, but no messages, is replaced.

import { expect, onTestFinished, test, vi } from 'vitest'
import { LinkFrames } from '../../../../src/core/wire/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

/** Sends a message each second in both directions, and damages some of the large frames of n1. */
async function outcomesWith(at: number, bit: number, times: number): Promise<readonly string[]> {
  await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
  const [a, b] = [cluster.node('n1').channel('x'), cluster.node('n2').channel('x')]
  for (const channel of [a, b]) channel.on(() => {})
  await cluster.run(2000)
  const { packInParts } = LinkFrames.prototype
  let left = times
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(LinkFrames.prototype, 'packInParts').mockImplementation(function (
    this: LinkFrames,
    frame,
    more,
  ) {
    const parts = packInParts.call(this, frame, more)
    if (frame.length > 60 && frame.includes(122, 50) && left-- > 0)
      frame[at] = (frame[at] ?? 0) ^ bit
    return parts
  })
  const outcomes: string[] = []
  for (let second = 0; second < 25; second++) {
    a.send('n2', 'z'.repeat(60)).then(
      () => outcomes.push('taken'),
      ({ code }) => outcomes.push(code),
    )
    b.send('n1', '').catch(() => {})
    await cluster.run(1000)
  }
  return [...outcomes]
}

test.each([
  ['message', 18, 0x10],
  ['frame', 1, 0x01],
])('all messages arrive after one wrong bit in the length of a %s', async (_, at, bit) => {
  expect(await outcomesWith(at, bit, 1)).toEqual(Array(25).fill('taken'))
})

test('messages fail if each new stream damages them again', async () => {
  expect(await outcomesWith(18, 0x10, Number.POSITIVE_INFINITY)).toContain('HEARSAY_NOT_TAKEN')
})
