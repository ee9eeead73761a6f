// `verify releases` takes the right tests of an earlier release, and excuses only listed failures.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { linkTests } from '../../verify/releases/entry-points.ts'
import { judge } from '../../verify/releases/verdict.ts'

const PUBLIC = "import { createNode } from '../../src/index.ts'\n"
const INTERNAL = "import {\n  Links,\n} from '../../src/host/network/links/links.ts'\n"

function releaseWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-release-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const manifest = JSON.stringify({ exports: { '.': { default: './dist/index.js' } } })
  for (const [path, text] of Object.entries({ ...files, 'package.json': manifest })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
  return folder
}

test('a test is taken if it and its helpers import only entry points and public types', () => {
  const folder = releaseWith({
    'test/host/public.test.ts': PUBLIC,
    'test/host/types.test.ts': "import type { Node } from '../../src/host/api/node-api.ts'\n",
    'test/host/values.test.ts': "import { startNode } from '../../src/host/index.ts'\n",
    'test/host/internal.test.ts': PUBLIC + INTERNAL,
    'test/host/mock.test.ts': `${PUBLIC}vi.mock('../../src/host/network/links/links.ts')\n`,
    'test/host/rig.ts': INTERNAL,
    'test/host/by-helper.test.ts': "import { rig } from './rig.ts'\n",
  })
  const paths = linkTests(folder).map(({ path }) => path)
  expect(paths).toEqual(['test/host/public.test.ts', 'test/host/types.test.ts'])
  expect(readFileSync(join(folder, 'src/index.ts'), 'utf8')).toContain("'../dist/index.js'")
})

test('a test counts as unchanged only with the same helpers, and if it reads no files', () => {
  const hashOf = (helper: string) => {
    const files = { 'test/host/a.test.ts': "import { rig } from './rig.ts'\n" }
    return linkTests(releaseWith({ ...files, 'test/host/rig.ts': helper }))[0]?.hash
  }
  expect(hashOf(PUBLIC)).toBe(hashOf(PUBLIC))
  expect(hashOf(PUBLIC)).not.toBe(hashOf(''))
  const reader = "import { readFileSync } from 'node:fs'\n"
  expect(hashOf(reader)).not.toBe(hashOf(reader))
})

const excuses = [{ until: '0.9.0', file: 'a', failures: ['old result'], reason: 'It was wrong.' }]
const listed = { file: 'a', what: 'gives the old result', detail: '' }

test('an excuse covers only its own test, in its release and in earlier ones', () => {
  const others = [
    { ...listed, what: 'works' },
    { ...listed, file: 'b' },
  ]
  const breaksIn = (version: string) =>
    judge({ version, files: ['a', 'b'], failures: [listed, ...others] }, excuses).breaks
  expect(breaksIn('0.8.0')).toEqual(others)
  expect(breaksIn('0.9.0')).toEqual(others)
  expect(breaksIn('0.10.0')).toEqual([listed, ...others])
})

test('an excuse is stale if its file runs without that failure', () => {
  const staleAfter = (files: readonly string[]) =>
    judge({ version: '0.9.0', files, failures: [] }, excuses).stale
  expect(staleAfter(['a'])).toEqual([{ file: 'a', what: 'old result' }])
  expect(staleAfter(['b'])).toEqual([])
})
