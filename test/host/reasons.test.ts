// Failures keep their reason: thrown values that are no plain `Error`, and errors inside values.

import { describe, expect, test } from 'vitest'
import { encodeEvent } from '../../src/adapters/graphql/events.ts'
import { packMessage, TYPE } from '../../src/adapters/socketio/messages.ts'
import { unpackValue } from '../../src/adapters/values.ts'
import type { Node } from '../../src/host/api/node-api.ts'
import { codecs } from '../../src/host/base/codecs.ts'
import { messageOf } from '../../src/host/base/thrown.ts'
import { messageText } from '../../src/host/reports/log/log-text.ts'
import { callSeedFunction } from '../../src/node/seed-function.ts'
import { simCluster } from '../../src/testing/index.ts'

const refused = (host: string) => new Error(`connect ECONNREFUSED ${host}`)
const THROWN: readonly (readonly [string, unknown])[] = [
  ['the email is taken', { message: 'the email is taken', code: '23505' }],
  ['no prototype', Object.assign(Object.create(null), { message: 'no prototype' })],
  [
    'connect ECONNREFUSED a; connect ECONNREFUSED b',
    new AggregateError([refused('a'), refused('b')]),
  ],
  [
    'All promises were rejected: connect ECONNREFUSED a; full',
    await Promise.any([refused('a'), { message: 'full' }].map((one) => Promise.reject(one))).catch(
      (error) => error,
    ),
  ],
  ['cannot save', new AggregateError([refused('a')], 'cannot save')],
]

async function pair() {
  const lines: string[] = []
  const note = (fields: object, text: string) => void lines.push(messageText(fields, text))
  const logger = { debug() {}, info() {}, warn: note, error: note }
  const cluster = await simCluster({ nodes: 2, seed: 1, options: { logger } })
  await cluster.run(3000)
  return Object.assign(cluster, { lines, a: cluster.node('n1'), b: cluster.node('n2') })
}

describe('a thrown value', () => {
  test.each(THROWN)('reaches the caller of a request as "%s"', async (message, thrown) => {
    await using cluster = await pair()
    cluster.b.onRequest('save', () => Promise.reject(thrown))
    await expect(cluster.complete(cluster.a.request('n2', 'save'))).rejects.toMatchObject({
      message: expect.stringContaining(message),
      cause: { message },
    })
  })

  test.each(THROWN)('of a join function is reported as "%s"', async (message, thrown) => {
    await expect(callSeedFunction(() => Promise.reject(thrown), 60_000)).rejects.toThrow(message)
  })

  test('is logged although another plain object was thrown before', async () => {
    await using cluster = await pair()
    const texts = ['the quota is used up', 'the token has expired']
    cluster.b.onRequest('save', ({ text }) => Promise.reject({ message: text, status: 400 }))
    for (const text of texts)
      await cluster.complete(cluster.a.request('n2', 'save', text).catch(() => {}))
    expect(cluster.lines).toEqual(texts.map((text) => expect.stringContaining(text)))
  })

  test('keeps the text of its own toString', () => {
    expect(messageOf({ message: 'taken', toString: () => '409 taken' })).toBe('409 taken')
  })

  test('has a short message also if it collects many errors, or itself', () => {
    const many = new AggregateError(Array.from({ length: 1000 }, () => refused('a')))
    expect(messageOf(many)).toBe('connect ECONNREFUSED a; and 995 more')
    const circular = new AggregateError([refused('a')])
    circular.errors.push(circular)
    expect(messageOf(circular)).toContain('ECONNREFUSED')
  })
})

describe('an error inside a value', () => {
  const declined = Object.assign(new Error('the card was declined'), { code: 'DECLINED' })
  const schema = {
    '~standard': { version: 1, vendor: '', validate: (value: unknown) => ({ value }) },
  } as const
  const codec = codecs.json()
  const merge = (one: unknown) => one
  type Send = (node: Node, value: never) => unknown
  const answer: Send = (node, value) => {
    node.onRequest('results', () => value)
    return node.request('n1', 'results')
  }
  const SENDS: Readonly<Record<string, Send>> = {
    answer,
    request: (node, value) => node.request('n2', 'take', value),
    query: (node, value) => node.query('take', value),
    broadcast: (node, value) => node.broadcast('results', value),
    channel: (node, value) => node.channel('results').send('n2', value),
    publish: (node, value) => node.topic('results').publish(value),
    'publish with a codec': (node, value) => node.topic('results', { codec }).publish(value),
    'publish with a schema': (node, value) => node.topic('results', { schema }).publish(value),
    'own key': (node, value) => node.state.own.set('last', value),
    map: (node, value) => node.state.map('jobs').set('last', value),
    'map with a codec': (node, value) => node.state.map('jobs', { codec }).set('last', value),
    'map with a schema': (node, value) => node.state.map('jobs', { schema }).set('last', value),
    multi: (node, value) => node.state.multi('jobs').set('last', value),
    custom: (node, value) => node.state.custom('jobs', { merge }).merge('last', value),
    presence: (node, value) => node.presence('jobs').track('ann', value),
  }

  async function outcomeOf(send: Send, value: unknown): Promise<string> {
    await using cluster = await pair()
    const sending = (async () => send(cluster.a, value as never))()
    return await cluster.complete(sending).then(() => 'sent', String)
  }

  test.each(Object.entries(SENDS))('is refused in: %s', async (_, send) => {
    expect(await outcomeOf(send, [{ reason: declined }])).toContain(
      '[0].reason: JSON leaves out the message of an Error',
    )
  })

  test.each([
    ['a toJSON', Object.assign(new Error('full'), { toJSON: () => 'full' })],
    ['its message among its fields', Object.assign(new Error(), { message: 'full' })],
  ])('is sent if it has %s', async (_, error) => {
    expect(await outcomeOf(answer, [error])).toBe('sent')
  })

  test('is refused in an event of GraphQL', () => {
    expect(() => encodeEvent({ reason: declined }, {})).toThrow('payload.reason: JSON leaves out')
  })

  test('keeps its message between servers of Socket.IO', () => {
    const message = { type: TYPE.serverAck, nsp: '/', data: { packet: declined } }
    expect(unpackValue(packMessage(message))).toMatchObject({
      data: { packet: { message: 'the card was declined', code: 'DECLINED' } },
    })
  })
})
