// Tests that CI cannot pass by mistake: every failed step counts, and the files that it names exist.

import { execFileSync, spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { HAS_UNIX_SHELL, IS_LINUX } from './systems.ts'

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

/** Records its call, writes a report of one test, and fails if its words include $FAILING. */
const NPM = `echo "$*" >> calls
for word; do
  case $word in --outputFile.json=*)
    echo '{ "numPassedTests": 1, "numFailedTests": 0, "testResults": [] }' > "\${word#*=}"
  esac
done
case "$*" in *"$FAILING"*) exit 1; esac`
const PRESENT =
  'serf prometheus-alertmanager promtool redis-server ip chromium nft go renice wine ld git initdb pgbouncer debootstrap'

/** Runs a copy of the script, with stand-ins for npm and for the programs that it would install. */
function runList(words: readonly string[], failing = 'no step', commit = '') {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-ci-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const path of ['.ci/run', 'scripts/tally.mjs']) cpSync(path, join(folder, path))
  mkdirSync(join(folder, 'bin'))
  const standIn = (name: string, code: string) =>
    writeFileSync(join(folder, 'bin', name), `#!/bin/sh\n${code}\n`, { mode: 0o755 })
  for (const name of PRESENT.split(' ')) standIn(name, '')
  for (const name of ['unshare', 'apt-get']) standIn(name, 'exit 1')
  standIn('npm', NPM)
  standIn('git', `echo ${commit}`)
  writeFileSync(join(folder, 'calls'), '')
  const env = { PATH: `${folder}/bin:${process.env.PATH}`, FAILING: failing }
  const result = spawnSync(join(folder, '.ci/run'), words, { env, encoding: 'utf8' })
  return { ...result, calls: readFileSync(join(folder, 'calls'), 'utf8') }
}

const namesIn = (text: string, pattern: RegExp) =>
  new Set([...text.matchAll(pattern)].map(([, name]) => name))

describe.runIf(IS_LINUX)('.ci/run', () => {
  test('runs every part and every program of verify in the full list', () => {
    const { status, stdout, calls } = runList(['full'])
    const listed = execFileSync(process.execPath, ['scripts/run-program.mjs', 'verify'])
    const script = readFileSync('.ci/run', 'utf8')
    expect(status).toBe(0)
    expect(namesIn(calls, /verify -- (\S+)/g)).toEqual(namesIn(`${listed}`, /^ {2}(\S+)/gm))
    expect(namesIn(stdout, /part (\S+): passed/g)).toEqual(namesIn(script, /^part_(\S+)\(/gm))
  })

  test('runs only the named parts, and plays each seed of the API once', () => {
    const { status, stdout, calls } = runList(['full', 'api-1', 'api-2', 'api-3'])
    const seeds = [...calls.matchAll(/--from (\d+) --seeds (\d+)/g)].flatMap(([, from, count]) =>
      Array.from({ length: Number(count) }, (_, at) => Number(from) + at),
    )
    expect(seeds).toEqual(Array.from({ length: 1000 }, (_, at) => at + 1))
    expect([status, stdout.split('\n').at(-2)]).toEqual([0, '7 passed, 0 failed'])
  })

  test.each([
    ['locks', 'pairs'],
    ['locks', '--changes 3'],
    ['state', 'prove'],
    ['systems', 'wine'],
  ])('fails the part %s by its step %s, and still runs the next part', (part, step) => {
    const { status, stdout } = runList(['full', part, 'rounds'], step)
    expect(status).toBe(1)
    expect(stdout).toContain(`part ${part}: FAILED`)
    expect(stdout).toMatch(/part rounds: passed.* 1 failed\n$/s)
  })

  test('runs the test command of the README, and then the slow tests', () => {
    expect(runList([]).calls).toMatch(/^test -- .*^run test:slow -- /ms)
  })

  test.each([
    ['0003e0f', 993],
    ['0003e10', 1],
  ])('prints the seeds of the API that it draws from the commit %s', (commit, from) => {
    const { calls, stdout } = runList([], 'no step', commit)
    expect(calls).toContain(`api-storm --from ${from} --seeds 8`)
    expect(stdout).toContain(`seeds ${from} to ${from + 7}`)
  })

  test('passes the short list unless a step fails', () => {
    expect([runList([]).status, runList([], 'votes').status]).toEqual([0, 1])
  })

  test.each(['locks', 'full lock', 'full locks locks', 'full '])(
    'lists the parts and runs nothing for "%s"',
    (words) => {
      const { status, stderr, calls } = runList(words.split(' '))
      expect([status, calls]).toEqual([2, ''])
      expect(stderr).toContain('state-mutants')
    },
  )
})
