// Installs the packages that adapters are for, and beside them hearsay as it was built, so that its
// optional peers are found as in the project of a user.

import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { IS_OLDEST, NEWEST, PROJECT } from './project.ts'

/** npm can hang after its downloads, and Vitest sets no limit on this setup. It usually takes under a minute. */
const INSTALL_MS = 600_000

/** Vitest calls it before the tests. */
export function setup(): void {
  install(NEWEST)
  if (IS_OLDEST) {
    install(`${NEWEST}/oldest`)
    replace(`${PROJECT}/programs`, `${NEWEST}/programs`)
  }
  addHearsay(PROJECT)
}

/** Copies the built package into a project. */
export function addHearsay(project: string): void {
  for (const name of ['package.json', 'dist']) {
    replace(`${project}/node_modules/hearsay/${name}`, `${NEWEST}/../../${name}`)
  }
}

/** Installs the packages of a project's lock file, unless they are there. */
export function install(cwd: string): void {
  const [lock, installed] = [`${cwd}/package-lock.json`, `${cwd}/node_modules/.installed.json`]
  if (existsSync(installed) && readFileSync(installed).equals(readFileSync(lock))) return
  const words = ['ci', '--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund']
  execFileSync('npm', words, {
    cwd,
    stdio: ['ignore', 'ignore', 'inherit'],
    timeout: INSTALL_MS,
    killSignal: 'SIGKILL',
  })
  cpSync(lock, installed)
}

function replace(path: string, source: string): void {
  rmSync(path, { recursive: true, force: true })
  cpSync(source, path, { recursive: true })
}
