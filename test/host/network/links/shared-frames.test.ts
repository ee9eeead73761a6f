// A message to many members is encrypted once, and each of them still gets all its messages in order.

import { expect, onTestFinished, test, vi } from 'vitest'
import { LinkFrames } from '../../../../src/core/wire/index.ts'
import { BATCH_CALLS, PacedQueue } from '../../../../src/host/base/async/paced-queue.ts'
import { realClock } from '../../../../src/host/base/clock.ts'
import { SharedFrames, type Writer } from '../../../../src/host/network/links/shared-frames.ts'
import { simCluster } from '../../../../src/testing/index.ts'

async function rig(nodes: number) {
  onTestFinished(() => void vi.restoreAllMocks())
  const cluster = await simCluster({ nodes, options: { keyring: [new Uint8Array(16).fill(1)] } })
  onTestFinished(() => cluster[Symbol.asyncDispose]())
  const heard = cluster.nodes.slice(1).map((node) => {
    const texts: string[] = []
    node.channel('x').on(({ text }) => void texts.push(text))
    return texts
  })
  const channel = cluster.node('n1').channel('x')
  await cluster.complete(channel.sendAll(''))
  for (const texts of heard) texts.length = 0
  const { mock } = vi.spyOn(LinkFrames, 'packShared')
  return { cluster, channel, heard, sharers: () => mock.calls.map(([all]) => all.length) }
}

test('up to sixteen members share one frame, and confirm it', async () => {
  const { cluster, channel, heard, sharers } = await rig(20)
  const [, { taken }] = await cluster.complete(
    Promise.all([channel.sendAll('a'), channel.sendAll('b')]),
  )
  expect(taken).toHaveLength(19)
  expect(heard).toEqual(Array(19).fill(['a', 'b']))
  expect(sharers()).toEqual([16, 3])
})

test('a member with a message of its own gets both in order', async () => {
  const { cluster, channel, heard, sharers } = await rig(4)
  await cluster.complete(
    Promise.all([channel.sendAll('a'), channel.send('n3', 'own'), channel.sendAll('b')]),
  )
  expect(heard.map(String)).toEqual(['a,b', 'a,own,b', 'a,b'])
  expect(sharers()).toEqual([2])
})

test('a paused member delays no other, and gets its messages later', async () => {
  const { cluster, channel, heard, sharers } = await rig(4)
  const texts = ['a', 'b', 'c'].map((letter) => letter.repeat(6_000_001))
  const counts = () => heard.map((own) => own.filter((text, at) => text === texts[at]).length)
  cluster.freeze('n2', 1000)
  const sent: Promise<unknown>[] = []
  for (const text of texts) {
    sent.push(channel.sendAll(text))
    await cluster.run(100)
  }
  expect(counts()).toEqual([0, 3, 3])
  await cluster.complete(Promise.all(sent))
  expect(counts()).toEqual([3, 3, 3])
  expect(new Set(sharers())).toEqual(new Set([3, 2]))
})

test('a message in a shared frame is not sent again to a restarted member', async () => {
  const { cluster, channel, sharers } = await rig(4)
  cluster.freeze('n4', 1000)
  const sent = channel.sendAll('a')
  await cluster.run(500)
  cluster.crash('n4')
  const again = vi.fn()
  cluster.start('n4').channel('x').on(again)
  expect((await cluster.complete(sent)).failed.map(({ name }) => name)).toEqual(['n4'])
  expect([sharers(), again.mock.calls]).toEqual([[3], []])
})

test.each([
  { callMs: 0, frames: 1 },
  { callMs: 0.01, frames: 2 },
  { callMs: 0.1, frames: 4 },
])('answers to four batches of calls of $callMs ms take $frames frames', async (row) => {
  let nowMs = 0
  const clock = { ...realClock(), now: () => nowMs }
  const shared = new SharedFrames(clock)
  const flush = vi.fn()
  const writer = { isPlanned: false, flush } as unknown as Writer
  const { promise, resolve } = Promise.withResolvers<void>()
  const onBatchEnd = (isFollowed: boolean) => shared.hold(isFollowed)
  const queue = new PacedQueue(clock, { onBatchEnd, onIterationEnd: () => clock.soon(resolve) })
  for (let at = 0; at < 4 * BATCH_CALLS; at++)
    queue.add(() => {
      nowMs += row.callMs
      shared.plan(writer)
    })
  await promise
  expect(flush).toHaveBeenCalledTimes(row.frames)
})
