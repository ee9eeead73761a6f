// Long lists among the options of a node: accepted up to a limit, and refused in one sentence beyond.

import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { HearsayError } from '../../src/core/index.ts'
import { readOptions } from '../../src/node/options.ts'

const networks = (count: number) =>
  Array.from({ length: count }, (_, i) => `10.${i >> 8}.${i & 255}.0/24`)
const addresses = (count: number) =>
  Array.from({ length: count }, (_, i) => `10.${i >> 8}.${i & 255}.1`)
const keys = (count: number) => Array.from({ length: count }, () => randomBytes(32))

function problemsWith(options: object): readonly string[] {
  try {
    readOptions({ keyring: keys(1), ...options })
    return []
  } catch (error) {
    return error instanceof HearsayError ? error.problems : [String(error)]
  }
}

test.each([
  ['allow', networks, 10_000],
  ['join', addresses, 10_000],
  ['keyring', keys, 8],
] as const)('%s takes a stated number of entries', (name, listOf, max) => {
  expect(problemsWith({ [name]: listOf(max) })).toEqual([])
  for (const count of [max + 1, 5 * max]) {
    const [problem, ...others] = problemsWith({ [name]: listOf(count) })
    expect(problem).toContain(`${name}: at most ${max} expected, got ${count}; `)
    expect(others).toEqual([])
  }
})
