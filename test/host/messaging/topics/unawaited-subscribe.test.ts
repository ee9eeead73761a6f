// Habits from Redis and the DOM: a `subscribe` that nobody awaits, and a signal beside the listener.

import { expect, test, vi } from 'vitest'
import type { HearsayNode } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const topic = (node: HearsayNode, name: string) => node.topic(name, { receipts: false })
const publish = (node: HearsayNode, reply: string) => topic(node, 'ask').publish(reply)
const broadcast = (node: HearsayNode, reply: string) => node.broadcast('ask', reply)

async function rigOf(nodes: number) {
  const cluster = await simCluster({ nodes, options: { logger: false } })
  const [asker, server] = [cluster.node('n1'), cluster.node('n2')]
  const reply = ({ text }: { text: string }) => topic(server, text).publish('yes')
  server.on('user', reply)
  server.onRequest('ask', reply)
  server.channel('ask').on(reply)
  for (const node of cluster.nodes.slice(1)) {
    void topic(node, 'ask').subscribe(node === server ? reply : () => {})
    if (nodes === 3 || node === server) void topic(node, 'other').publish('')
  }
  await cluster.run(2000)
  return { cluster, asker, server, reply, [Symbol.asyncDispose]: () => cluster.close() }
}

test.each<[string, number, (node: HearsayNode, reply: string) => unknown]>([
  ['a published message', 3, publish],
  ['a message that members relay', 19, publish],
  ['an event', 3, broadcast],
  ['a request', 3, (node, reply) => node.request('n2', 'ask', reply)],
  ['a message of a channel', 3, (node, reply) => node.channel('ask').send('n2', reply)],
])('%s does not overtake an earlier subscribe', async (_, nodes, ask) => {
  await using rig = await rigOf(nodes)
  const [hear, onGap] = [vi.fn(), vi.fn()]
  rig.asker.on('gap', onGap)
  for (let at = 0; at < 60; at++) {
    void topic(rig.asker, `reply ${at}`).subscribe(hear)
    ask(rig.asker, `reply ${at}`)
    if (at < 40) await rig.cluster.run(at < 20 ? 50 : 1)
  }
  await rig.cluster.run(1000)
  expect([hear.mock.calls.length, onGap.mock.calls]).toEqual([60, []])
})

test('an answer does not overtake the subscribe of its handler', async () => {
  await using rig = await rigOf(3)
  const hear = vi.fn()
  rig.asker.onRequest('open', ({ text }) => {
    void topic(rig.asker, text).subscribe(hear)
    return text
  })
  for (let at = 0; at < 20; at++)
    void rig.server.request('n1', 'open', `reply ${at}`).then(rig.reply)
  await rig.cluster.run(1000)
  expect(hear).toHaveBeenCalledTimes(20)
})

test.each([
  ['a direct message', 50, publish],
  ['an event', 150, broadcast],
])('beside a frozen publisher, the reply to %s comes within %i ms', async (_, ms, ask) => {
  await using rig = await rigOf(3)
  const hear = vi.fn()
  rig.cluster.freeze('n3', 5000)
  void topic(rig.asker, 'reply').subscribe(hear)
  void ask(rig.asker, 'reply')
  await rig.cluster.run(ms)
  expect(hear).toHaveBeenCalledOnce()
})

test.each(['before', 'during', 'after'])(
  'a signal that aborts %s the call ends the subscription of a listener',
  async (when) => {
    await using rig = await rigOf(3)
    const [hear, abort] = [vi.fn(), new AbortController()]
    const news = rig.server.topic('news')
    if (when === 'before') abort.abort()
    const subscribing = rig.asker.topic('news').subscribe(hear, { signal: abort.signal })
    if (when === 'during') abort.abort()
    await rig.cluster.complete(subscribing)
    await rig.cluster.complete(news.publish('early'))
    abort.abort()
    expect(await rig.cluster.complete(news.publish('late'))).toMatchObject({
      taken: [],
      failed: [],
    })
    expect(hear).toHaveBeenCalledTimes(when === 'after' ? 1 : 0)
  },
)

test('a test can await a broadcast behind a subscribe without running the cluster', async () => {
  await using rig = await rigOf(3)
  const hear = vi.fn()
  void topic(rig.asker, 'reply').subscribe(hear)
  await broadcast(rig.asker, 'reply')
  await rig.cluster.run(1000)
  expect(hear).toHaveBeenCalledOnce()
})

test('a broadcast with acks: 1 behind a subscribe resolves if its node closes at once', async () => {
  await using rig = await rigOf(3)
  const subscribing = topic(rig.asker, 'reply').subscribe(() => {})
  const calls = [rig.asker.broadcast('reply', '', { acks: 1 }), subscribing, rig.asker.close()]
  const [event] = await rig.cluster.complete(Promise.all(calls))
  expect(event).toEqual({ id: expect.any(String) })
})
