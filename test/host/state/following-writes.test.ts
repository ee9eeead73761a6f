// What follows a write sees it: the receiver of a later message, and the next holder of a lock or job.

import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Store } from '../../../src/core/state/store.ts'
import { EarlierHolders } from '../../../src/host/coordination/leases/caller/earlier-holders.ts'
import { Traces } from '../../../src/host/coordination/leases/protocol/traces.ts'
import { EarlierWrites } from '../../../src/host/messaging/messages/earlier-writes.ts'
import type { Node } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'

/** Members fetch such a value over a stream, which takes longer than any message. */
const large = (text: string | number) => `${text} `.padEnd(3000, '.')
const numberIn = (text: string | undefined) => Number.parseInt(text ?? '0', 10)
const prices = (node: Node) => node.state.map<string>('prices')
const priceAt = (node: Node) => numberIn(prices(node).get('tea'))
const upTo = (count: number) => Array.from({ length: count }, (_, at) => at + 1)

async function started(nodes: number) {
  const cluster = await simCluster({ nodes, seed: 1, options: { logger: false } })
  onTestFinished(() => cluster.close())
  await cluster.run(3000)
  const [n1, n2, n3] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')]
  const sleep = (ms: number) => new Promise<void>((resolve) => cluster.after(ms, resolve))
  return { cluster, n1, n2, n3, sleep }
}

/** Connects two nodes, and returns the function that sends one message. */
type Route = (from: Node, to: Node, hear: () => void) => Promise<() => Promise<unknown>>

const topic =
  (receipts: boolean): Route =>
  async (from, to, hear) => {
    await to.topic('changed', { receipts }).subscribe(hear)
    return () => from.topic('changed', { receipts }).publish('')
  }

const ROUTES: Readonly<Record<string, Route>> = {
  async request(from, to, hear) {
    to.onRequest('changed', () => void hear())
    return () => from.request(to.name, 'changed')
  },
  async send(from, to, hear) {
    to.channel('changed').on(hear)
    return () => from.channel('changed').send(to.name, '')
  },
  publish: topic(true),
  'publish without receipts': topic(false),
  async broadcast(from, to, hear) {
    to.on('user', hear)
    return () => from.broadcast('changed', '')
  },
}

describe('the receiver of a message', () => {
  test.each(Object.entries(ROUTES))('reads what was written before a %s', async (_, route) => {
    const { cluster, n1, n3, sleep } = await started(5)
    const read: number[] = []
    const send = await cluster.complete(route(n1, n3, () => void read.push(priceAt(n3))))
    for (const price of upTo(10)) {
      await cluster.complete(prices(n1).set('tea', large(price), { acks: 1 }).then(send))
      await cluster.complete(sleep(300))
    }
    expect(read).toEqual(upTo(10))
  })

  test('reads what was written before the answer to its request, also under own keys', async () => {
    const { cluster, n1, n2 } = await started(3)
    n1.onRequest('raise', ({ text }) => void n1.state.own.set('price', large(text)))
    for (const price of upTo(5)) {
      await cluster.complete(n2.request('n1', 'raise', price))
      expect(n2.state.of('n1').get('price')?.text).toBe(large(price))
    }
  })

  test('reads it behind the relays of a wide topic, in the order of the messages', async () => {
    const { cluster, n1 } = await started(40)
    const heard = cluster.nodes.map((): number[] => [])
    let stale = 0
    const subscribe = (node: Node, at: number) =>
      node.topic('changed', { receipts: false }).subscribe(({ text }) => {
        heard[at]?.push(Number(text))
        if (priceAt(node) < Number(text)) stale++
      })
    await cluster.complete(Promise.all(cluster.nodes.map(subscribe)))
    await cluster.run(3000)
    await cluster.complete(n1.topic('changed', { receipts: false }).publish('0'))
    await cluster.run(3000)
    for (const one of heard) one.length = 0
    const sentBefore = n1.metrics().link_messages_sent_total ?? 0
    for (const price of upTo(6)) {
      void prices(n1).set('tea', large(price))
      void n1.topic('changed', { receipts: false }).publish(`${price}`)
      await cluster.run(30)
    }
    await cluster.run(3000)
    expect(n1.metrics().link_messages_sent_total).toBeLessThan(sentBefore + 39)
    expect([stale, heard]).toEqual([0, cluster.nodes.map(() => upTo(6))])
  })

  test('keeps the order of messages that wait and of those that need not', async () => {
    const { cluster, n1, n2 } = await started(3)
    const heard: number[] = []
    n2.channel('numbers').on(({ text }) => void heard.push(Number(text)))
    const sends = upTo(300).map((number) => {
      if (number % 50 === 1) void prices(n1).set('tea', large(number))
      return n1.channel('numbers').send('n2', `${number}`)
    })
    await cluster.complete(Promise.all(sends))
    expect(heard).toEqual(upTo(300))
  })

  test('is as quick beside a hot counter of the sender, and beside a paused member', async () => {
    const { cluster, n1, n2 } = await started(23)
    n2.onRequest('ping', () => '')
    async function timeOfRequests() {
      const fromMs = cluster.nowMs
      const ask = async () => {
        for (const _ of upTo(200)) await n1.request('n2', 'ping')
      }
      await cluster.complete(ask())
      return cluster.nowMs - fromMs
    }
    const quietMs = await timeOfRequests()
    for (const ms of upTo(3000)) cluster.after(ms, () => void n1.state.counter('hits').add())
    await cluster.run(500)
    cluster.freeze('n3', 2000)
    expect(await timeOfRequests()).toBeLessThan(1.2 * quietMs)
  })

  test('gets one mark for each write, and none from a member that writes nothing', async () => {
    const { cluster, n1, n2 } = await started(3)
    n2.onRequest('ping', () => '')
    async function messagesOfRequests() {
      const before = n2.metrics().link_messages_received_total ?? 0
      for (const _ of upTo(10)) await cluster.complete(n1.request('n2', 'ping'))
      return (n2.metrics().link_messages_received_total ?? 0) - before
    }
    expect(await messagesOfRequests()).toBe(10)
    await cluster.complete(prices(n1).set('tea', '1'))
    expect(await messagesOfRequests()).toBe(11)
    expect(await messagesOfRequests()).toBe(10)
  })

  test('gets an event whose writes have ended with their process, at the limit', async () => {
    const { cluster, n1, n2 } = await started(3)
    const heard: string[] = []
    n2.on('user', ({ name }) => void heard.push(name))
    cluster.block('tcp', ['n1'])
    void prices(n1).set('tea', large(1), { acks: 1 })
    for (const name of ['first', 'second']) void n1.broadcast(name, '')
    await cluster.run(500)
    cluster.crash('n1')
    expect(heard).toEqual([])
    await cluster.run(10_500)
    expect(heard.sort()).toEqual(['first', 'second'])
  })

  test('gets the events of a restarted process at once, although the writes of the killed one are missing', async () => {
    const { cluster, n1, n2 } = await started(3)
    const heard: string[] = []
    n2.on('user', ({ name }) => void heard.push(name))
    cluster.block('tcp', ['n1'])
    void prices(n1).set('tea', large(1), { acks: 1 })
    void n1.broadcast('old', '')
    await cluster.run(500)
    cluster.kill('n1')
    cluster.heal()
    await cluster.complete(cluster.start('n1', { logger: false }).broadcast('new', ''))
    await cluster.run(500)
    expect(heard).toEqual(['new'])
  })

  test('gets a gap when writes arrive after the event that followed them', async () => {
    const { cluster, n1, n2 } = await started(3)
    const read: string[] = []
    for (const kind of ['user', 'gap'] as const)
      n2.on(kind, () => void read.push(`${kind} ${priceAt(n2)}`))
    cluster.block('tcp', ['n2'])
    await cluster.complete(prices(n1).set('tea', large(1)))
    await cluster.complete(n1.broadcast('changed', ''))
    await cluster.run(15_000)
    expect(read).toEqual(['user 0'])
    cluster.heal()
    await cluster.run(30_000)
    expect(read).toEqual(['user 0', 'gap 1'])
  })

  test('runs no handler while the writes of its caller are overdue, and serves other callers', async () => {
    const { cluster, n1, n2, n3 } = await started(3)
    n2.onRequest('price', () => `${priceAt(n2)}`)
    const ask = (node: Node) =>
      cluster.complete(node.request('n2', 'price', '', { timeoutMs: 30_000 }))
    const applied = vi.spyOn(Store.prototype, 'admit').mockReturnValue({ kind: 'outdated' })
    onTestFinished(() => applied.mockRestore())
    await cluster.complete(prices(n1).set('tea', '1', { acks: 1 }))
    for (const _ of upTo(2)) await expect(ask(n1)).rejects.toMatchObject({ reason: 'overloaded' })
    expect((await ask(n3)).text).toBe('0')
    applied.mockRestore()
    await cluster.until(() => priceAt(n2) === 1)
    expect((await ask(n1)).text).toBe('1')
  })
})

describe('the next holder', () => {
  const raise = (node: Node, options = {}) =>
    prices(node).set('tea', large(priceAt(node) + 1), options)

  /** The lock of a section that throws is released without a wait for its writes. */
  function raiseAndThrow(node: Node) {
    const section = () => {
      void raise(node, { acks: 1 })
      throw new Error('planned')
    }
    return node.lock('tea', section).catch(() => {})
  }

  test('of a lock loses no change, also while packets get lost', async () => {
    const { cluster } = await started(7)
    cluster.lose(0.05)
    async function work(node: Node) {
      for (const _ of upTo(5)) await node.lock('tea', () => raise(node))
    }
    await cluster.complete(Promise.all(cluster.nodes.map(work)))
    await cluster.run(3000)
    expect(cluster.nodes.map(priceAt)).toEqual(cluster.nodes.map(() => 35))
  })

  test('sees the writes to a hot key that a section has not awaited', async () => {
    const { cluster, n1, n2, n3 } = await started(3)
    async function work(node: Node) {
      for (const _ of upTo(100))
        await node.lock('tea', () => void prices(node).set('tea', `${priceAt(node) + 1}`))
    }
    await cluster.complete(Promise.all([n1, n2, n3].map(work)))
    await cluster.run(1000)
    expect(priceAt(n1)).toBe(300)
  })

  test('sees the writes of a holder before the last one, which it has missed in a partition', async () => {
    const { cluster, n1, n2, n3 } = await started(3)
    cluster.partition(['n3'])
    await cluster.complete(n1.lock('tea', () => raise(n1)))
    await cluster.complete(n2.lock('tea', () => {}))
    await cluster.run(60_000)
    cluster.heal()
    expect(await cluster.complete(n3.lock('tea', () => priceAt(n3)))).toBe(1)
  })

  test('learns of earlier holders from seats that have replaced theirs', async () => {
    const { cluster, n1 } = await started(3)
    await cluster.complete(n1.lock('tea', () => raise(n1)))
    for (const old of cluster.nodes) {
      await cluster.complete(cluster.start(`new-${old.name}`).ready())
      await cluster.run(3000)
      await cluster.complete(old.leave())
    }
    const node = cluster.node('new-n1')
    const awaited = vi.spyOn(EarlierHolders.prototype, 'await')
    const rows = vi.spyOn(Traces.prototype, 'rowsOf')
    onTestFinished(() => void vi.restoreAllMocks())
    await cluster.complete(node.lock('tea', () => {}))
    expect(awaited).toHaveBeenCalled()
    expect(rows.mock.results.at(-1)?.value).toMatchObject([{ trace: { name: 'n1' } }])
  })

  test.each(['lock', 'once'])(
    'of a %s sees the resolved write of a killed holder, which only a third member has',
    async (call) => {
      const { cluster, n1, n3, sleep } = await started(5)
      const hold = (node: Node, work: () => unknown): Promise<unknown> =>
        call === 'lock'
          ? node.lock('tea', work)
          : node
              .once('tea', work, { ttlMs: 60_000, wait: true })
              .then((end) => end.ran && end.value)
      const written = new Promise((resolve) => {
        const work = async () => {
          await sleep(100)
          cluster.partition(['n1', 'n2'])
          resolve(await raise(n1, { acks: 2 }))
          await sleep(60_000)
        }
        hold(n1, work).catch(() => {})
      })
      await cluster.run(50)
      const next = hold(n3, () => priceAt(n3))
      await cluster.complete(written)
      cluster.heal()
      cluster.freeze('n2', 1500)
      void prices(n3).set('other', '1')
      cluster.kill('n1')
      expect(await cluster.complete(next)).toBe(1)
    },
  )

  test.each([
    ['the lost holder', 'n1', 100],
    ['a third member, after a kill', 'n2', 5500],
  ])('gets its lock beside a broken path to %s', async (_, far, withinMs) => {
    const { cluster, n1, n3, sleep } = await started(5)
    const work = () => raise(n1).then(() => sleep(60_000))
    n1.lock('tea', work, { leaseMs: 1000 }).catch(() => {})
    await cluster.run(100)
    cluster.cut('n3', far)
    cluster.cut(far, 'n3')
    n3.request(far, 'any').catch(() => {})
    if (far === 'n1') cluster.partition(['n1'], { healMs: 1500 })
    else cluster.kill('n1')
    await cluster.run(20_000)
    const reading = n3.lock('tea', () => priceAt(n3))
    expect(await cluster.complete(reading, { withinMs })).toBe(1)
  })

  test('does not wait long for old writes that a member has lost in its restart', async () => {
    const { cluster, n1, n3 } = await started(3)
    const keys = upTo(5).map((at) => `tea ${at}`)
    await cluster.complete(Promise.all(keys.map((key) => n1.lock(key, () => {}))))
    cluster.block('udp', ['n1'])
    prices(n1)
      .set('tea', '1', { acks: 1 })
      .catch(() => {})
    await cluster.complete(Promise.all(keys.map((key) => n1.lock(key, () => {}))))
    await cluster.run(2)
    cluster.kill('n1')
    cluster.heal()
    await cluster.add('n1')
    await cluster.run(10_000)
    for (const key of keys)
      expect(
        await cluster.complete(
          n3.lock(key, () => priceAt(n3)),
          { withinMs: 500 },
        ),
      ).toBe(0)
  })

  test('does not wait long for lost writes beside a new one that is still on its way', async () => {
    const { cluster, n1, n2, n3 } = await started(3)
    const writeAndLock = (node: typeof n1, price: string) => {
      prices(node)
        .set('tea', price, { acks: 1 })
        .catch(() => {})
      return cluster.complete(node.lock('tea', () => {}))
    }
    await cluster.complete(n1.lock('tea', () => {}))
    cluster.block('udp', ['n1'])
    await writeAndLock(n1, '1')
    await cluster.run(2)
    cluster.kill('n1')
    cluster.heal()
    await cluster.add('n1')
    await cluster.run(10_000)
    await cluster.complete(n2.lock('tea', () => {}))
    cluster.block('udp', ['n3'])
    await writeAndLock(n2, '2')
    await cluster.run(2)
    cluster.heal()
    const reading = n3.lock('tea', () => priceAt(n3))
    expect(await cluster.complete(reading, { withinMs: 1000 })).toBe(2)
  })

  test('catches up once for all locks of a killed holder', async () => {
    const { cluster, n1, n3, sleep } = await started(12)
    const keys = upTo(20).map((at) => `tea ${at}`)
    await cluster.complete(raise(n1))
    for (const key of keys) n1.lock(key, () => sleep(60_000)).catch(() => {})
    await cluster.run(100)
    cluster.kill('n1')
    await cluster.run(5000)
    const comparisons = () => n3.metrics().state_syncs_total ?? 0
    const before = comparisons()
    for (const key of keys) expect(await cluster.complete(n3.lock(key, () => priceAt(n3)))).toBe(1)
    expect(comparisons() - before).toBeGreaterThanOrEqual(10)
    expect(comparisons() - before).toBeLessThan(30)
  })

  test('catches up again if a member has returned that the last catch-up did not reach', async () => {
    const { cluster, n1, n3, sleep } = await started(7)
    await cluster.complete(raise(n1))
    for (const key of ['tea', 'coffee']) n1.lock(key, () => sleep(600_000)).catch(() => {})
    await cluster.run(100)
    cluster.partition(['n2'])
    cluster.kill('n1')
    await cluster.run(30_000)
    await cluster.complete(n3.lock('tea', () => {}))
    cluster.heal()
    await cluster.until(() => n3.members({ name: 'n2', status: 'alive' }).length === 1)
    const catchUp = vi.spyOn(EarlierWrites.prototype, 'catchUp')
    await cluster.complete(n3.lock('coffee', () => {}))
    expect(catchUp).toHaveBeenCalledOnce()
    catchUp.mockRestore()
  })

  test('does not wait until a lost holder is declared failed', async () => {
    const { cluster, n3, sleep } = await started(23)
    const holder = cluster.node('n12')
    const work = () => raise(holder).then(() => sleep(60_000))
    holder.lock('tea', work, { leaseMs: 3000 }).catch(() => {})
    await cluster.run(200)
    cluster.crash('n12')
    const reading = n3.lock('tea', () => priceAt(n3))
    expect(await cluster.complete(reading, { withinMs: 4000 })).toBe(1)
  })

  test('that has waited for the job of another member reads its writes', async () => {
    const { cluster } = await started(5)
    async function migrate(node: Node) {
      await node.once('migration', () => void raise(node), { ttlMs: 60_000, wait: true })
      return priceAt(node)
    }
    expect(await cluster.complete(Promise.all(cluster.nodes.map(migrate)))).toEqual([1, 1, 1, 1, 1])
  })

  test('waits for no paused member that has not held the lock', async () => {
    const { cluster, n1, n2 } = await started(5)
    await cluster.complete(n1.lock('tea', () => raise(n1)))
    await cluster.complete(n2.lock('tea', () => raise(n2)))
    cluster.freeze('n3', 3000)
    const fromMs = cluster.nowMs
    for (const node of [n1, n2, n1]) await cluster.complete(node.lock('tea', () => raise(node)))
    expect([priceAt(n1), cluster.nowMs - fromMs < 500]).toEqual([5, true])
  })

  test('does not compare with all members while the writes of a living holder are late', async () => {
    const { cluster, n1, n2 } = await started(12)
    const comparisons = () => n2.metrics().state_syncs_total ?? 0
    await cluster.complete(n2.lock('tea', () => {}))
    const holding = raiseAndThrow(n1)
    await cluster.complete(holding.then(() => cluster.after(0, () => cluster.freeze('n1', 1000))))
    const before = comparisons()
    expect(await cluster.complete(n2.lock('tea', () => priceAt(n2)))).toBe(1)
    expect(comparisons() - before).toBeLessThan(11)
  })

  test('does not begin without the writes of a living holder, and names the cause', async () => {
    const { cluster, n1, n2 } = await started(3)
    await cluster.complete(n2.lock('tea', () => {}))
    const holding = raiseAndThrow(n1)
    await cluster.complete(holding.then(() => cluster.after(0, () => cluster.freeze('n1', 3000))))
    const early = n2.lock('tea', () => priceAt(n2), { timeoutMs: 1000 })
    await expect(cluster.complete(early)).rejects.toThrow('writes of an earlier holder')
    expect(await cluster.complete(n2.lock('tea', () => priceAt(n2)))).toBe(1)
  })
})
