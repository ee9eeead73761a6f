// Runs one test file against the core with a defect. Rules for megabytes and weeks
// are beyond the reach of random schedules, so their own tests must find the defect.

import { writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename } from 'node:path'
import { fileURLToPath } from 'node:url'
import { startVitest, type TestUserConfig } from 'vitest/node'
import { bundleTest } from './build.ts'
import type { Caught } from './hunt.ts'
import type { Mutant } from './mutant.ts'

const OPTIONS: TestUserConfig & { config: false } = {
  root: fileURLToPath(new URL('../../..', import.meta.url)),
  config: false,
  watch: false,
  bail: 1,
  maxWorkers: availableParallelism(),
  testTimeout: 0,
  reporters: [{}],
  setupFiles: 'test/property-seed.ts',
  execArgv: ['--max-semi-space-size=64'],
  server: { deps: { external: [/\.bundle\.js$/] } },
}

/** Runs `files`, relative to `test/`, until a test fails. Throws if one cannot be loaded. */
export async function runTests(mutant: Mutant, files: readonly string[]): Promise<Caught> {
  const startMs = performance.now()
  const include = await Promise.all(files.map((file) => prepare(mutant, file)))
  const vitest = await startVitest('test', [], { ...OPTIONS, include })
  const modules = vitest.state.getTestModules()
  const [error] = modules.flatMap((module) => module.errors())
  if (error !== undefined || modules.length === 0) {
    throw new Error(`mutant ${mutant.name}: cannot run ${include}: ${error?.message ?? 'no file'}`)
  }
  const [failed] = modules.flatMap(({ children }) => [...children.allTests('failed')])
  const first = failed && { seed: 0, id: 'test', what: failed.name }
  return { mutant, first, aimed: first, storms: files.length, tookMs: performance.now() - startMs }
}

/** Node.js loads the bundle itself. Vitest would compile hundreds of files anew for every mutant. */
async function prepare(mutant: Mutant, file: string): Promise<string> {
  const bundle = await bundleTest(mutant, file)
  const path = bundle.replace(/bundle\.js$/, 'test.js')
  writeFileSync(path, `import './${basename(bundle)}'\n`)
  return path
}
