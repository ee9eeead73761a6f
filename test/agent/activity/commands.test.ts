// The commands for topics, requests, jobs and owners, with an agent and an application on real sockets.

import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { run } from '../../../src/agent/run.ts'
import { createNode, type Node } from '../../../src/index.ts'
import { FakeWorld } from '../support/fake-world.ts'
import { type RunningAgent, startAgent } from '../support/running-agent.ts'
import { partsOf, Terminal } from '../support/terminal.ts'

const CLEAR = '\u001b[2J'
const PATIENT = { timeout: 20_000 }
let agent: RunningAgent
let shop: Node

beforeAll(async () => {
  const options = { label: 'activity', bind: '127.0.0.1:0' }
  shop = await createNode({ name: 'shop', tags: { role: 'api' }, ...options })
  const ann = await createNode({ name: 'ann', join: shop.address, ...options })
  await Promise.all([ann, shop].map((node) => node.ready({ atLeast: 2 })))
  agent = await startAgent([], Object.assign(new FakeWorld(), { createNode: async () => ann }))
})
afterAll(async () => {
  await agent[Symbol.asyncDispose]()
  await shop.close()
})

test('pub reaches a subscriber with its headers, and topics counts the message', async () => {
  const heard: unknown[] = []
  await shop.topic('orders').subscribe(({ text, headers }) => void heard.push([text, headers]))
  const { out } = await agent.ask('pub orders - -H tenant:acme', { input: '42' })
  expect(out).toBe('published on orders; shop received it\n')
  expect(heard).toEqual([['42', { tenant: 'acme' }]])
  expect((await agent.ask('topics ord')).out).toContain('orders\t1\t1\t0\tshop\n')
  expect((await agent.ask('topics x')).err).toContain('no topics found')
})

test('topics notes what failed at the subscribers, and the activity has its finding', async () => {
  const decode = (bytes: Uint8Array) => JSON.parse(new TextDecoder().decode(bytes))
  const codec = { encode: () => new Uint8Array(0), decode }
  await shop.topic('bills', { codec }).subscribe(() => Promise.reject(new Error('no database')))
  for (const payload of ['1', '2', 'text']) await agent.ask(`pub bills ${payload}`)
  const { exit, out, err } = await agent.ask('topics bills')
  expect([exit, out]).toEqual([0, expect.stringContaining('bills\t3\t3\t1\tshop\n')])
  expect(err).toContain('bills: listeners threw 2 times and a schema or codec refused 1 message')
  expect(JSON.parse((await agent.ask('topics bills -o json')).out)).toMatchObject({
    topics: [{ listenerErrors: 2, invalid: 1 }],
  })
  // Scripts compare the last line.
  expect((await agent.ask('doctor')).err).toMatch(
    /read the notes: .*listener.*\n.*: (no problems found|\d+ problems? to fix)\n$/,
  )
  const activity = (await (await agent.read('/v1/activity')).json()) as { findings: unknown }
  expect(activity.findings).toContainEqual(
    expect.objectContaining({ check: 'listener', page: 'docs/troubleshooting/messages.md' }),
  )
})

test('sub escapes payloads, and its subscription ends with the command', async () => {
  const terminal = new Terminal(agent.world, { env: agent.env, isTerminal: true })
  const ended = run(['sub', 'news', '--count', '3'], terminal.io, partsOf(agent.world))
  await terminal.until(({ err }) => err.includes('subscribed'))
  const news = shop.topic('news')
  for (const payload of [CLEAR, Uint8Array.of(255), new Uint8Array(2 ** 21)])
    await news.publish(payload)
  expect(await ended).toBe(0)
  expect(terminal.out.match(/(?<=shop {2}).*/g)).toEqual([
    '\\u{1b}[2J',
    '(base64) /w==',
    '(too large to show)',
  ])
  await vi.waitFor(async () => expect(await news.subscribers()).toEqual([]), PATIENT)
})

test('pub names a byte order mark in its payload', async () => {
  expect((await agent.ask('pub files -', { input: '\ufeff{}' })).err).toContain('(BOM) of UTF-8')
})

test('a subscription needs the token', async () => {
  expect((await fetch(`${agent.url}/v1/messages?topic=news`)).status).toBe(401)
})

test('request prints the exact answer into a pipe, and escapes it on a terminal', async () => {
  shop.onRequest('echo', ({ payload }) => payload)
  const words = `request shop echo ${CLEAR}`
  expect(Buffer.from((await agent.ask(words)).bytes).toString()).toBe(CLEAR)
  expect((await agent.ask(words, { isTerminal: true })).out).toBe('\\u{1b}[2J\n')
})

test('jobs shows when a job last succeeded', async () => {
  await shop.once('report 1', () => {}, { ttlMs: 3_600_000 })
  await shop
    .once('repair 1', () => Promise.reject(new Error('no database')), { ttlMs: 3_600_000 })
    .catch(String)
  const { out, err } = await agent.ask('jobs rep')
  expect(err).toContain('a * stands for')
  expect(out).toMatch(/repair \*\tshop\t1\t1\t.*\t-\n/)
  expect(out).toMatch(/report \*\tshop\t1\t0\t.*\t[\d-]+T[\d:]+Z\n/)
})

test('jobs names the member that runs a job, and owner the one that owns a key', async () => {
  await new Promise((resolve) => shop.singleton('mailer', resolve))
  expect((await agent.ask('jobs')).out).toContain('mailer\tshop\t0\t0\tmailer for ')
  expect((await agent.ask('owner user/42 --tag role=api')).out).toBe('shop\n')
})

test('jobs lists a held lock with its holder and its waiting calls', async () => {
  const release = await new Promise<() => void>((held) =>
    shop.lock('certificate', () => new Promise<void>((done) => held(done))),
  )
  const next = shop.lock('certificate', () => {})
  expect((await agent.ask('jobs cert')).out).toMatch(
    /^lock certificate\tshop\t-\t-\theld for \S+, 1 call waits for \S+\t-\n$/m,
  )
  expect(JSON.parse((await agent.ask('jobs cert -o json')).out)).toMatchObject({
    jobs: [],
    locks: [{ name: 'certificate', holders: [{ member: 'shop' }], waiting: 1 }],
  })
  release()
  await next
  expect((await agent.ask('jobs cert')).err).toContain('no jobs found')
})

test.each([
  ['request shop unknown', 1, 'shop has no listener'],
  ['request nobody echo', 6, 'no member is called nobody'],
  ['request shop hearsay:once', 2, 'belongs to the library'],
  ['pub orders -H tenant', 2, 'key:value expected'],
  ['owner a --tag role', 2, 'key=value expected'],
  ['owner a --tag role=db', 6, 'no member with role=db'],
])('%s exits with %i and says why', async (words, exit, text) => {
  expect(await agent.ask(words)).toMatchObject({ exit, err: expect.stringContaining(text) })
})
