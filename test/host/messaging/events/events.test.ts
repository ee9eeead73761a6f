// Tests events in clusters: every event that `broadcast` accepts reaches each alive member once,
// for any author and number of events.

import { describe, expect, test } from 'vitest'
import { AS_INTERNAL } from '../../../../src/host/base/reserved-names.ts'
import type { Node } from '../../../../src/host/index.ts'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

/** Texts of all events that each node receives from now on. */
function listen(nodes: readonly Node[]): ReadonlyMap<string, string[]> {
  const heard = new Map<string, string[]>()
  for (const node of nodes) {
    const texts: string[] = []
    heard.set(node.name, texts)
    node.on('user', ({ text }) => texts.push(text))
  }
  return heard
}

/** Broadcasts `count` events in a loop and returns their texts. */
async function burst(node: Node, count: number): Promise<readonly string[]> {
  const texts = Array.from({ length: count }, (_, i) => `${node.name}-${i}`)
  for (const text of texts) await node.broadcast('said', text, { acks: 1 })
  return texts
}

function expectHeard(heard: ReadonlyMap<string, string[]>, texts: readonly string[]): void {
  const wanted = [...texts].sort()
  for (const [name, got] of heard) expect([...got].sort(), name).toEqual(wanted)
}

describe('a burst of events', () => {
  test.each([
    { loss: 0, count: 1000, nodes: 5 },
    { loss: 0.2, count: 1000, nodes: 5 },
    { loss: 0, count: 300, nodes: 25 },
  ])('of size $count reaches all $nodes nodes, with loss $loss', async ({ loss, count, nodes }) => {
    await using cluster = await simCluster({ nodes, seed: 1 })
    cluster.lose(loss)
    const heard = listen(cluster.nodes)
    const texts = await burst(cluster.node('n1'), count)
    await cluster.run(30_000)
    expectHeard(heard, texts)
  })

  test('from all members at once reaches all', async () => {
    await using cluster = await simCluster({ nodes: 5, seed: 2 })
    const heard = listen(cluster.nodes)
    const texts = await Promise.all(cluster.nodes.map((node) => burst(node, 300)))
    await cluster.run(30_000)
    expectHeard(heard, texts.flat())
  })

  test('reaches members that were cut off meanwhile', async () => {
    await using cluster = await simCluster({ nodes: 5, seed: 2 })
    const heard = listen(cluster.nodes)
    cluster.partition(['n5'], { healMs: 10_000 })
    const texts = await burst(cluster.node('n1'), 300)
    await cluster.run(60_000)
    expectHeard(heard, texts)
  })

  test('reaches both halves of a cluster that was split for two minutes', async () => {
    await using cluster = await simCluster({ nodes: 6, seed: 2 })
    const heard = listen(cluster.nodes)
    cluster.partition(['n4', 'n5', 'n6'], { healMs: 120_000 })
    await cluster.run(60_000)
    const texts = [...(await burst(cluster.node('n1'), 200))]
    texts.push(...(await burst(cluster.node('n5'), 200)))
    await cluster.run(120_000)
    expectHeard(heard, texts)
  })

  test('reaches a node that was frozen for minutes', async () => {
    await using cluster = await simCluster({ nodes: 5, seed: 2 })
    const heard = listen(cluster.nodes)
    cluster.freeze('n5', 200_000)
    await cluster.run(100_000)
    const texts = await burst(cluster.node('n1'), 300)
    await cluster.run(130_000)
    expectHeard(heard, texts)
  })

  test('reaches all although its author leaves at once', async () => {
    await using cluster = await simCluster({ nodes: 5, seed: 3 })
    const heard = listen(cluster.nodes)
    const texts = await burst(cluster.node('n1'), 1000)
    await cluster.complete(cluster.node('n1').leave())
    await cluster.run(10_000)
    expectHeard(heard, texts)
  })

  test('above 4096 is rejected at once, and accepted again later', async () => {
    await using cluster = await simCluster({ nodes: 3, seed: 4 })
    const heard = listen(cluster.nodes)
    const node = cluster.node('n1')
    // The first four are sent without waiting.
    const texts = await burst(node, 4 + 4096)
    await expect(node.broadcast('said', 'too much')).rejects.toMatchObject({
      code: 'HEARSAY_QUEUE_FULL',
      message: expect.stringMatching(/limit: 4096\); try again/),
    })
    await cluster.run(20_000)
    await node.broadcast('said', 'later')
    await cluster.run(5000)
    expectHeard(heard, [...texts, 'later'])
  })

  test('of a single node is never rejected', async () => {
    await using cluster = await simCluster({ nodes: 1, seed: 5 })
    const heard = listen(cluster.nodes)
    const texts = await burst(cluster.node('n1'), 5000)
    await cluster.run(1000)
    expectHeard(heard, texts)
  })
})

describe('the first event', () => {
  const told = async (cluster: SimCluster, node: Node, text: string): Promise<void> => {
    await cluster.complete(node.ready())
    await node.broadcast('started', text)
    await cluster.run(5000)
  }

  test.each([0, 100, 1500])('of a new member reaches all after %i events', async (before) => {
    await using cluster = await simCluster({ nodes: 5, seed: 6 })
    await burst(cluster.node('n1'), before)
    await cluster.run(5000)
    const heard = listen(cluster.nodes)
    await told(cluster, cluster.start('new'), 'here')
    expectHeard(heard, ['here'])
  })

  test('of a restarted node is delivered even if it equals the one before the crash', async () => {
    await using cluster = await simCluster({ nodes: 5, seed: 7 })
    const heard = listen(cluster.nodes.slice(0, 4))
    for (let life = 0; life < 4; life++) {
      cluster.crash('n5')
      await cluster.run(life * 3000)
      await told(cluster, cluster.start('n5'), 'here')
    }
    expectHeard(heard, ['here', 'here', 'here', 'here'])
  })

  test('reaches a new member as soon as it is ready', async () => {
    await using cluster = await simCluster({ nodes: 5, seed: 8 })
    const node = cluster.start('new')
    const heard = listen([node])
    await cluster.complete(node.ready())
    await cluster.node('n3').broadcast('said', 'welcome')
    await cluster.run(5000)
    expectHeard(heard, ['welcome'])
  })
})

test('equal events of several members at the same time are all delivered, each with its author', async () => {
  await using cluster = await simCluster({ nodes: 5, seed: 9 })
  const authors: (string | undefined)[] = []
  const senders: string[] = []
  cluster.node('n3').on('user', ({ author, from }) => {
    authors.push(author)
    if (author === 'n3') senders.push(from)
  })
  await Promise.all(cluster.nodes.map((node) => node.broadcast('same', 'same')))
  await cluster.run(5000)
  expect(authors.sort()).toEqual(['n1', 'n2', 'n3', 'n4', 'n5'])
  expect(senders).toEqual([''])
})

test('an event of any size reaches all members through small packets', async () => {
  await using cluster = await simCluster({ nodes: 4, seed: 10, options: { packetBytesMax: 512 } })
  const heard = listen(cluster.nodes)
  const texts: string[] = []
  for (let size = 400; size <= 508; size += 4) {
    const text = 'x'.repeat(size)
    await cluster.node('n1').broadcast('said', text)
    texts.push(text)
  }
  await cluster.run(10_000)
  expectHeard(heard, texts)
})

test('a large event also reaches members beyond those with smaller packets', async () => {
  const options = (name: string) => ({ packetBytesMax: name === 'n1' ? 1400 : 512 })
  await using cluster = await simCluster({ nodes: 12, seed: 11, options })
  const heard = listen(cluster.nodes)
  const text = 'x'.repeat(500)
  await cluster.node('n1').broadcast('said', text)
  await cluster.run(20_000)
  expectHeard(heard, [text])
})

test('a test rumor reaches all members, but no application', async () => {
  await using cluster = await simCluster({ nodes: 5, seed: 9 })
  const heard = listen(cluster.nodes)
  const { id } = await cluster.complete(
    cluster.node('n1').broadcast('hearsay:trace', '', AS_INTERNAL),
  )
  const report = await cluster.complete(cluster.node('n1').coverage(id))
  expect([report.heard.length, report.missing]).toEqual([5, []])
  expectHeard(heard, [])
})
