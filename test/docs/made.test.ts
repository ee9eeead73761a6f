// Tests that the API pages, which are made from the types, are up to date. `npm run docs` writes them.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { apiPages, packageExports } from './generators/api-page.ts'
import { ENTRIES, OBJECTS } from './generators/api-tables.ts'
import { root } from './pages.ts'

describe('the API reference', () => {
  const exports = packageExports()

  test.each(Object.entries(apiPages(exports)))('matches the types in %s', async (path, text) => {
    await expect(`${text}\n`).toMatchFileSnapshot(`../../docs/${path}`)
  })

  test('has every entry point of the package', () => {
    const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
    const paths = Object.keys(manifest.exports).filter((path) => path !== './package.json')
    expect(paths.map((path) => `hearsay${path.slice(1)}`).sort()).toEqual(
      Object.keys(ENTRIES).sort(),
    )
  })

  test('describes every export: write a comment above those that are listed here', () => {
    const bare = Object.entries(exports).flatMap(([entry, all]) =>
      all.filter(({ description }) => description === '').map(({ name }) => `${entry}: ${name}`),
    )
    expect(bare).toEqual([])
  })

  test('describes every field of the types that it shows', () => {
    const bare = (['hearsay', 'hearsay/testing'] as const).flatMap((entry) => {
      const types = exports[entry].filter(
        ({ name }) => !OBJECTS.some(([, object]) => object === name),
      )
      return types.flatMap(({ name, members }) =>
        members.filter((one) => one.description === '').map((one) => `${name}.${one.name}`),
      )
    })
    expect(bare).toEqual([])
  })

  test('has an example for every method: write one behind @example in its comment', () => {
    const bare = OBJECTS.flatMap(([entry, name]) => {
      const members = exports[entry].find((one) => one.name === name)?.members ?? []
      const methods = members.filter(({ isMethod }) => isMethod)
      return methods.filter(({ example }) => example === '').map((one) => `${name}.${one.name}`)
    })
    expect(bare).toEqual([])
  })
})
