// Checks the package as its users get it: packs it, lints the tarball, and installs it in each way
// that people use into an empty folder, where it must do its main job. The installed tarball is
// looked at more closely: contents, entry points, commands, threads, speed, types, toolchains.
//   npm run check:package [-- --quick]
// With --quick: only the tarball, without speed and toolchains, and with one old compiler.

import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import './own-state.mjs'
import { manifest } from './entries.mjs'
import { checkContents } from './package/contents.mjs'
import { install, MAIN_JOB, pack, peersOf, repository } from './package/installs.mjs'
import { checkSpeed } from './package/speed.mjs'
import { finish, root, run, runModule, step } from './package/steps.mjs'
import { checkBundle, checkToolchains } from './package/toolchains.mjs'
import { checkTypes, OLD_COMPILERS } from './package/types.mjs'

const PACKED_BYTES_MAX = 3_000_000

const bin = join(root, 'node_modules', '.bin')
const work = mkdtempSync(join(tmpdir(), 'hearsay-package-'))
const isQuick = process.argv.includes('--quick')

try {
  const tarball = step('npm pack', () => pack(root, work))
  if (tarball !== undefined) {
    step('at most 3 MB', () => checkSize(tarball))
    step('publint', () => void run(join(bin, 'publint'), ['--strict', tarball], root))
    step('attw', () => void run(join(bin, 'attw'), [tarball], root))
    const consumer = join(work, 'tarball')
    if (installs('a tarball', consumer, () => tarball)) checkInstalled(consumer)
    if (!isQuick) checkToolchains(work, tarball)
  }
  if (!isQuick) {
    const clone = join(work, 'clone')
    repository(clone)
    installs('git', join(work, 'git'), () => `git+file://${clone}`)
    installs('a tarball of a fresh clone', join(work, 'packed'), () =>
      pack(clone, join(work, 'out')),
    )
  }
} finally {
  rmSync(work, { recursive: true, force: true })
}
finish()

/** Installs the package from what `source` returns, and has it do its main job and its first command. */
function installs(name, folder, source) {
  return step(`install from ${name}`, () => {
    install(folder, source())
    const said = runModule(MAIN_JOB, folder)
    if (said !== 'hello\n') throw new Error(`the main job printed ${JSON.stringify(said)}`)
    run('npx', ['--no-install', 'hearsay', 'version'], folder)
  })
}

function checkInstalled(consumer) {
  const installed = join(consumer, 'node_modules', 'hearsay')
  step('contents', () => checkContents(installed, manifest))
  const words = [
    'install',
    '--no-save',
    '--no-audit',
    '--no-fund',
    '--prefer-offline',
    ...peersOf(manifest),
  ]
  step('install optional peers', () => void run('npm', words, consumer))
  for (const entry of Object.keys(manifest.exports).map((path) => join('hearsay', path))) {
    const attributes = entry.endsWith('.json') ? ", { with: { type: 'json' } }" : ''
    const failsIfEmpty = 'if (Object.keys(m).length === 0) process.exit(3)'
    step(`import ${entry}`, () => {
      runModule(`const m = await import('${entry}'${attributes}); ${failsIfEmpty}`, consumer)
    })
    step(`require ${entry}`, () => {
      const code = `const m = require('${entry}'); ${failsIfEmpty}`
      run('node', ['--no-warnings', '--input-type=commonjs', '-e', code], consumer)
    })
  }
  step('one instance of each class, whatever is imported', () => checkInstances(consumer))
  step('import beside require', () => checkRequire(consumer))
  step('stack traces name functions and lines', () => checkStack(consumer))
  step('a bundle in one file', () => checkBundle(work, consumer))
  checkCommands(consumer)
  if (!isQuick)
    step('processor time', () => checkSpeed(consumer, join(installed, manifest.bin.hearsay)))
  checkTypes(consumer, isQuick ? OLD_COMPILERS.slice(0, 1) : OLD_COMPILERS)
}

function checkCommands(consumer) {
  const hearsay = (...words) => run('npx', ['--no-install', 'hearsay', ...words], consumer)
  step('npx hearsay version', () => {
    const text = hearsay('version')
    if (!text.includes(manifest.version)) throw new Error(`said ${text}, not ${manifest.version}`)
  })
  step('npx hearsay sim, on worker threads', () => {
    const words = ['sim', '--nodes', '100', '--runs', '40', '-o', 'json', '--workers']
    if (hearsay(...words, '1') !== hearsay(...words, '3'))
      throw new Error('three workers and one disagree')
  })
  step('simCluster', () => {
    const code = `const { simCluster } = await import('hearsay/testing')
      const cluster = await simCluster({ nodes: 5, seed: 1 })
      cluster.crash('n2')
      await cluster.until(() => cluster.viewsAgree())
      await cluster.close()`
    runModule(code, consumer)
  })
  step('the dashboard of serveAgent', () => {
    const code = `const { createNode } = await import('hearsay')
      const { serveAgent } = await import('hearsay/agent')
      const node = await createNode({ name: 'a', bind: '127.0.0.1:0' })
      const { url } = await serveAgent(node)
      for (const path of ['', 'dashboard.js', 'dashboard.css']) {
        const { status } = await fetch(url + path)
        if (status !== 200) throw new Error(url + path + ' answers ' + status)
      }
      await node.close()`
    runModule(code, consumer)
    const required = `const require = (await import('node:module')).createRequire(import.meta.url)
      ${code.replaceAll('await import(', 'require(')}`
    runModule(required, consumer, '--no-experimental-require-module')
  })
}

/** A value that several entry points export must be the same in each. */
function checkInstances(consumer) {
  const code = `const names = ${JSON.stringify(Object.keys(manifest.exports))}
    const seen = new Map()
    for (const name of names.filter((one) => !one.endsWith('.json'))) {
      for (const [key, value] of Object.entries(await import('hearsay' + name.slice(1)))) {
        if (!seen.has(key)) seen.set(key, value)
        else if (seen.get(key) !== value) throw new Error(name + ' has a ' + key + ' of its own')
      }
    }`
  runModule(code, consumer)
}

/** `require` returns the ES module itself. Where it cannot, its copy has the same names and works with the original. */
function checkRequire(consumer) {
  const code = `import assert from 'node:assert/strict'
    import { createRequire } from 'node:module'
    const require = createRequire(import.meta.url)
    for (const path of ${JSON.stringify(Object.keys(manifest.exports))}) {
      if (path.endsWith('.json')) continue
      const name = 'hearsay' + path.slice(1)
      const [required, imported] = [require(name), await import(name)]
      assert.equal(required === imported, process.features.require_module, name)
      assert.deepEqual(Object.keys(required).sort(), Object.keys(imported))
    }
    const node = await require('hearsay').createNode({ bind: '127.0.0.1:0' })
    const store = (await import('hearsay/limits')).expressStore(node, 'api')
    store.init({ windowMs: 60_000 })
    assert.equal((await store.increment('ann')).totalHits, 1)
    await assert.rejects(node.remove('nobody'), (await import('hearsay')).HearsayError)
    await node.close()`
  runModule(code, consumer)
  runModule(code, consumer, '--no-experimental-require-module')
}

function checkStack(consumer) {
  const code = `const { createNode } = await import('hearsay')
    await createNode({ probeIntervalMs: -1 }).catch((error) => console.log(error.stack))`
  const stack = runModule(code, consumer)
  if (!/at readOptions \(.*dist\/shared\/node\.js:\d+:\d\d?\)/.test(stack))
    throw new Error(`no function of the source is named, or its line is minified:\n${stack}`)
}

function checkSize(tarball) {
  const { size } = statSync(tarball)
  const text = `${(size / 1e6).toFixed(2)} MB`
  if (size > PACKED_BYTES_MAX) throw new Error(`${text}; npm pack --dry-run lists the files`)
  return text
}
