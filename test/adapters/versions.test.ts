// Each adapter refuses a peer that is too old, and names it.

import { spawnSync } from 'node:child_process'
import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { load, NEWEST } from './support/project.ts'

const FOLDER = `${NEWEST}/build/versions`
const copy = (path: string) =>
  cpSync(`${NEWEST}/node_modules/${path}`, `${FOLDER}/node_modules/${path}`, { recursive: true })

beforeAll(() => copy('hearsay'))
afterAll(() => rmSync(FOLDER, { recursive: true }))

test.each([
  ['socket.io-adapter', '2.3.3', 'socketio', 'socketIoAdapter(node)'],
  ['graphql-subscriptions', '1.0.0', 'graphql', 'graphqlPubSub(node)'],
  ['mqemitter', '3.0.1', 'mqemitter', 'mqEmitter(node)'],
  ['rate-limiter-flexible', '1.3.2', 'limits/flexible', 'flexibleLimiter(node, {})'],
  ['@nestjs/throttler', '4.2.1', 'limits', 'nestStorage(node).increment("a", 60)'],
  ['next', '14.2.4-canary.9', 'next', 'nextCacheHandler(async () => node)'],
])('%s %s', (name, version, entry, call) => {
  // Next.js is large, and only its manifest is read.
  copy(name === 'next' ? 'next/package.json' : name)
  const manifest = JSON.stringify({ ...load(`${name}/package.json`), version })
  writeFileSync(`${FOLDER}/node_modules/${name}/package.json`, manifest)
  const program = `import * as adapter from 'hearsay/${entry}'
    import { simCluster } from 'hearsay/testing'
    const [node] = (await simCluster({ nodes: 1 })).nodes
    await adapter.${call}`
  const words = ['--input-type=module', '--eval', program]
  const { stderr } = spawnSync(process.execPath, words, { cwd: FOLDER, encoding: 'utf8' })
  expect(stderr).toContain(`${name} ${version} is too old for hearsay; install`)
})
