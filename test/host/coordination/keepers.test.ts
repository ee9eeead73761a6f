// Statuses may arrive in any order, also from two processes with one name, or from a member that has failed.

import { expect, test } from 'vitest'
import { hostOf } from '../../../src/host/coordination/base/host.ts'
import { Keepers } from '../../../src/host/coordination/counts/keepers.ts'
import { simCluster } from '../../../src/testing/index.ts'

test.each([
  ['old', 'new'],
  ['new', 'old'],
])(
  'the process that still speaks holds, after statuses of the %s and the %s one',
  async (...order) => {
    await using cluster = await simCluster({ nodes: 2 })
    const keepers = new Keepers(hostOf(cluster.node('n1')), () => {})
    for (const process of [...order, 'old']) keepers.noteStatus(['n2', process, 'owner', 1])
    expect(keepers.get('n2')?.process).toBe(order[1])
    await cluster.run(2000)
    keepers.noteStatus(['n2', 'new', 'owner', 1])
    expect(keepers.get('n2')?.process).toBe('new')
  },
)

test('a failed member that has spoken and then gives no answer owns no count', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const host = hostOf(cluster.node('n1'))
  const keepers = new Keepers(host, () => {})
  cluster.partition(['n2'])
  await cluster.until(() => host.roster.isGone('n2'))
  keepers.noteStatus(['n2', 'process', 'owner', 1])
  expect(keepers.placement.ownerOf('ann')).toBe('n2')
  keepers.passOver('n2')
  expect(keepers.placement.ownerOf('ann')).toBe('n1')
})
