// The package under the permission model of Node.js, which hides the files of the system.

import { spawnSync } from 'node:child_process'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { NEWEST } from './support/project.ts'

function run(flags: readonly string[], ...words: string[]) {
  const model = ['--permission', `--allow-fs-read=${resolve(NEWEST, '../..')}/*`, '--allow-net']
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
