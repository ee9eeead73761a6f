// Tests the entry point `hearsay/state`: the check of merge functions, and the codecs.

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { brokenMergeLaw, codecs } from '../../src/state/index.ts'

describe('a merge function that', () => {
  const numbers = [3, 1, 2, -5, 0]

  test('obeys all laws passes the check', () => {
    expect(brokenMergeLaw({ merge: Math.max }, numbers)).toBeUndefined()
    const union = (one: readonly string[], other: readonly string[]) =>
      [...new Set([...one, ...other])].sort()
    expect(brokenMergeLaw({ merge: union }, [[], ['a'], ['b'], ['a', 'c']])).toBeUndefined()
    expect(brokenMergeLaw({ merge: Math.max }, [])).toBeUndefined()
  })

  test.each([
    ['adds', (one: number, other: number) => one + other, 'idempotent'],
    ['keeps the first', (one: number) => one, 'commutative'],
    ['takes the mean', (one: number, other: number) => (one + other) / 2, 'associative'],
  ])('%s fails with the name of the law', (_, merge, law) => {
    expect(brokenMergeLaw({ merge }, numbers)).toContain(`not ${law}`)
  })

  test('is not associative fails with three values', () => {
    const beats = new Map([
      ['rock', 'scissors'],
      ['scissors', 'paper'],
      ['paper', 'rock'],
    ])
    const merge = (one: string, other: string) => (beats.get(one) === other ? one : other)
    const values = ['rock', 'paper', 'scissors']
    const isOdd = (one: string, other: string) => (one === other ? one : merge(one, other))
    expect(brokenMergeLaw({ merge: isOdd, codec: codecs.text() }, values)).toContain('associative')
  })

  test('has a codec that is not canonical fails with that reason', () => {
    const codec = {
      encode: (value: { readonly text: string }) => new TextEncoder().encode(value.text),
      decode: (bytes: Uint8Array) => ({ text: new TextDecoder().decode(bytes).trim() }),
    }
    const problem = brokenMergeLaw({ merge: (one) => one, codec }, [{ text: ' x' }])
    expect(problem).toContain('codec is not canonical')
  })
})

test('the codecs decode what they encoded', async () => {
  await fc.assert(
    fc.property(
      fc.jsonValue(),
      fc.string({ unit: 'grapheme' }),
      fc.uint8Array(),
      (json, text, bytes) => {
        const normal = JSON.parse(JSON.stringify(json))
        expect(codecs.json().decode(codecs.json().encode(json))).toEqual(normal)
        expect(codecs.bytes().decode(codecs.bytes().encode(bytes))).toEqual(bytes)
        expect(codecs.text().decode(codecs.text().encode(text))).toBe(text)
      },
    ),
    { numRuns: 100, seed: 20 },
  )
})
