// Type-checks and runs test files of an unpacked release, with that release's own settings, and
// returns what failed.

import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { VITEST } from './unpack.ts'

export interface Failure {
  readonly file: string
  /** The full name of the test, or the compiler's message. */
  readonly what: string
  readonly detail: string
}

/** The part of Vitest's JSON report that is read here. */
interface Report {
  readonly numPassedTests: number
  readonly testResults: readonly {
    readonly name: string
    readonly status: string
    readonly message: string
    readonly assertionResults: readonly {
      readonly fullName: string
      readonly status: string
      readonly failureMessages: readonly string[]
    }[]
  }[]
}

const TSC = resolve('node_modules/typescript/bin/tsc')

/** Node.js loads the package as it does for users. Errors outside a test would be missing from the report. */
const configFor = (workers: number) => `import { mergeConfig } from 'vitest/config'
import { appendFileSync } from 'node:fs'
import own from './vitest.config.ts'
const onUnhandledError = ({ VITEST_TEST_PATH: path, message, stack }) =>
  appendFileSync('unhandled.ndjson', JSON.stringify({ path, message, stack }) + '\\n')
// From 0.8.0 on, the configuration is a function of the mode.
export default (env) => mergeConfig(typeof own === 'function' ? own(env) : own, {
  test: { maxWorkers: ${workers}, onUnhandledError, server: { deps: { external: [/\\/dist\\//] } } },
})
`

export function checkTypes(cwd: string, files: readonly string[]): readonly Failure[] {
  // These projects refer to those of the source. Vitest takes the one below instead.
  for (const name of ['test', 'bench', 'verify'])
    rmSync(join(cwd, name, 'tsconfig.json'), { force: true })
  const emitsNothing = { noEmit: true, declaration: false, declarationMap: false }
  const compilerOptions = { lib: ['es2023', 'esnext.disposable'], types: ['node'], ...emitsNothing }
  const project = { extends: './tsconfig.base.json', compilerOptions, files }
  writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify(project))
  const words = [TSC, '-p', '.', '--pretty', 'false']
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' })
  const errors = [...stdout.matchAll(/^(\S+)\((\d+),\d+\): error (.*)/gm)]
  if (status !== 0 && errors.length === 0)
    return [{ file: 'tsconfig.json', what: 'the compiler fails', detail: stdout + stderr }]
  return errors.map(([, file = '', line, what = '']) => ({ file, what, detail: `line ${line}` }))
}

/** Vitest's own output goes to `vitest.log` in the folder. */
export function runTests(
  cwd: string,
  files: readonly string[],
  workers: number,
): { readonly passed: number; readonly failures: readonly Failure[] } {
  for (const name of ['report.json', 'unhandled.ndjson']) rmSync(join(cwd, name), { force: true })
  writeFileSync(join(cwd, 'today.config.mjs'), configFor(workers))
  // A test of the adapters builds an earlier release from the history.
  const GIT_DIR = execFileSync('git', ['rev-parse', '--absolute-git-dir']).toString().trim()
  const reporters = ['--reporter=default', '--reporter=json', '--outputFile.json=report.json']
  const words = [VITEST, 'run', '-c', 'today.config.mjs', ...reporters]
  const { status } = spawnSync(
    'sh',
    [
      '-c',
      'exec "$@" > vitest.log 2>&1',
      'sh',
      process.execPath,
      ...words,
      ...files.map((file) => join(cwd, file)),
    ],
    { cwd, env: { ...process.env, GIT_DIR, NO_COLOR: '1' } },
  )
  const report: Report = JSON.parse(
    read(cwd, 'report.json') || '{ "numPassedTests": 0, "testResults": [] }',
  )
  const failures = [...failuresIn(report, cwd, files), ...unhandledIn(cwd)]
  if (status !== 0 && failures.length === 0)
    failures.push({ file: 'vitest.log', what: `Vitest ends with status ${status}`, detail: '' })
  return { passed: report.numPassedTests, failures }
}

function failuresIn(report: Report, cwd: string, files: readonly string[]): readonly Failure[] {
  return files.flatMap((file) => {
    const result = report.testResults.find(({ name }) => name === join(cwd, file))
    if (result === undefined) return { file, what: 'did not run', detail: 'see vitest.log' }
    const failed = result.assertionResults.filter(({ status }) => status === 'failed')
    if (failed.length === 0 && result.status === 'failed')
      return { file, what: 'fails outside its tests', detail: result.message }
    return failed.map(({ fullName, failureMessages }) => ({
      file,
      what: fullName,
      detail: failureMessages[0] ?? '',
    }))
  })
}

function unhandledIn(cwd: string): readonly Failure[] {
  const lines = read(cwd, 'unhandled.ndjson').split('\n').filter(Boolean)
  return lines.map((line) => {
    const { path = cwd, message, stack = '' } = JSON.parse(line)
    return { file: relative(cwd, path), what: `unhandled error: ${message}`, detail: stack }
  })
}

function read(folder: string, name: string): string {
  const path = join(folder, name)
  return existsSync(path) ? readFileSync(path, 'utf8') : ''
}
