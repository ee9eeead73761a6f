// Two processes with OpenTelemetry's Node SDK, set up as in the manual, export one trace over OTLP.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { rolldown } from 'rolldown'
import { afterEach, beforeAll, expect, test } from 'vitest'
import { CONSUMERS } from '../../scripts/matrix/consumers.mjs'
import { fetchProgram } from '../../scripts/matrix/tools.mjs'
import { page } from '../docs/pages.ts'
import { install } from './support/install.ts'
import { NEWEST } from './support/project.ts'
import { freshState } from './support/state.ts'
import { Receiver } from './support/traces.ts'

const FOLDER = `${NEWEST}/otel`
/** Beside the packages, so that they are found. */
const SETUP = `${FOLDER}/node_modules/instrumentation.mjs`
const { dependencies } = JSON.parse(readFileSync(`${FOLDER}/package.json`, 'utf8'))
const API_VERSION: string = dependencies['@opentelemetry/api']
const NODE = [process.execPath, '--import', SETUP]
const blockWith = (text: string) =>
  page('docs/guide/tracing.md').blocks.find(({ code }) => code.includes(text))?.code ?? ''

const CHECKOUT = [
  'checkout',
  '  lock hold order * [web]',
  '    request price [web]',
  '      answer price [worker]',
  '        select',
  '  lock wait order * [web]',
  '  publish orders [web]',
  '    process orders [worker]',
  '      index',
]

const children: ChildProcess[] = []
beforeAll(() => {
  install(FOLDER)
  writeFileSync(SETUP, blockWith('NodeSDK'))
})
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL')
})

/** Runs the command as a worker and as a web server, and sends one request. `log` has their warnings. */
async function order(receiver: Receiver, [program = '', ...words]: readonly string[]) {
  const variables = { ...(await receiver.listen()), ...freshState() }
  const log: string[] = []
  const start = async (env: object): Promise<string> => {
    const child = spawn(program, words, {
      cwd: FOLDER,
      env: {
        PATH: process.env.PATH,
        DENO_NO_UPDATE_CHECK: '1',
        DO_NOT_TRACK: '1',
        ...variables,
        ...env,
      },
    })
    children.push(child)
    createInterface(child.stderr).on('line', (line) => log.push(line))
    const ended = once(child, 'close').then(() => [undefined])
    const [line] = await Promise.race([once(createInterface(child.stdout), 'line'), ended])
    return line ?? expect.fail(log.join('\n'))
  }
  const address = await start({ NAME: 'web', SEED: await start({ NAME: 'worker' }) })
  expect((await fetch(`http://${address}/checkout`)).status).toBe(200)
  return log
}

/** One file with hearsay and its own copy of this API. The application keeps that of the SDK. */
async function bundleWith(api: string, version?: string): Promise<string> {
  const file = `${FOLDER}/node_modules/bundle.mjs`
  await using build = await rolldown({
    input: `${FOLDER}/import.mjs`,
    platform: 'node',
    plugins: [
      {
        name: 'api',
        resolveId(id, importer) {
          if (id !== '@opentelemetry/api') return null
          if (importer?.endsWith('import.mjs')) return false
          return this.resolve(api, `${FOLDER}/import.mjs`)
        },
        transform(code, id) {
          const isVersion = version !== undefined && /api.dist.version\.mjs$/.test(id)
          return isVersion ? code.replace(API_VERSION, version) : null
        },
      },
    ],
  })
  await build.write({ file, codeSplitting: false })
  return file
}

test.each([
  ['import', async () => 'import.mjs'],
  ['require', async () => 'require.cjs'],
  ['a bundle', () => bundleWith('@opentelemetry/api')],
  ['the oldest API', () => bundleWith('opentelemetry-api-oldest')],
])('with %s, one trace leads from the HTTP request to the other process', async (_, main) => {
  using receiver = new Receiver()
  const log = await order(receiver, [...NODE, await main()])
  await expect
    .poll(() => receiver.tree('GET'))
    .toEqual(['GET', ...CHECKOUT.map((line) => `  ${line}`)])
  const names = CHECKOUT.map((line) => line.trim().replace(/ \[.*/, ''))
  const others = receiver.spans.filter(({ name }) => !names.includes(name))
  expect(others.map(({ name }) => name).sort()).toEqual(['GET', 'start'])
  expect(JSON.stringify(receiver.spans)).not.toContain('secret')
  expect(log.join('\n')).not.toContain('spans are lost')
})

test('the tree of the manual has these spans', () => {
  const names = (lines: readonly string[]) =>
    lines.map((line) => line.replace(/^[^a-zA-Z]+|( {2,}| \[).*/g, '')).sort()
  expect(names(blockWith('├').trim().split('\n'))).toEqual(names(['GET', ...CHECKOUT]))
})

test('each node warns once if its API is newer than that of the SDK', async () => {
  using receiver = new Receiver()
  // No release is newer than that of the SDK, and the API compares only the numbers.
  const log = await order(receiver, [...NODE, await bundleWith('@opentelemetry/api', '1.999.0')])
  await expect.poll(() => receiver.tree('checkout')).toEqual(['checkout'])
  const warnings = log.filter((line) => line.includes('spans are lost'))
  expect(warnings).toEqual(Array(2).fill(expect.stringContaining(API_VERSION)))
})

test.each(['bun', 'deno'] as const)('under %s, one trace spans both processes', async (tool) => {
  const { name, path, commands } = CONSUMERS[tool]
  const program = fetchProgram(name, 'latest', path) ?? expect.fail(`the registry lacks ${name}`)
  using receiver = new Receiver()
  await order(receiver, [...commands(program).run, '--preload', SETUP, 'import.mjs'])
  await expect.poll(() => receiver.tree('checkout')).toEqual(CHECKOUT)
})

test('Nest shows its rate limit and its job, and a trace follows a question of Socket.IO', async () => {
  using receiver = new Receiver()
  await order(receiver, [...NODE, 'nest.mjs'])
  await expect
    .poll(() => receiver.tree('GET'))
    .toEqual([
      'GET',
      '  publish socket.io / [web]',
      '    process socket.io / [web]',
      '    process socket.io / [worker]',
      '      notify',
      '      send socket.io / [worker]',
      '        process socket.io / [web]',
      // The count and the block are two keys.
      '  rate limit [web]',
      '  rate limit [web]',
    ])
  await expect
    .poll(() => receiver.tree('job report *'))
    .toEqual([expect.stringMatching(/^job report \* \[\w+\]$/), '  write report'])
  const jobs = receiver.spans.filter(({ name }) => name === 'job report *')
  expect(jobs.filter(({ parentSpanId }) => parentSpanId)).toEqual([])
  expect(JSON.stringify(receiver.spans)).not.toContain('secret')
})
