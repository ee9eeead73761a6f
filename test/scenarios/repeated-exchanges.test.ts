// Timers start no exchange of member tables while an earlier one is under way.

import { expect, test } from 'vitest'
import { started } from './mass-start.ts'
import { seconds } from './scenario.ts'

test('a member opens one exchange with a neighbour that answers late, and compares again after it', () => {
  const { cluster, joinEvery } = started(2, { probeIntervalMs: 0 })
  joinEvery(0)
  cluster.run(seconds(5))
  const before = cluster.counter('a', 'push_pulls_dialled_total')
  cluster.block('udp')
  cluster.pause('b')
  for (const step of ['1', '2', '3', '4', '5']) {
    cluster.setTags('a', { step })
    cluster.run(seconds(1))
  }
  expect(cluster.counter('a', 'push_pulls_dialled_total') - before).toBe(1)
  cluster.resume('b')
  cluster.run(seconds(1))
  expect(cluster.tags('b', 'a')).toMatchObject({ step: '5' })
})
