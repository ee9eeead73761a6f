// Tries the package with bundlers and with Jest, on the files in `project`. No tool gets a setting
// that is about hearsay.

import { cpSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { install } from './installs.mjs'
import { root, run, step } from './steps.mjs'

const TOOLS = [
  'esbuild@0.28.2',
  '@vercel/ncc@0.45.0',
  'jest@30.5.2',
  'ts-jest@29.4.16',
  // ts-jest needs the API of the compiler that TypeScript 7 has dropped.
  'typescript@6.0.3',
  '@types/node@26.6.13',
]
/** Every bundle of esbuild in the format `esm` needs this if it contains a package in CommonJS. */
const BANNER =
  "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);"

/** Uses the bundler of this repository, so it needs no install. */
export function checkBundle(work, consumer) {
  cpSync(new URL('project/service.js', import.meta.url), join(consumer, 'service.js'))
  const words = ['service.js', '--platform=node', '--no-codeSplitting', '--file=bundle.mjs']
  run(join(root, 'node_modules', '.bin', 'rolldown'), words, consumer)
  runAlone(join(consumer, 'bundle.mjs'), work)
}

export function checkToolchains(work, tarball) {
  const project = join(work, 'toolchains')
  if (!step('install toolchains', () => install(project, tarball, ...TOOLS))) return
  cpSync(new URL('project', import.meta.url), project, { recursive: true })
  const tool = (name, ...words) => run(join(project, 'node_modules', '.bin', name), words, project)
  const esbuild = (input, file, ...words) => {
    tool('esbuild', input, '--bundle', '--platform=node', `--outfile=${file}`, ...words)
    runAlone(join(project, file), work)
  }
  const ncc = (input, file) => {
    tool('ncc', 'build', input, '--no-cache', '--out', 'ncc')
    runAlone(join(project, 'ncc', file), work)
  }
  step('esbuild, to CommonJS', () => esbuild('service.js', 'bundle.cjs'))
  step('esbuild, to an ES module', () =>
    esbuild('service.js', 'bundle.mjs', '--format=esm', `--banner:js=${BANNER}`),
  )
  tool('esbuild', 'service.js', '--format=cjs', '--outfile=service.cjs')
  cpSync(join(project, 'service.js'), join(project, 'service.mjs'))
  step('esbuild, from CommonJS', () => esbuild('service.cjs', 'bundle.cjs'))
  step('ncc, from CommonJS', () => ncc('service.cjs', 'index.cjs'))
  step('ncc, from an ES module', () => ncc('service.mjs', 'index.mjs'))
  step('Jest with ts-jest, CommonJS', () => jest(project, false))
  step('Jest with ts-jest, ES modules', () => jest(project, true))
}

/** Runs a copy of one file in a folder without `node_modules`. */
function runAlone(bundle, folder) {
  cpSync(bundle, join(folder, basename(bundle)))
  const printed = run('node', [basename(bundle)], folder, { XDG_STATE_HOME: folder })
  if (printed !== 'served\n') throw new Error(`the bundle printed ${JSON.stringify(printed)}`)
}

function jest(project, isEsm) {
  const write = (name, json) => writeFileSync(join(project, name), JSON.stringify(json))
  const preset = isEsm ? 'ts-jest/presets/default-esm' : 'ts-jest'
  write('package.json', { type: isEsm ? 'module' : 'commonjs', jest: { preset } })
  const modules = isEsm ? { module: 'esnext', moduleResolution: 'bundler' } : { module: 'commonjs' }
  write('tsconfig.json', {
    compilerOptions: {
      ...modules,
      target: 'es2022',
      esModuleInterop: true,
      strict: true,
      types: ['node'],
    },
  })
  const flags = isEsm ? ['--experimental-vm-modules'] : []
  const words = [
    'node_modules/jest/bin/jest.js',
    '--runInBand',
    '--forceExit',
    '--testTimeout=60000',
  ]
  run('node', [...flags, ...words], project, { XDG_STATE_HOME: project })
}
