// A schema loses no data in a map: neither its generated defaults, nor the fields of a newer schema.

import * as v from 'valibot'
import { expect, test, vi } from 'vitest'
import { z } from 'zod'
import type { StandardSchema } from '../../../src/host/api/standard-schema.ts'
import { simCluster } from '../../../src/testing/index.ts'

let count = 0
const next = () => ++count
const id = z.number().default(next)
const doubled = z.number().transform((n) => 2 * n)

async function rigWith(schema: StandardSchema) {
  const warn = vi.fn()
  const logger = { debug() {}, info() {}, warn, error() {} }
  const cluster = await simCluster({ nodes: 1, options: { logger } })
  const { state } = cluster.node('n1')
  const maps = { typed: state.map('m', { schema }), raw: state.map('m') }
  return { cluster, warn, ...maps, [Symbol.asyncDispose]: () => cluster.close() }
}

test.each([
  ['zod', z.object({ id }), {}],
  ['valibot, for null', v.object({ id: v.nullable(v.number(), next) }), { id: null }],
  ['items of a list', z.array(z.object({ id })), [{}, { id: 0 }, {}]],
  ['a date', z.object({ at: z.coerce.date().default(() => new Date(next())) }), {}],
  ['a fallback', z.object({ id: z.number().catch(next) }), { id: 'x' }],
  ['a fallback in a strict object', z.strictObject({ id: z.number().catch(next) }), { id: 'x' }],
  ['a field beside transforms', z.object({ id, n: doubled, m: doubled.prefault(4) }), { n: 1 }],
])('all reads of one write agree on a generated default: %s', async (_, schema, value) => {
  await using rig = await rigWith(schema)
  await rig.typed.set('k', value)
  expect(rig.typed.has('k')).toBe(true)
  expect(rig.typed.get('k')).toEqual(rig.typed.get('k'))
  expect(rig.warn).not.toHaveBeenCalled()
})

test('a constant default is stored, and the results of transforms are not', async () => {
  const fields = z.object({ n: doubled, at: z.number().default(5) })
  await using rig = await rigWith(fields.transform((all) => ({ sum: all.n + all.at, ...all })))
  await rig.typed.set('k', { n: 1 })
  expect(rig.raw.get('k')).toEqual({ n: 1, at: 5 })
  expect(rig.typed.get('k')).toMatchObject({ n: 2, at: 5, sum: 7 })
})

test.each([
  ['a transform', z.object({}).transform(() => ({ id: next() }))],
  ['a date that JSON would change', z.object({ at: z.date().default(() => new Date(0)) })],
])('a generated part that cannot be stored causes one warning: %s', async (_, schema) => {
  await using rig = await rigWith(schema)
  for (const key of ['a', 'b']) await rig.typed.set(key, {})
  expect(rig.typed.size).toBe(2)
  expect(rig.warn.mock.calls).toEqual([[{ map: 'm' }, expect.stringContaining('reads may differ')]])
})

const Item = z.object({ n: z.number(), id: z.number().optional(), name: z.string().optional() })
const Items = z.array(Item)

test.each([
  ['a removed field', Item, '{"n":1,"name":"a","x":1}', '{"n":2}', '{"n":2,"x":1}'],
  [
    'a record',
    z.record(z.string(), Item),
    '{"a":{"n":1,"x":1},"b":{"n":1,"x":2}}',
    '{"b":{"n":2}}',
    '{"b":{"n":2,"x":2}}',
  ],
  ['a shorter list', Items, '[{"n":1,"x":1},{"n":2,"x":2}]', '[{"n":2}]', '[{"n":2,"x":2}]'],
  [
    'items with ids',
    Items,
    '[{"id":1,"n":1,"x":1},{"id":2,"n":1,"x":2}]',
    '[{"id":3,"n":1},{"id":2,"n":5}]',
    '[{"id":3,"n":1},{"id":2,"n":5,"x":2}]',
  ],
  [
    'items with names',
    Items,
    '[{"name":"a","n":1,"x":1}]',
    '[{"n":0},{"name":"a","n":2}]',
    '[{"n":0},{"name":"a","n":2,"x":1}]',
  ],
  [
    'a whole value that equals its fallback',
    z.enum(['off']).catch('off'),
    '"beta"',
    '"off"',
    '"off"',
  ],
  [
    'an object with another id',
    z.object({ owner: Item }),
    '{"owner":{"id":1,"n":1,"x":1},"y":1}',
    '{"owner":{"id":2,"n":1}}',
    '{"owner":{"id":2,"n":1},"y":1}',
  ],
  ['an item in its place', Items, '[{"n":1,"x":1}]', '[{"n":2}]', '[{"n":2,"x":1}]'],
  [
    'a fallback',
    Item.extend({ plan: z.enum(['free']).catch('free') }),
    '{"n":1,"plan":"team"}',
    '{"n":2,"plan":"free"}',
    '{"n":2,"plan":"team"}',
  ],
  ['a transform', z.object({ n: doubled }), '{"n":1,"x":1}', '{"n":2}', '{"n":2,"x":1}'],
])(
  'an update with an older schema changes only what it knows: %s',
  async (_, schema, before, edit, after) => {
    await using rig = await rigWith(schema)
    await rig.raw.set('k', JSON.parse(before))
    await rig.typed.update('k', () => JSON.parse(edit))
    expect(rig.raw.get('k')).toEqual(JSON.parse(after))
  },
)

test('reads carry unknown fields, so an edit keeps them, also through JSON', async () => {
  await using rig = await rigWith(z.object({ items: Items }))
  await rig.raw.set('k', { items: [{ n: 1, x: 1 }], y: 1 })
  const edited = JSON.parse(JSON.stringify(rig.typed.values()[0]))
  edited.items[0].n = 2
  await rig.typed.set('k', edited)
  expect(rig.raw.get('k')).toEqual({ items: [{ n: 2, x: 1 }], y: 1 })
})

test('a set stores what it is given, whatever was read before', async () => {
  await using rig = await rigWith(z.object({ n: doubled, m: z.number() }))
  await rig.raw.set('k', { n: 1, m: 1, isAdmin: true })
  const { isAdmin, ...rest } = Object(rig.typed.get('k'))
  await rig.typed.set('k', { n: 2, m: 2, color: 'red' })
  await rig.typed.set('rest', rest)
  expect([isAdmin, ...rig.raw.values()]).toEqual([
    true,
    { n: 2, m: 2, color: 'red' },
    { n: 1, m: 1 },
  ])
  expect(rig.warn).not.toHaveBeenCalled()
})

test.each([
  ['a constant', z.number().default(5000), 0],
  ['an id', id, 1],
  ['a time', z.number().default(() => 1.8e12), 1],
])('a strict schema reads the writes of a newer one that adds %s', async (_, added, warnings) => {
  const schema = z.strictObject({ text: z.string() })
  await using rig = await rigWith(schema.extend({ added }))
  await rig.typed.set('k', { text: 'a' })
  expect(rig.cluster.node('n1').state.map('m', { schema }).get('k')).toEqual({ text: 'a' })
  expect(rig.typed.get('k')).toEqual({ text: 'a', added: expect.any(Number) })
  expect(rig.warn).toHaveBeenCalledTimes(warnings)
})
