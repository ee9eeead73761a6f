// Runs hearsay under other runtimes, taken from the package registry into a folder outside the
// repository: the tests and the first command under several versions of Node, and the README's
// program under Bun and Deno. A runtime that cannot be had is skipped, and said so.
//   npm run matrix [-- 22 26 bun] [-- --quick]
// Ends with 77 if none could be had.

import { spawn, spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { install, pack } from './package/installs.mjs'
import { root } from './package/steps.mjs'

const NOT_RUN = 77
const vitest = join(root, 'node_modules', 'vitest', 'vitest.mjs')
const main = join(root, 'dist', 'agent', 'main.js')
/** What touches Node most: sockets, ciphers, streams, processes, HTTP. */
const QUICK = [
  'test/node',
  ...['guard', 'log-sink', 'real', 'serve-agent'].map((name) => `test/agent/${name}.test.ts`),
]
const RUNTIMES = ['20.19', '22', '24', '26', 'bun', 'deno']
const PROGRAM_MS = 60_000
const { platform, arch } = process
const OTHERS = {
  bun: {
    name: `@oven/bun-${platform}-${arch === 'arm64' ? 'aarch64' : arch}`,
    path: 'bin/bun',
    words: [],
  },
  deno: {
    name: `@deno/${platform}-${arch}${platform === 'linux' ? '-glibc' : ''}`,
    path: 'deno',
    words: ['run', '--allow-all', '--no-lock', '--node-modules-dir=manual'],
  },
}

const words = process.argv.slice(2)
const isQuick = words.includes('--quick')
const wanted = words.filter((word) => !word.startsWith('--'))
const folder = mkdtempSync(join(tmpdir(), 'hearsay-matrix-'))
process.on('exit', () => rmSync(folder, { recursive: true, force: true }))

const verdicts = []
for (const runtime of wanted.length > 0 ? wanted : RUNTIMES) {
  const verdict = await (runtime in OTHERS ? underOther(runtime) : underNode(runtime))
  if (verdict !== undefined) verdicts.push(verdict)
}
for (const { name, lost } of verdicts) {
  console.log(`${name}: ${lost.length === 0 ? 'all passed' : `FAILED: ${lost.join(', ')}`}`)
}
const failed = verdicts.filter(({ lost }) => lost.length > 0).length
console.log(`matrix: ${verdicts.length - failed} passed, ${failed} failed`)
process.exitCode = verdicts.length === 0 ? NOT_RUN : failed === 0 ? 0 : 1

function underNode(version) {
  const node = fetchRuntime(
    `node-${platform === 'win32' ? 'win' : platform}-${arch}`,
    version,
    'bin/node',
  )
  if (node === undefined) return undefined
  const name = `node ${versionOf(node)}`
  const steps = [
    [
      'tests',
      [
        vitest,
        'run',
        '--project=virtual',
        '--project=real',
        '--project=isolated',
        ...(isQuick ? QUICK : []),
        '--reporter=dot',
      ],
    ],
    ['up 5 --once', [main, 'up', '5', '--once']],
    ['up 30 --once', [main, 'up', '30', '--once']],
  ]
  const lost = steps.filter(([step, line]) => {
    console.error(`=== ${name}: ${step}`)
    // Processes that the tests start take their `node` from the path.
    const path = `${dirname(node)}${delimiter}${process.env.PATH ?? ''}`
    const env = { ...process.env, PATH: path }
    return spawnSync(node, line, { cwd: root, stdio: 'inherit', env }).status !== 0
  })
  return { name, lost: lost.map(([step]) => step) }
}

/** Two processes of the README's program: what one reads, both print. */
async function underOther(runtime) {
  const { name, path, words } = OTHERS[runtime]
  const program = fetchRuntime(name, 'latest', path)
  if (program === undefined) return undefined
  const consumer = join(folder, `with-${runtime}`)
  install(consumer, pack(root, folder))
  const [, code] =
    /```js\n(\/\/ hello\.mjs.*?)```/s.exec(readFileSync(join(root, 'README.md'), 'utf8')) ?? []
  writeFileSync(join(consumer, 'program.js'), code ?? '')
  const exact = `${runtime} ${versionOf(program)}`
  console.error(`=== ${exact}: the program of the README`)
  const start = () => spawn(program, [...words, 'program.js'], { cwd: consumer })
  const heard = await converse(start(), start())
  return { name: exact, lost: heard ? [] : ['the program of the README'] }
}

/** True once both have printed what the first was told; ends both. */
async function converse(...processes) {
  const texts = ['', '']
  for (const [at, { stdout, stderr }] of processes.entries()) {
    for (const stream of [stdout, stderr]) stream.on('data', (data) => (texts[at] += data))
  }
  const until = Date.now() + PROGRAM_MS
  const hasAll = () => texts.every((text) => text.includes(': hello'))
  while (!hasAll() && Date.now() < until) {
    if (texts.every((text) => text.includes('member-join'))) processes[0].stdin.write('hello\n')
    await new Promise((resolve) => setTimeout(resolve, 500))
  }
  for (const one of processes) one.kill('SIGKILL')
  if (!hasAll()) console.error(texts.join('\n---\n'))
  return hasAll()
}

function versionOf(program) {
  const { stdout } = spawnSync(program, ['--version'], { encoding: 'utf8' })
  return /\d+\.\d+\.\d+/.exec(stdout)?.[0] ?? 'unknown'
}

/** The path of a runtime's program, or undefined if there is none to be had. */
function fetchRuntime(name, version, path) {
  const prefix = join(folder, `${name.replaceAll('/', '-')}-${version}`)
  const words = ['install', '--prefix', prefix, '--no-audit', '--no-fund', '--no-save']
  const { status, stderr } = spawnSync('npm', [...words, `${name}@${version}`], {
    encoding: 'utf8',
  })
  const program = join(prefix, 'node_modules', name, path)
  if (status === 0 && existsSync(program)) return program
  const stars = '*'.repeat(78)
  const why = stderr.trim().split('\n')[0] ?? ''
  console.error(
    `${stars}\nNOT TRIED: the registry does not give ${name}@${version}: ${why}\n${stars}`,
  )
  return undefined
}
