// Builds today's package and the last release.

import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildLastRelease, LAST_RELEASE } from '../../../verify/releases/last-release.ts'
import { run } from './program.ts'

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))

/** The built packages. */
export const TODAY = join(ROOT, 'dist')
export const LAST = LAST_RELEASE.dist

/** Vitest calls it before the tests, so that files which run at once do not each build the same. */
export async function setup(): Promise<void> {
  await run('npm', ['run', '--silent', 'build:lib'], { cwd: ROOT })
  buildLastRelease()
}
