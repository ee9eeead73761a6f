// What leaves the process when a message has a schema.

import * as v from 'valibot'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { codecs, type MessageType } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

async function pass(type: unknown, value: unknown) {
  await using cluster = await simCluster({ nodes: 1 })
  const { on, send } = cluster.node('n1').channel('x', type as MessageType<unknown>)
  const heard = { text: 'nothing', value: 'nothing' as unknown }
  on(({ text, value }) => Object.assign(heard, { text, value }))
  await send('n1', value)
  return heard
}

const User = z.object({ id: z.number() })
const ROW = Object.freeze({ id: 1, secret: 's' })
let serial = 0

class Model {
  readonly data = ROW
  get id() {
    return this.data.id
  }
  toJSON() {
    return this.data
  }
}

class Order {
  id = 1
  #hidden = { coupon: 'SPRING', at: new Date(0), secret: 'x', order: this }
  toJSON() {
    return { id: this.id, ...this.#hidden }
  }
}

const Coupon = User.extend({ coupon: z.string().optional() })
const SPRING = { id: 1, coupon: 'SPRING' }

test.each<[string, unknown, unknown, unknown]>([
  ['a field that only toJSON gives out', Coupon, new Order(), SPRING],
  ['the same in a list', z.object({ a: z.array(Coupon) }), { a: [new Order()] }, { a: [SPRING] }],
  ['the same with a default', User.extend({ coupon: z.string().default('') }), new Order(), SPRING],
  ['the same for a transform', Coupon.transform(({ coupon }) => coupon), new Order(), SPRING],
  [
    'the same, nested',
    User.extend({ order: Coupon.optional() }),
    new Order(),
    { id: 1, order: SPRING },
  ],
  [
    'a date from toJSON',
    User.extend({ at: z.string().optional() }),
    new Order(),
    { id: 1, at: new Date(0) },
  ],
  ['an object', User, ROW, { id: 1 }],
  ['valibot', v.object({ id: v.number() }), ROW, { id: 1 }],
  ['a list', z.object({ all: z.array(User) }), { all: [ROW] }, { all: [{ id: 1 }] }],
  ['a union', z.union([z.object({ secret: z.number() }), User]), ROW, { id: 1 }],
  ['a model with toJSON', User, new Model(), { id: 1 }],
  ['a field that JSON refuses', User, { id: 1, big: 1n }, { id: 1 }],
  ['a renamed field', User.transform(({ id }) => ({ key: id })), ROW, { id: 1 }],
  ['a number as output', User.transform(({ id }) => id), ROW, { id: 1 }],
  ['a date', z.object({ at: z.coerce.date() }), { ...ROW, at: new Date(0) }, { at: new Date(0) }],
  [
    'a part that is passed on',
    z.object({ a: z.any() }).transform(({ a }) => [a]),
    { a: ROW, b: 1 },
    { a: ROW },
  ],
  ['a loose object', User.passthrough(), ROW, ROW],
  ['a count of fields', z.any().transform((one) => one.id + Object.keys(one).length), ROW, ROW],
])('only the fields that the schema needs are sent: %s', async (_, schema, value, sent) => {
  expect((await pass({ schema }, value)).text).toBe(JSON.stringify(sent))
})

test('a changing default is sent, and a field that the schema strips is not', async () => {
  const schema = User.extend({ at: z.number().default(() => serial++) })
  expect((await pass({ schema }, ROW)).text).toMatch(/^\{"id":1,"at":\d+\}$/)
})

test.each([undefined, codecs.text()])('undefined and an empty string stay apart', async (codec) => {
  const type = { codec, schema: z.string().optional() }
  expect((await pass(type, undefined)).value).toBeUndefined()
  expect((await pass(type, '')).value).toBe('')
  expect((await pass({ codec, schema: z.string().default('tea') }, undefined)).value).toBe('tea')
  await expect(pass({ codec, schema: z.string() }, undefined)).rejects.toMatchObject({
    reason: 'invalid',
  })
})
