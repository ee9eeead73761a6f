// Members that neither publish nor subscribe to a topic cost it no time, no connection and no gap.

import { describe, expect, test } from 'vitest'
import { start } from './support.ts'

test('a subscriber sends nothing to members that never publish, and changes no member', async () => {
  await using cluster = await start({ nodes: 3 })
  const updates: unknown[] = []
  cluster.node('n1').on('member-update', (event) => updates.push(event))
  await cluster.run(1000)
  const before = cluster.metric('n2', 'link_messages_sent_total')
  await cluster.listen('n2', 'a', 'b')
  await cluster.run(2000)
  expect([cluster.metric('n2', 'link_messages_sent_total'), updates]).toEqual([before, []])
})

test('a publish does not wait for a member that stands still after its join', async () => {
  await using cluster = await start({ nodes: 2 })
  const { publish } = cluster.node('n1').topic('a')
  await cluster.listen('n2', 'a')
  await cluster.complete(publish('first'))
  await cluster.run(1000)
  cluster.node('n1').on('member-join', () => cluster.freeze('new', 3000))
  cluster.start('new')
  await cluster.run(500)
  expect(await cluster.complete(publish(''), { withinMs: 20 })).toEqual({
    taken: ['n2'],
    failed: [],
  })
})

test('the first publish waits for a frozen subscriber, but not for a frozen bystander', async () => {
  await using cluster = await start({ nodes: 3 })
  await cluster.listen('n2', 'a')
  await cluster.run(500)
  cluster.freeze('n2', 1000)
  cluster.freeze('n3', 3000)
  const delivery = await cluster.complete(cluster.node('n1').topic('a').publish(''), {
    withinMs: 1100,
  })
  expect(delivery).toEqual({ taken: ['n2'], failed: [] })
})

test('a frozen member with other topics, or none any more, costs one call a few round trips', async () => {
  await using cluster = await start({ nodes: 5 })
  await cluster.listen('n2', 'a')
  await cluster.listen('n3', 'b', 'c')
  const stop = await cluster.complete(
    cluster
      .node('n4')
      .topic('a')
      .subscribe(() => {}),
  )
  await cluster.run(500)
  stop()
  await cluster.run(500)
  for (const name of ['n3', 'n4', 'n5']) cluster.freeze(name, 3000)
  const { publish } = cluster.node('n1').topic('a')
  for (const withinMs of [60, 5])
    expect(await cluster.complete(publish(''), { withinMs })).toEqual({ taken: ['n2'], failed: [] })
})

test('the first publish waits for a member that froze in the turn of its subscribe', async () => {
  await using cluster = await start({ nodes: 3 })
  const heard: string[] = []
  for (const name of ['n2', 'n3'])
    await cluster
      .node(name)
      .topic('a')
      .subscribe(() => heard.push(name))
  cluster.freeze('n3', 2000)
  const { taken } = await cluster.complete(cluster.node('n1').topic('a').publish(''))
  expect([taken, heard]).toEqual([
    ['n2', 'n3'],
    ['n2', 'n3'],
  ])
})

test.each<[string, Parameters<typeof start>[0]]>([
  ['two members', { nodes: 2 }],
  ['lost packets', { nodes: 2, loss: 0.2 }],
  ['tunnels', { nodes: 12, options: { tcpOnly: true } }],
  ['a slow network', { nodes: 12, delayMs: 80 }],
  ['more members than witnesses', { nodes: 20 }],
])(
  'with %s, a first publish finds the last of ten new topics of a frozen member',
  async (_, settings) => {
    await using cluster = await start(settings)
    await cluster.run(5000)
    const [subscriber = '', ...publishers] = cluster.names
    const subscribeAndFreeze = async () => {
      for (let at = 0; at < 10; at++)
        await cluster
          .node(subscriber)
          .topic(`room ${at}`)
          .subscribe(() => {})
      cluster.freeze(subscriber, 2000)
    }
    await cluster.complete(subscribeAndFreeze())
    const calls = publishers.map((name) => cluster.node(name).topic('room 9').publish(''))
    const deliveries = await cluster.complete(Promise.all(calls))
    expect(deliveries).toEqual(publishers.map(() => ({ taken: [subscriber], failed: [] })))
  },
)

test('a first publish finds all members that subscribe and freeze together', async () => {
  await using cluster = await start({ nodes: 20 })
  await cluster.run(5000)
  const names = cluster.names.filter((name) => name !== 'n1')
  for (const name of names) {
    await cluster
      .node(name)
      .topic('a')
      .subscribe(() => {})
    cluster.freeze(name, 2000)
  }
  const { taken } = await cluster.complete(cluster.node('n1').topic('a').publish(''))
  expect(taken.toSorted()).toEqual(names.toSorted())
})

test('among many members, frozen ones that have just subscribed to other topics cost a few round trips', async () => {
  await using cluster = await start({ nodes: 20 })
  await cluster.run(5000)
  for (const name of ['n2', 'n3', 'n4', 'n5', 'n6']) {
    for (let at = 0; at < 10; at++)
      await cluster
        .node(name)
        .topic(`room ${at}`)
        .subscribe(() => {})
    cluster.freeze(name, 2000)
  }
  const delivery = await cluster.complete(cluster.node('n1').topic('a').publish(''), {
    withinMs: 80,
  })
  expect(delivery).toEqual({ taken: [], failed: [] })
})

test('a frozen member whose handlers fill its filter is no subscriber', async () => {
  await using cluster = await start({ nodes: 3 })
  for (let at = 0; at < 2000; at++) cluster.node('n2').onRequest(`name ${at}`, () => '')
  await cluster.run(500)
  cluster.freeze('n2', 3000)
  await cluster.complete(cluster.node('n1').topic('a').publish(''), { withinMs: 500 })
})

test('a publish waits for a newcomer whose meta names the topic, but whose list is late', async () => {
  await using cluster = await start({ nodes: 2 })
  const { publish } = cluster.node('n1').topic('a')
  await cluster.complete(publish(''))
  await cluster.run(1000)
  cluster.node('n1').on('member-join', () => cluster.block('tcp', ['n1']))
  cluster.start('new')
  await cluster.listen('new', 'a')
  cluster.after(500, () => cluster.heal())
  const { taken, failed } = await cluster.complete(publish(''))
  expect([...taken, ...failed.map(({ name }) => name)]).toEqual(['new'])
})

test('a member with many topics stops announcing them, and counts as a subscriber of each', async () => {
  await using cluster = await start({ nodes: 2 })
  const incarnation = () =>
    cluster
      .node('n1')
      .members()
      .find(({ name }) => name === 'n2')?.incarnation
  await cluster.listen('n2', ...Array.from({ length: 33 }, (_, at) => `room ${at}`))
  await cluster.run(2000)
  const before = incarnation()
  await cluster.listen('n2', 'a')
  await cluster.run(2000)
  expect(incarnation()).toBe(before)
  cluster.freeze('n2', 1000)
  expect((await cluster.complete(cluster.node('n1').topic('a').publish(''))).taken).toEqual(['n2'])
})

test('a message of a channel does not overtake the first publish', async () => {
  await using cluster = await start({ nodes: 2 })
  const heard = await cluster.listen('n2', 'a')
  cluster
    .node('n2')
    .channel('a')
    .on(({ text }) => heard.push(text))
  void cluster.node('n1').topic('a').publish('one')
  await cluster.complete(cluster.node('n1').channel('a').send('n2', 'two'))
  expect(heard).toEqual(['one', 'two'])
})

test('idle connections close, and neither the next message nor a leave then causes a gap', async () => {
  await using cluster = await start({ nodes: 3, options: { fastCrashDetection: false } })
  const heard = await cluster.listen('n2', 'a', 'b')
  for (const text of ['one', 'two']) {
    await cluster.complete(cluster.node('n1').topic('a').publish(text))
    await cluster.run(130_000)
    expect(cluster.metric('n1', 'links_open')).toBe(0)
  }
  await cluster.complete(cluster.node('n1').leave())
  await cluster.run(40_000)
  expect(heard).toEqual(['one', 'two'])
})

test('a newcomer finds a publisher whose tags leave no room for marks', async () => {
  await using cluster = await start({ nodes: 1, options: { tags: { a: 'x'.repeat(500) } } })
  const { publish } = cluster.node('n1').topic('a')
  await cluster.complete(publish(''))
  cluster.start('n2')
  await cluster.listen('n2', 'a')
  expect((await cluster.complete(publish(''))).taken).toEqual(['n2'])
})

describe('a gap', () => {
  async function published() {
    const cluster = await start({ nodes: 4 })
    const heard = await cluster.listen('n2', 'a', 'b')
    await cluster.complete(cluster.node('n1').topic('a').publish('one'))
    await cluster.run(2000)
    return Object.assign(cluster, { heard })
  }

  test.each(['kill', 'crash'] as const)(
    'does not follow the %s of a member that never published',
    async (end) => {
      await using cluster = await published()
      await cluster.complete(cluster.node('n3').topic('a').subscribers())
      cluster[end]('n3')
      await cluster.run(60_000)
      expect(cluster.heard).toEqual(['one'])
    },
  )

  test.each([0, 3000])(
    'names each topic once if a publisher is killed for %i ms, also one whose first message is lost',
    async (downMs) => {
      await using cluster = await published()
      void cluster
        .node('n1')
        .topic('b', { receipts: false })
        .publish('lost')
        .catch(() => {})
      cluster.kill('n1')
      await cluster.run(downMs)
      cluster.start('n1')
      await cluster.run(60_000)
      expect(cluster.heard.join()).toMatch(/^one,gap in a,(gap in )?b$/)
    },
  )

  test('comes at once if the host of a publisher restarts unnoticed', async () => {
    await using cluster = await published()
    await cluster.run(130_000)
    cluster.crash('n1')
    cluster.start('n1')
    await cluster.run(8000)
    expect(cluster.heard).toEqual(['one', 'gap in a,b'])
  })

  test('names a new topic of a publisher that was cut off and never returns', async () => {
    await using cluster = await published()
    cluster.partition(['n1'])
    await cluster.complete(cluster.node('n1').topic('b').publish('lost'))
    cluster.kill('n1')
    await cluster.run(60_000)
    expect(cluster.heard).toEqual(['one', 'gap in a', 'gap in b'])
  })

  test('names only the topic in which a paused subscriber has missed a message', async () => {
    await using cluster = await published()
    cluster.freeze('n2', 30_000)
    await cluster.run(25_000)
    await cluster.complete(cluster.node('n1').topic('b').publish('lost'))
    await cluster.run(60_000)
    expect(cluster.heard).toEqual(['one', 'gap in b'])
  })

  test('comes at the start and at the end of a run of invalid messages', async () => {
    await using cluster = await start({ nodes: 2 })
    const heard = await cluster.listen('n2')
    const codec = { encode: () => new Uint8Array(), decode: () => JSON.parse('') }
    await cluster.complete(
      cluster
        .node('n2')
        .topic('a', { codec })
        .subscribe(() => {}),
    )
    for (let i = 0; i < 50; i++)
      cluster.after(100 * i, () => void cluster.node('n1').topic('a').publish(i))
    await cluster.run(5000)
    expect(heard).toEqual(['gap in a'])
    await cluster.run(3000)
    expect(heard).toEqual(['gap in a', 'gap in a'])
  })

  test('comes once for a stalled loop, and once more when it reads on', async () => {
    await using cluster = await start({ nodes: 1 })
    const heard = await cluster.listen('n1')
    const topic = cluster.node('n1').topic('a')
    const messages = await cluster.complete(topic.subscribe({ bufferSize: 1 }))
    for (let i = 0; i < 9; i++) cluster.after(5000 * i, () => void topic.publish(i))
    await cluster.run(50_000)
    expect(heard).toEqual(['gap in a'])
    await messages.next()
    await cluster.run(1)
    expect(heard).toEqual(['gap in a', 'gap in a'])
  })
})

test('a publisher whose leave runs out of time for an open request causes no gap', async () => {
  await using cluster = await start({ nodes: 3, delayMs: 5 })
  const publisher = cluster.node('n1')
  const heard = await cluster.listen('n2', 'a', 'b')
  await cluster.complete(publisher.topic('a').publish('only'))
  cluster.node('n3').onRequest('work', () => new Promise<never>(() => {}))
  publisher.request('n3', 'work', '', { timeoutMs: 60_000 }).catch(() => {})
  // A receipt that meets the closed socket resets the connection.
  for (let atMs = 4950; atMs < 5000; atMs++)
    cluster.after(
      atMs,
      () =>
        void publisher
          .channel('x')
          .send('n2', '')
          .catch(() => {}),
    )
  await cluster.complete(publisher.leave())
  await cluster.run(40_000)
  expect(heard).toEqual(['only'])
})
