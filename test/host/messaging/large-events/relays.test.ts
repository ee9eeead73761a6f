// Members relay large payloads, so that none sends many copies. Order, receipts and limits stay as they are.

import { afterEach, describe, expect, test, vi } from 'vitest'
import type { MessageLimits, Node } from '../../../../src/host/index.ts'
import { decodeReferral } from '../../../../src/host/messaging/large-events/payload-requests.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const SIZE = 100_000
const large = (mark: number) => new Uint8Array(SIZE).fill(mark)
const copiesOf = (node: Node) => Math.floor(Number(node.metrics().tcp_bytes_sent_total) / SIZE)

const SEND = {
  sendAll: (node: Node, bytes: Uint8Array) => node.channel('x').sendAll(bytes),
  publish: (node: Node, bytes: Uint8Array) => node.topic('x').publish(bytes),
  broadcast: (node: Node, bytes: Uint8Array) => node.broadcast('x', bytes),
}

/** `n1` sends. The others note the last byte of each payload, and then overwrite it. */
async function start(nodes = 9, limits: Partial<MessageLimits> = { payloadCopies: 4 }) {
  const warnings: string[] = []
  const warn = (_: unknown, text: string) => void warnings.push(text)
  const logger = { debug() {}, info() {}, warn, error: warn }
  const cluster = await simCluster({ nodes, delayMs: 5, options: { limits, logger } })
  const [source, ...others] = cluster.nodes as [Node, ...Node[]]
  const heard = new Map<Node, unknown[]>()
  const listen = (node: Node) => {
    const note = ({ payload }: { payload: Uint8Array }) => {
      heard.get(node)?.push(payload.at(-1))
      payload.fill(0)
    }
    heard.set(node, [])
    node.on('user', note)
    node.channel('x').on(note)
    node.onRequest('x', (message) => void note(message))
    return node.topic('x').subscribe(note)
  }
  await cluster.complete(Promise.all(others.map(listen)))
  // Opens all connections, so that the times of the tests are those of the payloads.
  await cluster.complete(Promise.all(cluster.nodes.map((node) => node.topic('x').subscribers())))
  return Object.assign(cluster, {
    ...{ source, others, warnings },
    /** The different sequences that these members have received. */
    heardBy: (some = others) => [...new Set(some.map((node) => heard.get(node)?.join(' ')))],
    busiest: () => Math.max(...cluster.nodes.map(copiesOf)),
  })
}

afterEach(() => void vi.restoreAllMocks())

test('with the usual limits, no member sends more than eight copies to 17 others', async () => {
  await using cluster = await start(18, {})
  await cluster.complete(SEND.publish(cluster.source, large(1)))
  expect(cluster.heardBy()).toEqual(['1'])
  expect(cluster.busiest()).toBe(8)
})

describe.each(Object.entries(SEND))('%s', (_, send) => {
  test('reaches all members unchanged, with half of the allowed copies', async () => {
    await using cluster = await start()
    void send(cluster.source, large(1))
    await cluster.run(1000)
    expect(cluster.heardBy()).toEqual(['1'])
    expect(cluster.busiest()).toBe(2)
  })

  test.each(['n2', 'n3', 'n4', 'n9'])('keeps the limit if %s crashes meanwhile', async (name) => {
    await using cluster = await start()
    void send(cluster.source, large(1))
    await cluster.run(9)
    cluster.crash(name)
    await cluster.run(20_000)
    expect(cluster.heardBy(cluster.nodes.slice(1))).toEqual(['1'])
    expect(cluster.busiest()).toBeLessThanOrEqual(4)
  })

  test('ends before the source leaves', async () => {
    await using cluster = await start()
    void send(cluster.source, large(1))
    await cluster.complete(cluster.source.leave())
    await cluster.run(1000)
    expect(cluster.heardBy()).toEqual(['1'])
    expect(cluster.busiest()).toBe(2)
  })
})

test('later messages and requests do not overtake a relayed message', async () => {
  await using cluster = await start()
  const { source } = cluster
  void SEND.publish(source, large(1))
  void SEND.publish(source, Uint8Array.of(2))
  void SEND.sendAll(source, large(3))
  void SEND.sendAll(source, Uint8Array.of(4))
  source.query('x', Uint8Array.of(5))
  await cluster.run(1000)
  expect(cluster.heardBy()).toEqual(['1 2 3 4 5'])
})

test('a topic with few subscribers needs no relays, and the result names only them', async () => {
  await using cluster = await start()
  const few = cluster.others.slice(0, 4)
  await cluster.complete(Promise.all(few.map((node) => node.topic('y').subscribe(() => {}))))
  const { taken } = await cluster.complete(cluster.source.topic('y').publish(large(1)))
  expect([taken.length, copiesOf(cluster.source)]).toEqual([4, 4])
})

test('members without a listener refuse a relayed message', async () => {
  await using cluster = await start()
  const { failed } = await cluster.complete(cluster.source.channel('y').sendAll(large(1)))
  expect(failed).toMatchObject(Array(8).fill({ error: { reason: 'no-listener' } }))
})

test('a relayed message counts once, with its whole size, in the queue', async () => {
  await using cluster = await start(9, { payloadCopies: 4, waitingBytes: 2.5 * SIZE })
  const calls = [1, 2, 3].map((mark) => SEND.sendAll(cluster.source, large(mark)))
  const [, , third] = await cluster.complete(Promise.all(calls))
  expect(third?.failed).toMatchObject(Array(8).fill({ error: { code: 'HEARSAY_QUEUE_FULL' } }))
  expect(cluster.heardBy()).toEqual(['1 2'])
  expect(copiesOf(cluster.source)).toBe(4)
  expect(cluster.source.metrics().link_bytes_waiting).toBe(0)
})

test('members that reach only the source get their copies from it, with a warning', async () => {
  await using cluster = await start(6)
  for (const a of cluster.others)
    for (const b of cluster.others) if (a !== b) cluster.cut(a.name, b.name)
  void SEND.publish(cluster.source, large(1))
  await cluster.run(4500)
  expect(cluster.heardBy()).toEqual(['1'])
  expect(cluster.warnings.filter((text) => text.includes('from no relay'))).toHaveLength(1)
})

test('subscribers get a gap if the source crashes while they fetch', async () => {
  await using cluster = await start()
  const gaps = new Set<Node>()
  for (const node of cluster.others) node.on('gap', () => gaps.add(node))
  const received = (node: Node) => node.metrics().link_messages_received_total ?? 0
  const before = cluster.others.map(received)
  void SEND.publish(cluster.source, large(1))
  void SEND.publish(cluster.source, Uint8Array.of(2))
  // Delays are random. Each subscriber must have the name of the topic, and the offer of the payload.
  while (cluster.others.some((node, at) => received(node) < (before[at] ?? 0) + 2))
    await cluster.run(1)
  cluster.crash('n1')
  await cluster.run(20_000)
  expect([cluster.heardBy(), gaps.size]).toEqual([[''], 8])
})

test('a request that timed out behind a relayed message does not start at a paused member', async () => {
  await using cluster = await start()
  cluster.freeze('n2', 3000)
  const newcomer = cluster.start('n10')
  await cluster.run(200)
  void SEND.sendAll(newcomer, large(1))
  const asking = newcomer.request('n2', 'x', Uint8Array.of(2), { timeoutMs: 500 })
  await expect(cluster.complete(asking)).rejects.toMatchObject({ code: 'HEARSAY_TIMEOUT' })
  await cluster.run(5000)
  expect(cluster.heardBy([cluster.node('n2')])).toEqual(['1'])
})

test('a restarted member and one that asked its earlier process do not wait for each other', async () => {
  await using cluster = await start(3)
  cluster.cut('n1', 'n3')
  void SEND.broadcast(cluster.source, large(1))
  await cluster.run(13)
  cluster.crash('n2')
  cluster.start('n2')
  cluster.cut('n1', 'n2')
  await cluster.run(2500)
  cluster.heal()
  await cluster.run(6000)
  expect(cluster.heardBy([cluster.node('n3')])).toEqual(['1'])
})

test.each(['', '7', 'null', '"n1"', '[7]'])('the invalid referral %j names no member', (text) => {
  const id = '0123456789abcdef'
  expect(decodeReferral(id, Buffer.from(id + text))).toEqual([])
})
