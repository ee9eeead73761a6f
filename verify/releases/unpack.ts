// Unpacks an earlier release from the history of this repository, with today's package in place of its own.

import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Release } from './list.ts'

export const VITEST = resolve('node_modules/vitest/vitest.mjs')

/** Returns a new folder below `parent` with the files of the release but its source, and with today's `dist`. */
export function unpack({ commit }: Release, parent: string): string {
  const folder = resolve(parent, commit)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const archive = join(folder, 'release.tar')
  execFileSync('git', ['archive', '-o', archive, commit, '--', ':!src'])
  execFileSync('tar', ['-xf', archive], { cwd: folder })
  cpSync('dist', join(folder, 'dist'), { recursive: true })
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'))
  const manifest = JSON.parse(readFileSync('package.json', 'utf8'))
  // From 0.5.0 on, the tests begin with a build, which must leave today's `dist` as it is.
  const scripts = { 'build:lib': 'exit 0' }
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ ...manifest, scripts }))
  return folder
}
