// A wide topic with large batches, whose payloads members fetch from each other.

import { expect, test } from 'vitest'
import { start } from './support.ts'

test.each(['n3', 'n4'])(
  'the loss of the relay %s delays the others by under a second',
  async (lost) => {
    await using cluster = await start({ nodes: 20, seed: 15, options: { logger: false } })
    const delaysMs: number[] = []
    const topicOf = (name: string) => cluster.node(name).topic('a', { receipts: false })
    for (const name of cluster.names) {
      const note = ({ text }: { text: string }) =>
        name !== lost && delaysMs.push(cluster.nowMs - Number(text))
      await cluster.complete(topicOf(name).subscribe(note))
    }
    await cluster.run(3000)
    cluster.after(102, () => cluster.crash(lost))
    for (let count = 0; count < 40; count++) {
      void topicOf('n1').publish(String(cluster.nowMs).padEnd(2000))
      await cluster.run(5)
    }
    await cluster.run(1000)
    expect(delaysMs).toHaveLength(40 * 19)
    expect(Math.max(...delaysMs)).toBeLessThan(1000)
  },
)
