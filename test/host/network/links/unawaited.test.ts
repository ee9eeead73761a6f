// Counts frames: nothing is sent that nobody awaits, and callers that do wait lose no time by that.

import { expect, onTestFinished, test, vi } from 'vitest'
import { LinkFrames } from '../../../../src/core/wire/index.ts'
import { Outgoing } from '../../../../src/host/network/links/outgoing.ts'
import { calm } from '../../../../src/sim/network/conditions.ts'
import { Network } from '../../../../src/sim/network/network.ts'
import { type SimClusterOptions, simCluster } from '../../../../src/testing/index.ts'

const DELAY_MS = 10

/** A settled cluster in which n2 and n3 subscribe to a topic that n1 has published to. */
async function rig(options: SimClusterOptions['options'] = {}) {
  onTestFinished(() => void vi.restoreAllMocks())
  // A random delay has a long tail, which would change the counts and times.
  vi.spyOn(Network.prototype, 'conditions').mockReturnValue({
    ...calm,
    delayMinMs: DELAY_MS,
    delayMeanMs: 0,
  })
  const cluster = await simCluster({ nodes: 3, delayMs: DELAY_MS, options })
  onTestFinished(() => cluster[Symbol.asyncDispose]())
  const node = cluster.node('n1')
  cluster.node('n2').onRequest('echo', ({ text }) => text)
  const heard: string[] = []
  for (const name of ['n2', 'n3']) {
    const subscribed = cluster.node(name).topic('t')
    await cluster.complete(subscribed.subscribe(({ text }) => void heard.push(text)))
  }
  await cluster.complete(node.topic('t').publish(''))
  await cluster.complete(node.lock('k', () => {}))
  await cluster.run(5000)
  heard.length = 0
  const frames = vi.spyOn(LinkFrames.prototype, 'packInParts').mock
  const timeOf = async (call: Promise<unknown>) => {
    const startMs = cluster.nowMs
    return await cluster.complete(call.then(() => cluster.nowMs - startMs))
  }
  return { cluster, node, heard, frames, timeOf, topic: node.topic('t', { receipts: false }) }
}

test.each([1, 100])(
  'a subscriber sends five receipts a second for bursts of %i that nobody awaits',
  async (burst) => {
    const { cluster, heard, frames, topic } = await rig()
    const steps = burst === 1 ? 100 : 2
    for (let step = 0; step < steps; step++) {
      for (let i = 0; i < burst; i++) void topic.publish('x')
      await cluster.run(burst === 1 ? 10 : 50)
    }
    await cluster.run(500)
    expect(heard).toHaveLength(2 * steps * burst)
    expect(frames.calls.length - 2 * steps).toBe(2 * Math.ceil(steps / 20))
    expect(cluster.node('n1').metrics().link_messages_waiting).toBe(0)
  },
)

// A virtual process sends the receipt of a request before its answer. In a real one they share a frame.
test('an answer gets no receipt of its own', async () => {
  const { cluster, node, frames } = await rig()
  for (let i = 0; i < 20; i++) {
    void node.request('n2', 'echo')
    await cluster.run(80)
  }
  expect(frames.calls).toHaveLength(3 * 20)
})

test('the release of a lock gets neither an answer nor a receipt, and frees the key', async () => {
  const { cluster, node, frames } = await rig()
  for (let i = 0; i < 20; i++) {
    void node.lock('k', () => {})
    await cluster.run(80)
  }
  expect(frames.calls).toHaveLength(3 * 20)
  expect(await cluster.complete(cluster.node('n2').lock('k', () => 1, { timeoutMs: 0 }))).toBe(1)
})

test('an awaited message gets its receipt at once, also between others', async () => {
  const { cluster, node, topic, timeOf } = await rig()
  void topic.publish('before')
  await cluster.run(50)
  const awaited = timeOf(node.topic('t').publish('awaited'))
  void topic.publish('after')
  expect(await awaited).toBeLessThan(3 * DELAY_MS)
})

test('late receipts fill no queue, however small its limit is', async () => {
  const { cluster, heard, topic } = await rig({ limits: { waitingMessages: 4 } })
  for (let i = 0; i < 50; i++) {
    void topic.publish('x')
    await cluster.run(2 * DELAY_MS)
  }
  await cluster.run(100)
  expect(heard).toHaveLength(2 * 50)
})

test.each([0, 50])(
  'leave() does not wait for the late receipt of a message from %i ms before',
  async (agoMs) => {
    const leaveMs = async (isPrompt: boolean) => {
      const { cluster, node, heard, topic, timeOf } = await rig()
      if (isPrompt) vi.spyOn(Outgoing.prototype, 'isAwaited', 'get').mockReturnValue(true)
      await topic.publish('last')
      if (agoMs > 0) await cluster.run(agoMs)
      const onUnfinished = vi.fn()
      const tookMs = await timeOf(node.leave({ onUnfinished }))
      expect([heard, onUnfinished.mock.calls]).toEqual([['last', 'last'], []])
      vi.restoreAllMocks()
      return tookMs
    }
    expect(await leaveMs(false)).toBeLessThanOrEqual((await leaveMs(true)) + 2 * DELAY_MS)
  },
)
