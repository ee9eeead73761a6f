// A member that catches up in a large cluster must not add to the lag that makes the answers late.

import { expect, test } from 'vitest'
import { started } from './mass-start.ts'
import { seconds } from './scenario.ts'

test('a member of a large cluster that lags waits for a late answer, and opens no stream', () => {
  const { cluster, joiners, joinEvery, total } = started(100, { compression: false })
  const [asker = '', writer = ''] = joiners
  joinEvery(0)
  cluster.run(seconds(10))
  cluster.set(writer, 'flag', 'on')
  cluster.run(seconds(5))
  for (const id of cluster.living()) cluster.slow(id, 250)
  cluster.run(seconds(5))
  const streams = total('state_pulls_total')

  const sync = cluster.command(asker, { kind: 'state-sync', peers: 1, timeoutMs: seconds(20) })
  cluster.runUntil(() => sync.outcome !== undefined, seconds(20))

  expect(sync.outcome).toMatchObject({ kind: 'synced', needed: 1 })
  expect(total('state_pulls_total') - streams).toBe(0)
})
