// The spans of requests, queries, topics and channels, and the context in their headers.

import { context, SpanKind, trace } from '@opentelemetry/api'
import * as v from 'valibot'
import { expect, test } from 'vitest'
import { graphqlPubSub } from '../../../../src/adapters/graphql.ts'
import type { MessageHeaders } from '../../../../src/host/api/messages-api.ts'
import { HEADERS_BYTES_MAX } from '../../../../src/host/network/links/parcel.ts'
import { inSpan } from './recorder.ts'
import { nothing, soldOut, traced } from './rig.ts'

test('a handler runs in a server span below the client span, not in that of its registration', async () => {
  await using rig = await traced()
  inSpan('start', () => rig.worker.onRequest('price', () => rig.sdk.active() ?? ''))
  await rig.cluster.run(1000)
  const { text } = await rig.checkout(() => rig.web.request({}, 'price'))
  expect(text).toBe('answer price')
  expect(rig.sdk.tree()).toEqual(['checkout > request price', 'request price > answer price'])
  const rpc = { 'rpc.system.name': 'hearsay', 'rpc.method': 'price' }
  expect(rig.sdk.spans.map(({ kind, attributes }) => [kind, attributes])).toEqual([
    [SpanKind.CLIENT, { ...rpc, 'hearsay.member': 'n1', 'hearsay.peer': 'n2' }],
    [SpanKind.SERVER, { ...rpc, 'hearsay.member': 'n2', 'hearsay.peer': 'n1' }],
  ])
})

test('the error of a handler shows on both sides', async () => {
  await using rig = await traced()
  rig.worker.onRequest('stock', soldOut)
  await rig.checkout(() => rig.web.request('n2', 'stock').catch(nothing))
  expect(rig.sdk.spans).toMatchObject([
    {
      message: expect.stringContaining('sold out'),
      attributes: { 'error.type': 'HEARSAY_NOT_TAKEN', 'hearsay.error.reason': 'failed' },
    },
    { hasFailed: true, message: 'sold out', attributes: { 'error.type': 'E_STOCK' } },
  ])
})

test('a query counts its answers, and members without the handler do not fail it', async () => {
  await using rig = await traced()
  rig.worker.onRequest('load', () => '')
  rig.cluster.freeze('n3', 2000)
  await rig.checkout(() => rig.web.query('load', '', { timeoutMs: 500 }))
  expect(rig.sdk.tree()).toEqual(['checkout > query load', 'query load > answer load'])
  const counts = { 'hearsay.answers': 1, 'hearsay.failed': 1, 'hearsay.missing': 1 }
  expect(rig.sdk.spans[0]?.attributes).toMatchObject(counts)
})

test.each([true, false])('a trace follows a topic with receipts: %s', async (receipts) => {
  await using rig = await traced()
  const seen: unknown[] = []
  const hear = () => void seen.push(rig.sdk.active())
  await rig.cluster.complete(inSpan('start', () => rig.worker.topic('room 17').subscribe(hear)))
  const topic = rig.web.topic('room 17', { receipts })
  await rig.checkout(() => topic.publish('within a trace'))
  await rig.cluster.complete(topic.publish('outside of any'))
  await rig.cluster.run(1000)
  expect(seen).toEqual(['process room *', undefined])
  expect(rig.sdk.tree()).toEqual(['checkout > publish room *', 'publish room * > process room *'])
  expect(rig.sdk.spans.map(({ kind }) => kind)).toEqual([SpanKind.PRODUCER, SpanKind.CONSUMER])
  expect(rig.sdk.spans[0]?.attributes).toEqual({
    'hearsay.member': 'n1',
    'messaging.system': 'hearsay',
    'messaging.operation.name': 'publish',
    'messaging.operation.type': 'send',
    'messaging.destination.name': 'room 17',
    'messaging.destination.template': 'room *',
    ...(receipts && { 'hearsay.taken': 1, 'hearsay.failed': 0 }),
  })
})

test('a message to all fails if a member is silent, but not if it has no listener', async () => {
  await using rig = await traced()
  rig.worker.channel('cache').on(nothing)
  await rig.checkout(() => rig.web.channel('cache').sendAll('drop'))
  rig.cluster.freeze('n2', 2000)
  await rig.checkout(() => rig.web.channel('cache').sendAll('drop', { timeoutMs: 300 }))
  expect(rig.sdk.tree()).toEqual([
    'checkout > send cache',
    'send cache > process cache',
    'checkout > send cache !',
  ])
})

test('the span of a listener lasts until its promise has settled', async () => {
  await using rig = await traced()
  rig.worker.channel('cache').on(() => rig.pause(1000).then(soldOut))
  await rig.checkout(() => rig.web.channel('cache').send('n2', 'drop'))
  expect(rig.sdk.named('process cache')).toMatchObject([{ ends: 0 }])
  await rig.cluster.run(1000)
  expect(rig.sdk.named('process cache')).toMatchObject([{ ends: 1, hasFailed: true }])
})

test('a member without tracing receives the header, and passes it on by hand', async () => {
  await using rig = await traced()
  const plain = rig.cluster.start('n4', { logger: false })
  plain.onRequest('price', ({ headers }) =>
    plain.request('n2', 'tax', '', { headers }).then(nothing),
  )
  rig.worker.onRequest('tax', () => '')
  await rig.cluster.run(3000)
  await rig.checkout(() => rig.web.request('n4', 'price'))
  expect(rig.sdk.tree()).toEqual(['checkout > request price', 'request price > answer tax'])
})

const FULL = { pad: 'x'.repeat(HEADERS_BYTES_MAX - '{"pad":""}'.length) }

test.each<[string, MessageHeaders, MessageHeaders]>([
  ['join the context', { tenant: 'a' }, { tenant: 'a', traceparent: expect.any(String) }],
  ['win over the context', { traceparent: 'mine' }, { traceparent: 'mine' }],
  // W3C Trace Context asks senders for the name in lower case.
  ['win in any letter case', { TraceParent: 'mine' }, { TraceParent: 'mine', traceparent: 'mine' }],
  ['that are undefined yield', { traceparent: undefined }, { traceparent: expect.any(String) }],
  ['at the limit travel alone', FULL, FULL],
])("the caller's headers %s", async (_, given, arrived) => {
  await using rig = await traced()
  rig.worker.onRequest('echo', ({ headers }) => headers)
  const options = Object.freeze({ headers: Object.freeze(given) })
  const { value } = await rig.checkout(() => rig.web.request('n2', 'echo', '', options))
  expect(value).toEqual(arrived)
})

test("a handler continues the caller's own trace, whatever the letter case of its header", async () => {
  await using rig = await traced()
  rig.worker.onRequest('price', () => 3)
  const TraceParent = inSpan('gateway', () => trace.getActiveSpan()?.spanContext().spanId)
  await rig.checkout(() => rig.web.request('n2', 'price', '', { headers: { TraceParent } }))
  expect(rig.sdk.tree()).toEqual(['checkout > request price', 'gateway > answer price'])
})

test('a trace follows a request if the SDK has no context manager', async () => {
  await using rig = await traced()
  context.disable()
  rig.worker.onRequest('price', () => 3)
  await rig.cluster.complete(rig.web.request('n2', 'price'))
  expect(rig.sdk.tree()).toEqual(['root > request price', 'request price > answer price'])
})

test('options of a class keep their getters', async () => {
  await using rig = await traced()
  class Budget {
    readonly #leftMs = 200
    get timeoutMs() {
      return this.#leftMs
    }
  }
  rig.worker.onRequest('slow', () => rig.pause(1000))
  const error = await rig.checkout(() =>
    rig.web.request('n2', 'slow', '', new Budget()).catch(Object),
  )
  expect(error).toMatchObject({ code: 'HEARSAY_TIMEOUT' })
  expect(rig.sdk.tree()).toContain('request slow > answer slow')
})

test('an answer that starts its work at each `then` starts once', async () => {
  await using rig = await traced()
  let starts = 0
  // biome-ignore lint/suspicious/noThenProperty: as the statement of a query builder
  const statement = { then: (resolve: (count: number) => void) => resolve(++starts) }
  rig.worker.onRequest('lazy', () => statement as never)
  await rig.checkout(() => rig.web.request('n2', 'lazy'))
  expect(starts).toBe(1)
})

test('no span has a payload, even where an error of hearsay quotes it', async () => {
  await using rig = await traced()
  const { web, worker } = rig
  const schema = v.number()
  worker.onRequest('parse', ({ value }) => value)
  worker.onRequest('typed', () => '', { schema })
  worker.onRequest('echo', ({ text }) => JSON.stringify(text))
  const calls = () => [
    web.request('n2', 'parse', 'secret'),
    web.request('n2', 'typed', '"secret"'),
    web.request('n2', 'typed', 'secret' as never, { schema }),
    web.request('n2', 'echo', 'secret', { answer: { schema } }),
  ]
  const errors = await rig.checkout(() => Promise.all(calls().map((call) => call.catch(String))))
  const [notJson, ...quoting] = errors
  expect(notJson).toContain('6 bytes of text that is not JSON')
  expect(quoting).toEqual(Array(3).fill(expect.stringContaining('secret')))
  expect(rig.sdk.spans.filter(({ hasFailed }) => hasFailed)).toHaveLength(5)
  expect(JSON.stringify(rig.sdk.spans)).not.toContain('secret')
})

test('a thousand names of requests give about a hundred names of spans', async () => {
  await using rig = await traced()
  const wordOf = (count: number) => [...String(count)].map((digit) => 'ghijklmnop'[+digit]).join('')
  const ask = (_: unknown, at: number) => rig.web.request('n2', wordOf(at)).catch(nothing)
  await rig.checkout(() => Promise.all(Array.from({ length: 1000 }, ask)))
  expect(new Set(rig.sdk.spans.map(({ name }) => name)).size).toBe(101)
})

test('the own traffic of hearsay and its adapters makes no spans', async () => {
  await using rig = await traced()
  await rig.checkout(async () => {
    await rig.web.state.map('flags').set('sale', true, { acks: 'all' })
    await rig.web.claim('cleanup', { ttlMs: 30_000 })
    await rig.web.holder('import')
    await rig.web.request('n2', 'next:digest').catch(nothing)
    await graphqlPubSub(rig.worker).subscribe('*', nothing, { pattern: true })
    await graphqlPubSub(rig.web).publish('sale', 1)
  })
  await rig.cluster.run(60_000)
  expect(rig.sdk.tree()).toEqual(['checkout > publish graphql sale'])
})
