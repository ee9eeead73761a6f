// Installs the packed package into a new project, and runs the manual's programs there under
// another runtime or package manager.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pack } from '../package/installs.mjs'
import { root } from '../package/steps.mjs'
import { fetchProgram, folder, isolated, succeeds, verdictOf, versionOf } from './tools.mjs'

const { platform, arch } = process
const MAIN = 'node_modules/hearsay/dist/agent/main.js'
const NPM_INSTALL = ['npm', 'install', '--no-audit', '--no-fund', '--prefer-offline']
const DENO_FLAGS = ['--allow-all', '--no-lock', '--node-modules-dir=manual']
/** The packages that the programs of the guide import. */
const IMPORTED = { zod: '^4', croner: '^11', fastify: '^5', pg: '^8', '@opentelemetry/api': '^1' }

/** The package of each tool, and its commands to install, run a program or a test, and run `hearsay`. */
export const CONSUMERS = {
  bun: {
    name: `@oven/bun-${platform}-${arch === 'arm64' ? 'aarch64' : arch}`,
    path: 'bin/bun',
    commands: (bun) => ({
      install: NPM_INSTALL,
      run: [bun],
      test: [bun, 'test', '--timeout=120000'],
      hearsay: [bun, MAIN],
    }),
  },
  deno: {
    name: `@deno/${platform}-${arch}${platform === 'linux' ? '-glibc' : ''}`,
    path: 'deno',
    commands: (deno) => ({
      install: NPM_INSTALL,
      run: [deno, 'run', ...DENO_FLAGS],
      test: [deno, 'test', '--no-check', ...DENO_FLAGS],
      hearsay: [deno, 'run', ...DENO_FLAGS, MAIN],
    }),
  },
  pnpm: {
    name: `@pnpm/exe.${platform}-${arch}`,
    path: 'pnpm',
    commands: (pnpm) => ({
      install: [pnpm, 'install', '--no-frozen-lockfile', '--store-dir', join(folder, 'store')],
      run: ['node'],
      test: ['node', '--test'],
      hearsay: [pnpm, 'exec', 'hearsay'],
    }),
  },
  // Yarn uses Plug'n'Play by default: the package stays in a zip file.
  yarn: {
    name: '@yarnpkg/cli-dist',
    path: 'bin/yarn.js',
    commands: (yarn) => ({
      install: [yarn, 'install', '--no-immutable'],
      run: [yarn, 'node'],
      test: [yarn, 'node', '--test'],
      hearsay: [yarn, 'run', 'hearsay'],
    }),
  },
}

export function underConsumer(tool, { isQuick }) {
  const { name, path, commands } = CONSUMERS[tool]
  const program = fetchProgram(name, 'latest', path)
  if (program === undefined) return undefined
  const cwd = join(folder, `with-${tool}`)
  const dependencies = { hearsay: `file:${pack(root, folder)}`, ...(isQuick ? {} : IMPORTED) }
  mkdirSync(cwd)
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ private: true, dependencies }))
  const { install, ...others } = commands(program)
  const play = [process.execPath, join(root, 'scripts/matrix/play.mjs'), JSON.stringify(others)]
  const place = { cwd, env: variablesFor(cwd) }
  return verdictOf(`${tool} ${versionOf(program)}`, {
    install: () => succeeds(install, place),
    programs: () => succeeds(isolated([...play, ...(isQuick ? ['hello.mjs'] : [])]), place),
  })
}

/** The tools keep their state in the project, and contact only the registry of npm. */
function variablesFor(project) {
  return {
    NO_COLOR: '1',
    XDG_STATE_HOME: join(project, 'state'),
    DO_NOT_TRACK: '1',
    DENO_NO_UPDATE_CHECK: '1',
    YARN_ENABLE_TELEMETRY: '0',
    YARN_GLOBAL_FOLDER: join(project, 'yarn'),
    YARN_NPM_REGISTRY_SERVER: process.env.npm_config_registry ?? 'https://registry.npmjs.org',
  }
}
