// Builds today's package, and earlier releases from the history of this repository.

import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { RELEASES, type Version } from '../../../verify/releases/list.ts'
import { run } from './program.ts'

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))
const TSC = join(ROOT, 'node_modules', '.bin', 'tsc')

/** The built package of today. */
export const TODAY = join(ROOT, 'dist')

/** The built package of an earlier release. */
export function distOf(version: Version): string {
  return join(ROOT, 'build', 'releases', version, 'dist')
}

/** Vitest calls it before the tests, so that files which run at once do not each build the same. */
export async function setup(): Promise<void> {
  await run('npm', ['run', '--silent', 'build:lib'], { cwd: ROOT })
  for (const { version, commit } of RELEASES) {
    const folder = dirname(distOf(version))
    if (!existsSync(folder)) await buildCommit(commit, folder)
  }
}

async function buildCommit(commit: string, folder: string): Promise<void> {
  const draft = `${folder}.${process.pid}`
  rmSync(draft, { recursive: true, force: true })
  mkdirSync(draft, { recursive: true })
  await run('sh', ['-c', `git archive ${commit} | tar -x -C '${draft}'`], { cwd: ROOT })
  symlinkSync(join(ROOT, 'node_modules'), join(draft, 'node_modules'))
  // Its types were checked when it landed. Without the check, the same files take half the time.
  await run(TSC, ['-b', 'src', '--noCheck'], { cwd: draft })
  // Members need no web pages. The first release has no bundler.
  const bundler = join(draft, 'scripts', 'build-lib.mjs')
  if (existsSync(bundler)) await run(process.execPath, [bundler], { cwd: draft })
  // Another run may have built it meanwhile.
  if (existsSync(folder)) rmSync(draft, { recursive: true, force: true })
  else renameSync(draft, folder)
}
