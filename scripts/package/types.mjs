// Type-checks a small project that uses every entry point, under the settings that people have: each
// kind of module, the oldest compiler we support and the newest, and every declaration checked.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { peersOf } from './installs.mjs'
import { root, run, step } from './steps.mjs'

const PROGRAM = `import { createNode, HearsayError, type HearsayEvent, type HearsayNode, type Member } from 'hearsay'
import { makeConfig } from 'hearsay/core'
import * as wire from 'hearsay/wire'
import * as sim from 'hearsay/sim'
import { codecs, type Codec } from 'hearsay/state'
import * as testing from 'hearsay/testing'

export const codec: Codec<string> = codecs.text()
export const entryPoints = [makeConfig, wire, sim, testing]
export function isOurs(error: unknown): boolean {
  return error instanceof HearsayError && error.code === 'HEARSAY_CONFIG'
}
export async function names(): Promise<readonly string[]> {
  const one: HearsayNode = await createNode({ name: 'a', bind: '127.0.0.1:0', tags: { role: 'web' } })
  one.on('member-failed', (event) => event.why.verdict.length)
  for await (const event of one.events()) {
    const heard: HearsayEvent = event
    if (heard.kind === 'user') break
  }
  return one.members({ status: 'alive' }).map((member: Member) => member.name)
}
`
/** Declared resources came with TypeScript 5.2; what they need comes with our types. */
const RESOURCE = `import { createNode } from 'hearsay'
export async function count(): Promise<number> {
  await using one = await createNode()
  return one.members().length
}
`

/** The other entry points. They need the types of Node, and some those of optional peers. */
const SERVER = `import { serveAgent } from 'hearsay/agent'
import * as graphql from 'hearsay/graphql'
import * as health from 'hearsay/health'
import * as limits from 'hearsay/limits'
import * as flexible from 'hearsay/limits/flexible'
import * as mqemitter from 'hearsay/mqemitter'
import * as next from 'hearsay/next'
import * as once from 'hearsay/once'
import * as otel from 'hearsay/otel'
import * as socketio from 'hearsay/socketio'
export const serve = serveAgent
export const others = [graphql, health, limits, flexible, mqemitter, next, once, otel, socketio]
`

/** By name: the kind of package, its compiler options, and whether TypeScript 6 still takes them. */
const PROJECTS = {
  'import, nodenext': ['module', { module: 'nodenext', moduleResolution: 'nodenext' }, true],
  'import, a bundler and the DOM': [
    'module',
    { module: 'esnext', moduleResolution: 'bundler', lib: ['es2022', 'dom'], types: [] },
    true,
  ],
  'require, node16': ['commonjs', { module: 'node16', moduleResolution: 'node16' }, true],
  'require, node10': ['commonjs', { module: 'commonjs', moduleResolution: 'node10' }, false],
}
export const OLD_COMPILERS = ['5.6.3', '6.0.3']

/** Checks each project with each compiler; old ones come from the package registry. */
export function checkTypes(consumer, oldVersions) {
  const folder = join(consumer, 'types')
  const names = oldVersions.map((version) => `typescript-${version}@npm:typescript@${version}`)
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  // npm removes what is not listed, so the optional peers are listed again.
  const wanted = [
    ...names,
    `@types/node@${manifest.devDependencies['@types/node']}`,
    ...peersOf(manifest),
  ]
  const words = ['install', '--no-save', '--no-audit', '--no-fund', '--prefer-offline', ...wanted]
  if (step('install old compilers', () => void run('npm', words, consumer)) === undefined) return
  const compilers = [
    ...oldVersions.map((version) => join(consumer, 'node_modules', `typescript-${version}`)),
    join(root, 'node_modules', 'typescript'),
  ]
  for (const [name, [type, options, isKept]] of Object.entries(PROJECTS)) {
    const project = join(folder, name.replaceAll(/\W+/g, '-'))
    writeProject(project, type, options)
    for (const compiler of compilers) {
      const { version } = JSON.parse(readFileSync(join(compiler, 'package.json'), 'utf8'))
      if (!isKept && Number.parseInt(version, 10) >= 6) continue
      step(`types: ${name}, TypeScript ${version}`, () => {
        run('node', [join(compiler, 'bin', 'tsc'), '-p', '.'], project)
      })
    }
  }
}

function writeProject(folder, type, options) {
  const compilerOptions = {
    strict: true,
    noEmit: true,
    target: 'es2022',
    lib: ['es2022'],
    skipLibCheck: false,
    types: ['node'],
    ...options,
  }
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ type }))
  writeFileSync(
    join(folder, 'tsconfig.json'),
    JSON.stringify({ compilerOptions, include: ['*.ts'] }),
  )
  writeFileSync(join(folder, 'consumer.ts'), PROGRAM)
  writeFileSync(join(folder, 'resource.ts'), RESOURCE)
  if (compilerOptions.types.length > 0) writeFileSync(join(folder, 'server.ts'), SERVER)
}
