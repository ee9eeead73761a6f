// Follows the README from top to bottom on the default ports, and leaves everything running.
// It leaves out the installation, the tests and the thousand members, which have checks of their own.

import { execFile } from 'node:child_process'
import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { programOf, root } from '../docs/pages.ts'
import { HAS_FILE_MODES, stateIn } from '../systems.ts'
import { Example } from './support/example.ts'

/** Inside the repository, where programs find hearsay by its name. */
const FOLDER = 'build/docs/readme'
const MAIN = '../../../dist/agent/main.js'
const cwd = join(root, FOLDER)
const env = stateIn(join(cwd, 'state'))

const terminal = (words: string) => new Example(`../${FOLDER}`, `node ${words}`, env)

async function hearsay(...words: string[]): Promise<string> {
  const options = { cwd, env: { ...process.env, ...env } }
  return (await promisify(execFile)('node', [MAIN, ...words], options)).stdout
}

test.runIf(HAS_FILE_MODES)('keygen makes the file private that receives its key', async () => {
  mkdirSync(cwd, { recursive: true })
  const command = `umask 022; rm -f keys; node ${MAIN} keygen > keys`
  await promisify(execFile)('sh', ['-ec', command], { cwd })
  expect(statSync(join(cwd, 'keys')).mode & 0o777).toBe(0o600)
})

test('the programs of the README, its demonstration and an agent run beside each other', async () => {
  mkdirSync(cwd, { recursive: true })
  for (const name of ['service.mjs', 'hello.mjs'])
    writeFileSync(join(cwd, name), programOf('README.md', name).code)

  await using service = terminal('service.mjs')
  const opener = await service.prints(/^sale: true, opened by (.+)$/)
  await expect(hearsay('members')).rejects.toThrow(/agent --dev.*--label/)
  await using demonstration = terminal(`${MAIN} up 5`)
  await demonstration.prints(/npx hearsay agent --dev/)
  await using explorer = terminal(`${MAIN} explore`)
  await explorer.prints(/http:\/\//)

  await using first = terminal('hello.mjs')
  await using second = terminal('hello.mjs')
  await Promise.all([first.prints(/^member-join/), second.prints(/^member-join/)])
  first.type('hello')
  const [name = ''] = await second.prints(/^(\S+): hello$/)
  await using agent = terminal(`${MAIN} agent --dev --label hello --bind localhost --name watcher`)
  await agent.prints(/http:\/\//)
  await expect
    .poll(() => hearsay('members', '--addr', 'watcher', '-o', 'name'))
    .toContain(`${name}\n`)
  first.signal('SIGINT')
  await second.prints(/then restart it/)
  await expect(hearsay('remove', name, '--yes')).rejects.toThrow('--label')
  await expect.poll(() => hearsay('remove', name, '--yes', '--addr', 'watcher')).toBeDefined()

  // The first program again, now as the only one of its cluster among all the others.
  await service[Symbol.asyncDispose]()
  await using again = terminal('service.mjs')
  expect(await again.prints(/^sale: true, opened by (.+)$/)).toEqual(opener)
  for (const { output } of [service, second, again]) {
    expect(output).not.toMatch(/cannot be joined|timed out/)
    expect(output.split('another cluster').length).toBeLessThanOrEqual(2)
  }
})
