// Bursts of calls, messages and stored values give the event loop back.

import { expect, test } from 'vitest'
import { Reading } from '../../../../src/host/base/async/iterator-end.ts'
import { PacedQueue } from '../../../../src/host/base/async/paced-queue.ts'
import { ManualClock, simCluster } from '../../../../src/testing/index.ts'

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

test('calls that turn slow after many cheap ones give the turn back within eight', () => {
  const clock = new ManualClock(0)
  const queue = new PacedQueue(clock)
  let slow = 0
  queue.add(() => {}, 1024)
  queue.add(() => ++slow && clock.jump(60), 100)
  clock.turn()
  expect(slow).toBeLessThanOrEqual(8)
  const before = slow
  clock.turn()
  expect(slow).toBe(before + 1)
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

test.each([
  [20, 0.75],
  [200, 0.4],
  [200, 0.65],
])('beside turns of %i ms, a queue keeps up with %d of the time', (turnMs, share) => {
  const clock = new ManualClock(0)
  const [queue, light] = [new PacedQueue(clock), new PacedQueue(clock)]
  let [dueMs, lateMs] = [0, 0]
  while (clock.now() < 60_000) {
    clock.jump(turnMs)
    for (; dueMs < clock.now(); dueMs += 2 / share) {
      const sentMs = dueMs
      queue.add(() => {
        lateMs = Math.max(lateMs, clock.now() - sentMs)
        clock.jump(2)
      })
    }
    light.add(() => {})
    clock.turn()
  }
  // A message waits for at most two iterations.
  expect(lateMs).toBeLessThan((2 * turnMs) / (1 - share))
})

test.each([
  [0, 50],
  [1000, 500],
])('beside turns of %i ms, two long queues together take %i ms', (turnMs, sliceMs) => {
  const clock = new ManualClock(0)
  for (const queue of [new PacedQueue(clock), new PacedQueue(clock)])
    for (const _ of numbers(5000)) queue.add(() => clock.jump(1))
  const times = numbers(8).map(() => {
    clock.jump(turnMs)
    const startMs = clock.now()
    clock.turn()
    return clock.now() - startMs
  })
  expect(times.at(-1)).toBeCloseTo(sliceMs, -1)
})

test('a loop over stored values that has fallen behind gets more time beside long turns', async () => {
  const clock = new ManualClock()
  const reading = new Reading<number>({ clock, onEnd() {} })
  await reading.next(1)
  clock.jump(60)
  void reading.next(2)
  clock.jump(200)
  clock.turn()
  await reading.next(3)
  clock.jump(400)
  expect(await Promise.race([reading.next(4), 'waits'])).toEqual({ done: false, value: 4 })
})

test('one long turn among short ones gives a queue no more time', () => {
  const clock = new ManualClock(0)
  const queue = new PacedQueue(clock)
  for (const _ of numbers(5000)) queue.add(() => clock.jump(1))
  clock.turn()
  clock.turn()
  clock.jump(200)
  const startMs = clock.now()
  clock.turn()
  expect(clock.now() - startMs).toBeCloseTo(50, -1)
})
