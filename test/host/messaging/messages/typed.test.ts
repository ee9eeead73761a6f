// Typed messages in virtual time: codecs, schemas, headers, codes of errors, and loops over subscriptions.

import * as v from 'valibot'
import { describe, expect, expectTypeOf, test } from 'vitest'
import { z } from 'zod'
import { decodeHeaders } from '../../../../src/host/messaging/messages/headers.ts'
import { codecs, type Message, type MessageType, type Topic } from '../../../../src/index.ts'
import { type MessageLimits, simCluster } from '../../../../src/testing/index.ts'

const ORDER = { schema: z.object({ id: z.number() }) }
const REFUSED = { code: 'HEARSAY_NOT_TAKEN', reason: 'invalid' }
const NOT_SENT = { code: 'HEARSAY_CONFIG', reason: 'invalid' }

async function start(limits: Partial<MessageLimits> = {}, nodes = 2) {
  const warnings: string[] = []
  const gaps: unknown[] = []
  const warn = (_: unknown, text: string) => void warnings.push(text)
  const logger = { debug() {}, info() {}, warn, error() {} }
  const cluster = await simCluster({ nodes, options: { limits, logger } })
  const [a, b] = [cluster.node('n1'), cluster.node('n2')]
  b.on('gap', ({ topics }) => gaps.push(topics))
  return Object.assign(cluster, {
    ...{ a, b, warnings, gaps, heard: [] as unknown[] },
    errorOf: (call: Promise<unknown>) =>
      cluster.complete(
        call.then(
          () => undefined,
          (error) => error,
        ),
      ),
    invalid: () => cluster.nodes.map((node) => node.metrics().invalid_messages_total),
  })
}

describe.each<[string, MessageType<{ id: number }>]>([
  ['zod', ORDER],
  ['valibot', { schema: v.object({ id: v.number() }) }],
])('with a schema of %s', (_, type) => {
  test('a subscriber gets valid values, and refuses the others with a gap', async () => {
    await using cluster = await start()
    const { a, b, heard } = cluster
    await cluster.complete(b.topic('x', type).subscribe(({ value }) => heard.push(value.id)))
    const sent = [{ id: 1 }, { id: 'two' }, 'no JSON', { id: 4 }].map((one) =>
      a.topic('x').publish(one),
    )
    const taken = { taken: ['n2'], failed: [] }
    const refused = { taken: [], failed: [{ name: 'n2', error: REFUSED }] }
    expect(await cluster.complete(Promise.all(sent))).toMatchObject([
      taken,
      refused,
      refused,
      taken,
    ])
    expect(heard).toEqual([1, 4])
    expect(cluster.invalid()).toEqual([0, 2])
    expect(cluster.gaps).toContainEqual(['x'])
    expect(cluster.warnings).toEqual([expect.stringContaining('does not fit its type')])
  })

  test('an invalid value is not sent, and the error names its field', async () => {
    await using cluster = await start()
    cluster.b.channel('x').on(({ text }) => cluster.heard.push(text))
    // @ts-expect-error: the id is no number
    const error = await cluster.errorOf(cluster.a.channel('x', type).send('n2', { id: '1' }))
    expect(error).toMatchObject({ ...NOT_SENT, problems: [expect.stringMatching(/^value\.id: /)] })
    expect([cluster.heard, cluster.invalid()]).toEqual([[], [1, 0]])
  })
})

describe.each(['n1', 'n2'])('a channel from n1 to %s', (to) => {
  test('uses a codec, and applies the transform of a schema once', async () => {
    await using cluster = await start()
    const type = { codec: codecs.text(), schema: z.string().transform((text) => [text]) }
    cluster
      .node(to)
      .channel('x', type)
      .on(({ value, text }) => {
        expectTypeOf(value).toEqualTypeOf<string[]>()
        cluster.heard.push(value, text)
      })
    await cluster.complete(cluster.a.channel('x', type).send(to, '12'))
    await cluster.run(1)
    expect(cluster.heard).toEqual([['12'], '12'])
  })

  test('counts an invalid message once, and still gives it to untyped listeners', async () => {
    await using cluster = await start()
    const node = cluster.node(to)
    for (const channel of [node.channel('x', ORDER), node.channel('x', ORDER), node.channel('x')])
      channel.on(({ text }: Message) => cluster.heard.push(text))
    expect(await cluster.errorOf(cluster.a.channel('x').send(to, 'bad'))).toMatchObject(REFUSED)
    await cluster.run(1)
    expect([cluster.heard, node.metrics().invalid_messages_total]).toEqual([['bad'], 1])
  })
})

describe('types', () => {
  test('each of more refusals than a frame holds keeps its reason', async () => {
    await using cluster = await start()
    cluster.b.channel('x', ORDER).on(() => {})
    const reasons = Array.from(
      { length: 900 },
      (_, at) => ['invalid', 'no-listener', undefined][at % 3],
    )
    const sent = reasons.map((reason) =>
      cluster.a
        .channel(reason === 'no-listener' ? 'y' : 'x')
        .send('n2', reason ? 0 : { id: 1 })
        .catch((error) => error.reason),
    )
    expect(await cluster.complete(Promise.all(sent))).toEqual(reasons)
  })

  test('without a codec, the value is parsed as JSON when it is read', async () => {
    await using cluster = await start()
    const { a, b } = cluster
    b.onRequest('echo', ({ payload }) => payload)
    const answer = await cluster.complete(a.request<number[], number[]>('n2', 'echo', [1]))
    expect(answer.value[0]).toBe(1)
    const text = await cluster.complete(a.request('n2', 'echo', 'hello'))
    expect(() => text.value).toThrow('n2 sent 5 bytes of text that is not JSON')
    expectTypeOf(['x', 'y'].map(a.topic)).toExtend<Topic[]>()
    expectTypeOf<ReturnType<typeof a.topic>>().toEqualTypeOf<Topic>()
  })

  test('the value of a payload in UTF-16 throws an error that names the encoding', async () => {
    await using cluster = await start()
    cluster.b.onRequest('file', () => Buffer.from('\ufeff[1]', 'utf16le'))
    const answer = await cluster.complete(cluster.a.request('n2', 'file', ''))
    expect(() => answer.value).toThrow('n2 sent 8 bytes that are not UTF-8, such as UTF-16')
  })

  test('a mistake in a type is refused with its remedy', async () => {
    await using cluster = await start()
    const { topic } = cluster.a
    expect(() => topic('x', ORDER.schema as never)).toThrow('{ schema } expected')
    expect(() => topic('x', { schemas: ORDER.schema } as never)).toThrow('did you mean schema?')
    expect(() => topic('x', { schema: {} as never })).toThrow('a Standard Schema expected')
    const schema = v.pipeAsync(
      v.number(),
      v.checkAsync(() => Promise.reject(new Error('late'))),
    )
    await expect(topic('x', { schema }).publish(1)).rejects.toThrow('returned a promise')
  })
})

describe('a request', () => {
  const type = { ...ORDER, answer: { schema: z.string() } }

  test('and a query have typed values in both directions', async () => {
    await using cluster = await start()
    cluster.b.onRequest('x', async ({ value }) => value.id.toFixed(), type)
    const { value } = await cluster.complete(cluster.a.request('n2', 'x', { id: 7 }, type))
    expectTypeOf(value).toEqualTypeOf<string>()
    const { answers } = await cluster.complete(
      Promise.resolve(cluster.a.query('x', { id: 8 }, type)),
    )
    expect([value, answers[0]?.value]).toEqual(['7', '8'])
  })

  test('that is invalid does not run the handler', async () => {
    await using cluster = await start()
    cluster.b.onRequest('x', () => cluster.heard.push('ran'), ORDER)
    const error = await cluster.errorOf(cluster.a.request('n2', 'x', {}))
    expect(error).toMatchObject({ ...REFUSED, message: expect.stringContaining('value.id') })
    // @ts-expect-error: the id is missing
    expect(await cluster.errorOf(cluster.a.request('n2', 'x', {}, ORDER))).toMatchObject(NOT_SENT)
    expect([cluster.heard, cluster.invalid()]).toEqual([[], [1, 1]])
  })

  test('fails if either side finds its answer invalid', async () => {
    await using cluster = await start()
    // @ts-expect-error: the answer is no string
    cluster.b.onRequest('typed', () => 1, type)
    cluster.b.onRequest('untyped', () => 1)
    for (const name of ['typed', 'untyped']) {
      const error = await cluster.errorOf(cluster.a.request('n2', name, { id: 1 }, type))
      expect(error).toMatchObject({ reason: 'failed' })
    }
    expect(cluster.invalid()).toEqual([1, 1])
  })

  test.each(['SOLD_OUT', 0, undefined])('keeps the code %s of a remote error', async (code) => {
    await using cluster = await start()
    cluster.b.onRequest('x', () => Promise.reject(Object.assign(new Error('none left'), { code })))
    for (const node of cluster.nodes) {
      const error = await cluster.errorOf(node.request('n2', 'x'))
      expect(error).toMatchObject({ code: 'HEARSAY_NOT_TAKEN', reason: 'failed' })
      expect([error.cause.message, error.cause.code]).toEqual(['none left', code])
    }
  })
})

describe('headers', () => {
  const headers = { Tenant: 'café', baggage: 'x'.repeat(8000) }

  test.each([0, 200_000])(
    'travel with every call, and %i bytes that members relay',
    async (size) => {
      await using cluster = await start({ payloadCopies: 2 }, 6)
      const { a, heard } = cluster
      for (const node of cluster.nodes) {
        const note = (message: Message & { headers: object }) =>
          heard.push([message.headers, message.payload.length])
        node.channel('x').on(note)
        node.onRequest('x', note)
        await cluster.complete(node.topic('x').subscribe(note))
      }
      const payload = new Uint8Array(size)
      await cluster.complete(a.topic('x').publish(payload, { headers }))
      await cluster.complete(a.channel('x').sendAll(payload, { headers }))
      expect(a.metrics().tcp_bytes_sent_total).toBeLessThan(4 * size + 150_000)
      await cluster.complete(a.channel('x').send('n2', payload, { headers }))
      await cluster.complete(a.request('n2', 'x', payload, { headers }))
      await cluster.complete(Promise.resolve(a.query('x', payload, { headers })))
      expect(heard).toEqual(Array(6 + 5 + 1 + 1 + 6).fill([headers, size]))
    },
  )

  test('fit beside the largest payload', async () => {
    await using cluster = await start()
    cluster.b.channel('x').on((message) => cluster.heard.push(message.headers))
    await cluster.complete(cluster.a.channel('x').send('n2', new Uint8Array(2 ** 25), { headers }))
    expect(cluster.heard).toEqual([headers])
  })

  test('must be a small object of strings', async () => {
    await using cluster = await start()
    const publish = (given: unknown) =>
      cluster.a.topic('x').publish('', { headers: given as never })
    await expect(publish({ id: 1 })).rejects.toThrow('headers.id: a string expected')
    await expect(publish(new Map([['a', 'b']]))).rejects.toThrow('a plain object')
    await expect(publish({ a: 'é'.repeat(16_384) })).rejects.toThrow('the limit is 32768')
  })

  test.each(['', '{', 'null', '[]', '{"a":1}'])('are not read from "%s"', (text) => {
    expect(decodeHeaders(Uint8Array.of(8, 0, text.length, ...Buffer.from(text)))).toBeUndefined()
  })
})

describe('a loop over a subscription', () => {
  async function valuesOf<T>(messages: AsyncIterable<{ value: T }>, count = 0): Promise<T[]> {
    const values: T[] = []
    for await (const { value } of messages) if (values.push(value) === count) break
    return values
  }

  test('reads a burst in order, and unsubscribes when it ends', async () => {
    await using cluster = await start()
    const numbers = Array.from({ length: 3000 }, (_, at) => at)
    const topic = cluster.b.topic<number>('x')
    const reading = valuesOf(await cluster.complete(topic.subscribe()), numbers.length)
    for (const number of numbers) void cluster.a.topic('x').publish(number)
    expect(await cluster.complete(reading)).toEqual(numbers)
    expect(await cluster.complete(topic.subscribers())).toEqual([])
  })

  test.each([
    ['messages', {}, { bufferSize: 2 }],
    ['bytes', { waitingBytes: 2500 }, {}],
  ])(
    'drops the oldest above its limit of %s, and ends with the node',
    async (_, limits, options) => {
      await using cluster = await start(limits)
      const messages = await cluster.complete(cluster.b.topic('x').subscribe(options))
      for (const digit of '1234')
        await cluster.complete(cluster.a.topic('x').publish(digit.padEnd(1000)))
      await cluster.complete(cluster.b.leave())
      expect(await valuesOf(messages)).toEqual([3, 4])
      expect(cluster.gaps).toEqual([['x']])
      expect(cluster.warnings).toEqual([expect.stringContaining('bufferSize')])
    },
  )

  test.each(['at the start', 'while it waits', 'with unread messages'])(
    'ends by its signal %s',
    async (when) => {
      await using cluster = await start()
      const control = new AbortController()
      const topic = cluster.b.topic('x')
      if (when === 'at the start') control.abort()
      const messages = await cluster.complete(topic.subscribe({ signal: control.signal }))
      const waiting = when === 'while it waits' ? valuesOf(messages) : undefined
      if (waiting === undefined) await cluster.complete(cluster.a.topic('x').publish(1))
      control.abort()
      expect(await cluster.complete(topic.subscribers())).toEqual([])
      expect(await (waiting ?? valuesOf(messages))).toEqual([])
    },
  )
})

test('once as a listener of an event is refused, and names the right call', async () => {
  await using cluster = await start()
  const listen = cluster.a.once('member-join', () => expect.unreachable(), undefined as never)
  await expect(listen).rejects.toThrow("use on('member-join', fn)")
})
