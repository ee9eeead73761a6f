// Topics with `receipts: false`: directly in small clusters, and along the tree in large ones.

import { describe, expect, test } from 'vitest'
import { start } from './support.ts'

const NO_RECEIPTS = { receipts: false } as const
const numbers = (length: number) => Array.from({ length }, (_, i) => String(i))
/** With this limit, eight members are a large cluster. */
const options = { limits: { payloadCopies: 2 }, logger: false } as const

async function subscribed(settings: Parameters<typeof start>[0]) {
  const cluster = await start(settings)
  const heard: string[][] = []
  for (const name of cluster.names.slice(1)) heard.push(await cluster.listen(name, 'a', 'b'))
  await cluster.run(1000)
  const { publish } = cluster.node('n1').topic('a', NO_RECEIPTS)
  /** The different sequences that the subscribers have received. */
  const sequences = () => [...new Set(heard.map(String))]
  return Object.assign(cluster, { heard, publish, sequences })
}

test('a frozen subscriber delays no caller, and gets the bytes as they were at the call', async () => {
  await using cluster = await subscribed({ nodes: 3 })
  cluster.freeze('n2', 2000)
  const bytes = new TextEncoder().encode('one'.padEnd(20_000))
  expect(await cluster.publish(bytes)).toBeUndefined()
  bytes.fill(0)
  await cluster.run(3000)
  expect(cluster.sequences()).toEqual(['one'])
})

test('a loop of awaited calls lets the node send meanwhile', async () => {
  await using cluster = await subscribed({ nodes: 2 })
  let count = 0
  const seen: number[] = []
  cluster.after(0, () => seen.push(count))
  const loop = async () => {
    for (; count < 1500; count++) await cluster.publish('')
  }
  await cluster.complete(loop())
  expect(seen[0]).toBeLessThan(1500)
})

test.each([true, false])('a closed node rejects calls with receipts %s', async (receipts) => {
  await using cluster = await start({ nodes: 1 })
  const topic = cluster.node('n1').topic('a', { receipts })
  await cluster.complete(cluster.node('n1').leave())
  await expect(topic.publish('')).rejects.toMatchObject({ code: 'HEARSAY_LEFT' })
  await expect(topic.subscribe()).rejects.toMatchObject({ code: 'HEARSAY_LEFT' })
})

test('a wrong option is refused', async () => {
  await using cluster = await start({ nodes: 1 })
  const { topic } = cluster.node('n1')
  expect(() => topic('a', { receipt: false } as never)).toThrow('did you mean receipts?')
  expect(() => topic('a', { receipts: 'no' } as never)).toThrow('true or false')
})

describe('along the tree', () => {
  test('a message needs no link, and ten copies from its publisher', async () => {
    await using cluster = await subscribed({ nodes: 14, options })
    const events: unknown[] = []
    cluster.node('n2').on('user', (event) => events.push(event))
    const before = cluster.metric('n1', 'link_messages_sent_total')
    await cluster.publish('one')
    await cluster.run(20)
    expect([cluster.sequences(), events]).toEqual([['one'], []])
    expect(cluster.metric('n1', 'user_copies_sent_total')).toBe(10)
    expect(cluster.metric('n1', 'link_messages_sent_total')).toBe(before)
  })

  test('messages of all sizes keep their order under loss, also between those with receipts', async () => {
    await using cluster = await subscribed({ nodes: 8, options, loss: 0.1 })
    for (const [at, text] of numbers(40).entries()) {
      void cluster
        .node('n1')
        .topic('a', { receipts: at % 7 === 5 })
        .publish(text.padEnd(at % 4 === 1 ? 3000 : 0))
      await cluster.run(5)
    }
    await cluster.run(10_000)
    expect(cluster.sequences()).toEqual([String(numbers(40))])
  })

  test('an invalid message with receipts is refused, although it waits for the tree', async () => {
    await using cluster = await subscribed({ nodes: 8, options })
    const codec = { encode: () => new Uint8Array(), decode: () => JSON.parse('') }
    await cluster.complete(
      cluster
        .node('n2')
        .topic('a', { codec })
        .subscribe(() => {}),
    )
    const topic = cluster.node('n1').topic('a')
    await cluster.complete(topic.subscribers())
    await cluster.publish('large'.padEnd(3000))
    const { failed } = await cluster.complete(topic.publish('small'))
    expect(failed).toMatchObject([{ name: 'n2', error: { reason: 'invalid' } }])
  })

  test('a message that was lost long ago does not delay the next one with receipts', async () => {
    const limits = { ...options.limits, missingPayloads: 1 }
    await using cluster = await subscribed({ nodes: 8, options: { ...options, limits } })
    const { topic } = cluster.node('n1')
    await cluster.complete(topic('a').subscribers())
    cluster.block('tcp', ['n2'])
    for (const name of ['a', 'b']) {
      await topic(name, NO_RECEIPTS).publish(name.padEnd(3000))
      await cluster.run(100)
    }
    cluster.heal()
    await cluster.run(40_000)
    expect(new Set(cluster.heard[0])).toEqual(new Set(['gap in a,b']))
    await cluster.complete(topic('a').publish('next'))
    expect(cluster.heard[0]).toContain('next')
  })

  test('messages that wait for a payload during a restart cause no gap when the new process publishes', async () => {
    await using cluster = await subscribed({ nodes: 8, options })
    cluster.block('tcp', ['n1'])
    for (const text of ['lost'.padEnd(5000), 'old']) {
      void cluster.publish(text)
      await cluster.run(200)
    }
    cluster.crash('n1')
    cluster.heal()
    const restarted = cluster.start('n1', options)
    await cluster.run(90_000)
    for (const heard of cluster.heard) expect(heard.splice(0)).toContain('old')
    void restarted.topic('a', NO_RECEIPTS).publish('new')
    await cluster.run(3000)
    expect(cluster.sequences()).toEqual(['new'])
  })

  test('a newcomer begins within a stream, without a gap', async () => {
    await using cluster = await subscribed({ nodes: 8, options })
    await cluster.publish('old')
    await cluster.run(5000)
    cluster.start('new')
    const heard = await cluster.listen('new', 'a')
    await cluster.publish('new')
    await cluster.run(2000)
    expect(heard).toEqual(['new'])
  })

  test.each([
    ['leave', 'one'],
    ['close', 'one,gap in a,b'],
  ] as const)('after the %s of the publisher, subscribers have "%s"', async (end, expected) => {
    await using cluster = await subscribed({ nodes: 8, options })
    await cluster.publish('one')
    if (end === 'close') await cluster.run(100)
    await cluster.complete<unknown>(cluster.node('n1')[end]())
    await cluster.run(40_000)
    expect(cluster.sequences()).toEqual([expected])
  })

  test('messages that are too old for a repair cause no gap in events', async () => {
    await using cluster = await subscribed({ nodes: 4, options })
    await cluster.publish('one')
    await cluster.run(1000)
    cluster.freeze('n2', 700_000)
    cluster.partition(['n2'], { healMs: 699_000 })
    await cluster.publish('lost')
    await cluster.run(760_000)
    expect(String(cluster.heard[0])).toMatch(/^one,gap in a/)
    expect(cluster.heard[0]).not.toContain('gap in events')
  })

  test('a busy topic without subscribers stops reaching all members', async () => {
    await using cluster = await subscribed({ nodes: 8, options })
    const { publish } = cluster.node('n1').topic('unused', NO_RECEIPTS)
    await Promise.all(numbers(300).map((text) => publish(text)))
    await cluster.run(1000)
    const before = cluster.metric('n1', 'user_copies_sent_total')
    await publish('')
    await cluster.run(1000)
    expect(cluster.metric('n1', 'user_copies_sent_total')).toBe(before)
  })

  test.each(['n1', 'w0'])('a message of %s reaches workers without a repair', async (source) => {
    await using cluster = await subscribed({ nodes: 3, options })
    for (const number of numbers(11)) {
      cluster.start(`w${number}`, { outboundOnly: true })
      cluster.heard.push(await cluster.listen(`w${number}`, 'a'))
    }
    await cluster.run(5000)
    await cluster.node(source).topic('a', NO_RECEIPTS).publish('one')
    await cluster.run(50)
    expect(cluster.sequences()).toEqual(['one'])
  })
})

test('large payloads from one array arrive unchanged, however late each subscriber confirms them', async () => {
  await using cluster = await subscribed({ nodes: 3 })
  const bytes = new Uint8Array(20_000)
  for (const text of numbers(12)) {
    if (text === '0' || text === '6') {
      cluster.disconnect('n3')
      cluster.freeze('n3', 500)
    }
    new TextEncoder().encodeInto(text.padEnd(bytes.length), bytes)
    await cluster.publish(bytes)
    await cluster.run(200)
  }
  await cluster.run(3000)
  expect(cluster.sequences()).toEqual([String(numbers(12))])
})
