// Subscriptions in virtual time: they repair themselves, cost little, and report their gaps.

import { describe, expect, test } from 'vitest'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

/** Subscribes `n2` to `tea`, and returns its messages and gaps in their order. */
async function subscribe(cluster: SimCluster): Promise<string[]> {
  const heard: string[] = []
  const node = cluster.node('n2')
  node.on('gap', ({ topics }) => heard.push(`gap in ${topics}`))
  await cluster.complete(node.topic('tea').subscribe(({ text }) => heard.push(text)))
  return heard
}

const publish = (cluster: SimCluster, text: string) =>
  cluster.complete(cluster.node('n1').topic('tea').publish(text))

test('a process that restarted unnoticed receives a topic that its predecessor did not have', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  await publish(cluster, 'before')
  cluster.crash('n2')
  cluster.start('n2')
  const heard = await subscribe(cluster)
  await publish(cluster, 'after')
  expect(heard).toEqual(['after'])
})

test('publishing to topics without subscribers sends nothing', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const node = cluster.node('n1')
  await cluster.run(1000)
  const before = node.metrics().link_messages_sent_total ?? 0
  await publish(cluster, 'first')
  await cluster.complete(
    Promise.all(Array.from({ length: 1000 }, (_, i) => node.topic(`t${i}`).publish(''))),
  )
  // The one message asks for the list of subscriptions.
  expect(node.metrics().link_messages_sent_total).toBe(before + 1)
})

test('a new publisher learns more subscriptions than fit into one update', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const names = Array.from({ length: 10_001 }, (_, i) => `t${i}`)
  await cluster.complete(
    Promise.all(
      names.map((name) =>
        cluster
          .node('n1')
          .topic(name)
          .subscribe(() => {}),
      ),
    ),
  )
  const { taken } = await cluster.complete(cluster.start('n2').topic('t10000').publish(''))
  expect(taken).toEqual(['n1'])
})

test('a frozen publisher delays the first subscription by half a second, and the next not at all', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  await publish(cluster, 'first')
  cluster.freeze('n1', 4000)
  const { topic } = cluster.node('n2')
  await expect(
    cluster.complete(
      topic('a').subscribe(() => {}),
      { withinMs: 501 },
    ),
  ).resolves.toBeDefined()
  await expect(
    cluster.complete(
      topic('b').subscribe(() => {}),
      { withinMs: 50 },
    ),
  ).resolves.toBeDefined()
})

test('a subscription above the limit is refused until another one ends', async () => {
  await using cluster = await simCluster({ nodes: 1, options: { limits: { topics: 1 } } })
  const open = (name: string) =>
    cluster.complete(
      cluster
        .node('n1')
        .topic(name)
        .subscribe(() => {}),
    )
  const stop = await open('a')
  await expect(open('b')).rejects.toMatchObject({ code: 'HEARSAY_NO_ROOM' })
  stop()
  await open('b')
})

describe('a subscriber', () => {
  test('that stood still gets a gap, and then messages again', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    const heard = await subscribe(cluster)
    cluster.freeze('n2', 30_000)
    await cluster.run(25_000)
    await publish(cluster, 'missed')
    await cluster.run(30_000)
    await publish(cluster, 'after')
    expect([...new Set(heard)]).toEqual(['gap in tea', 'after'])
  })

  test('gets a gap if the queue of the publisher was full', async () => {
    await using cluster = await simCluster({
      nodes: 2,
      options: { limits: { waitingMessages: 1 } },
    })
    const heard = await subscribe(cluster)
    void cluster.node('n1').topic('tea').publish('fits')
    expect((await publish(cluster, 'does not')).failed).toMatchObject([
      { error: { code: 'HEARSAY_QUEUE_FULL' } },
    ])
    await cluster.run(100)
    expect(heard).toEqual(['fits', 'gap in tea'])
  })

  test.each([1, 2, 3])('gets no gap while publishers are deployed (seed %i)', async (seed) => {
    await using cluster = await simCluster({ nodes: 3, seed })
    const heard = await subscribe(cluster)
    for (const text of ['a', 'b', 'c']) {
      await publish(cluster, text)
      await cluster.run(100_000)
      await cluster.complete(cluster.node('n1').leave())
      cluster.start('n1')
    }
    await cluster.run(60_000)
    expect(heard).toEqual(['a', 'b', 'c'])
  })
})
