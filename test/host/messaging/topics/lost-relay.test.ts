// The relay of a wide topic is lost, so the members behind it must repair their messages.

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

test('30 members with turns of 400 ms have each message within 4 s, although two hosts are lost', async () => {
  await using cluster = await start({ nodes: 30, options: { logger: false } })
  const lost = ['n24', 'n29']
  const delaysMs: number[] = []
  const topicOf = (name: string) => cluster.node(name).topic('a', { receipts: false })
  const subscribe = (name: string) =>
    topicOf(name).subscribe(({ text }) => {
      if (!lost.includes(name)) delaysMs.push(cluster.nowMs - Number(text))
    })
  await cluster.complete(Promise.all(cluster.names.map(subscribe)))
  await cluster.run(3000)
  for (const [at, name] of cluster.names.entries()) cluster.busy(name, 360 + 3 * at)
  await cluster.run(6000)
  for (const name of lost) cluster.after(2000, () => cluster.crash(name))
  for (let count = 0; count < 50; count++) {
    void topicOf(`n${1 + (count % 3)}`).publish(String(cluster.nowMs))
    await cluster.run(200)
  }
  await cluster.run(8000)
  expect(delaysMs).toHaveLength(50 * 28)
  expect(Math.max(...delaysMs)).toBeLessThan(4000)
})
