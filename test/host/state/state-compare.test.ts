// Tests which members `state.compare` finds with an old version of a key. Anti-entropy is off in most of
// these clusters, so a write that a member has missed stays missing.

import { expect, test } from 'vitest'
import { AS_INTERNAL } from '../../../src/host/base/reserved-names.ts'
import { type SimCluster, simCluster } from '../../../src/testing/index.ts'

const withoutRepair = (seed: number) =>
  simCluster({ nodes: 4, seed, options: { stateSyncIntervalMs: 0 } })

/** Lets `n4` miss what happens in `during`, without being found dead. */
async function missedByN4(cluster: SimCluster, during: () => Promise<unknown>): Promise<void> {
  cluster.partition(['n4'])
  await during()
  await cluster.run(3000)
  cluster.heal()
  await cluster.run(2000)
}

test('any member finds those that have missed a write, also when the writer has left', async () => {
  await using cluster = await withoutRepair(1)
  const map = cluster.node('n1').state.map('m')
  await map.set('k', 1)
  await cluster.run(1000)
  await missedByN4(cluster, () => map.set('k', 2))
  await cluster.complete(cluster.node('n1').leave())
  await cluster.run(2000)
  const from = (name: string) => cluster.complete(cluster.node(name).state.compare('m', 'k'))
  const nobody = { same: [], behind: [], ahead: [], unknown: [] }
  expect(await from('n2')).toMatchObject({ ...nobody, exists: true, same: ['n3'], behind: ['n4'] })
  expect(await from('n4')).toMatchObject({ ...nobody, ahead: ['n2', 'n3'] })
})

test('a member that has missed a deletion is behind', async () => {
  await using cluster = await withoutRepair(2)
  const { state } = cluster.node('n1')
  await state.set('s').add('x')
  await cluster.run(1000)
  await missedByN4(cluster, () => state.set('s').remove('x'))
  const found = await cluster.complete(cluster.node('n2').state.compare('s', 'x', 'set'))
  expect(found).toMatchObject({ exists: false, same: ['n1', 'n3'], behind: ['n4'], ahead: [] })
})

test('a member with a concurrent write is both behind and ahead', async () => {
  await using cluster = await withoutRepair(3)
  const add = (name: string) => cluster.node(name).state.counter('c').add()
  await missedByN4(cluster, () => Promise.all([add('n1'), add('n4')]))
  const found = await cluster.complete(cluster.node('n2').state.compare('c', '', 'counter'))
  expect(found).toMatchObject({ same: ['n1', 'n3'], behind: ['n4'], ahead: ['n4'] })
})

test('members that give no answer are listed with the reason', async () => {
  await using cluster = await simCluster({ nodes: 4, seed: 4 })
  const { state } = cluster.node('n1')
  await state.map('m').set('k', 1)
  cluster.crash('n4')
  await cluster.run(60_000)
  cluster.partition(['n3'])
  const { same, unknown } = await cluster.complete(
    state.compare('m', 'k', 'map', { timeoutMs: 500 }),
  )
  expect(same).toEqual(['n2'])
  expect(unknown).toEqual([
    { name: 'n3', reason: 'silent' },
    { name: 'n4', reason: 'absent' },
  ])
})

test('an invalid answer counts as none, and an invalid question gets an error', async () => {
  await using cluster = await simCluster({ nodes: 2, seed: 5 })
  const [one, two] = [cluster.node('n1'), cluster.node('n2')]
  const asked = cluster.complete(two.request('n1', 'hearsay:compare', { writes: [1] }))
  await expect(asked).rejects.toThrow('n2 sent an invalid comparison of a key')
  two.onRequest('hearsay:compare', () => ({ writes: 7 }), AS_INTERNAL)
  const { unknown } = await cluster.complete(one.state.compare('m', 'k'))
  expect(unknown).toEqual([{ name: 'n2', reason: 'silent' }])
})

test('wrong arguments and an aborted signal reject', async () => {
  await using cluster = await simCluster({ nodes: 2, seed: 6 })
  const { compare } = cluster.node('n1').state
  await expect(compare('', 'k')).rejects.toMatchObject({ code: 'HEARSAY_CONFIG' })
  const signal = AbortSignal.abort()
  await expect(compare('m', 'k', 'map', { signal })).rejects.toMatchObject({ name: 'AbortError' })
})

test('a member that reads a key whose tombstone the others have forgotten is behind', async () => {
  const options = (name: string) => ({
    stateEvictAfterMs: 120_000,
    stateSyncIntervalMs: name === 'n2' ? 0 : 1000,
  })
  await using cluster = await simCluster({ nodes: 3, seed: 7, options })
  const [one, two] = [cluster.node('n1'), cluster.node('n2')]
  await one.state.map('m').set('k', 1)
  await cluster.run(1000)
  cluster.partition(['n2'])
  await one.state.map('m').delete('k')
  await cluster.run(400_000)
  cluster.heal()
  // Neighbours compare with a returned member after 20 ms.
  while (!cluster.viewsAgree()) await cluster.run(5)
  expect([one.state.explain('m', 'k').slots, two.state.map('m').get('k')]).toEqual([[], 1])
  const found = await cluster.complete(one.state.compare('m', 'k'))
  expect(found).toMatchObject({ same: ['n3'], behind: ['n2'], ahead: [] })
})

test('a write that arrives during the comparison does not make its holders behind', async () => {
  await using cluster = await simCluster({ nodes: 3, seed: 8 })
  const two = cluster.node('n2')
  // `n2` writes, and passes the question on once the others have the write.
  two.onRequest(
    'hearsay:compare',
    async ({ text }) => {
      await two.state.map('m').set('k', 1, { acks: 3 })
      return (await two.request('n3', 'hearsay:compare', text)).text
    },
    AS_INTERNAL,
  )
  const found = await cluster.complete(cluster.node('n1').state.compare('m', 'k'))
  expect(found).toMatchObject({ same: ['n2', 'n3'], behind: [] })
})
