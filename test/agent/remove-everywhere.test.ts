// One removal serves the whole cluster.

import { expect, test } from 'vitest'
import { removeEverywhere } from '../../src/agent/http/remove-everywhere.ts'
import { type SimCluster, simCluster } from '../../src/testing/index.ts'

async function withFailed(nodes: number, ...failed: readonly string[]) {
  const cluster = await simCluster({ nodes, options: { logger: false } })
  await cluster.run(5000)
  for (const name of failed) cluster.kill(name)
  await cluster.run(60_000)
  return cluster
}

const remove = (cluster: SimCluster, at: string, name: string) =>
  cluster.complete(removeEverywhere(cluster.node(at), name))

test('the majority returns at every member after removals at one', async () => {
  await using cluster = await simCluster({ nodes: 6, seeds: 'fixed', options: { logger: false } })
  await cluster.run(70_000)
  const lost = ['n1', 'n2', 'n3', 'n4']
  for (const name of lost) cluster.crash(name)
  await cluster.run(60_000)
  const claim = (at: string) => cluster.complete(cluster.node(at).claim(at, { ttlMs: 30_000 }))
  await expect(claim('n6')).rejects.toMatchObject({ code: 'HEARSAY_NO_QUORUM' })
  for (const name of lost) {
    expect((await remove(cluster, 'n5', name)).removed).toEqual(['n5', 'n6'])
  }
  await cluster.run(60_000)
  for (const at of ['n5', 'n6']) {
    expect(cluster.node(at).members({ status: 'failed' })).toEqual([])
    expect(await claim(at)).toBe(true)
  }
})

test('a script may repeat the removal at each member, for ten minutes', async () => {
  await using cluster = await withFailed(3, 'n3')
  await remove(cluster, 'n1', 'n3')
  await cluster.complete(cluster.node('n2').remove('n3'))
  await cluster.run(601_000)
  await expect(remove(cluster, 'n2', 'n3')).rejects.toMatchObject({
    code: 'HEARSAY_NO_SUCH_MEMBER',
  })
})

test('a member that does not answer is named, and a second run reaches it', async () => {
  await using cluster = await withFailed(4, 'n4')
  cluster.partition(['n3'])
  expect(await remove(cluster, 'n1', 'n4')).toMatchObject({ removed: ['n1', 'n2'], silent: ['n3'] })
  cluster.heal()
  await cluster.run(60_000)
  expect((await remove(cluster, 'n1', 'n4')).removed).toContain('n3')
  expect(cluster.node('n3').members({ status: 'failed' })).toEqual([])
})

test('a living member is removed nowhere', async () => {
  await using cluster = await withFailed(3)
  await expect(remove(cluster, 'n1', 'n3')).rejects.toMatchObject({ code: 'HEARSAY_MEMBER_ALIVE' })
  const asked = cluster.node('n1').request('n2', 'hearsay:remove', 'n3')
  expect((await cluster.complete(asked)).text).toBe('alive')
})
