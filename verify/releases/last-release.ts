// Names the last release, and builds it once from the history of this repository.
// No check runs any other release.

import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'

const VERSION = '0.11.0'

export const LAST_RELEASE = {
  version: VERSION,
  commit: 'c7874077',
  /** Exists after `buildLastRelease`. */
  dist: resolve('build/releases', VERSION, 'dist'),
} as const

/** Returns its `dist`. The first call needs a registry, or npm's cache. */
export function buildLastRelease(): string {
  const folder = dirname(LAST_RELEASE.dist)
  if (!existsSync(folder)) buildCommit(LAST_RELEASE.commit, folder)
  return LAST_RELEASE.dist
}

function buildCommit(commit: string, folder: string): void {
  const draft = `${folder}.${process.pid}`
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd: draft, encoding: 'utf8' })
  rmSync(draft, { recursive: true, force: true })
  mkdirSync(draft, { recursive: true })
  execFileSync('git', ['archive', '-o', join(draft, 'release.tar'), commit])
  run('tar', '-xf', 'release.tar')
  // It gets the packages of its own lock file, since today's package may have dropped or replaced some.
  run('npm', 'ci', '--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund')
  // Its types were checked when it landed. Without the check, the same files take half the time.
  run(join(draft, 'node_modules/.bin/tsc'), '-b', 'src', '--noCheck')
  // Members need no web pages.
  run(process.execPath, 'scripts/build-lib.mjs')
  // Another run may have built it meanwhile.
  if (existsSync(folder)) rmSync(draft, { recursive: true, force: true })
  else renameSync(draft, folder)
}
