// Each adapter beside the Redis package that it replaces, and beside the last release. The programs
// have their own tests, since they import hearsay and the packages as the project of a user does.

import { spawnSync } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { expect, test } from 'vitest'
import { LAST } from '../interop/support/builds.ts'
import { IS_OLDEST, PROJECT } from './support/project.ts'

function expectToPass(name: string, ...words: readonly string[]): void {
  const program = ['--test-reporter=tap', `${PROJECT}/programs/${name}.mjs`, ...words]
  const options = { encoding: 'utf8', timeout: 280_000 } as const
  const { status, stdout, stderr } = spawnSync(process.execPath, program, options)
  expect(status, stdout + stderr).toBe(0)
  expect(stdout).toMatch(/^# pass [1-9]/m)
}

test.each(['socketio', 'graphql', 'mqemitter', 'limits', 'redlock'])(
  '%s behaves as it does with Redis',
  (name) => {
    expectToPass(`compare/${name}`)
  },
)

// The suite of the oldest version needs another test runner.
test.skipIf(IS_OLDEST).each(['1', '3'])("MQEmitter's own tests pass over %s nodes", (count) => {
  expectToPass('mqemitter', count)
})

test("Verrou's tests of stores pass on a driver with acquire and holder", () => {
  expectToPass('verrou')
})

test('the adapters exchange messages with those of the last release', () => {
  rmSync(`${PROJECT}/node_modules/released`, { recursive: true, force: true })
  for (const name of ['package.json', 'dist']) {
    cpSync(`${LAST}/../${name}`, `${PROJECT}/node_modules/released/${name}`, { recursive: true })
  }
  expectToPass('upgrade')
})
