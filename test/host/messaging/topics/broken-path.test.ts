// Topics between two living members that cannot connect to each other.

import { describe, expect, test } from 'vitest'
import { start } from './support.ts'

const NO_RECEIPTS = { receipts: false } as const
const numbers = (length: number, from = 0) => Array.from({ length }, (_, at) => String(from + at))

type Cluster = Awaited<ReturnType<typeof start>>

const FAULTS = {
  'a cut': (cluster: Cluster) => {
    cluster.cut('n1', 'n2')
    cluster.cut('n2', 'n1')
  },
  'a cut towards the subscriber': (cluster: Cluster) => cluster.cut('n1', 'n2'),
  'a cut towards the publisher': (cluster: Cluster) => cluster.cut('n2', 'n1'),
  'a rejecting firewall': (cluster: Cluster) => cluster.reject(['n1'], ['n2']),
}
const cut = FAULTS['a cut']

/** n1 publishes. */
async function four() {
  const cluster = await start({ nodes: 4, options: { logger: false } })
  await cluster.run(3000)
  const stream = async (
    texts: readonly string[],
    { topic = 'a', bytes = 0, everyMs = 200 } = {},
  ) => {
    for (const text of texts) {
      void cluster.node('n1').topic(topic, NO_RECEIPTS).publish(text.padEnd(bytes))
      await cluster.run(everyMs)
    }
  }
  const treeCopies = () => cluster.metric('n1', 'user_copies_sent_total')
  return Object.assign(cluster, { stream, treeCopies })
}

describe('messages without receipts', () => {
  test.each(Object.entries(FAULTS).flatMap((one) => [0, 20_000].map((n) => [n, ...one] as const)))(
    'with %i bytes of padding pass %s in order, and then go directly again',
    async (bytes, fault, begin) => {
      await using cluster = await four()
      const heard = [await cluster.listen('n1', 'a')]
      for (const name of ['n2', 'n3']) heard.push(await cluster.listen(name, 'a', 'b'))
      await cluster.stream(numbers(5), { bytes })
      begin(cluster)
      await cluster.stream(numbers(30, 5), { bytes })
      expect(heard[1]?.length).toBeGreaterThan(25)
      await cluster.stream(numbers(45, 35), { bytes, everyMs: 2000 })
      cluster.heal()
      await cluster.stream(numbers(40, 80), { bytes })
      const copies = cluster.treeCopies()
      await cluster.stream(numbers(5, 120), { bytes })
      await cluster.run(40_000)
      // A firewall ends the subscriber's session before the publisher has judged the path.
      if (fault === 'a rejecting firewall') expect(heard[1]?.splice(5, 1)).toEqual(['gap in a'])
      expect(heard).toEqual(heard.map(() => numbers(125)))
      expect(cluster.treeCopies()).toBe(copies)
    },
  )

  test('pass a cut that is older than the first message', async () => {
    await using cluster = await four()
    cut(cluster)
    const heard = await cluster.listen('n2', 'a')
    await cluster.stream(numbers(50), { everyMs: 1000 })
    expect(heard).toEqual(numbers(50))
  })

  test.each([0, 40])(
    'reach a subscription behind a cut that the publisher has not noticed, beside %i other topics',
    async (count) => {
      await using cluster = await four()
      await cluster.listen('n2', ...numbers(count))
      await cluster.stream(['old'])
      await cluster.run(2000)
      cut(cluster)
      const heard = await cluster.listen('n2', 'a')
      await cluster.stream(numbers(50), { everyMs: 1000 })
      expect(heard).toEqual(numbers(50))
    },
  )

  test('reach a member without TCP if they are small', async () => {
    await using cluster = await four()
    const heard = await cluster.listen('n2', 'a')
    await cluster.stream(numbers(5))
    cluster.block('tcp', ['n2'])
    await cluster.stream(numbers(200, 5), { bytes: 100, everyMs: 30 })
    await cluster.run(1000)
    expect(heard).toEqual(numbers(205))
  })

  test('that are under way when a firewall begins to reject all TCP arrive if they are small', async () => {
    await using cluster = await four()
    const heard = await cluster.listen('n2', 'a')
    await cluster.stream(numbers(5))
    const topic = cluster.node('n1').topic('a', NO_RECEIPTS)
    for (const text of numbers(50, 5)) void topic.publish(text.padEnd(100))
    cluster.disconnect('n1', 'refused')
    await cluster.run(5000)
    expect(heard.filter((text) => text !== 'gap in a')).toEqual(numbers(55))
  })

  test('reach a member without TCP if they are small, also behind a large one', async () => {
    await using cluster = await four()
    const heard = await cluster.listen('n2', 'a')
    await cluster.stream(numbers(1))
    cluster.block('tcp', ['n1'])
    await cluster.stream(['large'], { bytes: 5000 })
    await cluster.stream(numbers(4, 1))
    await cluster.run(40_000)
    expect(heard.filter((text) => text !== 'gap in a')).toEqual(numbers(5))
  })

  test('that cannot pass without TCP do not hold back the gap of another topic for 30 s', async () => {
    await using cluster = await four()
    const heard = await cluster.listen('n2', 'a', 'b')
    await cluster.stream(numbers(1))
    cluster.block('tcp', ['n1'])
    void cluster.node('n1').topic('b').publish('lost')
    await cluster.run(8000)
    await cluster.stream(['large'], { bytes: 5000 })
    await cluster.run(16_000)
    expect(heard).toEqual(['0', 'gap in a,b'])
  })

  test.each(['n2', 'n3'])(
    'that are sent again do not reach a later subscription of %s',
    async (name) => {
      await using cluster = await four()
      await cluster.listen('n4', 'a')
      await cluster.stream(['first'])
      cut(cluster)
      cluster.cut('n1', 'n4')
      await cluster.stream(numbers(10))
      const heard = await cluster.listen(name, 'a')
      await cluster.stream(numbers(30, 10))
      await cluster.run(2000)
      expect(heard).toEqual(numbers(30, 10))
    },
  )

  test('of a script that leaves at once pass a cut', async () => {
    await using cluster = await four()
    const heard = await cluster.listen('n2', 'a')
    cut(cluster)
    await cluster.stream(['only'], { everyMs: 0 })
    // The tree has no receipts, so the script cannot know that its only subscriber has the message.
    const left = cluster.complete(cluster.node('n1').leave())
    await expect(left).rejects.toMatchObject({ reason: 'unconfirmed' })
    await cluster.run(40_000)
    expect(heard).toEqual(['only'])
  })

  test('stay off the tree beside a member that is only paused', async () => {
    await using cluster = await four()
    const heard = await cluster.listen('n2', 'a')
    await cluster.stream(numbers(5))
    cluster.freeze('n2', 4000)
    await cluster.stream(numbers(30, 5))
    expect([heard, cluster.treeCopies()]).toEqual([numbers(35), 0])
  })
})

describe('with receipts', () => {
  test.each(Object.entries(FAULTS))(
    'a subscriber behind %s is in failed, and gets a gap in that topic alone',
    async (_, begin) => {
      await using cluster = await four()
      begin(cluster)
      const heard = await cluster.listen('n2', 'a', 'b')
      await cluster.listen('n3', 'a')
      const { publish } = cluster.node('n1').topic('a')
      const delivery = { taken: ['n3'], failed: [{ name: 'n2', error: { reason: 'unreachable' } }] }
      expect(await cluster.complete(publish(''))).toMatchObject(delivery)
      await cluster.run(5000)
      expect(heard).toEqual(['gap in a'])
      expect(await cluster.complete(publish(''), { withinMs: 50 })).toMatchObject(delivery)
      await cluster.run(60_000)
      expect(heard).toEqual(['gap in a', 'gap in a'])
      cluster.heal()
      await cluster.run(7000)
      expect((await cluster.complete(publish('back'))).taken.toSorted()).toEqual(['n2', 'n3'])
      expect(heard.slice(2)).toEqual(['back'])
    },
  )

  test('a call survives a short cut, in order with the messages around it', async () => {
    await using cluster = await four()
    const heard = await cluster.listen('n2', 'a')
    await cluster.stream(['0'])
    cut(cluster)
    await cluster.stream(['1'])
    const call = cluster.node('n1').topic('a').publish('2')
    await cluster.stream(numbers(25, 3))
    cluster.heal()
    expect(await cluster.complete(call)).toEqual({ taken: ['n2'], failed: [] })
    await cluster.run(40_000)
    expect(heard).toEqual(numbers(28))
  })

  test('a lost message does not delay the next one without receipts', async () => {
    await using cluster = await four()
    const heard = await cluster.listen('n2', 'a')
    cut(cluster)
    await cluster.stream(['one'], { everyMs: 20_000 })
    void cluster.node('n1').topic('a').publish('lost')
    await cluster.stream(['two'], { everyMs: 1500 })
    expect(heard.toSorted()).toEqual(['gap in a', 'one', 'two'])
  })

  test('losses that go on are collected into few gaps', async () => {
    await using cluster = await four()
    const heard = await cluster.listen('n2', 'a')
    const { publish } = cluster.node('n1').topic('a')
    cluster.cut('n1', 'n2')
    cluster.cut('n2', 'n1')
    for (let count = 0; count < 200; count++) {
      void publish('')
      await cluster.run(200)
    }
    expect(heard).toEqual(['gap in a'])
    await cluster.run(5000)
    expect(heard).toEqual(['gap in a', 'gap in a'])
  })

  test('a subscriber gets a gap from a publisher that has no tree', async () => {
    await using cluster = await start({ nodes: 4, options: { logger: false, application: 'serf' } })
    await cluster.run(3000)
    cut(cluster)
    const heard = await cluster.listen('n2', 'a')
    await cluster.complete(cluster.node('n1').topic('a').publish(''))
    await cluster.run(60_000)
    expect(heard).toEqual(['gap in a'])
  })

  test('a worker gets a gap from another worker', async () => {
    await using cluster = await start({ nodes: 2, options: { logger: false } })
    for (const name of ['w1', 'w2']) cluster.start(name, { outboundOnly: true })
    const heard = await cluster.listen('w2', 'a', 'b')
    await cluster.run(3000)
    const { failed } = await cluster.complete(cluster.node('w1').topic('a').publish(''))
    await cluster.run(2000)
    expect([failed.map(({ name }) => name), heard]).toEqual([['w2'], ['gap in a']])
  })
})
