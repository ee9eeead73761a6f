// hearsay's own requests overtake a backlog of the application's messages, whose order stays.

import { expect, onTestFinished, test, vi } from 'vitest'
import { PacedQueue } from '../../../../src/host/base/async/paced-queue.ts'
import { AS_INTERNAL } from '../../../../src/host/base/reserved-names.ts'
import { hostOf } from '../../../../src/host/coordination/base/host.ts'
import { type SimClusterOptions, simCluster } from '../../../../src/testing/index.ts'

const numbers = (length: number) => Array.from({ length }, (_, at) => at)

/** n1 sends a burst. Listeners take no virtual time, so the queue at n2 stands still until `drain`. */
async function rig(sizes: readonly number[], options: SimClusterOptions['options'] = {}) {
  const cluster = await simCluster({ nodes: 2, options })
  onTestFinished(() => cluster[Symbol.asyncDispose]())
  const [one, two] = [cluster.node('n1'), cluster.node('n2')]
  const heard: number[] = []
  two.channel('rows').on(({ text }) => void heard.push(Number.parseInt(text, 10)))
  await cluster.complete(one.lock('first', () => {}))
  await cluster.run(3000)
  const held: (() => void)[] = []
  const { add } = PacedQueue.prototype
  let stuck: PacedQueue | undefined
  vi.spyOn(PacedQueue.prototype, 'add').mockImplementation(function (this: PacedQueue, call) {
    stuck ??= Object.defineProperty(this, 'size', { get: () => held.length, configurable: true })
    if (this === stuck) held.push(call)
    else add.call(this, call)
  })
  onTestFinished(() => void vi.restoreAllMocks())
  const send = (text: string) => one.channel('rows').send('n2', text)
  const sent = Promise.all(sizes.map((bytes, at) => send(String(at).padEnd(bytes))))
  await cluster.run(50)
  const drain = async () => {
    expect(heard.length).toBeLessThan(sizes.length)
    vi.restoreAllMocks()
    Reflect.deleteProperty(stuck ?? {}, 'size')
    for (const call of held) stuck?.add(call)
    await cluster.complete(sent)
    expect(heard).toEqual(numbers(sizes.length))
  }
  return { cluster, one, two, heard, send, sent, drain }
}

const SMALL = Array<number>(200).fill(10)
const LARGE = [...SMALL, 12e6, 12e6, 10, 12e6, 10]
const SOON = { timeoutMs: 100 }

test.each([
  ['at the receiver', SMALL, {}],
  ['at the sender too', LARGE, {}],
  ['at the sender of encrypted frames', LARGE, { keyring: [new Uint8Array(16).fill(7)] }],
])('both members get locks beside a backlog %s', async (_, sizes, options) => {
  const { cluster, one, two, drain } = await rig(sizes, options)
  for (const node of [one, two, one])
    expect(await cluster.complete(node.lock('k', () => 'ran', SOON))).toBe('ran')
  await drain()
})

test('a full queue refuses no vote', async () => {
  const { cluster, one, two, send, drain } = await rig(SMALL, { limits: { waitingMessages: 200 } })
  const more = numbers(200).map(() =>
    one
      .channel('none')
      .send('n2', '')
      .catch(() => {}),
  )
  await expect(send('')).rejects.toMatchObject({ code: 'HEARSAY_QUEUE_FULL' })
  for (const node of [one, two])
    expect(await cluster.complete(node.lock('k', () => 'ran', SOON))).toBe('ran')
  await drain()
  await cluster.complete(Promise.all(more))
})

test.each([
  ['receiver', SMALL],
  ['sender', LARGE],
])('requests that overtake at the %s run once and in order across a reset', async (_, sizes) => {
  const { cluster, one, two, drain } = await rig(sizes)
  const ran: number[] = []
  two.onRequest('hearsay:count', ({ text }) => ran.push(Number(text)), AS_INTERNAL)
  const ask = (at: number) => one.request('n2', 'hearsay:count', at, { timeoutMs: 2000 })
  await cluster.complete(Promise.all(numbers(300).map(ask)))
  cluster.disconnect('n2')
  await cluster.complete(Promise.all([300, 301].map(ask)))
  await drain()
  await cluster.run(1000)
  expect(ran).toEqual(numbers(302))
  expect(one.metrics().link_messages_waiting).toBe(0)
})

test('refusals, errors and receipts overtake too, so a backlog makes nobody late', async () => {
  const { cluster, one, two, drain } = await rig(SMALL)
  two.onRequest('hearsay:wait', () => new Promise(() => {}), AS_INTERNAL)
  one.onRequest('hearsay:throw', () => Promise.reject(new Error('no')), AS_INTERNAL)
  const calls = [
    one.request('n2', 'hearsay:unknown', '', SOON),
    two.request('n1', 'hearsay:throw', '', SOON),
    one.request('n2', 'hearsay:wait', '', SOON),
  ].map((call) => call.catch(({ code, reason }) => reason ?? code))
  expect(await cluster.complete(Promise.all(calls))).toEqual([
    'no-listener',
    'failed',
    'HEARSAY_TIMEOUT',
  ])
  expect(hostOf(one).paths.isLate('n2')).toBe(false)
  await drain()
})

test('messages whose receipts a section awaits arrive before the next holder begins', async () => {
  const { cluster, one, two, heard, sent, drain } = await rig(SMALL)
  void one.lock('k', () => sent)
  await cluster.run(100)
  const next = two.lock('k', () => heard.length)
  await cluster.run(1000)
  await drain()
  expect(await cluster.complete(next)).toBe(SMALL.length)
})

test('votes find room although a test has lowered the limit of messages', async () => {
  const errors: string[] = []
  const logger = {
    trace() {},
    debug() {},
    info() {},
    warn() {},
    error: (_: object, text: string) => void errors.push(text),
  }
  const options = { logger, limits: { waitingMessages: 2 } }
  await using cluster = await simCluster({ nodes: 3, delayMs: 20, options })
  await cluster.run(5000)
  const locks = cluster.nodes.flatMap((node) =>
    [1, 2, 3, 4, 5, 6].map((at) => node.lock(`${node.name} ${at}`, () => {})),
  )
  await cluster.complete(Promise.all(locks), { withinMs: 500 })
  expect(errors).toEqual([])
})
