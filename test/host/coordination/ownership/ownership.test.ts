// Keys and their owners in whole clusters: with members that come, go, freeze and return.

import { expect, test } from 'vitest'
import type { NodeEvent } from '../../../../src/index.ts'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

const KEYS = Array.from({ length: 200 }, (_, i) => `key ${i}`)

/** The owner of each key, by the view of each node; one entry if all agree. */
function opinions(cluster: SimCluster, names = cluster.names): readonly string[] {
  const views = names.map((name) => KEYS.map((key) => cluster.node(name).owner(key)).join())
  return [...new Set(views)]
}

test('members agree on the owner of each key while all start together', async () => {
  await using cluster = await simCluster({ nodes: 7, seed: 1 })
  expect(opinions(cluster)).toHaveLength(1)
  expect(new Set(opinions(cluster)[0]?.split(','))).toEqual(new Set(cluster.names))
})

test('a member on a lost host loses its keys one second after it has failed, and others keep theirs', async () => {
  await using cluster = await simCluster({ nodes: 5, seed: 2, loss: 0.1 })
  const node = cluster.node('n1')
  const before = KEYS.map((key) => node.owners(key, 2))
  cluster.crash('n4')
  await cluster.until(() => node.members({ name: 'n4', status: 'failed' }).length === 1)
  expect(KEYS.some((key) => node.owner(key) === 'n4')).toBe(true)
  await cluster.until(() => cluster.viewsAgree())
  await cluster.run(1100)
  expect(opinions(cluster)).toHaveLength(1)
  const after = KEYS.map((key) => node.owner(key))
  expect(after).toEqual(before.map(([owner, next]) => (owner === 'n4' ? next : owner)))
})

test('a suspect keeps its keys', async () => {
  await using cluster = await simCluster({ nodes: 5, seed: 3 })
  const changes: NodeEvent[] = []
  const node = cluster.node('n1')
  node.on('owners-change', (event) => changes.push(event))
  const suspected: string[] = []
  node.on('member-suspect', ({ member }) => suspected.push(member.name))
  cluster.freeze('n2', 3500)
  await cluster.run(60_000)
  expect(suspected).toContain('n2')
  expect(changes).toEqual([])
})

test('a member that leaves gives its keys away at once', async () => {
  await using cluster = await simCluster({ nodes: 3, seed: 4 })
  const changes: unknown[] = []
  cluster.node('n1').on('owners-change', ({ members }) => changes.push(members))
  await cluster.complete(cluster.node('n3').leave())
  await cluster.run(200)
  expect(changes).toEqual([['n3']])
  expect(KEYS.every((key) => cluster.node('n1').owner(key) !== 'n3')).toBe(true)
})

test('a new member takes its keys one second after it joined', async () => {
  await using cluster = await simCluster({ nodes: 4, seed: 5 })
  await cluster.run(1000)
  const node = cluster.node('n1')
  const before = opinions(cluster)
  cluster.start('n5')
  await cluster.until(() => node.members({ name: 'n5' }).length === 1)
  expect(opinions(cluster, ['n1', 'n2', 'n3', 'n4'])).toEqual(before)
  await cluster.run(1500)
  expect(opinions(cluster)).toHaveLength(1)
  expect(opinions(cluster)).not.toEqual(before)
})

test('each side of a partition divides the keys among its members, until it heals', async () => {
  await using cluster = await simCluster({ nodes: 5, seed: 6 })
  const before = opinions(cluster)
  cluster.partition(['n1', 'n2'])
  await cluster.run(40_000)
  expect(new Set(opinions(cluster, ['n1', 'n2'])[0]?.split(','))).toEqual(new Set(['n1', 'n2']))
  expect(opinions(cluster)).toHaveLength(2)
  cluster.heal()
  await cluster.until(() => cluster.viewsAgree(), { withinMs: 120_000 })
  await cluster.run(1500)
  expect(opinions(cluster)).toEqual(before)
})

test('a filter divides keys among members with these tags, also after they change', async () => {
  await using cluster = await simCluster({
    nodes: 4,
    seed: 7,
    options: (name) => ({ tags: { role: name < 'n3' ? 'web' : 'job' } }),
  })
  const filter = { tags: { role: 'job' } }
  const node = cluster.node('n1')
  const owners = () => new Set(KEYS.map((key) => node.owner(key, filter)))
  expect(owners()).toEqual(new Set(['n3', 'n4']))
  await cluster.node('n2').setTags({ role: 'job' })
  await cluster.run(2500)
  expect(owners()).toEqual(new Set(['n2', 'n3', 'n4']))
  expect(node.owner('a', { tags: { role: 'none' } })).toBeUndefined()
  expect(node.owners('a', 3, { tags: { role: 'none' } })).toEqual([])
})

test('a listener for one key is called only when the owner of that key changes', async () => {
  await using cluster = await simCluster({ nodes: 5, seed: 8 })
  const node = cluster.node('n1')
  const changes: unknown[] = []
  const [lost = '', next] = node.owners('leader', 2)
  const kept = KEYS.find((key) => node.owner(key) !== lost) ?? ''
  const listened = cluster.names.find((name) => name !== lost) ?? ''
  cluster.node(listened).onOwner('leader', (change) => changes.push(change))
  cluster.node(listened).onOwner(kept, () => expect.unreachable())
  cluster.crash(lost)
  await cluster.run(40_000)
  expect(changes).toEqual([{ owner: next, previous: lost }])
})

test('events() reports changes of owners only if they are asked for', async () => {
  await using cluster = await simCluster({ nodes: 3, seed: 9 })
  const kinds = async (events: AsyncIterable<NodeEvent>) => {
    const seen = new Set<string>()
    for await (const { kind } of events) seen.add(kind)
    return seen
  }
  const all = kinds(cluster.node('n1').events())
  const asked = kinds(cluster.node('n1').events({ kinds: ['owners-change'] }))
  cluster.crash('n3')
  await cluster.run(40_000)
  await cluster.node('n1').close()
  expect(await all).not.toContain('owners-change')
  expect(await asked).toEqual(new Set(['owners-change']))
})

test('wrong arguments are refused with their name', async () => {
  await using cluster = await simCluster({ nodes: 1, seed: 10 })
  const node = cluster.node('n1')
  expect(node.owner('a')).toBe('n1')
  expect(() => node.owner(7 as never)).toThrow('key: a string expected, got 7')
  expect(() => node.owners('a', 0)).toThrow('count: a whole number from 1 expected, got 0')
  expect(() => node.owners('a', 1.5)).toThrow('count')
  expect(() => node.owner('a', { role: 'db' } as never)).toThrow('are handler and tags')
  expect(() => node.owner('a', null as never)).toThrow('filter: an object expected')
  expect(() => node.owner('a', { tags: { role: 7 as never } })).toThrow('tags.role')
  expect(() => node.onOwner('a', undefined as never)).toThrow('listener')
})
