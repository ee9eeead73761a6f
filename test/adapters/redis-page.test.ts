// The examples that replace Redis in the manual run with the real packages, each in a process of its
// own with a node.

import { spawnSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { page, redisReplacements } from '../docs/pages.ts'

const path = (name: string) => fileURLToPath(new URL(name, import.meta.url))
const examples = redisReplacements()

const NODE = `import { createNode } from 'hearsay'
export const node = await createNode({ label: 'redis-page', bind: '127.0.0.1:0', logger: false })
`
/** Servers listen on any free port of this machine, whatever the example says. A path is the lock of a data folder. */
const MAIN = `import { Server } from 'node:net'
import { node } from './node.mjs'
const { listen } = Server.prototype
Server.prototype.listen = function (...args) {
  const isPath = typeof (args[0]?.path ?? args[0]) === 'string'
  return isPath ? listen.apply(this, args) : listen.call(this, 0, '127.0.0.1')
}
await import(process.argv[2])
await node.leave()
process.exit(0)
`

test.each(['docs/guide.md', 'docs/adapters/nextjs.md'])(
  'the node to copy in %s has a key',
  (path) => {
    const first = page(path).blocks.find(({ code }) => code.includes('createNode('))
    expect(first?.code).toMatch(/createNode\(\{[^}]*keyring/)
  },
)

test('the pages have examples', () => expect(examples.length).toBeGreaterThan(5))

test.each(examples.map((code, at) => [code.split('\n')[0] ?? '', at, code] as const))(
  '%s …',
  (_, at, code) => {
    // Beside the packages, so that they are found.
    const folder = path(`node_modules/.page-${at}`)
    rmSync(folder, { recursive: true, force: true })
    mkdirSync(folder)
    const files = { 'node.mjs': NODE, 'main.mjs': MAIN, 'example.mjs': code }
    for (const [name, text] of Object.entries(files)) writeFileSync(`${folder}/${name}`, text)
    const words = [`${folder}/main.mjs`, './example.mjs']
    const { status, stderr } = spawnSync(process.execPath, words, {
      encoding: 'utf8',
      timeout: 30_000,
    })
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
  },
)
