// Each adapter fits the types of the package that it is for, also as the manual shows it.

import { spawnSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { redisReplacements } from '../docs/pages.ts'

const path = (name: string) => fileURLToPath(new URL(name, import.meta.url))

function compile(project: string): string {
  const compiler = path('../../node_modules/typescript/bin/tsc')
  const words = [compiler, '-p', path(project)]
  return spawnSync(process.execPath, words, { encoding: 'utf8' }).stdout
}

test('the adapters compile with the packages', () => {
  expect(compile('types')).toBe('')
})

test('the examples for those who come from Redis compile', () => {
  const examples = redisReplacements()
  expect(examples.length).toBeGreaterThan(5)
  // Beside the packages, so that they are found.
  const folder = 'node_modules/.examples'
  rmSync(path(folder), { recursive: true, force: true })
  mkdirSync(path(folder))
  const files = examples.map((_, i) => `example-${i}.mts`)
  for (const [i, code] of examples.entries()) writeFileSync(path(`${folder}/${files[i]}`), code)
  const node =
    "import type { HearsayNode } from 'hearsay'\nexport declare const node: HearsayNode\n"
  writeFileSync(path(`${folder}/node.mts`), node)
  const compilerOptions = { noImplicitAny: false }
  const project = { extends: '../../types/tsconfig.json', compilerOptions, files }
  writeFileSync(path(`${folder}/tsconfig.json`), JSON.stringify(project))
  expect(compile(folder)).toBe('')
})
