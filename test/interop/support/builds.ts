// Builds today's package, and earlier releases from the history of this repository.

import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildRelease } from '../../../verify/releases/build.ts'
import { RELEASES } from '../../../verify/releases/list.ts'
import { run } from './program.ts'

export { distOf } from '../../../verify/releases/build.ts'

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))

/** The built package of today. */
export const TODAY = join(ROOT, 'dist')

/** Vitest calls it before the tests, so that files which run at once do not each build the same. */
export async function setup(): Promise<void> {
  await run('npm', ['run', '--silent', 'build:lib'], { cwd: ROOT })
  for (const release of RELEASES) buildRelease(release)
}
