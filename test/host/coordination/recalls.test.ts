// An owner tells each member whether its share still holds.

import { expect, test } from 'vitest'
import { hostOf } from '../../../src/host/coordination/base/host.ts'
import { CountTable } from '../../../src/host/coordination/counts/count-table.ts'
import type { Courier } from '../../../src/host/coordination/counts/courier.ts'
import { Recalls } from '../../../src/host/coordination/counts/recalls.ts'
import { simCluster } from '../../../src/testing/index.ts'

test('an owner confirms a share that it has granted, but none that it has only inherited', async () => {
  await using cluster = await simCluster({ nodes: 3 })
  const host = hostOf(cluster.node('n1'))
  const recalls = new Recalls(host, new CountTable(host.clock.now, 10, () => {}), {} as Courier)
  await recalls.grant('n2')
  recalls.inherit(['n2', 'n3'])
  expect([recalls.holds('n2'), recalls.holds('n3')]).toEqual([true, false])
})
