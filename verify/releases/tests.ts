// Checks today's package with the tests of earlier releases, and prints each break.

import { linkTests } from './entry-points.ts'
import { EXCUSES } from './excuses.ts'
import type { Release } from './list.ts'
import { checkTypes, runTests } from './run-tests.ts'
import { unpack } from './unpack.ts'
import { judge, type Verdict } from './verdict.ts'

export interface TestOptions {
  readonly isWanted: (path: string) => boolean
  readonly workers: number
}

const DETAIL_LINES = 3

/** Whether the tests hold. A file that is the same in several releases runs once, with the first of them. */
export function checkTests(releases: readonly Release[], options: TestOptions): boolean {
  const done = new Set<string>()
  const holds = releases.map((release) => {
    const folder = unpack(release, 'build/earlier-tests')
    const wanted = linkTests(folder).filter(({ path }) => options.isWanted(path))
    const files = wanted.filter(({ hash }) => !done.has(hash)).map(({ path }) => path)
    for (const { hash } of wanted) done.add(hash)
    const same = `${wanted.length - files.length} more are unchanged in a later release`
    console.log(`tests of ${release.version}: ${files.length} files in ${folder}; ${same}`)
    return files.length === 0 || tell(release, tryTests(release, folder, files, options.workers))
  })
  if (done.size === 0)
    console.log('No such test uses only entry points. Try a shorter part of its path.')
  return done.size > 0 && holds.every(Boolean)
}

export function tryTests(
  { version }: Release,
  folder: string,
  files: readonly string[],
  workers: number,
): Verdict & { readonly passed: number } {
  const typeErrors = checkTypes(folder, files)
  const { passed, failures } = runTests(folder, files, workers)
  return { passed, ...judge({ version, files, failures: [...typeErrors, ...failures] }, EXCUSES) }
}

function tell({ version }: Release, verdict: ReturnType<typeof tryTests>): boolean {
  const { passed, breaks, excused, stale } = verdict
  for (const { file, what, detail } of breaks) {
    console.log(`  BREAK ${file}: ${what}`)
    for (const line of detail.split('\n', DETAIL_LINES)) console.log(`      ${line.trim()}`)
  }
  for (const { file, what } of stale)
    console.log(
      `  STALE ${file}: "${what}" does not fail; remove it from verify/releases/excuses.ts`,
    )
  console.log(`tests of ${version}: ${passed} pass, ${excused} excused, ${breaks.length} break`)
  return breaks.length + stale.length === 0
}
