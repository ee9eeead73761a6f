// Values of adapters on the wire: JSON with bytes at any depth, and messages that are none.

import { runInNewContext } from 'node:vm'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { packValue, unpackValue } from '../../src/adapters/values.ts'

const there = (value: unknown) => unpackValue(packValue(value))

describe('a value', () => {
  test('arrives as it was, with bytes at any depth as buffers', async () => {
    const bytes = fc.uint8Array().map((array) => Buffer.from(array))
    const leaf = fc.oneof(fc.string(), fc.integer(), fc.boolean(), fc.constant(null), bytes)
    const { tree } = fc.letrec((tie) => ({
      tree: fc.oneof(
        { maxDepth: 4 },
        leaf,
        fc.array(tie('tree')),
        fc.dictionary(fc.string(), tie('tree')),
      ),
    }))
    await fc.assert(fc.property(tree, (value) => void expect(there(value)).toEqual(value)))
  })

  test('keeps bytes under names that objects have by themselves', () => {
    const value = JSON.parse('{"__proto__":{"constructor":null}}')
    Object.assign(value, { toString: Buffer.from('tea') })
    expect(Object.entries(there(value) as object)).toEqual(Object.entries(value))
  })

  test('becomes what JSON makes of it', () => {
    const date = new Date(0)
    expect(there({ date, left: undefined, list: [undefined], call: () => 1 })).toEqual({
      date: date.toJSON(),
      list: [null],
    })
    expect(there(undefined)).toBeNull()
    expect(there(new Uint16Array([1]))).toEqual(Buffer.from([1, 0]))
  })

  test('with a cycle is refused', () => {
    const value: unknown[] = []
    value.push(value)
    expect(() => packValue(value)).toThrow(RangeError)
  })
})

describe('a message', () => {
  const message = (head: string, bytes = '') => {
    const length = Buffer.alloc(4)
    length.writeUInt32BE(head.length)
    return Buffer.concat([length, Buffer.from(head + bytes)])
  }

  test.each([
    ['no bytes', Buffer.alloc(0)],
    ['no JSON', message('tea')],
    ['a head that is longer than the message', Buffer.from([255, 255, 255, 255, 1])],
    ['fewer bytes than it says', message('[null,{"path":[],"size":4}]', 'tea')],
    ['a negative size', message('[null,{"path":[],"size":-1}]')],
    ['bytes in the place of a value', message('[1,{"path":[],"size":3}]', 'tea')],
    ['bytes in an inherited place', message('[{},{"path":["__proto__","x"],"size":3}]', 'tea')],
  ])('with %s is refused', (_, bytes) => {
    expect(() => unpackValue(bytes)).toThrow()
  })
})

test('values of another realm keep their types, as under Jest', () => {
  const value = runInNewContext('[new Date(5), /a/g, new ArrayBuffer(2)]')
  const packed = packValue(value, ['date', 'regexp', 'binary'])
  expect(unpackValue(packed)).toStrictEqual([new Date(5), /a/g, new ArrayBuffer(2)])
})
