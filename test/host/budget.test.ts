// Tables stop growing before their sum exceeds the budget, and short ones are not affected.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'
import { useBudget } from './budget-rig.ts'

const MIB = 1_048_576
const ignore = () => {}
const times = <T>(length: number, make: (at: number) => T) =>
  Array.from({ length }, (_, at) => make(at))
const codesOf = (calls: readonly Promise<unknown>[]) =>
  Promise.all(calls.map((call) => call.then(ignore, ({ code }) => code)))

async function start(nodes: number): Promise<SimCluster> {
  const cluster = await simCluster({ nodes, options: { logger: false } })
  for (const node of cluster.nodes) {
    node.onRequest('price', () => 4)
    node.channel('news').on(ignore)
  }
  return cluster
}

test.each(['request', 'send'])(
  'calls of %s to a paused member stop within the budget, and leave room for a healthy one',
  async (kind) => {
    const budget = useBudget(24 * MIB)
    await using cluster = await start(3)
    const node = cluster.node('n1')
    const call = (to: string) =>
      kind === 'send' ? node.channel('news').send(to, '') : node.request(to, 'price')
    cluster.freeze('n2', 1000)
    const stalled = codesOf(times(16_000, () => call('n2')))
    const healthy = codesOf(times(300, () => call('n3')))
    expect(budget.bytes).toBeLessThan(24 * MIB)
    expect(new Set(await cluster.complete(healthy))).toEqual(new Set([undefined]))
    const codes = await cluster.complete(stalled)
    expect(codes.indexOf('HEARSAY_QUEUE_FULL')).toBeGreaterThan(12_000)
    expect(budget.bytes).toBe(0)
  },
)

test('without any room, each table still takes 128 entries', async () => {
  useBudget(0)
  await using cluster = await start(2)
  const node = cluster.node('n1')
  const firstRefusal = async (call: (at: number) => Promise<unknown>, code: string) =>
    (await cluster.complete(codesOf(times(200, call)))).indexOf(code)
  const send = () => node.channel('news').send('n2', '')
  expect(await firstRefusal(send, 'HEARSAY_QUEUE_FULL')).toBe(128)
  expect(await firstRefusal(() => node.request('n2', 'price'), 'HEARSAY_QUEUE_FULL')).toBe(128)
  expect(await firstRefusal(() => node.request({}, 'absent'), 'HEARSAY_QUEUE_FULL')).toBe(128)
  const subscribe = (at: number) => node.topic(`room ${at}`).subscribe(ignore)
  expect(await firstRefusal(subscribe, 'HEARSAY_NO_ROOM')).toBe(128)
})

test('a subscription that is ended twice gives its room back once', async () => {
  const budget = useBudget()
  await using cluster = await start(1)
  const stop = await cluster.complete(cluster.node('n1').topic('room').subscribe(ignore))
  stop()
  stop()
  expect(budget.bytes).toBe(0)
})

test('a loop that is not read drops its oldest messages within the budget, with a gap', async () => {
  const budget = useBudget(MIB)
  await using cluster = await start(1)
  const node = cluster.node('n1')
  const gaps: unknown[] = []
  node.on('gap', ({ topics }) => gaps.push(topics))
  const topic = node.topic('room')
  const loop = await cluster.complete(topic.subscribe())
  await cluster.complete(Promise.all(times(100, (at) => topic.publish(at))))
  expect(gaps).toEqual([])
  for (let at = 100; at < 4000; at++) await topic.publish(at)
  await cluster.run(10)
  expect(budget.bytes).toBeLessThan(MIB)
  expect(gaps).toEqual([['room']])
  expect((await loop.next()).value?.value).toBeGreaterThan(1000)
  await loop.return?.()
  expect(budget.bytes).toBe(0)
})

test('a publisher without room keeps no long list, and sends that member every topic', async () => {
  await using cluster = await start(1)
  const rooms = times(400, (at) => cluster.node('n1').topic(`room ${at}`).subscribe(ignore))
  await cluster.complete(Promise.all(rooms))
  const budget = useBudget(0)
  const publisher = cluster.start('n2')
  expect(await cluster.complete(publisher.topic('room 399').subscribers())).toEqual(['n1'])
  const before = publisher.metrics().link_messages_sent_total ?? 0
  const delivery = await cluster.complete(publisher.topic('other').publish(''))
  expect(delivery).toEqual({ taken: [], failed: [] })
  expect(publisher.metrics().link_messages_sent_total).toBeGreaterThan(before)
  expect(budget.bytes).toBe(0)
})

test('the list of a member counts until its session ends', async () => {
  await using cluster = await start(1)
  await cluster.complete(cluster.node('n1').topic('room').subscribe(ignore))
  const budget = useBudget()
  await cluster.complete(cluster.start('n2').topic('room').publish(''))
  await cluster.run(1000)
  expect(budget.bytes).toBeGreaterThan(0)
  await cluster.complete(cluster.node('n1').leave())
  await cluster.run(30_000)
  expect(budget.bytes).toBe(0)
})

test('payloads that cannot be fetched stop counting when they arrive', async () => {
  await using cluster = await start(1)
  const budget = useBudget()
  await cluster.complete(cluster.start('n2').ready())
  cluster.block('tcp', ['n2'])
  const events = times(20, () =>
    cluster.node('n1').broadcast('x', new Uint8Array(2048), { acks: 1 }),
  )
  await cluster.complete(Promise.all(events))
  await cluster.run(3000)
  expect(budget.bytes).toBeGreaterThan(20 * 2048)
  cluster.heal()
  await cluster.run(60_000)
  expect(budget.bytes).toBe(0)
})
