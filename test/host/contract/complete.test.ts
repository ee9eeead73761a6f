// A new public call must get a row in `table.ts`, so that every policy is checked for it.

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { ADAPTERS, CALLBACKS, CALLS, handlesOf, PLAIN, pair } from './table.ts'

function methodsOf(handle: object): readonly string[] {
  return [handle, Object.getPrototypeOf(handle)]
    .flatMap((one) => Object.getOwnPropertyNames(one))
    .filter((key) => !(key in {}) && typeof Reflect.get(handle, key) === 'function')
}

test('the tables have every method of a node and of its handles', async () => {
  await using rig = await pair()
  const found = Object.entries(handlesOf(rig.node)).flatMap(([name, handle]) =>
    methodsOf(handle).map((method) => `${name}.${method}`),
  )
  const plain = Object.entries(PLAIN).flatMap(([name, methods]) =>
    methods.split(' ').map((method) => `${name}.${method}`),
  )
  const rows = Object.keys({ ...CALLS, ...CALLBACKS }).filter((name) => /^\w+\.\w+$/.test(name))
  expect([...rows, ...plain].sort()).toEqual(found.sort())
})

test('the table of adapters has every export of their entry points', async () => {
  const root = new URL('../../../', import.meta.url)
  const paths = new Set(
    readFileSync(new URL('package.json', root), 'utf8').match(/(?<=dist\/)adapters[\w/]+(?=\.js)/g),
  )
  const urls = [...paths].map((path) => new URL(`src/${path}.ts`, root))
  const modules = await Promise.all(urls.map((url) => import(url.href)))
  // `openTelemetry` takes no node: `tracing.test.ts` checks it with every call. `jobHistory` is one of the calls.
  // Nor does `postgresStore` take one.
  expect([...Object.keys(ADAPTERS), 'openTelemetry', 'jobHistory', 'postgresStore'].sort()).toEqual(
    modules.flatMap(Object.keys).sort(),
  )
})
