// The package under the permission model of Node.js, which hides the files of the system.

import { spawnSync } from 'node:child_process'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { NEWEST } from './support/project.ts'

const MODEL = ['--permission', `--allow-fs-read=${resolve(NEWEST, '../..')}/*`]

function errorOf(flags: readonly string[], more = {}): string {
  const options = JSON.stringify({ label: 'a', join: 'localhost', bind: 'localhost', ...more })
  const start = `(await import('hearsay')).createNode(${options})`
  const program = [...MODEL, ...flags, '--input-type=module', '-e', `await ${start}`]
  return spawnSync(process.execPath, program, { cwd: NEWEST, encoding: 'utf8' }).stderr
}

function run(flags: readonly string[], ...words: string[]) {
  const model = [...MODEL, '--allow-net']
  const program = [...model, ...flags, `${NEWEST}/programs/permission.mjs`, ...words]
  const { stdout, stderr } = spawnSync(process.execPath, program, {
    encoding: 'utf8',
    timeout: 120_000,
  })
  return stdout || stderr
}

test('nodes work if only the folder of the project is readable', () => {
  expect(run([])).toBe('done\n')
})

test('a data folder needs access to itself alone', () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hearsay-')))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const flags = ['read', 'write'].map((right) => `--allow-fs-${right}=${folder}`)
  expect(run(flags, folder)).toBe('done\n')
})

test('a node that may not store its automatic key names the flags, and not plaintext', () => {
  expect(errorOf(['--allow-net'])).toMatch(/create the first of these folders.*--allow-fs-write\b/)
})

test('a node that may not use the network names the flag', () => {
  expect(errorOf([], { plaintext: true })).toContain('add --allow-net')
})
