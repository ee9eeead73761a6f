// The queue of the latest value of each key, against a plain list.

import { expect, test } from 'vitest'
import { Random } from '../../../../src/core/index.ts'
import { LatestQueue } from '../../../../src/host/base/async/latest-queue.ts'

test('values come in the order of the last change of their keys', () => {
  const random = new Random(1)
  const queue = new LatestQueue<number>()
  let list: { key: string; value: number }[] = []
  for (let value = 0; value < 2000; value++) {
    const key = `k${random.below(6)}`
    if (random.chance(0.02)) {
      queue.clear()
      list = []
    } else if (random.chance(0.6)) {
      queue.push(key, value)
      list = [...list.filter((one) => one.key !== key), { key, value }]
    } else expect(queue.shift()).toBe(list.shift()?.value)
    expect([queue.size, queue.has(key)]).toEqual([list.length, list.some((one) => one.key === key)])
  }
})
