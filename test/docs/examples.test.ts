// The examples of the pages do what the pages say: all have the right types, and those that
// open no port run here, their output held against the comments beside it. The others run in
// programs.test.ts.

import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { inspect } from 'node:util'
import { describe, expect, test, vi } from 'vitest'
import { apiExamplesModule } from './api-examples.ts'
import { problemsOf, withProject } from './compiler.ts'
import { type Block, blockPath, examples, root, writeScratch } from './pages.ts'

const PORTLESS = ['core', 'sim', 'state', 'testing', 'wire'].map((name) => `hearsay/${name}`)
const all = examples()

/** What an example loads; types leave no trace. */
function importsOf({ code }: Block): readonly string[] {
  return [...code.matchAll(/^import (?!type ).* from '([^']+)'$/gm)].map(([, from = '']) => from)
}

/** What an example prints, a text each call. */
async function run(example: Block): Promise<readonly string[]> {
  const printed: string[] = []
  const log = vi.spyOn(console, 'log').mockImplementation((...values: readonly unknown[]) => {
    const texts = values.map((value) => (typeof value === 'string' ? value : inspect(value)))
    printed.push(texts.join(' '))
  })
  try {
    await import(pathToFileURL(writeScratch(`run/${blockPath(example)}`, example.code)).href)
  } finally {
    log.mockRestore()
  }
  return printed
}

describe('examples that open no port', () => {
  const portless = all.filter((one) => importsOf(one).every((from) => PORTLESS.includes(from)))

  test('there are some', () => expect(portless.length).toBeGreaterThanOrEqual(3))

  for (const example of portless) {
    test(`${example.page}:${example.line} prints what its comments say`, async () => {
      const said = [...example.code.matchAll(/^console\.log\(.*\) \/\/ (.*)$/gm)].map(
        ([, comment = '']) => comment,
      )
      const printed = await run(example)
      expect(printed).toHaveLength(said.length)
      for (const [at, text] of printed.entries()) {
        expect(said[at]?.slice(0, text.length), said[at]).toBe(text)
      }
    })
  }
})

/** Only the tests of adapters install these packages, and run their examples: `guide-page.test.ts`. */
const UNINSTALLED = `declare module '@opentelemetry/instrumentation-http'
declare module '@opentelemetry/sdk-node'
declare module '@sentry/node'
declare module 'croner'
declare module 'dd-trace'
declare module 'dd-trace/register.js'
declare module 'import-in-the-middle/register-hooks.mjs'
declare module 'pg'
declare module 'fastify' {
  type Reply = { code(status: number): Reply; send(text: string): Reply }
  type App = {
    get(path: string, handler: (request: unknown, reply: Reply) => unknown): App
    listen(options: { port: number }): Promise<string>
  }
  export default function Fastify(): App
}
`

test('examples have the types they claim', () => {
  writeScratch('types/uninstalled.d.ts', UNINSTALLED)
  for (const example of all) writeScratch(`types/${blockPath(example)}`, example.code)
  writeScratch('types/api-examples.ts', apiExamplesModule())
  const source = (path: string) => [join(root, 'src', path)]
  const config = {
    extends: join(root, 'tsconfig.base.json'),
    compilerOptions: {
      noEmit: true,
      noUnusedLocals: false,
      noUnusedParameters: false,
      allowJs: true,
      checkJs: true,
      types: ['node'],
      lib: ['es2026', 'esnext.disposable'],
      typeRoots: [join(root, 'node_modules', '@types')],
      paths: {
        hearsay: source('index.ts'),
        'hearsay/core': source('core/public.ts'),
        'hearsay/wire': source('core/wire/public.ts'),
        'hearsay/sim': source('sim/public.ts'),
        'hearsay/state': source('state/index.ts'),
        'hearsay/agent': source('agent/index.ts'),
        'hearsay/health': source('agent/health.ts'),
        'hearsay/once': source('adapters/once.ts'),
        'hearsay/socketio': source('adapters/socketio.ts'),
        'hearsay/limits': source('adapters/limits.ts'),
        'hearsay/limits/flexible': source('adapters/limits/flexible.ts'),
        'hearsay/graphql': source('adapters/graphql.ts'),
        'hearsay/mqemitter': source('adapters/mqemitter.ts'),
        'hearsay/next': source('adapters/next.ts'),
        'hearsay/otel': source('adapters/otel.ts'),
        'hearsay/postgres': source('adapters/postgres.ts'),
        'hearsay/testing': source('testing/index.ts'),
      },
    },
    files: ['api-examples.ts', 'uninstalled.d.ts', ...all.map(blockPath)],
  }
  const project = writeScratch('types/tsconfig.json', JSON.stringify(config, undefined, 2))
  const files = config.files.map((path) => join(dirname(project), path))
  expect(withProject(project, (opened) => problemsOf(opened, files))).toEqual([])
})
