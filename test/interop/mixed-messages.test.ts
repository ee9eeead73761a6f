// Tests messages between a member of an earlier release and one of this version, as processes
// with real sockets: every kind of message, in both directions, before and after restarts.

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Version } from '../../verify/releases/list.ts'
import { distOf, TODAY } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const FIRST_WITH_LINKS = '0.2.0'
const SIDES = ['old', 'new'] as const
type Side = (typeof SIDES)[number]

const KEY = Buffer.alloc(32, 7).toString('base64')
const CLUSTERS = [
  { release: FIRST_WITH_LINKS, title: 'without a key', family: 100, options: {} },
  { release: FIRST_WITH_LINKS, title: 'with a key', family: 101, options: { keyring: [KEY] } },
  { release: '0.4.0', title: 'with a key', family: 102, options: { keyring: [KEY] } },
] as const

/** A killed member returns before the other one detects its failure. `first` sends first, so it dials. */
const STAGES = [
  { stage: 'at the start', first: 'new' },
  { stage: 'after a crash of old, new first', restart: ['old', 'kill'], first: 'new' },
  { stage: 'after a crash of new, old first', restart: ['new', 'kill'], first: 'old' },
  { stage: 'after a crash of old, old first', restart: ['old', 'kill'], first: 'old' },
  { stage: 'after a crash of new, new first', restart: ['new', 'kill'], first: 'new' },
  { stage: 'after old has left and returned', restart: ['old', 'leave'], first: 'new' },
  { stage: 'after new has left and returned', restart: ['new', 'leave'], first: 'old' },
] as const

/** About 290 kB, in which any displaced part shows. */
const LARGE = Array.from({ length: 50_000 }, (_, at) => at).join(' ')
const BURST = Array.from({ length: 50 }, (_, at) => (at === 25 ? LARGE : `text ${at}`))
/** Each process subscribes to the topic of its side when it starts. */
const lastingTopic = (side: Side) => `for ${side}`
const otherThan = (side: Side): Side => (side === 'old' ? 'new' : 'old')
/** Keeps the output of a failure readable. */
const shorten = (text: string) => text.replace(LARGE, '(large)')

/** One member of each side. */
class Pair {
  readonly #members = new Map<Side, ReleaseMember>()
  readonly #family: number
  readonly #options: object
  readonly #release: Version

  constructor({ release, family, options }: (typeof CLUSTERS)[number]) {
    this.#release = release
    this.#family = family
    this.#options = options
  }

  async start(side: Side): Promise<void> {
    const place = (one: Side) => `${loopback(this.#family, SIDES.indexOf(one) + 1)}:7946`
    const join = [...this.#members.keys()].map(place)
    const options = { name: side, bind: place(side), join, ...this.#options }
    const dist = side === 'old' ? distOf(this.#release) : TODAY
    this.#members.set(side, new ReleaseMember(dist, options))
    for (const member of this.#members.values()) {
      const seesAll = async () => ((await member.ask('alive')) as string[]).length > join.length
      await until(`${member.name} sees all members`, seesAll, 20_000)
    }
    await this.ask(side, 'subscribe', lastingTopic(side))
  }

  async end(side: Side, how: 'leave' | 'kill'): Promise<void> {
    if (how === 'leave') await this.ask(side, 'leave')
    await this.#members.get(side)?.kill()
    this.#members.delete(side)
  }

  async ask(side: Side, call: string, ...given: readonly unknown[]): Promise<unknown> {
    return await this.#members.get(side)?.ask(call, ...given)
  }

  logOf(side: Side): string {
    return this.#members.get(side)?.complaints().join('\n') ?? ''
  }

  /** The messages of one kind and name that a member has received, each as `author: text`. */
  async received(side: Side, kind: string, name: string): Promise<readonly string[]> {
    // The member prints this answer after all earlier messages.
    await this.ask(side, 'alive')
    const events = this.#members.get(side)?.events(kind) ?? []
    const named = events.filter((event) => event.name === name)
    return named.map(({ author, text }) => shorten(`${author}: ${text}`))
  }
}

/** One direction at one stage. */
interface Exchange {
  readonly pair: Pair
  readonly from: Side
  readonly to: Side
  /** No other exchange uses this name. */
  readonly name: string
}

const sentBy = (from: Side, texts: readonly string[]) =>
  texts.map((text) => shorten(`${from}: ${text}`))

function testChannelsAndEvents({ pair, from, to, name }: Exchange): void {
  test('channel messages arrive once and in order', async () => {
    await pair.ask(to, 'listen', name)
    const deliveries = await pair.ask(from, 'sendAll', name, BURST)
    expect(deliveries).toEqual(BURST.map(() => ({ taken: [to], failed: [] })))
    expect(await pair.received(to, 'channel', name)).toEqual(sentBy(from, BURST))
    expect(await pair.ask(from, 'sendTo', to, 'hello')).toBe('taken')
  })

  test('a channel without a listener refuses a message', async () => {
    const deliveries = await pair.ask(from, 'sendAll', 'unused', ['hello'])
    expect(deliveries).toEqual([{ taken: [], failed: [`${to}: no-listener`] }])
  })

  test('a stream of events arrives once', async () => {
    const texts = BURST.slice(0, 10)
    for (const text of texts) await pair.ask(from, 'broadcast', `${name} stream`, text)
    const events = () => pair.received(to, 'user', `${name} stream`)
    await until(`${to} receives all`, async () => (await events()).length >= texts.length, 20_000)
    expect((await events()).toSorted()).toEqual(sentBy(from, texts))
  })

  test('a large event arrives whole', async () => {
    const text = `${name} ${LARGE}`
    await pair.ask(from, 'broadcast', name, text)
    const events = () => pair.received(to, 'user', name)
    await until(`${to} receives the event`, async () => (await events()).length > 0, 20_000)
    expect(await events()).toEqual(sentBy(from, [text]))
  })
}

function testRequests({ pair, from, to, name }: Exchange): void {
  test('each request gets its own answer', async () => {
    const answers = (await pair.ask(from, 'request', to, 'echo', BURST)) as string[]
    expect(answers.map(shorten)).toEqual(BURST.map((text) => shorten(`${to} to ${from}: ${text}`)))
  })

  test('a request fails with the error of its handler', async () => {
    await expect(pair.ask(from, 'request', to, 'fail', [name])).rejects.toThrow(name)
  })

  test('a query is answered by both members', async () => {
    const answers = SIDES.map((side) => `${side} to ${from}: ${name}`).sort()
    const result = await pair.ask(from, 'query', 'echo', name)
    expect(result).toEqual({ answers, failed: [], missing: [] })
  })
}

function testTopics({ pair, from, to, name }: Exchange): void {
  const publish = async (topic: string, texts: readonly string[], taken: readonly Side[]) => {
    const deliveries = await pair.ask(from, 'publish', topic, texts)
    expect(deliveries).toEqual(texts.map(() => ({ taken, failed: [] })))
  }

  test('a topic that each process subscribes to at its start is delivered', async () => {
    await publish(lastingTopic(to), [name], [to])
    expect(await pair.received(to, 'topic', lastingTopic(to))).toContain(`${from}: ${name}`)
  })

  test('a subscription before the first publish receives all messages in order', async () => {
    const topic = `early ${name}`
    await pair.ask(to, 'subscribe', topic)
    await publish(topic, BURST, [to])
    expect(await pair.received(to, 'topic', topic)).toEqual(sentBy(from, BURST))
    expect(await pair.ask(from, 'subscribers', topic)).toEqual([to])
  })

  test('a later subscription receives only what is published while it lasts', async () => {
    const topic = `late ${name}`
    await publish(topic, ['before'], [])
    await pair.ask(to, 'subscribe', topic)
    await publish(topic, ['first'], [to])
    await pair.ask(to, 'unsubscribe', topic)
    await publish(topic, ['between'], [])
    const isUnused = async () => String(await pair.ask(from, 'subscribers', topic)) === ''
    await until(`${from} lists no subscriber`, isUnused, 10_000)
    await pair.ask(to, 'subscribe', topic)
    await publish(topic, ['second'], [to])
    expect(await pair.received(to, 'topic', topic)).toEqual(sentBy(from, ['first', 'second']))
  })
}

function testTypes(pair: Pair): void {
  test.each([
    ['new', 'old', '{}', undefined],
    ['old', 'new', '{}', undefined],
    ['new', 'new', '{"a":"b"}', 'SOLD_OUT'],
  ] as const)(
    'from %s to %s, headers are %s and the code is %s',
    async (from, to, headers, code) => {
      const name = `${from} to ${to}`
      const texts = ['[1]', `"${LARGE}"`]
      const call = from === 'new' ? `request ${name}: ` : ''
      const request = {
        reason: 'failed',
        message: `${call}${to} failed to answer: none left`,
        code,
      }
      await pair.ask(to, 'serveJson', name)
      for (const text of texts) {
        const results = await pair.ask(from, 'sendEachKind', to, name, text, {
          headers: { a: 'b' },
        })
        expect(results).toEqual({ channel: 'taken', topic: [to], request })
      }
      const expected = texts.flatMap((text) => Array(3).fill(`${text} ${headers}`))
      expect(await pair.received(to, 'json', name)).toEqual(sentBy(from, expected))
    },
  )

  test('new logs that old gets no headers and codes', () => {
    expect(pair.logOf('new')).toMatch(/without headers.*without their code/s)
  })

  test('invalid messages of old are refused with reasons that it knows', async () => {
    await pair.ask('new', 'serveJson', 'strict')
    const results = await pair.ask('old', 'sendEachKind', 'new', 'strict', 'no JSON')
    expect(results).toMatchObject({
      channel: 'no-listener',
      topic: [],
      request: { reason: 'failed' },
    })
    expect(await pair.received('new', 'json', 'strict')).toEqual([])
    expect(await pair.ask('new', 'metric', 'invalid_messages_total')).toBe(3)
  })
}

describe.concurrent.each(CLUSTERS)('$release (old) and this version (new), $title', (cluster) => {
  const pair = new Pair(cluster)
  beforeAll(async () => {
    for (const side of SIDES) await pair.start(side)
  })
  afterAll(async () => {
    for (const side of SIDES) await pair.end(side, 'kill')
  })

  if (cluster.release === FIRST_WITH_LINKS)
    describe('types, headers and codes', { concurrent: false }, () => testTypes(pair))

  describe.each(STAGES)('$stage', { concurrent: false }, (step) => {
    beforeAll(async () => {
      if (!('restart' in step)) return
      const [side, how] = step.restart
      await pair.end(side, how)
      await pair.start(side)
    })

    describe.each([step.first, otherThan(step.first)])('from %s', (from) => {
      const exchange = { pair, from, to: otherThan(from), name: `${from} ${step.stage}` }
      testChannelsAndEvents(exchange)
      testRequests(exchange)
      testTopics(exchange)
    })
  })
})
