// JSON of shared values: a value is the same after writing and reading, or is rejected with the path
// of the problem.

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { exactJson } from '../../src/host/base/json.ts'

const json = (value: unknown) => exactJson('value', value)

describe('a value that JSON can represent', () => {
  test('is the same after writing and reading', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 5 }), (value) => {
        expect(json(value)).toBe(JSON.stringify(value))
      }),
      { numRuns: 200, seed: 5 },
    )
  })

  test('can have undefined properties, and objects with toJSON', () => {
    expect(json({ a: undefined, b: 1 })).toBe('{"b":1}')
    expect(json([new Date(0)])).toBe('["1970-01-01T00:00:00.000Z"]')
    expect(json(new URL('http://a.example/'))).toBe('"http://a.example/"')
    const own = { toJSON: () => ({ kind: 'own', toJSON: () => 1 }) }
    expect(json(own)).toBe(JSON.stringify(own))
  })

  test('can be a plain object, also of another realm, or an instance of a class', () => {
    class Point {
      readonly x = 1
    }
    expect(json([{}, Object.create(null), new Point()])).toBe('[{},{},{"x":1}]')
  })

  test('can be nested as deep as JSON allows', () => {
    let deep: unknown = 1
    for (let i = 0; i < 1000; i++) deep = [deep]
    expect(JSON.parse(json(deep))).toEqual(deep)
  })
})

test('changes in one case: -0 becomes 0', () => {
  expect(json([-0])).toBe('[0]')
})

describe('a value that JSON would change silently is rejected:', () => {
  const list = [1]
  list[2] = 3
  const circle: { self?: object } = {}
  circle.self = circle
  test.each<readonly [unknown, ...string[]]>([
    [Number.NaN, 'value: NaN cannot', 'null'],
    [{ load: [1, Number.POSITIVE_INFINITY] }, 'value.load[1]: Infinity', 'leave it out'],
    [{ 'a b': { c: Number.NEGATIVE_INFINITY } }, 'value["a b"].c: -Infinity'],
    [undefined, 'value: undefined cannot'],
    [[undefined], 'value[0]: undefined', 'use null'],
    [list, 'value[1]: undefined'],
    [{ on: () => 1 }, 'value.on: a function', 'leave it out'],
    [[Symbol('s')], 'value[0]: a symbol'],
    [{ n: 5n }, 'BigInt', 'to strings'],
    [circle, 'circular', 'circular references'],
    [{ m: new Map([[1, 2]]) }, 'value.m: a Map would become an empty object', 'an array'],
    [new Set([1]), 'value: a Set'],
    [/x/, 'value: a RegExp'],
    [[new Uint8Array(2)], 'value[0]: bytes', 'base64'],
    [[Buffer.from('x')], 'value[0]: bytes'],
    [{ at: new Date(Number.NaN) }, 'value.at: an invalid Date'],
    [{ toJSON: () => ({ n: Number.NaN }) }, 'value.n: NaN'],
  ])('%o', (value, ...words) => {
    for (const word of words) expect(() => json(value)).toThrow(word)
    expect(() => json(value)).toThrow(expect.objectContaining({ code: 'HEARSAY_CONFIG' }))
  })
})
