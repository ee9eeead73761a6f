// A stream of events follows a tree: it is as fast as a single event, and needs one copy a member.

import { expect, onTestFinished, test } from 'vitest'
import { simCluster } from '../../../../src/testing/index.ts'

const MEMBERS = 25

/** A cluster that sends `count` events, by turns from its first `authors` members. */
async function stream({ perSecond = 100, count = 100, authors = 1 }) {
  const cluster = await simCluster({ nodes: MEMBERS, seed: 1, options: { logger: false } })
  onTestFinished(() => cluster.close())
  await cluster.run(3000)
  const { nodes, nowMs: startMs } = cluster
  const dueMs = (number: number) => (number * 1000) / perSecond
  const delays: number[] = []
  const received = nodes.map((node) => {
    const numbers: number[] = []
    node.on('user', ({ name }) => {
      numbers.push(Number(name))
      delays.push(cluster.nowMs - startMs - dueMs(Number(name)))
    })
    return numbers
  })
  const all = Array.from({ length: count }, (_, number) => number)
  for (const number of all) {
    const send = () => void nodes[number % authors]?.broadcast(`${number}`, new Uint8Array(100))
    cluster.after(dueMs(number), send)
  }
  return {
    cluster,
    slowestMs: () => delays.reduce((one, other) => Math.max(one, other)),
    perEvent: (metric: string) => nodes.map((node) => (node.metrics()[metric] ?? 0) / count),
    expectEachOnce(from = 0, to = MEMBERS) {
      for (const numbers of received.slice(from, to))
        expect(numbers.sort((a, b) => a - b)).toEqual(all)
    },
  }
}

const mean = (values: readonly number[]) => values.reduce((a, b) => a + b) / values.length

test.each([
  { perSecond: 20, authors: 1 },
  { perSecond: 100, authors: MEMBERS },
  { perSecond: 1000, authors: 1 },
])('$perSecond events a second of $authors members arrive at once, in few copies', async (rate) => {
  const { cluster, slowestMs, perEvent, expectEachOnce } = await stream(rate)
  await cluster.run(6000)
  expectEachOnce()
  expect(slowestMs()).toBeLessThan(30)
  expect(mean(perEvent('user_copies_sent_total'))).toBeLessThan(1.3)
  expect(Math.max(...perEvent('user_copies_sent_total'))).toBeLessThanOrEqual(10)
  expect(mean(perEvent('events_repaired_total'))).toBeLessThan(0.1)
})

test('events of a fast stream share packets', async () => {
  const { cluster, perEvent } = await stream({ perSecond: 2000, count: 500 })
  const before = mean(perEvent('packets_sent_total'))
  await cluster.run(300)
  expect(mean(perEvent('packets_sent_total')) - before).toBeLessThan(0.25)
})

test('digests repair a stream when packets are lost and members of the tree crash', async () => {
  const { cluster, expectEachOnce, perEvent } = await stream({})
  cluster.lose(0.1)
  for (const name of cluster.names.slice(-5)) cluster.after(300, () => cluster.crash(name))
  await cluster.run(5000)
  expectEachOnce(0, -5)
  expect(mean(perEvent('events_repaired_total'))).toBeGreaterThan(0.05)
})

test('leave() sends the events that wait for a batch', async () => {
  const { cluster, expectEachOnce } = await stream({ perSecond: 1e6, count: 1000 })
  await cluster.run(1)
  await cluster.complete(cluster.node('n1').leave())
  expectEachOnce(1)
})
