// The publishes of one burst share a message, and each still behaves like a single one.

import { expect, test } from 'vitest'
import { z } from 'zod'
import type { Message } from '../../../../src/host/api/messages-api.ts'
import { RawMessage } from '../../../../src/host/messaging/messages/message.ts'
import { BurstReader, BurstWriter, singlesOf } from '../../../../src/host/messaging/topics/burst.ts'
import { decodeSequence, writeSequence } from '../../../../src/host/messaging/topics/sequence.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const range = (length: number) => Array.from({ length }, (_, at) => at)
const utf8 = (text: string) => new TextEncoder().encode(text)

async function start(limits = {}) {
  const cluster = await simCluster({ nodes: 3, options: { logger: false, limits } })
  const [publisher, subscriber] = [cluster.node('n1'), cluster.node('n2')]
  const heard: unknown[] = []
  subscriber.on('gap', () => heard.push('gap'))
  await cluster.complete(subscriber.topic('a').subscribe(({ value }) => heard.push(value)))
  const { publish } = publisher.topic('a', { receipts: false })
  const burst = (values: readonly unknown[]) => {
    for (const value of values) void publish(value as number)
  }
  return Object.assign(cluster, { publisher, subscriber, heard, burst })
}

test('typed messages with headers share few messages, and a refused one fails alone', async () => {
  await using cluster = await start()
  const type = { schema: z.object({ id: z.number().max(999) }), receipts: false } as const
  const heard: unknown[] = []
  for (const node of [cluster.publisher, cluster.subscriber]) {
    const topic = node.topic('orders', type)
    await cluster.complete(
      topic.subscribe(({ value, headers }) => heard.push([node.name, value.id, headers.of])),
    )
  }
  const topic = cluster.publisher.topic('orders', type)
  await cluster.complete(topic.subscribers())
  const sent = () => Number(cluster.publisher.metrics().link_messages_sent_total)
  const before = sent()
  const ids = range(200).map((id) => (id === 70 ? 1000 : id))
  const calls = ids.map((id) => topic.publish({ id }, { headers: id % 2 ? { of: `ä${id}` } : {} }))
  const results = await cluster.complete(Promise.allSettled(calls))
  await cluster.run(100)
  expect(results.flatMap(({ status }, at) => (status === 'rejected' ? [at] : []))).toEqual([70])
  const valid = ids.filter((id) => id < 1000)
  expect(heard).toEqual(
    ['n1', 'n2'].flatMap((name) => valid.map((id) => [name, id, id % 2 ? `ä${id}` : undefined])),
  )
  expect(sent() - before).toBe(5)
})

test.each([
  ['is known', true],
  ['is still awaited', false],
])('nothing overtakes a burst if the list of the subscriber %s', async (_, isKnown) => {
  await using cluster = await start()
  const { publisher, subscriber, heard, burst } = cluster
  subscriber.channel('a').on(() => heard.push('channel'))
  subscriber.onRequest('a', () => void heard.push('request'))
  if (isKnown) await cluster.complete(publisher.topic('a').subscribers())
  const large = ['x'.repeat(5000)]
  burst([1, 2, 3])
  void publisher.topic('a').publish(4)
  burst([5, 6, 7, large, 8, 9])
  void publisher.channel('a').send('n2', '')
  burst([10, 11])
  void publisher.request('n2', 'a')
  burst([12, 13])
  await cluster.complete(publisher.leave())
  await cluster.run(40_000)
  expect(heard).toEqual([1, 2, 3, 4, 5, 6, 7, large, 8, 9, 'channel', 10, 11, 'request', 12, 13])
})

test('the calls of a burst share one promise, also with headers and a schema', async () => {
  await using cluster = await start()
  const topic = cluster.publisher.topic('a', { schema: z.number(), receipts: false })
  await cluster.complete(topic.subscribers())
  const calls = range(200).map((id) => topic.publish(id, { headers: { of: `${id}` } }))
  expect(new Set(calls).size).toBe(1)
  await cluster.run(100)
  expect(cluster.heard).toEqual(range(200))
})

test.each([
  ['without a type', {}],
  ['with a schema', { schema: z.number() }],
])('a listener that reads the value %s causes no copy of a payload', async (_, type) => {
  await using cluster = await start()
  const messages: Message[] = []
  const topic = cluster.subscriber.topic('a', type)
  await cluster.complete(topic.subscribe((message) => messages.push(message)))
  await cluster.complete(cluster.publisher.topic('a').subscribers())
  cluster.burst(range(50))
  await cluster.run(100)
  expect(cluster.heard).toEqual(range(50))
  // The first message goes alone.
  expect(messages.slice(1).map(RawMessage.contentOf)).toEqual(range(50).slice(1).map(String))
})

test.each([
  ['a text', utf8('grüße 🙂')],
  ['a byte order mark', utf8('\uFEFF1')],
  ['a replacement character', utf8('a\uFFFD')],
  ['a half of a surrogate pair', Uint8Array.of(0xed, 0xa0, 0x80)],
  ['binary data', Uint8Array.of(1, 0xff)],
  ['nothing', new Uint8Array(0)],
])('a message with %s is the same in a burst as alone', async (_, payload) => {
  await using cluster = await start()
  const messages: Message[] = []
  await cluster.complete(cluster.subscriber.topic('b').subscribe((one) => messages.push(one)))
  const topic = cluster.publisher.topic('b', { receipts: false })
  await cluster.complete(topic.subscribers())
  for (const _ of range(3)) void topic.publish(payload)
  await cluster.run(100)
  expect(messages.map((one) => structuredClone(one))).toEqual(
    Array(3).fill({ from: 'n1', payload }),
  )
  expect(new Set(messages.map(({ text }) => text)).size).toBe(1)
  for (const one of messages.slice(1)) {
    expect(one.payload).toBe(one.payload)
    expect(one.payload.buffer.byteLength).toBe(payload.length)
  }
})

test('a burst that a broken connection repeats arrives once', async () => {
  await using cluster = await start()
  await cluster.complete(cluster.publisher.topic('a').subscribers())
  await cluster.complete(
    cluster.subscriber
      .topic('a')
      .subscribe(({ value }) => value === 30 && cluster.disconnect('n2')),
  )
  cluster.burst(range(200))
  await cluster.run(5000)
  expect(cluster.heard).toEqual(range(200))
})

test('a burst goes around a path without TCP', async () => {
  await using cluster = await start()
  await cluster.complete(cluster.publisher.topic('a').subscribers())
  cluster.block('tcp', ['n2'])
  cluster.burst(range(100))
  await cluster.run(20_000)
  expect(cluster.heard.filter((one) => one !== 'gap')).toEqual(range(100))
})

test('each message of a burst counts against the limit of a queue', async () => {
  await using cluster = await start({ waitingMessages: 160 })
  await cluster.complete(cluster.publisher.topic('a').subscribers())
  await cluster.run(1000)
  cluster.burst(range(400))
  await cluster.run(5000)
  const values = cluster.heard.filter((one) => one !== 'gap')
  expect(values).toHaveLength(160)
  expect(cluster.heard).toContain('gap')
})

test('a burst becomes single messages with their serials, and a damaged one is refused', () => {
  const writer = new BurstWriter()
  for (const content of ['tea', '', Uint8Array.of(8)]) writer.add(undefined, content)
  const burst = writer.take('a')
  writeSequence({ run: 1, serial: 7, previous: 2, isSwitch: true }, burst.head)
  expect(singlesOf(burst).map(({ head }) => decodeSequence(head))).toEqual([
    { run: 1, serial: 7, previous: 2, isSwitch: true },
    { run: 1, serial: 8, previous: 7, isSwitch: false },
    { run: 1, serial: 9, previous: 8, isSwitch: false },
  ])
  expect(BurstReader.of(burst.head.subarray(0, -1))).toBeUndefined()
})
