// What a loop builds from a watch agrees with the reads, and slow loops stay within the budget.

import { expect, test } from 'vitest'
import type { StateChange } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'
import { useBudget } from '../budget-rig.ts'

const MIB = 1_048_576

/** The members that have a key, by the changes so far. */
function membersIn(changes: AsyncIterable<StateChange>): () => string[] {
  const members = new Set<string>()
  const follow = async () => {
    for await (const change of changes) {
      if (change.kind === 'set') members.add(change.node)
      else if (change.kind !== 'gap') members.delete(change.node)
    }
  }
  void follow()
  return () => [...members].sort()
}

test('a watch of own keys agrees with query while members leave, fail and return', async () => {
  await using cluster = await simCluster({ nodes: 4, options: { logger: false } })
  const { state } = cluster.node('n1')
  const watches = [membersIn(state.watch())]
  const ofOne = membersIn(state.watch({ node: 'n2' }))
  const expectMembers = async (afterMs: number, members: string[]) => {
    await cluster.run(afterMs)
    watches.push(membersIn(state.watch({ initial: true })))
    await cluster.run(1)
    expect(state.query('url').map(({ node }) => node)).toEqual(members)
    for (const watched of watches) expect(watched()).toEqual(members)
  }
  for (const node of cluster.nodes) await node.state.own.set('url', node.name)
  await expectMembers(1000, ['n1', 'n2', 'n3', 'n4'])
  await cluster.complete(cluster.node('n2').leave())
  await expectMembers(1000, ['n1', 'n3', 'n4'])
  cluster.partition(['n3'])
  await expectMembers(60_000, ['n1', 'n4'])
  cluster.heal()
  await expectMembers(60_000, ['n1', 'n3', 'n4'])
  cluster.kill('n4')
  cluster.start('n4')
  await expectMembers(10_000, ['n1', 'n3'])
  expect(ofOne()).toEqual(['n2'])
})

test.each([false, true])(
  'stalled watches stay within the budget, and get a gap; initial: %s',
  async (initial) => {
    const budget = useBudget(2 * MIB)
    await using cluster = await simCluster({ nodes: 1, options: { logger: false } })
    const prices = cluster.node('n1').state.map('prices')
    const open = () => Array.from({ length: 50 }, () => prices.watch({ initial }))
    const early = initial ? [] : open()
    const kinds = new Set<string>()
    const follow = async () => {
      for await (const { kind } of prices.watch()) kinds.add(kind)
    }
    void follow()
    for (let at = 0; at < 2000; at++) {
      await prices.set(`item-${at}`, at)
      expect(budget.bytes).toBeLessThan(2.5 * MIB)
    }
    const stalled = initial ? open() : early
    expect(budget.bytes).toBeLessThan(2.5 * MIB)
    expect([...kinds]).toEqual(['set'])
    for (const watch of stalled) {
      let told = 0
      while (told < 2000) {
        const { value } = await watch.next()
        told += value.kind === 'gap' ? value.missed : 1
      }
      expect(told).toBe(2000)
    }
    expect(budget.bytes).toBe(0)
  },
)

test('a watch that ends unread gives its share of the budget back', async () => {
  const budget = useBudget()
  await using cluster = await simCluster({ nodes: 1, options: { logger: false } })
  const { state } = cluster.node('n1')
  const ending = new AbortController()
  state.watch({ signal: ending.signal })
  await state.own.set('role', 'search')
  expect(budget.bytes).toBeGreaterThan(0)
  ending.abort()
  expect(budget.bytes).toBe(0)
})
