// Installs Wine into a Debian 13 in a temporary folder, and runs programs for Windows there. Needs root.
// Node.js 26 does not start under the Wine 8 of Debian 12, which cannot reserve V8's address space.

import { spawnSync } from 'node:child_process'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { run } from '../package/steps.mjs'
import { folder, isolated, succeeds } from './tools.mjs'

/** Programs under Wine see only the files below this folder. */
export const system = join(folder, 'debian')

const ENV = {
  HOME: '/root',
  // Debian's Wine aborts if this is set.
  TMPDIR: undefined,
  XDG_RUNTIME_DIR: '/tmp',
  LC_ALL: 'C.UTF-8',
  WINEDEBUG: '-all',
  // Wine would otherwise download .NET and a browser, and write menu entries.
  WINEDLLOVERRIDES: 'mscoree=;mshtml=;winemenubuilder.exe=',
}

/** A path as programs in that system know it. */
export const inner = (path) => `/${relative(system, path)}`

const inside = (cwd, ...command) => [
  ...['unshare', '--root', system, '--wd', inner(cwd), '--mount-proc'],
  ...command,
]

/** Ends with a Windows 10. */
export function installWine() {
  const must = ([program, ...words]) => run(program, words, folder, ENV)
  must(['debootstrap', '--variant=minbase', 'trixie', system])
  must(inside(system, 'apt-get', 'install', '-y', '--no-install-recommends', 'wine', 'wine64'))
  writeFileSync(join(system, 'etc/hosts'), '127.0.0.1 localhost\n')
  must(isolated(inside(system, 'sh', '-c', 'wine winecfg -v win10 && wineserver --wait')))
}

/** Node.js under Wine cannot write to a pipe of Linux, so its output goes through a file. */
export function succeedsUnderWine(command, { cwd, env }) {
  const path = join(folder, 'wine-output')
  const output = openSync(path, 'w')
  const isolatedCommand = isolated(inside(cwd, 'wine', ...command))
  const isPassed = succeeds(isolatedCommand, { cwd, env: { ...ENV, ...env }, output })
  closeSync(output)
  spawnSync('cat', [path], { stdio: 'inherit' })
  return isPassed
}
