// An owner whose store refuses its token, since the other side of a split brain has written and then stopped.

import { expect, test } from 'vitest'
import type { Node } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

type Edit = 'save' | 'invalid' | 'save without a token' | 'invalid without a token'

/** Three members that keep one document in a store with a fence. */
async function fencedStore(splitBrain?: 'allow') {
  const options = { logger: false } as const
  const cluster = await simCluster({ nodes: 3, options, ...(splitBrain && { splitBrain }) })
  const signals = new Set<AbortSignal | undefined>()
  let fence = 0
  for (const node of cluster.nodes) {
    node.onRequest('read', () => 'from memory')
    node.onRequest('edit', ({ text, ownership }) => {
      signals.add(ownership?.signal)
      const token = text.endsWith('without a token') ? fence : (ownership?.token ?? 0)
      if (token < fence || text.startsWith('invalid')) throw new Error('refused')
      fence = token
      return 'saved'
    })
  }
  await cluster.run(3000)
  const ranked = cluster.node('n1').owners('doc', 3)
  const [owner, second, third] = ranked.map((name) => cluster.node(name)) as [Node, Node, Node]
  const edit = (node: Node, value: Edit = 'save') =>
    cluster.complete(
      node.request({ key: 'doc' }, 'edit', value).then(
        () => 'saved',
        ({ cause }) => cause?.message,
      ),
    )
  /** The outcomes of edits at the owner, each after a read. */
  const edits = async (values: readonly Edit[], apartMs = 100) => {
    const outcomes: string[] = []
    for (const value of values) {
      await cluster.complete(owner.request({ key: 'doc' }, 'read'))
      outcomes.push(await edit(owner, value))
      await cluster.run(apartMs)
    }
    return outcomes
  }
  return Object.assign(cluster, { owner, second, third, signals, edit, edits })
}

const times = (count: number, value: Edit) => Array<Edit>(count).fill(value)

test.each([
  ['a firewall that rejects', undefined],
  ['an allowed split brain', 'allow'],
] as const)(
  'after %s, an owner takes a new token when three edits have failed',
  async (_, mode) => {
    await using cluster = await fencedStore(mode)
    const { owner, second, third } = cluster
    await cluster.edits(['save'])
    if (mode === 'allow') cluster.partition([second.name])
    else cluster.reject([second.name], [owner.name, third.name])
    await cluster.run(45_000)
    expect(await cluster.edit(second)).toBe('saved')
    cluster.kill(second.name)
    const outcomes = await cluster.edits(times(5, 'save'))
    expect(outcomes).toEqual(['refused', 'refused', 'refused', 'saved', 'saved'])
    expect([...cluster.signals][0]?.aborted).toBe(true)
  },
)

test('if the clock of the other side was ahead, edits succeed once the time has caught up', async () => {
  await using cluster = await fencedStore('allow')
  const { second } = cluster
  cluster.partition([second.name])
  await cluster.run(20_000)
  cluster.skewClock(second.name, 120_000)
  expect(await cluster.edit(second)).toBe('saved')
  cluster.kill(second.name)
  const outcomes = await cluster.edits(times(160, 'save'), 1000)
  expect([outcomes[100], outcomes.at(-1)]).toEqual(['refused', 'saved'])
  expect(cluster.signals.size).toBeLessThanOrEqual(1 + 160 / 30 + 1)
})

test.each<[string, boolean, readonly Edit[]]>([
  ['no member was lost', false, times(9, 'invalid')],
  ['the application takes no token', true, times(9, 'invalid without a token')],
  ['they do not come in a row', true, ['invalid', 'invalid', 'save', 'invalid', 'invalid', 'save']],
])('errors cost no ownership if %s', async (_, losesMember, values) => {
  await using cluster = await fencedStore()
  await cluster.edits(['save without a token'])
  if (losesMember) cluster.kill(cluster.third.name)
  await cluster.run(45_000)
  await cluster.edits(values)
  expect([...cluster.signals].map((signal) => signal?.aborted)).toEqual([false])
})
