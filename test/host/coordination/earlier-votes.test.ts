// A vote of release 0.2 looks like a lease. A job must not be left to a run that then gives up.

import { expect, test } from 'vitest'
import { tablesOf } from '../../../src/host/coordination/hand-over/tables.ts'
import { settled } from './rig.ts'

test.each([
  ['withdrawn', 300, true],
  ['kept', 20_000, false],
])('a job waits to see that a vote of release 0.2 is %s', async (_, ttlMs, ran) => {
  await using cluster = await settled({ nodes: 3 })
  const put = [{ key: 'job', run: 'old-1', holder: 'n1', ttlMs }]
  const { request } = tablesOf(cluster.node('n1')).host
  await cluster.complete(request('n2', 'hearsay:once', { put }))
  expect(await cluster.complete(cluster.node('n3').once('job', () => {}))).toMatchObject({ ran })
})
