// Tests which runtimes may start a node.

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { checkRuntime, NODE_MIN } from '../../src/node/runtime.ts'

test('an old Node.js is refused with both versions', () => {
  expect(() => checkRuntime({ node: '24.11.0' })).toThrow(
    'hearsay needs Node.js 26 or later, and this is 24.11.0; update Node.js',
  )
})

test.each([
  { node: '26.0.0' },
  { node: '24.3.0', bun: '1.3.0' },
  { node: '24.2.0', deno: '2.5.0' },
])('a node starts on %o', (versions) => expect(() => checkRuntime(versions)).not.toThrow())

test('npm warns of the same versions that a node refuses', () => {
  const manifest = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'))
  expect(manifest.engines.node).toBe(`>=${NODE_MIN}`)
})
