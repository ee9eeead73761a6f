// The revalidations of Next.js on their way into the storage.

import { expect, test } from 'vitest'
import { storedTagsOf } from '../../../../src/host/state/storage/stored-tags.ts'
import { simCluster, virtualStore } from '../../../../src/testing/index.ts'

test('a tag that is no text is refused, and later writes are still stored', async () => {
  const options = { logger: false, state: { store: virtualStore() } } as const
  await using cluster = await simCluster({ nodes: 1, options })
  const node = cluster.node('n1')
  const tag = [[]] as unknown as string
  expect(() => storedTagsOf(node).keep({ tag, version: 1, expire: undefined }, 'a')).toThrow('text')
  await cluster.complete(node.state.map('flags').set('sale', true))
  cluster.kill('n1')
  expect((await cluster.add('n2')).state.map('flags').get('sale')).toBe(true)
})

test('a version is stored as a whole number, since each server sums the versions exactly', async () => {
  const options = { logger: false, state: { store: virtualStore() } } as const
  await using cluster = await simCluster({ nodes: 1, options })
  const stored = storedTagsOf(cluster.node('n1'))
  stored.keep({ tag: 'posts', version: 7.5, expire: undefined }, 'a')
  expect(stored.list({ build: 'a', afterVersion: 0 })).toMatchObject([{ version: 7 }])
})
