// The cost of one key or watch must not grow with the number of others. No test here measures time.

import { afterEach, expect, test, vi } from 'vitest'
import type { NodeState } from '../../../src/host/api/state-api.ts'
import { simCluster } from '../../../src/testing/index.ts'
import { isFreed } from '../../v8.ts'

const KEYS = Array.from({ length: 500 }, (_, at) => `key-${at}/`)

afterEach(() => void vi.restoreAllMocks())

/** How often `work` compares one of the keys with a prefix. */
async function comparisonsIn(work: () => Promise<unknown>): Promise<number> {
  const { mock } = vi.spyOn(String.prototype, 'startsWith')
  await work()
  const texts = mock.contexts.map(String)
  vi.restoreAllMocks()
  return texts.filter((text) => /^key-\d/.test(text)).length
}

const KINDS = {
  'own keys': (state: NodeState) => ({ watch: state.watch, set: state.own.set }),
  'a shared map': (state: NodeState) => state.map<string>('m'),
}

test.each(Object.entries(KINDS))(
  'a change of %s reaches the watch of its key, and is not compared with the others',
  async (_, of) => {
    await using cluster = await simCluster({ nodes: 1, seed: 301 })
    const { watch, set } = of(cluster.node('n1').state)
    const changes = KEYS.map((prefix) => watch({ prefix }).next())
    const comparisons = await comparisonsIn(async () => {
      for (const key of KEYS) await set(key, 'value')
      await cluster.run(100)
    })
    const read = await Promise.all(changes)
    expect(read).toMatchObject(KEYS.map((key) => ({ value: { kind: 'set', key } })))
    expect(comparisons).toBeLessThanOrEqual(KEYS.length)
  },
)

test.each(Object.entries(KINDS))(
  'a watch of %s does not keep the initial values that were read',
  async (_, of) => {
    await using cluster = await simCluster({ nodes: 1, seed: 303 })
    const { watch, set } = of(cluster.node('n1').state)
    await set('key', 'value')
    const changes = watch({ initial: true })
    const first = await changes.next().then(({ value }) => new WeakRef(value))
    const next = changes.next()
    expect(await isFreed(first)).toBe(true)
    await set('other', 'value')
    expect(await cluster.complete<unknown>(next)).toMatchObject({ value: { key: 'other' } })
  },
)

test('ready() looks up each key that it waits for, and does not search the map', async () => {
  await using cluster = await simCluster({ nodes: 1, seed: 302 })
  const { state } = cluster.node('n1')
  for (const key of KEYS) await state.map('m').set(key, 1)
  const keys = KEYS.map((key) => `m/${key}`)
  const comparisons = await comparisonsIn(async () => {
    expect(await cluster.complete(state.ready({ keys }))).toMatchObject({ settled: true })
  })
  expect(comparisons).toBeLessThanOrEqual(KEYS.length)
})
