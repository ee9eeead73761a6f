// A link replaces its connection while the receiver holds messages for the earlier writes of their sender.

import { expect, test } from 'vitest'
import { simCluster } from '../../../../src/testing/index.ts'

test.each([1, 2, 3])('each message arrives once and in order, with seed %i', async (seed) => {
  await using cluster = await simCluster({
    nodes: 2,
    seed,
    delayMs: 20,
    options: { logger: false },
  })
  const heard = cluster.nodes.map((node) => {
    const texts: string[] = []
    node.channel('c').on(({ text }) => void texts.push(text))
    return texts
  })
  const texts = Array.from({ length: 150 }, (_, at) => String(at))
  const sends: Promise<unknown>[] = []
  cluster.resetStreams(0.1)
  for (const text of texts) {
    for (const node of cluster.nodes) {
      // Such a value needs a stream of its own, so it arrives after the message.
      void node.state.map(node.name).set(text, 'x'.repeat(2000), { acks: 1 })
      sends.push(node.channel('c').send(node.name === 'n1' ? 'n2' : 'n1', text))
    }
    await cluster.run(30)
  }
  cluster.resetStreams(0)
  await cluster.complete(Promise.all(sends))
  expect(heard).toEqual([texts, texts])
})
