// Tests that CI cannot pass by mistake: every failed step counts, and the files that it names exist.

import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { HAS_UNIX_SHELL } from './systems.ts'

test.each([
  { failures: 0, broken: [], failed: 0 },
  { failures: 0, broken: ['tests'], failed: 1 },
  { failures: 2, broken: ['tests', 'storms'], failed: 3 },
])('$failures failed tests and the broken steps $broken count as $failed', (run) => {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-tally-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'tests.json')
  const report = { numPassedTests: 5, numFailedTests: run.failures, testResults: [] }
  writeFileSync(path, JSON.stringify(report))
  const words = ['scripts/tally.mjs', path, '--broken', ...run.broken]
  const { stdout, status } = spawnSync(process.execPath, words, { encoding: 'utf8' })
  expect([stdout, status]).toEqual([`5 passed, ${run.failed} failed\n`, Math.sign(run.failed)])
})

test.runIf(HAS_UNIX_SHELL)(
  'the test files of the short list exist, since vitest ignores an unknown one',
  () => {
    const patterns = readFileSync('.ci/run', 'utf8').match(/\btest\/\S+\.test\.ts/g) ?? []
    const paths = execFileSync('bash', ['-c', `echo -n ${patterns.join(' ')}`], {
      encoding: 'utf8',
    })
    expect(paths.split(' ').filter((path) => !existsSync(path))).toEqual([])
  },
)
