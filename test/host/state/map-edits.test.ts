// A map with a schema stores what was written, transforms it once, and finds its defaults at little cost.

import { expect, test, vi } from 'vitest'
import { z } from 'zod'
import type { StandardSchema } from '../../../src/host/api/standard-schema.ts'
import { simCluster } from '../../../src/testing/index.ts'

const seconds = z.number().transform((count) => count * 1000)
const mode = z.enum(['on', 'off']).catch('off')
const note = z.string().default('')

async function rigWith(schema: StandardSchema, stored?: object) {
  const warn = vi.fn()
  const logger = { debug() {}, info() {}, warn, error() {} }
  const cluster = await simCluster({ nodes: 1, options: { logger } })
  const { state } = cluster.node('n1')
  const [typed, raw] = [state.map('m', { schema }), state.map('m')]
  if (stored) await raw.set('k', stored)
  return { warn, typed, raw, [Symbol.asyncDispose]: () => cluster.close() }
}

test('a set of a new value is stored as given, although it reads as the present one', async () => {
  await using rig = await rigWith(z.object({ mode, note }), { mode: 'beta', note: '', newer: 1 })
  rig.typed.get('k')
  await rig.typed.set('k', { mode: 'off', note: 'stop' })
  expect(rig.raw.get('k')).toEqual({ mode: 'off', note: 'stop' })
})

test('an edit that only names the fallback stores it', async () => {
  await using rig = await rigWith(z.object({ mode, note }), { mode: 'beta', note: '', newer: 1 })
  await rig.typed.set('k', { ...Object(rig.typed.get('k')), mode: 'off' })
  expect(rig.raw.get('k')).toEqual({ mode: 'off', note: '', newer: 1 })
})

test('the result of a transform keeps its stored form, whenever and wherever it is written', async () => {
  await using rig = await rigWith(z.object({ time: seconds }), { time: 30 })
  const [read] = rig.typed.values()
  await rig.typed.set('k', { time: 5 })
  await rig.typed.set('same', read)
  await rig.typed.set('spread', { ...Object(read) })
  await rig.typed.update('spread', (old) => old)
  expect(rig.raw.values()).toEqual([{ time: 5 }, { time: 30 }, { time: 30 }])
})

test('a read without a transform carries nothing else, and its date can be written back', async () => {
  const at = '2030-01-01T00:00:00.000Z'
  const date = z.string().transform((text) => new Date(text))
  await using rig = await rigWith(z.object({ at: date, note }), { at })
  expect(rig.typed.get('k')).toStrictEqual({ at: new Date(at), note: '' })
  await rig.typed.set('k', { ...Object(rig.typed.get('k')), note: 'a' })
  expect(rig.raw.get('k')).toEqual({ at, note: 'a' })
})

test('the items of a list keep their stored form in a longer list', async () => {
  await using rig = await rigWith(z.array(z.object({ time: seconds })), [{ time: 1 }])
  await rig.typed.set('k', [...Object(rig.typed.get('k')), { time: 2 }])
  expect(rig.raw.get('k')).toEqual([{ time: 1 }, { time: 2 }])
})

test.each([
  ['a number', seconds, 30],
  ['a number with a limit', z.number().max(60).pipe(seconds), 30],
  ['a text that becomes a list', z.string().transform((text) => text.split(',')), 'a,b'],
  ['a default', seconds.prefault(30), undefined],
  ['items', z.array(z.object({ time: seconds })), [{ time: 1, newer: 1 }, { time: 1000 }]],
])('an edit of another field does not transform %s again', async (_, field, part) => {
  const stored = { part, mode: 'beta', note: '', newer: 1 }
  await using rig = await rigWith(z.object({ part: field, mode, note }), stored)
  await rig.typed.set('k', { ...Object(rig.typed.get('k')), note: 'a' })
  for (const note of ['b', 'b']) await rig.typed.update('k', (old) => ({ ...Object(old), note }))
  expect(rig.raw.get('k')).toEqual({ ...stored, note: 'b' })
})

test.each([
  [
    'a field',
    z.object({ a: seconds, b: seconds }),
    { a: 1, b: 2 },
    { a: 1000, b: 3 },
    { a: 1, b: 3 },
  ],
  ['a list', z.array(seconds), [1, 2], [5, 2000, 1000], [5, 2, 1]],
  [
    'another variant',
    z.union([
      z.object({ unit: z.literal('s'), time: seconds }),
      z.object({ unit: z.literal('ms'), time: z.number() }),
    ]),
    { unit: 's', time: 30 },
    { unit: 'ms', time: 30_000 },
    { unit: 'ms', time: 30_000 },
  ],
])('an edit stores its own change as given: %s', async (_, schema, before, edited, after) => {
  await using rig = await rigWith(schema, before)
  await rig.typed.update('k', () => edited)
  expect(rig.raw.get('k')).toEqual(after)
})

test.each([
  ['object', 40],
  ['looseObject', 40],
  ['strictObject', 1],
] as const)('a later write validates twice for all defaults of a z.%s', async (kind, fields) => {
  const flags = Array.from({ length: 40 }, (_, at) => [`flag${at}`, z.boolean().default(false)])
  const seen = vi.fn((value) => value)
  await using rig = await rigWith(z.preprocess(seen, z[kind](Object.fromEntries(flags))))
  await rig.typed.set('first', { flag3: true })
  seen.mockClear()
  await rig.typed.set('k', { flag3: true })
  expect(seen).toHaveBeenCalledTimes(2)
  expect(Object.keys(Object(rig.raw.get('k')))).toHaveLength(fields)
})

test('later writes store their own generated defaults, and none in a strict variant', async () => {
  let count = 0
  const id = z.number().default(() => ++count)
  await using rig = await rigWith(
    z.union([
      z.object({ kind: z.literal('a'), id, note }),
      z.strictObject({ kind: z.literal('b'), note }),
    ]),
  )
  for (const [at, kind] of [...'aaba'].entries()) await rig.typed.set(`${at}`, { kind })
  const filled = { kind: 'a', id: expect.any(Number), note: '' }
  expect(rig.raw.values()).toEqual([filled, filled, { kind: 'b' }, filled])
  expect(new Set(rig.raw.values().map((value) => Object(value).id)).size).toBe(4)
})

test('the error of a full map says that defaults take room', async () => {
  await using rig = await rigWith(z.object({ text: z.string().default('x'.repeat(60_000)) }))
  const writes = Array.from({ length: 150 }, (_, at) => rig.typed.set(`${at}`, {}))
  await expect(Promise.all(writes)).rejects.toMatchObject({
    code: 'HEARSAY_NO_ROOM',
    message: expect.stringContaining('defaults, which take room'),
  })
})
