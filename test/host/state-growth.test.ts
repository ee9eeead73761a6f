// The work for one key must not grow with the number of other keys and watches. The tests count calls, not time.

import { afterEach, expect, test, vi } from 'vitest'
import type { NodeState } from '../../src/host/api.ts'
import { simCluster } from '../../src/testing/index.ts'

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
