// Bursts of calls, messages and stored values give the event loop back.

import { expect, test } from 'vitest'
import { Reading } from '../../../src/host/async/iterator-end.ts'
import { PacedQueue } from '../../../src/host/async/paced-queue.ts'
import { ManualClock, simCluster } from '../../../src/testing/index.ts'

const numbers = (length: number) => Array.from({ length }, (_, at) => at)

test('quick calls all run in the next turn, and those that they add in the one after it', () => {
  const clock = new ManualClock()
  const queue = new PacedQueue(clock)
  const ran: number[] = []
  for (const at of numbers(1000)) queue.add(() => queue.add(() => ran.push(at)))
  clock.turn()
  expect(ran).toEqual([])
  clock.turn()
  expect(ran).toEqual(numbers(1000))
})

test('slow calls of several queues share 50 ms of a turn, and keep their order', () => {
  const clock = new ManualClock(0)
  const lists = numbers(5).map(() => {
    const queue = new PacedQueue(clock)
    const ran: number[] = []
    for (const at of numbers(200)) queue.add(() => ran.push(at) && clock.jump(3))
    return ran
  })
  clock.turn()
  expect(lists).toEqual(Array(5).fill(numbers(4)))
  clock.settle()
  expect(lists).toEqual(Array(5).fill(numbers(200)))
})

test('a slow loop over stored values waits for the next turn', async () => {
  const clock = new ManualClock()
  const reading = new Reading<number>({ clock, onEnd() {} })
  await reading.next(1)
  clock.jump(60)
  const second = reading.next(2)
  expect(await Promise.race([second, 'waits'])).toBe('waits')
  clock.turn()
  expect(await second).toEqual({ done: false, value: 2 })
})

test.each(['stays', 'is reset'])(
  'a burst arrives in parts, once and in order, while its connection %s',
  async (fate) => {
    await using cluster = await simCluster({ nodes: 2 })
    const heard: number[] = []
    const times = new Set<number>()
    cluster
      .node('n2')
      .channel('rows')
      .on(({ text }) => {
        times.add(cluster.nowMs)
        if (heard.push(Number(text)) === 1 && fate !== 'stays') cluster.disconnect('n2', 'accepted')
      })
    await cluster.run(1000)
    cluster.busy('n2', 100)
    const rows = cluster.node('n1').channel('rows')
    await cluster.complete(Promise.all(numbers(500).map((at) => rows.send('n2', String(at)))))
    expect(heard).toEqual(numbers(500))
    expect(times.size).toBeGreaterThan(1)
  },
)
