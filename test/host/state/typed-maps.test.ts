// Shared maps with a schema, and the size and values of any map.

import * as v from 'valibot'
import { expect, expectTypeOf, test } from 'vitest'
import { z } from 'zod'
import { codecs, type SharedMap } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'

const Tenant = z.object({ seats: z.number() })

test('a write that the schema refuses names the field, and keeps the old value', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const tenants = cluster.node('n1').state.map('tenants', { schema: Tenant })
  await tenants.set('acme', { seats: 3 })
  await expect(tenants.set('acme', { seats: 'many' } as never)).rejects.toMatchObject({
    code: 'HEARSAY_CONFIG',
    problems: [expect.stringContaining('value.seats')],
  })
  expect(tenants.get('acme')).toEqual({ seats: 3 })
})

test('a write that would not pass the schema after JSON is refused', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const seen = cluster.node('n1').state.map('seen', { schema: z.object({ at: z.date() }) })
  await expect(seen.set('k', { at: new Date(0) })).rejects.toThrow(/value\.at.*z\.coerce\.date/)
  expect(seen.keys()).toEqual([])
})

test('a value of another node that the schema refuses makes the reads throw', async () => {
  await using cluster = await simCluster({ nodes: 2, options: { logger: false } })
  const untyped = cluster.node('n2').state.map('tenants')
  await untyped.set('acme', { seats: 3 })
  await untyped.set('bad', { seats: null })
  await cluster.run(1000)
  const tenants = cluster.node('n1').state.map('tenants', { schema: Tenant })
  const reads = [() => tenants.get('bad'), () => tenants.has('bad')]
  for (const read of [...reads, tenants.values, tenants.entries])
    expect(() => read()).toThrow(/cannot read "bad".*seats/)
  expect(tenants.size).toBe(2)
  expect([tenants.keys(), tenants.get('acme')]).toEqual([['acme', 'bad'], { seats: 3 }])
  await expect(tenants.update('bad', () => ({ seats: 1 }))).rejects.toThrow('cannot read')
})

test('a transform applies once, and unknown fields are stored', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const { state } = cluster.node('n1')
  const schema = v.object({ n: v.pipe(v.string(), v.transform(Number)) })
  const counts = state.map('counts', { schema })
  expectTypeOf(counts).toEqualTypeOf<SharedMap<{ n: string }, { n: number }>>()
  await counts.set('k', { n: '1', secret: 's' } as { n: string })
  await counts.update('k', (old) => ({ n: String((old?.n ?? 0) + 1) }))
  await counts.set('other', { n: '7', secret: 's' } as { n: string })
  expect(counts.values().map(({ n }) => n)).toEqual([2, 7])
  expect(state.map('counts').values()).toEqual([
    { n: '2', secret: 's' },
    { n: '7', secret: 's' },
  ])
})

test('a schema works with a codec, and anything else in its place is refused', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const { state } = cluster.node('n1')
  const modes = state.map('modes', { codec: codecs.text(), schema: z.string().max(3) })
  await modes.set('sale', 'off')
  await expect(modes.set('sale', 'maybe')).rejects.toMatchObject({ code: 'HEARSAY_CONFIG' })
  expect(modes.get('sale')).toBe('off')
  expect(() => state.map('modes', { schema: {} as never })).toThrow('a Standard Schema expected')
})

test('size and values follow writes, deletions and a prefix', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const notes = cluster.node('n1').state.map('notes', { codec: codecs.text() })
  expectTypeOf(notes).toEqualTypeOf<SharedMap<string>>()
  for (const key of ['b/2', 'b/1', 'a']) await notes.set(key, key.toUpperCase())
  expect([notes.size, notes.values('b/')]).toEqual([3, ['B/1', 'B/2']])
  await notes.delete('b/1')
  expect([notes.size, notes.values()]).toEqual([2, ['A', 'B/2']])
})
