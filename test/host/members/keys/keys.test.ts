// Encryption keys change in a running cluster: no member is cut off, and each answer names the members
// that a step did not reach.

import { describe, expect, test } from 'vitest'
import type { KeyChanged, Node } from '../../../../src/index.ts'
import {
  type SimCluster,
  type SimClusterOptions,
  simCluster,
} from '../../../../src/testing/index.ts'

const key = (fill: number) => new Uint8Array(32).fill(fill)
const [OLD, NEW] = [key(1), key(2)]

const start = (options: Partial<SimClusterOptions> = {}) =>
  simCluster({ nodes: 5, seed: 11, options: { keyring: [OLD], logger: false }, ...options })

/** Every member sends an event, and all receive all of them. */
async function allHear(cluster: SimCluster): Promise<void> {
  const heard: string[] = []
  const stops = cluster.nodes.map((node) => {
    return node.on('user', ({ name }) => heard.push(`${name} at ${node.name}`))
  })
  for (const node of cluster.nodes) await cluster.complete(node.broadcast(`from ${node.name}`))
  const count = cluster.nodes.length ** 2
  await cluster.until(() => heard.length === count, { withinMs: 10_000 })
  for (const stop of stops) stop()
}

async function refusalOf(cluster: SimCluster, call: Promise<KeyChanged>): Promise<string> {
  return await cluster.complete(
    call.then(
      () => 'not refused',
      (error: Error) => error.message,
    ),
  )
}

const ringsOf = async (cluster: SimCluster, node: Node) =>
  (await cluster.complete(node.keys.list())).keys.map(({ id, heldBy, usedBy }) => {
    return { id, heldBy: heldBy.length, usedBy: usedBy.length }
  })

test('a key is replaced under packet loss and traffic', async () => {
  await using cluster = await start({ nodes: 7, loss: 0.2 })
  const { keys } = cluster.node('n3')
  const failed: string[] = []
  for (const node of cluster.nodes)
    node.on('member-failed', ({ member }) => failed.push(member.name))
  const timeoutMs = 20_000
  const { id, done } = await cluster.complete(keys.install(NEW, { timeoutMs }))
  expect(done).toHaveLength(7)
  await allHear(cluster)
  expect((await cluster.complete(keys.use(id, { timeoutMs }))).done).toHaveLength(7)
  await allHear(cluster)
  expect((await cluster.complete(keys.remove(OLD, { timeoutMs }))).done).toHaveLength(7)
  await allHear(cluster)
  expect(await ringsOf(cluster, cluster.node('n7'))).toEqual([{ id, heldBy: 7, usedBy: 7 }])
  await cluster.run(20_000)
  expect([cluster.viewsAgree(), failed]).toEqual([true, []])
})

describe('a step that can cut members off', () => {
  test('is rejected with their names, and changes nothing', async () => {
    await using cluster = await start()
    const { keys } = cluster.node('n1')
    const { id } = await cluster.complete(keys.install(NEW))
    cluster.start('late', { keyring: [OLD], logger: false })
    await cluster.until(() => cluster.viewsAgree())
    expect(await refusalOf(cluster, keys.use(id))).toContain('late does not have the key')
    expect((await ringsOf(cluster, cluster.node('n2')))[0]?.usedBy).toBe(6)
    expect(await refusalOf(cluster, keys.remove(OLD))).toContain('n5 still encrypts with the key')
    expect((await ringsOf(cluster, cluster.node('n2')))[0]?.heldBy).toBe(6)
  })

  test('can be forced at the members that are able to do it', async () => {
    await using cluster = await start()
    const { keys } = cluster.node('n1')
    await cluster.complete(keys.install(NEW))
    cluster.start('late', { keyring: [OLD], logger: false })
    await cluster.until(() => cluster.viewsAgree())
    const { done, refused } = await cluster.complete(keys.use(NEW, { force: true }))
    expect(done).toEqual(['n1', 'n2', 'n3', 'n4', 'n5'])
    expect(refused).toEqual([{ name: 'late', reason: 'does not have the key' }])
  })

  test('waits for a member that does not answer, and names it', async () => {
    await using cluster = await start()
    const { keys } = cluster.node('n1')
    const { id } = await cluster.complete(keys.install(NEW))
    cluster.freeze('n4', 60_000)
    const refusal = await refusalOf(cluster, keys.use(id, { timeoutMs: 1000 }))
    expect(refusal).toContain('n4 did not answer')
  })
})

test('a member that joins during a rotation gets the key by another install', async () => {
  await using cluster = await start()
  const { keys } = cluster.node('n1')
  await cluster.complete(keys.install(NEW))
  cluster.start('late', { keyring: [OLD], logger: false })
  await cluster.until(() => cluster.viewsAgree())
  expect((await cluster.complete(keys.install(NEW))).done).toContain('late')
  expect((await cluster.complete(keys.use(NEW))).done).toContain('late')
  await cluster.complete(keys.remove(OLD))
  await allHear(cluster)
})

test('a peer that does not support key questions is named, and prevents the step', async () => {
  await using cluster = await simCluster({
    nodes: ['a', 'b', 'plain'],
    options: (name) => ({
      keyring: [OLD],
      logger: false,
      ...(name === 'plain' && { meta: Uint8Array.of(1) }),
    }),
  })
  const { keys } = cluster.node('a')
  const { done, cannotSay } = await cluster.complete(keys.install(NEW))
  expect([done, cannotSay]).toEqual([['a', 'b'], ['plain']])
  expect(await refusalOf(cluster, keys.use(NEW))).toContain(
    'plain does not support questions about keys',
  )
})

test('a full keyring rejects another key with a hint', async () => {
  await using cluster = await simCluster({
    nodes: ['a', 'full'],
    options: (name) => ({
      keyring: name === 'full' ? [1, 3, 4, 5, 6, 7, 8, 9].map(key) : [OLD],
      logger: false,
    }),
  })
  const { done, refused } = await cluster.complete(cluster.node('a').keys.install(NEW))
  expect(done).toEqual(['a'])
  expect(refused).toEqual([
    { name: 'full', reason: 'has 8 keys, which is the limit; remove an unused one' },
  ])
})

test('a failed member is named, because it can return with old keys', async () => {
  await using cluster = await start()
  cluster.crash('n5')
  await cluster.until(() => cluster.viewsAgree())
  const { done, away } = await cluster.complete(cluster.node('n1').keys.install(NEW))
  expect([done, away]).toEqual([['n1', 'n2', 'n3', 'n4'], ['n5']])
})

test('every member passes the new keys to its application, which can store them', async () => {
  await using cluster = await start({ nodes: 3 })
  const rings = new Map<string, readonly Uint8Array[]>()
  for (const { name, keys } of cluster.nodes) keys.onChange((ring) => rings.set(name, ring))
  await cluster.complete(cluster.node('n1').keys.install(NEW))
  await cluster.complete(cluster.node('n2').keys.use(NEW))
  await cluster.run(10)
  for (const name of cluster.names) expect(rings.get(name)).toEqual([NEW, OLD])
})

test('without encryption no request is sent, because it would expose the key', async () => {
  await using plain = await simCluster({ nodes: 2, options: { logger: false } })
  const { keys } = plain.node('n1')
  expect(await refusalOf(plain, keys.install(NEW))).toContain('if all gossip is encrypted')
  const half = { keyring: [OLD], verifyIncoming: false, logger: false } as const
  await using open = await simCluster({ nodes: 2, options: half })
  expect(await refusalOf(open, open.node('n1').keys.install(NEW))).toContain('verifyIncoming')
})

test('an invalid key is rejected without printing it, and so is an unknown id', async () => {
  await using cluster = await start({ nodes: 1 })
  const { keys } = cluster.node('n1')
  expect(await refusalOf(cluster, keys.install(key(9).subarray(1)))).toBe(
    'key: a key has 16, 24 or 32 bytes, not 31',
  )
  expect(await refusalOf(cluster, keys.use('0123456789abcdef'))).toContain('no member has the key')
})
