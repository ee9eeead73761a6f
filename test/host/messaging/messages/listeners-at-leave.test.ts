// `leave()` waits for the listeners and loops that are at work.

import { expect, test, vi } from 'vitest'
import { graphqlPubSub } from '../../../../src/adapters/graphql.ts'
import type { Node } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

type Work = () => Promise<void>
type Way = readonly [listen: (node: Node, work: Work) => unknown, send: (node: Node) => unknown]

async function loop(values: AsyncIterable<unknown>, work: Work): Promise<void> {
  for await (const _ of values) await work()
}

const publish = (node: Node) => node.topic('orders').publish('')
const broadcast = (node: Node) => node.broadcast('order')
const WAYS: Readonly<Record<string, Way>> = {
  'the listener of a topic': [(node, work) => node.topic('orders').subscribe(work), publish],
  'the listener of a channel': [
    (node, work) => node.channel('orders').on(work),
    (node) => node.channel('orders').send('n2', ''),
  ],
  'the listener of an event': [(node, work) => node.on('user', work), broadcast],
  'the listener of a room': [
    (node, work) => node.presence('shop').onChange(work),
    (node) => node.presence('shop').track('ann'),
  ],
  'the listener of GraphQL': [
    (node, work) => graphqlPubSub(node).subscribe('ORDER', work),
    (node) => graphqlPubSub(node).publish('ORDER', ''),
  ],
  'a loop over a topic': [
    async (node, work) => void loop(await node.topic('orders').subscribe(), work),
    publish,
  ],
  'a loop over events': [
    (node, work) => void loop(node.events({ kinds: ['user'] }), work),
    broadcast,
  ],
  'a loop over a watch': [
    (node, work) => void loop(node.state.map('orders').watch(), work),
    (node) => node.state.map('orders').set('1', ''),
  ],
}

async function pair() {
  const cluster = await simCluster({ nodes: 2, options: { logger: false } })
  const [sender, worker] = [cluster.node('n1'), cluster.node('n2')]
  const onUnfinished = vi.fn()
  return Object.assign(cluster, {
    ...{ sender, worker, onUnfinished },
    sleep: (ms: number) => new Promise<void>((done) => cluster.after(ms, done)),
    async begin([listen, send]: Way, work: Work) {
      await cluster.complete(Promise.resolve(listen(worker, work)))
      await cluster.complete(Promise.resolve(send(sender)))
      await cluster.run(500)
    },
    async leaveMs() {
      const sinceMs = cluster.nowMs
      await cluster.complete(worker.leave({ onUnfinished }))
      return cluster.nowMs - sinceMs
    },
  })
}

test.each(Object.entries(WAYS))('%s ends before leave(), and can still lock', async (_, way) => {
  await using rig = await pair()
  const stored = vi.fn()
  await rig.begin(way, () => rig.sleep(2000).then(() => rig.worker.lock('order', stored)))
  expect(await rig.leaveMs()).toBeLessThan(2500)
  expect(stored).toHaveBeenCalledOnce()
  expect(rig.onUnfinished).not.toHaveBeenCalled()
})

test.each(Object.entries(WAYS))('%s that never ends is reported at the limit', async (_, way) => {
  await using rig = await pair()
  await rig.begin(way, () => new Promise(() => {}))
  expect(await rig.leaveMs()).toBeLessThanOrEqual(5010)
  expect(rig.onUnfinished).toHaveBeenCalledWith(expect.objectContaining({ handlers: 1 }))
  expect(rig.sender.members({ status: 'left' })).toHaveLength(1)
})

test('under steady traffic, each listener that has begun ends', async () => {
  await using rig = await pair()
  let open = 0
  const work = async () => {
    open++
    await rig.sleep(1000)
    open--
  }
  await rig.complete(rig.worker.topic('orders').subscribe(work))
  for (let ms = 0; ms < 8000; ms += 50) rig.after(ms, () => void publish(rig.sender))
  await rig.run(2000)
  expect(await rig.leaveMs()).toBeLessThan(2500)
  expect(open).toBe(0)
  await rig.run(6000)
})

test('a loop works off its buffer', async () => {
  await using rig = await pair()
  const work = vi.fn(() => rig.sleep(100))
  void loop(await rig.complete(rig.worker.topic('orders').subscribe()), work)
  await rig.complete(Promise.all(Array.from({ length: 20 }, () => publish(rig.sender))))
  await rig.leaveMs()
  expect(work).toHaveResolvedTimes(20)
})

test('a loop that has ended, one that waits, and a single read do not delay it', async () => {
  await using rig = await pair()
  const events = () => rig.worker.events({ kinds: ['user'] })
  const listen = () => {
    loop(events(), () => Promise.reject(new Error('ends the loop'))).catch(() => {})
    void loop(events(), async () => {})
    void events().next()
  }
  await rig.begin([listen, broadcast], async () => {})
  await rig.run(5000)
  expect(await rig.leaveMs()).toBeLessThan(1000)
})

test('a listener that calls leave() does not wait for itself', async () => {
  await using rig = await pair()
  rig.worker.on('user', () => rig.worker.leave({ onUnfinished: rig.onUnfinished }))
  void broadcast(rig.sender)
  await rig.complete(rig.worker.closed, { withinMs: 1000 })
  expect(rig.onUnfinished).not.toHaveBeenCalled()
})
