// Tests that the manifest has all entry points for every kind of project. `npm run check:package`
// tests the package itself.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { OLDEST } from '../src/adapters/versions.ts'
import { root } from './docs/pages.ts'

interface Manifest {
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>
  readonly typesVersions: { readonly '*': Readonly<Record<string, readonly string[]>> }
  readonly peerDependencies: Readonly<Record<string, string>>
  readonly peerDependenciesMeta: Readonly<Record<string, { readonly optional: boolean }>>
}

const read = (path: string) => readFileSync(join(root, path), 'utf8')
const manifest: Manifest = JSON.parse(read('package.json'))
const entries = Object.entries(manifest.exports).flatMap(([name, target]) =>
  typeof target === 'string' ? [] : [{ name: name.slice(2), target }],
)

for (const { name, target } of entries) {
  const path = target.default.replace('./dist/', '').replace('.js', '')
  // A layer that exports only a part of its index has that part in `public.ts`.
  const part = path.replace(/index$/, 'public')
  const source = existsSync(join(root, `src/${part}.ts`)) ? part : path

  test(`hearsay${name && `/${name}`} has types for import, for require and for old compilers`, () => {
    expect(target).toEqual({
      types: { require: `./dist/types/${source}.d.ts`, default: `./dist/${path}.d.ts` },
      require: `./dist/${path}.cjs`,
      default: `./dist/${path}.js`,
    })
    if (name === '') return
    expect(manifest.typesVersions['*'][name]).toEqual([`./dist/types/${source}.d.ts`])
    expect(read('tsconfig.base.json')).toContain(`"hearsay/${name}": ["./src/${source}.ts"]`)
  })
}

test('peers are optional, and their ranges begin at the oldest version that is tested', () => {
  // No upper bound: npm refuses to install hearsay beside a version out of range, even if it is unused.
  const { peerDependencies, peerDependenciesMeta } = manifest
  const dependenciesIn = (folder: string) => JSON.parse(read(`${folder}/package.json`)).dependencies
  // The oldest Next.js refuses this one as its peer, so it has an alias beside the SDK.
  const api = dependenciesIn('test/adapters/otel')['opentelemetry-api-oldest'].split('@').at(-1)
  const tested = { '@opentelemetry/api': api, ...dependenciesIn('test/adapters/oldest') }
  const names = Object.keys(peerDependencies)
  expect(peerDependencies).toEqual(
    Object.fromEntries(names.map((name) => [name, `>=${tested[name]}`])),
  )
  expect(tested).toMatchObject(OLDEST)
  const optional = Object.fromEntries(names.map((name) => [name, { optional: true }]))
  expect(peerDependenciesMeta).toEqual(optional)
})
