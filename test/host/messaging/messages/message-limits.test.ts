// The limits of messages between members: at the limit, over it, and far over it.

import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { wireName } from '../../../../src/host/messaging/messages/checks.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const MEBIBYTE = 1_048_576

test.each([
  { over: 0, fate: 'arrives' },
  { over: 1, fate: 'is refused' },
  { over: 100 * MEBIBYTE, fate: 'is refused' },
])('a message of 32 MiB and $over bytes $fate', async ({ over, fate }) => {
  await using cluster = await simCluster({ nodes: 2 })
  const sizes: number[] = []
  cluster
    .node('n2')
    .channel('x')
    .on(({ payload }) => sizes.push(payload.length))
  const bytes = new Uint8Array(32 * MEBIBYTE + over)
  const sending = cluster.complete(cluster.node('n1').channel('x').send('n2', bytes))
  if (fate === 'arrives') await sending
  else await expect(sending).rejects.toMatchObject({ code: 'HEARSAY_TOO_LARGE' })
  expect(sizes).toEqual(fate === 'arrives' ? [bytes.length] : [])
})

test.each([
  { count: 100_000, refused: 0 },
  { count: 100_001, refused: 1 },
  { count: 150_000, refused: 50_000 },
])('of $count messages that wait for one member, $refused are refused', async (limits) => {
  await using cluster = await simCluster({ nodes: 2 })
  let heard = 0
  cluster
    .node('n2')
    .channel('x')
    .on(() => heard++)
  const channel = cluster.node('n1').channel('x')
  const sending = Array.from({ length: limits.count }, () => channel.send('n2', ''))
  const outcomes = await cluster.complete(Promise.allSettled(sending))
  const codes = outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason.code] : []))
  expect(codes).toHaveLength(limits.refused)
  expect(new Set(codes)).toEqual(new Set(limits.refused > 0 ? ['HEARSAY_QUEUE_FULL'] : []))
  expect(heard).toBe(limits.count - limits.refused)
})

test('names of any length stay apart, and only an empty one is refused', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const [a, b] = [cluster.node('n1'), cluster.node('n2')]
  const names = ['ä'.repeat(128), `${'ä'.repeat(128)}x`, 'x'.repeat(5000), '\ud800', '\ud801']
  const heard: string[] = []
  for (const [at, name] of names.entries()) {
    b.channel(name).on(({ text }) => heard.push(text + at))
    await cluster.complete(b.topic(name).subscribe(({ text }) => heard.push(text + at)))
  }
  for (const name of names) {
    await cluster.complete(a.channel(name).send('n2', 'c'))
    await cluster.complete(a.topic(name).publish('t'))
  }
  expect(heard.join()).toBe('c0,t0,c1,t1,c2,t2,c3,t3,c4,t4')
  expect(() => a.topic('')).toThrow(/name: a string that is not empty expected/)
})

test('a long name ends with the SHA-256 of its JSON, so that all members compute the same', () => {
  const name = 'ä'.repeat(200)
  const digest = createHash('sha256').update(JSON.stringify(name)).digest('hex')
  expect(wireName(name).split('#')[1]).toBe(digest)
})
