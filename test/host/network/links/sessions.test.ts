// Sessions in virtual time: the state about a member belongs to one run of its process.

import { expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

const never = () => new Promise<never>(() => {})

function listen(cluster: SimCluster, name: string): string[] {
  const heard: string[] = []
  cluster
    .node(name)
    .channel('x')
    .on(({ text }) => heard.push(text))
  return heard
}

test('a restarted process receives no answer that was meant for its predecessor', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  cluster
    .node('n1')
    .onRequest(
      'echo',
      ({ text }) => new Promise<string>((resolve) => cluster.after(3000, () => resolve(text))),
    )
  cluster
    .node('n2')
    .request('n1', 'echo', 'old')
    .catch(() => {})
  await cluster.run(100)
  cluster.kill('n2')
  const node = cluster.start('n2')
  const asking = node.request('n1', 'echo', 'new')
  // The new process takes its seat in the council first.
  await cluster.run(2000)
  const before = node.metrics().link_messages_received_total ?? 0
  expect((await cluster.complete(asking)).text).toBe('new')
  expect(node.metrics().link_messages_received_total).toBe(before + 1)
})

test.each([
  { how: 'kill', newAddress: false, withinMs: 200 },
  { how: 'crash', newAddress: false, withinMs: 2500 },
  { how: 'crash', newAddress: true, withinMs: 4000 },
] as const)(
  'an open request fails soon after a $how and a restart (new address: $newAddress)',
  async ({ how, newAddress, withinMs }) => {
    await using cluster = await simCluster({ nodes: 3 })
    cluster.node('n2').onRequest('work', never)
    const asking = cluster.node('n1').request('n2', 'work', '', { timeoutMs: 600_000 })
    await cluster.run(100)
    cluster[how]('n2')
    cluster.start('n2', undefined, { newAddress })
    await expect(cluster.complete(asking, { withinMs })).rejects.toMatchObject({
      reason: 'restarted',
    })
  },
)

test('the first message after a silent restart reaches the new process', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const { send } = cluster.node('n1').channel('x')
  listen(cluster, 'n2')
  await cluster.complete(send('n2', 'before'))
  cluster.crash('n2')
  cluster.start('n2')
  const heard = listen(cluster, 'n2')
  await cluster.run(500)
  await cluster.complete(send('n2', 'after'))
  expect(heard).toEqual(['after'])
})

test('a message after a long outage of TCP arrives once', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const { send } = cluster.node('n1').channel('x')
  const heard = listen(cluster, 'n2')
  await cluster.complete(send('n2', 'before'))
  cluster.block('tcp', ['n2'])
  await expect(cluster.complete(send('n2', 'during'))).rejects.toMatchObject({
    reason: 'unreachable',
  })
  await cluster.run(30_000)
  cluster.heal()
  await cluster.complete(send('n2', 'after'))
  await cluster.run(60_000)
  expect(heard).toEqual(['before', 'after'])
})

test('no message without a listener counts as taken when its refusal is lost with the connection', async () => {
  await using cluster = await simCluster({ nodes: 3, options: { suspicionMult: 64 } })
  listen(cluster, 'n2')
  await cluster.complete(cluster.node('n1').channel('x').send('n2', ''))
  cluster.cut('n2', 'n1')
  cluster.after(7000, () => cluster.heal())
  const sending = Array.from({ length: 1000 }, () =>
    cluster
      .node('n1')
      .channel('y')
      .send('n2', '')
      .catch(({ reason }) => reason),
  )
  expect(await cluster.complete(Promise.all(sending))).toEqual([
    ...Array(744).fill('unreachable'),
    ...Array(256).fill('no-listener'),
  ])
})

test('a request with an undefined time limit has the default one', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  cluster.node('n2').onRequest('work', never)
  const asking = cluster.node('n1').request('n2', 'work', '', { timeoutMs: undefined })
  await expect(cluster.complete(asking)).rejects.toThrow('not within 10000 ms')
})

test('a handler that throws a value without a text fails only its request', async () => {
  await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
  cluster.node('n2').onRequest('work', () => Promise.reject(Object.create(null)))
  await expect(cluster.complete(cluster.node('n1').request('n2', 'work'))).rejects.toMatchObject({
    reason: 'failed',
  })
})

test('a message arrives once if the first connection breaks at any step of its handshake', async () => {
  for (let breakMs = 10; breakMs < 160; breakMs += 10) {
    const options = { fastCrashDetection: false }
    await using cluster = await simCluster({ nodes: 2, delayMs: 20, options })
    await cluster.run(1000)
    const heard = [listen(cluster, 'n1'), listen(cluster, 'n2')]
    const there = cluster.node('n2').channel('x').send('n1', 'there')
    await cluster.run(breakMs)
    cluster.disconnect('n1')
    const back = cluster.node('n1').channel('x').send('n2', 'back')
    await cluster.complete(Promise.all([there, back]))
    expect(heard).toEqual([['there'], ['back']])
  }
})

test.each([100, 500])(
  'a message into a silent connection fails after 15 s, also %i ms behind an earlier one',
  async (apartMs) => {
    await using cluster = await simCluster({ nodes: 2, options: { suspicionMult: 64 } })
    const { send } = cluster.node('n1').channel('x')
    listen(cluster, 'n2')
    await cluster.complete(send('n2', 'before'))
    await cluster.run(apartMs)
    cluster.partition(['n2'])
    await expect(cluster.complete(send('n2', ''), { withinMs: 15_050 })).rejects.toMatchObject({
      reason: 'unreachable',
    })
  },
)
