// Builds an earlier release from the history of this repository, once.

import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import type { Release } from './list.ts'

/** The built package of an earlier release. */
export function distOf(version: string): string {
  return resolve('build/releases', version, 'dist')
}

/** Returns its `dist`. */
export function buildRelease({ version, commit }: Release): string {
  const folder = dirname(distOf(version))
  if (!existsSync(folder)) buildCommit(commit, folder)
  return distOf(version)
}

function buildCommit(commit: string, folder: string): void {
  const draft = `${folder}.${process.pid}`
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd: draft, encoding: 'utf8' })
  rmSync(draft, { recursive: true, force: true })
  mkdirSync(draft, { recursive: true })
  execFileSync('git', ['archive', '-o', join(draft, 'release.tar'), commit])
  run('tar', '-xf', 'release.tar')
  symlinkSync(resolve('node_modules'), join(draft, 'node_modules'))
  // Its types were checked when it landed. Without the check, the same files take half the time.
  run(resolve('node_modules/.bin/tsc'), '-b', 'src', '--noCheck')
  // Members need no web pages. The first release has no bundler.
  const bundler = join(draft, 'scripts', 'build-lib.mjs')
  if (existsSync(bundler)) run(process.execPath, bundler)
  // Another run may have built it meanwhile.
  if (existsSync(folder)) rmSync(draft, { recursive: true, force: true })
  else renameSync(draft, folder)
}
