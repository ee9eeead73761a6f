// The rolling upgrade from the last release and its rollback, with real processes under steady calls: members, events,
// topics, requests, shared values, data folders and rate limits. rolling-upgrade-jobs.test.ts adds locks and jobs.
// It runs in real time, so an overloaded machine can fail it.

import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { install } from '../adapters/support/install.ts'
import { NEWEST } from '../adapters/support/project.ts'
import { LAST, TODAY } from './support/builds.ts'
import { Deployment, type Life, nameOf, PLACES } from './support/upgrade/deployment.ts'
import { WAIT_MS } from './support/upgrade/process.ts'
import { at, until } from './support/waiting.ts'

const CLIENTS = Array.from({ length: 12 }, (_, index) => `client ${index}`)
const LIMIT = 3
/** A topic is wide with more than 16 subscribers, so each replacement changes its route twice. */
const NODES_EACH = 6
const WORKER = 5
/** Beside so long a tag, a member announces a version of one digit. */
const TAG_BYTES = [0, 496, 0]
const AUTHORS = PLACES.map((place) => nameOf(place))
const POLL = { timeout: WAIT_MS, interval: 300 }

interface Journal {
  readonly published: number
  readonly hits: readonly { client: string; totalHits: number }[]
  readonly confirmed: readonly string[]
  readonly spans: readonly { name: string; id: string; parent?: string }[]
  readonly failed: readonly string[]
  readonly left: readonly string[]
}

/** By publisher, the first and last number of each unbroken series of messages at one subscriber. */
type Heard = Readonly<Record<string, readonly (readonly [number, number])[]>>
type CountByPublisher = ReadonlyMap<string, number>
/** A process was subscribed to the messages after the first count, up to the second. */
type Owed = readonly [CountByPublisher, CountByPublisher]

const deployment = new Deployment<Journal>({
  family: 233,
  workload: 'traffic',
  terms: { clients: CLIENTS, limit: LIMIT },
  nodesAt: (place) =>
    Array.from({ length: NODES_EACH }, (_, node) => ({
      outboundOnly: node === WORKER,
      tags: node === 0 ? { note: 'x'.repeat(at(TAG_BYTES, place)) } : {},
    })),
})
const lives: (Life & Journal & { heard: Heard[]; owed: Owed })[] = []
const publishedAtStart = new Map<number, CountByPublisher>()
let rounds = 0

async function published(): Promise<CountByPublisher> {
  const counts = new Map(lives.map((life) => [life.name, life.published]))
  for (const one of deployment.running) counts.set(one.name, await one.ask('published'))
  return counts
}

/** The publishers of which a subscriber lacks the last message that it is owed. */
function lacking(heard: Heard, [before, after]: Owed): string[] {
  const lacks = (name: string, count: number) =>
    count > (before.get(name) ?? 0) && !heard[name]?.some(([, last]) => last >= count)
  return [...after].flatMap(([name, count]) => (lacks(name, count) ? name : []))
}

/** The messages that were published before this call must arrive. The other processes go on publishing. */
async function end(place: number, how: 'leave' | 'stay'): Promise<void> {
  const one = deployment.at(place)
  const owed: Owed = [publishedAtStart.get(place) ?? new Map(), await published()]
  const lacked = async () =>
    (await one.ask<Heard[]>('heard')).flatMap((each) => lacking(each, owed))
  await vi.waitFor(async () => expect(await lacked()).toEqual([]), POLL)
  const life = await deployment.end(place, how)
  lives.push({ ...life, owed, heard: await one.ask('heard') })
}

async function replace(place: number, dist: string): Promise<void> {
  await end(place, 'leave')
  await deployment.kill([place])
  // The data folder still has these keys, and must not bring them back.
  await deployment.at((place + 1) % PLACES.length).ask('clearConfig')
  const one = deployment.launch(dist, place)
  const written = lives.flatMap((life) => (life.place === place ? life.confirmed : []))
  // The answer also shows that the process has subscribed.
  const fromFolder = await one.ask('fromFolder')
  expect(fromFolder).toEqual(expect.arrayContaining(written))
  publishedAtStart.set(place, await published())
  await one.ask('serve')
  await deployment.untilAllMeet()
  await deployment.untilAtWork()
}

/** Each author sends and writes one of each kind. Each node must get all of them, once. */
async function expectToShare(): Promise<void> {
  const round = `round ${++rounds}`
  await deployment.askAll('tell', round)
  const viewOf = (name: string) => ({
    name,
    received: AUTHORS.flatMap((from) => [
      `event of ${from}: ${round} (large)`,
      ...['event', 'topic', ...(from === name ? [] : ['channel', 'bytes'])].map(
        (kind) => `${kind} of ${from}: ${round}`,
      ),
    ]).sort(),
    config: AUTHORS.map((author) => `${round} of ${author}`),
    rounds: rounds * AUTHORS.length,
    own: AUTHORS.map(() => round),
    tagBytes: TAG_BYTES,
  })
  for (const place of PLACES) {
    const views = Array.from({ length: NODES_EACH }, (_, node) => viewOf(nameOf(place, node)))
    await expect.poll(() => deployment.at(place).ask('views', round, AUTHORS), POLL).toEqual(views)
  }
}

/** Servers and workers call each other, with a large payload, headers and the code of an error. */
async function expectToAnswer(place: number): Promise<void> {
  const pairs = [
    [0, 0],
    [0, WORKER],
    [WORKER, 0],
  ] as const
  for (const other of PLACES.filter((one) => one !== place))
    for (const [from, to] of pairs)
      expect(await deployment.at(place).ask('ask', from, nameOf(other, to))).toEqual({
        answer: `acme ${nameOf(place, from)} (large)`,
        failure: 'failed SOLD_OUT',
        unheard: 'no-listener',
      })
  expect(await deployment.at(place).ask('query')).toBe(PLACES.length * NODES_EACH)
}

beforeAll(async () => {
  install(`${NEWEST}/otel`)
  for (const place of PLACES) deployment.launch(LAST, place)
  await deployment.untilAllMeet()
  await deployment.at(0).ask('useUpLimits')
  await deployment.askAll('serve')
  await deployment.untilAtWork()
})

afterAll(() => deployment.kill())

test('members of the last release exchange messages and values', expectToShare)

describe.each([
  { title: 'the upgrade', dist: TODAY },
  { title: 'the rollback', dist: LAST },
])('$title', ({ dist }) => {
  test.each(PLACES)('replaces process %i, and all exchange messages and values', async (place) => {
    await replace(place, dist)
    await expectToShare()
    await Promise.all(PLACES.map(expectToAnswer))
  })
})

describe('during all replacements', () => {
  beforeAll(async () => {
    await deployment.askAll('stopServing')
    for (const place of PLACES) await end(place, 'stay')
  })

  test('no call fails', () => {
    expect(lives.flatMap(({ errors }) => errors)).toEqual([])
  })

  test('members see leaves, and no failure', () => {
    expect(lives.flatMap(({ failed }) => failed)).toEqual([])
    for (const { place, left } of lives.slice(2, -2))
      expect(left).toEqual(expect.arrayContaining(AUTHORS.toSpliced(place, 1)))
  })

  test('no client that has used up its limit passes until the rollback', () => {
    const hits = lives.slice(0, 2 * PLACES.length).flatMap((life) => life.hits)
    expect(new Set(hits.map(({ totalHits }) => totalHits > LIMIT))).toEqual(new Set([true]))
  })

  test('each subscriber of a wide topic gets each message once and in order', () => {
    for (const { metrics } of lives) expect(metrics.user_copies_sent_total).toBeGreaterThan(0)
    const faults = lives.flatMap(({ name, heard, owed }) =>
      heard.flatMap((one) => [
        ...lacking(one, owed).map((from) => `${name} lacks the last messages of ${from}`),
        ...Object.entries(one).flatMap(([from, series]) => {
          const firstOwed = (owed[0].get(from) ?? 0) + 1
          // Of the messages from before its subscription, a subscriber may get only some.
          const isInOrder = series.slice(1).every(([first], index) => first > at(series, index)[1])
          const isWhole = isInOrder && at(series, series.length - 1)[0] <= firstOwed
          return isWhole ? [] : `${name}, owed ${firstOwed} on from ${from}: ${series.join(' ')}`
        }),
      ]),
    )
    expect(faults).toEqual([])
  })

  test('traces of requests and messages cross the releases in both directions', () => {
    const spans = lives.flatMap(({ dist, spans }) => spans.map((span) => ({ ...span, dist })))
    const named = (name: string) => spans.filter((span) => span.name === `${name} order`)
    const idsOf = (name: string, field: 'id' | 'parent') =>
      named(name)
        .map((span) => span[field])
        .sort()
    expect(idsOf('answer', 'parent')).toEqual(idsOf('request', 'id'))
    for (const [sent, received] of [
      ['request', 'answer'],
      ['publish', 'process'],
    ] as const) {
      const distById = new Map(named(sent).map(({ id, dist }) => [id, dist]))
      const ways = named(received).map(({ parent = '', dist }) => `${distById.get(parent)} ${dist}`)
      const all = [TODAY, LAST].flatMap((from) => [TODAY, LAST].map((to) => `${from} ${to}`))
      expect(new Set(ways)).toEqual(new Set(all))
    }
  })
})

describe('after a kill', () => {
  test('of all processes, both releases find all confirmed values in their folders', async () => {
    await deployment.kill()
    for (const [place, dist] of [TODAY, LAST, TODAY].entries()) deployment.launch(dist, place)
    await deployment.untilAllMeet()
    const confirmed = lives.flatMap((life) => life.confirmed)
    const missing = async () =>
      (await deployment.askAll<string[]>('keys')).flatMap((keys) =>
        confirmed.filter((key) => !keys.includes(key)),
      )
    await expect.poll(missing, POLL).toEqual([])
  })

  // A suspicion lasts over 30 s here, so only the quick check of crashes is in time.
  test.each([2, 1])('of process %i, the other release reports the crash', async (place) => {
    await deployment.kill([place])
    const allKnow = async () =>
      (await deployment.askAll<Journal>('journal')).every(({ failed }) =>
        failed.includes(nameOf(place)),
      )
    await until(`all know that ${nameOf(place)} has failed`, allKnow, 10_000)
  })
})
