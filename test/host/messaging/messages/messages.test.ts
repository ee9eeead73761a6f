// Messages between members in virtual time: they arrive once and in order, whatever happens to the
// connection, and the sender learns which ones did not.

import { describe, expect, test } from 'vitest'
import type { HearsayError } from '../../../../src/core/index.ts'
import type { Message } from '../../../../src/host/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const said = ({ from, text }: Message) => `${from}: ${text}`
const reasonOf = (error: unknown) => (error as HearsayError).reason

describe('a channel', () => {
  test('brings a message to one member, with the name of the sender', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    const heard: string[] = []
    cluster
      .node('n2')
      .channel('chat')
      .on((message) => heard.push(said(message)))
    await cluster.complete(cluster.node('n1').channel('chat').send('n2', 'hello'))
    expect(heard).toEqual(['n1: hello'])
  })

  test('says who took a message to all, and who does not listen', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    cluster
      .node('n2')
      .channel('cache')
      .on(() => {})
    const sending = cluster.node('n1').channel('cache').sendAll({ drop: 'user:1' })
    const { taken, failed } = await cluster.complete(sending)
    expect(taken).toEqual(['n2'])
    expect(failed.map(({ name, error }) => [name, reasonOf(error)])).toEqual([
      ['n3', 'no-listener'],
    ])
  })

  test.each([0, 0.2])('keeps 2000 messages in order with loss %s', async (loss) => {
    await using cluster = await simCluster({ nodes: 2, loss })
    const numbers: number[] = []
    cluster
      .node('n2')
      .channel('count')
      .on(({ text }) => numbers.push(Number(text)))
    const channel = cluster.node('n1').channel('count')
    const sent = Array.from({ length: 2000 }, (_, i) => i)
    await cluster.complete(Promise.all(sent.map((i) => channel.send('n2', i))))
    expect(numbers).toEqual(sent)
  })

  test('rejects every one of 1000 messages that nobody listens for', async () => {
    await using cluster = await simCluster({ nodes: 2 })
    const channel = cluster.node('n1').channel('x')
    const sending = Promise.allSettled(Array.from({ length: 1000 }, () => channel.send('n2', 'x')))
    const outcomes = await cluster.complete(sending)
    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toEqual([])
  })

  test('carries 20 MiB in one piece, and refuses more than 32', async () => {
    await using cluster = await simCluster({ nodes: 2 })
    const sizes: number[] = []
    cluster
      .node('n2')
      .channel('files')
      .on(({ payload }) => sizes.push(payload.length))
    const channel = cluster.node('n1').channel('files')
    await cluster.complete(channel.send('n2', new Uint8Array(20 * 1_048_576)))
    expect(sizes).toEqual([20 * 1_048_576])
    const tooLarge = channel.send('n2', new Uint8Array(32 * 1_048_576 + 1))
    await expect(cluster.complete(tooLarge)).rejects.toMatchObject({ code: 'HEARSAY_TOO_LARGE' })
  })

  test('goes on after a partition, without repeating a message', async () => {
    await using cluster = await simCluster({ nodes: 5 })
    const numbers: number[] = []
    cluster
      .node('n2')
      .channel('count')
      .on(({ text }) => numbers.push(Number(text)))
    const channel = cluster.node('n1').channel('count')
    await cluster.complete(channel.send('n2', 0))
    cluster.partition(['n2'], { healMs: 2000 })
    const rest = Promise.all([1, 2, 3].map((i) => channel.send('n2', i)))
    await cluster.complete(rest)
    expect(numbers).toEqual([0, 1, 2, 3])
  })

  test('rejects what waits for a member that crashes', async () => {
    await using cluster = await simCluster({ nodes: 5 })
    cluster
      .node('n2')
      .channel('x')
      .on(() => {})
    const channel = cluster.node('n1').channel('x')
    await cluster.complete(channel.send('n2', 'first'))
    cluster.crash('n2')
    const last = channel.send('n2', 'last')
    await expect(cluster.complete(last)).rejects.toMatchObject({ reason: 'gone' })
    await expect(channel.send('n2', 'too late')).rejects.toMatchObject({ reason: 'gone' })
    await expect(channel.send('nobody', '')).rejects.toMatchObject({
      code: 'HEARSAY_NO_SUCH_MEMBER',
    })
  })

  test('says when a machine restarted under a message, and then reaches the new process', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    cluster
      .node('n2')
      .channel('x')
      .on(() => {})
    const channel = cluster.node('n1').channel('x')
    await cluster.complete(channel.send('n2', 'before'))
    const lost = Promise.allSettled([channel.send('n2', 'lost')])
    await cluster.run(0.1)
    cluster.crash('n2')
    const heard: string[] = []
    cluster
      .start('n2')
      .channel('x')
      .on((message) => heard.push(said(message)))
    await cluster.until(() => cluster.viewsAgree())
    expect(await cluster.complete(lost)).toMatchObject([{ reason: { reason: 'restarted' } }])
    await cluster.complete(channel.send('n2', 'after'))
    expect(heard).toEqual(['n1: after'])
  })

  test('holds no more than its limit for a frozen member, and harms no other', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    for (const name of ['n2', 'n3'])
      cluster
        .node(name)
        .channel('x')
        .on(() => {})
    const channel = cluster.node('n1').channel('x')
    await cluster.complete(channel.sendAll('warm'))
    cluster.freeze('n2', 1500)
    const mebibyte = new Uint8Array(1_048_576)
    const sendings = Promise.allSettled(
      Array.from({ length: 70 }, () => channel.send('n2', mebibyte)),
    )
    const startMs = cluster.nowMs
    await cluster.complete(channel.send('n3', 'hello'))
    expect(cluster.nowMs - startMs).toBeLessThan(200)
    const outcomes = await cluster.complete(sendings)
    const refused = outcomes.filter(({ status }) => status === 'rejected')
    expect(refused).toHaveLength(7)
    expect(refused[0]).toMatchObject({ reason: { code: 'HEARSAY_QUEUE_FULL' } })
  })

  test('works with encryption', async () => {
    const options = { keyring: [new Uint8Array(32).fill(7)], label: 'shop' }
    await using cluster = await simCluster({ nodes: 2, options })
    const heard: string[] = []
    cluster
      .node('n1')
      .channel('x')
      .on((message) => heard.push(said(message)))
    await cluster.complete(cluster.node('n2').channel('x').send('n1', 'secret'))
    expect(heard).toEqual(['n2: secret'])
  })

  test('that both sides open at once uses one connection', async () => {
    await using cluster = await simCluster({ nodes: 2 })
    const [one, other] = cluster.nodes
    for (const node of cluster.nodes) node.channel('x').on(() => {})
    const both = [one?.channel('x').send('n2', 'a'), other?.channel('x').send('n1', 'b')]
    await cluster.complete(Promise.all(both))
    expect(cluster.nodes.map((node) => node.metrics().links_open)).toEqual([1, 1])
  })
})

describe('a request', () => {
  test('resolves with the answer of the member', async () => {
    await using cluster = await simCluster({ nodes: 2 })
    cluster.node('n2').onRequest('double', ({ text }) => Number(text) * 2)
    const { from, text } = await cluster.complete(cluster.node('n1').request('n2', 'double', 21))
    expect([from, text]).toEqual(['n2', '42'])
  })

  test('rejects at once if nothing answers it, and with the text of an error', async () => {
    await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
    const asker = cluster.node('n1')
    const unheard = asker.request('n2', 'double', 21)
    await expect(cluster.complete(unheard)).rejects.toMatchObject({ reason: 'no-listener' })
    cluster.node('n2').onRequest('double', () => {
      throw new Error('out of tea')
    })
    const failing = asker.request('n2', 'double', 21)
    await expect(cluster.complete(failing)).rejects.toThrow('n2 failed to answer: out of tea')
  })

  test('rejects at once if the answer is too large', async () => {
    await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
    cluster.node('n2').onRequest('menu', () => new Uint8Array(33 * 1_048_576))
    const startMs = cluster.nowMs
    const asking = cluster.complete(cluster.node('n1').request('n2', 'menu'))
    await expect(asking).rejects.toThrow(/n2 failed to answer: .*34603008 bytes/)
    expect(cluster.nowMs - startMs).toBeLessThan(1000)
  })

  test('ends when the member crashes, or when the time is over', async () => {
    await using cluster = await simCluster({ nodes: 5 })
    cluster.node('n2').onRequest('wait', () => new Promise<never>(() => {}))
    const asker = cluster.node('n1')
    const late = asker.request('n2', 'wait', '', { timeoutMs: 300 })
    await expect(cluster.complete(late)).rejects.toMatchObject({ code: 'HEARSAY_TIMEOUT' })
    const abandoned = asker.request('n2', 'wait', '', { timeoutMs: 60_000 })
    cluster.after(100, () => cluster.crash('n2'))
    await expect(cluster.complete(abandoned)).rejects.toMatchObject({ reason: 'gone' })
  })
})

test('an answer that arrived while the asker stood still is in time', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  cluster.node('n2').onRequest('double', ({ text }) => Number(text) * 2)
  const asker = cluster.node('n1')
  await cluster.complete(asker.request('n2', 'double', 1))
  const asking = asker.request('n2', 'double', 21, { timeoutMs: 1000 })
  cluster.freeze('n1', 2000)
  expect((await cluster.complete(asking)).text).toBe('42')
})

test('a signal ends every kind of call with its reason', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  for (const node of cluster.nodes) node.onRequest('wait', () => new Promise<never>(() => {}))
  const node = cluster.node('n1')
  cluster.freeze('n2', 60_000)
  const calls = [
    (signal: AbortSignal) => node.request('n3', 'wait', '', { signal }),
    (signal: AbortSignal) => node.query('wait', '', { signal }),
    (signal: AbortSignal) => node.channel('x').send('n2', '', { signal }),
    (signal: AbortSignal) => node.topic('x').subscribers({ signal }),
  ]
  for (const call of calls) {
    const abort = new AbortController()
    cluster.after(100, () => abort.abort(new Error('changed my mind')))
    const startMs = cluster.nowMs
    const calling = cluster.complete(Promise.resolve(call(abort.signal)))
    await expect(calling).rejects.toThrow('changed my mind')
    expect(cluster.nowMs - startMs).toBeLessThan(150)
  }
})

describe('a query', () => {
  test('streams the answers, and says who failed and who is missing', async () => {
    await using cluster = await simCluster({ nodes: 4, options: { logger: false } })
    cluster.node('n1').onRequest('load', () => 1)
    cluster.node('n2').onRequest('load', () => 2)
    cluster.node('n3').onRequest('load', () => new Promise<never>(() => {}))
    const query = cluster.node('n1').query('load', '', { timeoutMs: 1000 })
    const streamed: string[] = []
    const reading = (async () => {
      for await (const answer of query) streamed.push(said(answer))
    })()
    const { answers, failed, missing } = await cluster.complete(Promise.resolve(query))
    await reading
    expect(streamed).toEqual(answers.map(said))
    expect([...streamed].sort()).toEqual(['n1: 1', 'n2: 2'])
    expect(failed.map(({ name, error }) => [name, reasonOf(error)])).toEqual([
      ['n4', 'no-listener'],
    ])
    expect(missing).toEqual(['n3'])
  })

  const collect = async (query: AsyncIterable<Message>) => {
    const streamed: string[] = []
    for await (const answer of query) streamed.push(said(answer))
    return streamed
  }

  test('that could ask nobody throws in its loop', async () => {
    await using cluster = await simCluster({ nodes: 1, options: { logger: false } })
    cluster.freeze('n1', 60_000)
    const query = cluster.start('n2').query('load', '', { timeoutMs: 1000 })
    await expect(cluster.complete(collect(query))).rejects.toMatchObject({
      code: 'HEARSAY_TIMEOUT',
    })
  })

  test('ends its loop without an error when its signal aborts', async () => {
    await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
    cluster.node('n1').onRequest('load', () => 1)
    cluster.node('n2').onRequest('load', () => new Promise<never>(() => {}))
    const abort = new AbortController()
    cluster.after(100, () => abort.abort())
    const query = cluster.node('n1').query('load', '', { signal: abort.signal })
    expect(await cluster.complete(collect(query))).toEqual(['n1: 1'])
  })

  test('asks only members with some tags', async () => {
    const options = (name: string) => ({ tags: { role: name === 'n2' ? 'db' : 'api' } })
    await using cluster = await simCluster({ nodes: 3, options })
    for (const node of cluster.nodes) node.onRequest('who', () => node.name)
    const query = cluster.node('n1').query('who', '', { tags: { role: 'db' } })
    const { answers } = await cluster.complete(Promise.resolve(query))
    expect(answers.map(said)).toEqual(['n2: n2'])
  })
})

describe('a large event', () => {
  test.each([
    { sizeBytes: 513, nodes: 3 },
    { sizeBytes: 2_000_000, nodes: 20 },
  ])('of $sizeBytes bytes reaches all of $nodes once', async ({ sizeBytes, nodes }) => {
    await using cluster = await simCluster({ nodes })
    const heard: string[] = []
    for (const node of cluster.nodes) {
      node.on('user', ({ name, payload, author }) => {
        heard.push(`${node.name}: ${name} of ${author}, ${payload.length}`)
      })
    }
    await cluster.complete(cluster.node('n1').broadcast('menu', new Uint8Array(sizeBytes)))
    await cluster.until(() => heard.length >= nodes)
    await cluster.run(5000)
    const wanted = cluster.names.map((name) => `${name}: menu of n1, ${sizeBytes}`)
    expect(heard.sort()).toEqual(wanted.sort())
  })

  test('of 32 MiB is accepted, and one byte more is refused with the limit', async () => {
    await using cluster = await simCluster({ nodes: 1 })
    const broadcast = (sizeBytes: number) =>
      cluster.complete(cluster.node('n1').broadcast('menu', new Uint8Array(sizeBytes)))
    await broadcast(32 * 1_048_576)
    await expect(broadcast(32 * 1_048_576 + 1)).rejects.toThrow(
      'broadcast: 33554433 bytes, but at most 33554432 fit',
    )
  })

  test('that no member can send any more is reported as a gap', async () => {
    await using cluster = await simCluster({ nodes: 3, options: { logger: false } })
    const missed: number[] = []
    cluster.node('n3').on('gap', (gap) => missed.push(gap.missed))
    cluster.partition(['n3'], { healMs: 20_000 })
    // All three are more than members keep for others.
    for (let i = 0; i < 3; i++) {
      await cluster.complete(cluster.node('n1').broadcast('menu', new Uint8Array(25 * 1_048_576)))
      // So n2 gets them in order, and drops the same one as n1.
      await cluster.run(1000)
    }
    await cluster.run(90_000)
    expect(missed).toEqual([1])
  })
})

describe('raw bytes', () => {
  test.each([[], [0xe7, 0x10, 1], [3, 0x80], [1, 2]])(
    'that begin with %s and %s arrive as they are, with the name of the sender',
    async (...bytes) => {
      await using cluster = await simCluster({ nodes: 2 })
      const heard = { copies: 0, texts: new Set<string>() }
      cluster.node('n2').onMessage((payload, _from, member) => {
        heard.copies++
        heard.texts.add(`${member}: ${payload}`)
      })
      const sender = cluster.node('n1')
      const payload = Uint8Array.from(bytes)
      await cluster.complete(sender.send('n2', payload))
      await cluster.complete(sender.send('n2', payload, { reliable: true }))
      await cluster.complete(sender.gossip(payload))
      await cluster.run(2000)
      // Gossip sends several copies.
      expect(heard.copies).toBeGreaterThan(2)
      expect([...heard.texts]).toEqual([`n1: ${payload}`])
    },
  )

  test.each([
    ['the node itself', ['n1', 'n1', 'n1']],
    ['several members', ['n2', 'n3', 'n4']],
  ])('in a reliable burst from %s all reach the listener, in order', async (_, senders) => {
    await using cluster = await simCluster({
      nodes: 4,
      options: { limits: { waitingMessages: 40 } },
    })
    const receiver = cluster.node('n1')
    const heard = senders.map((): number[] => [])
    const numbers = Array.from({ length: 30 }, (_, at) => at)
    receiver.onMessage(([sender = 0, number = 0]) => heard[sender]?.push(number))
    cluster.busy('n1', 50)
    const sends = senders.flatMap((name, sender) =>
      numbers.map((at) =>
        cluster.node(name).send('n1', Uint8Array.of(sender, at), { reliable: true }),
      ),
    )
    expect(heard.flat()).toEqual([])
    await cluster.complete(Promise.all(sends))
    await cluster.run(1000)
    expect(heard).toEqual([numbers, numbers, numbers])
  })
})
