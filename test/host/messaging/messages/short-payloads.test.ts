// A short payload is a copy that stays in V8's heap. A program must be able to use it like any other.

import { expect, onTestFinished, test, vi } from 'vitest'
import {
  decodeEnvelope,
  encodeEnvelope,
  KIND,
} from '../../../../src/host/messaging/messages/envelope.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const envelopeOf = (name: string, payload: Uint8Array) =>
  encodeEnvelope({ kind: KIND.topic, name, payload }).head

test.each([
  ['a Buffer', (bytes: Uint8Array) => Buffer.from(bytes)],
  ['a Uint8Array', (bytes: Uint8Array) => new Uint8Array(bytes)],
])('the short payload of %s has that class, and memory of its own', (_, convert) => {
  const bytes = convert(envelopeOf('cache', Uint8Array.of(1, 2, 3)))
  const payload = decodeEnvelope(bytes)?.payload
  bytes.fill(0)
  expect(payload).toStrictEqual(convert(Uint8Array.of(1, 2, 3)))
  expect(payload?.buffer.byteLength).toBe(3)
})

test('a name is still sent whole after a listener has transferred a Buffer with that name', () => {
  const bytes = Buffer.from(new Uint8Array(envelopeOf('prices', new Uint8Array(100))).buffer)
  envelopeOf('another name', Uint8Array.of())
  decodeEnvelope(bytes)
  structuredClone(bytes, { transfer: [bytes.buffer] })
  expect([...envelopeOf('prices', Uint8Array.of())]).toEqual([
    KIND.topic,
    6,
    ...Buffer.from('prices'),
  ])
})

/** Publishes all payloads before the loop reads the first one. */
async function waitingInLoop(sent: readonly Uint8Array[]): Promise<Uint8Array[]> {
  await using cluster = await simCluster({ nodes: 2 })
  const messages = await cluster.complete(cluster.node('n2').topic('cache').subscribe())
  const topic = cluster.node('n1').topic('cache')
  await cluster.complete(Promise.all(sent.map((bytes) => topic.publish(bytes))))
  const heard: Uint8Array[] = []
  for await (const { payload } of messages) if (heard.push(payload) === sent.length) break
  return heard
}

test('a loop may transfer payloads of each size around the limit', async () => {
  const sent = Array.from({ length: 80 }, (_, size) => new Uint8Array(size).fill(size))
  const transfer = (bytes: Uint8Array) =>
    structuredClone(bytes, { transfer: [bytes.buffer as ArrayBuffer] })
  expect((await waitingInLoop(sent)).map(transfer)).toEqual(sent)
})

test('the buffer of a loop does not move a short payload out of the heap', async () => {
  onTestFinished(() => void vi.restoreAllMocks())
  const read = vi.spyOn(Object.getPrototypeOf(Uint8Array.prototype), 'buffer', 'get')
  const heard = await waitingInLoop([new Uint8Array(20), new Uint8Array(100)])
  expect(heard.map((payload) => read.mock.contexts.includes(payload))).toEqual([false, true])
})
