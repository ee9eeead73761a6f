// The HTTP API and the commands, on a node with few and with many keys, topics and locks.

import { execFile } from 'node:child_process'
import { Agent, type IncomingMessage, request } from 'node:http'
import { text as textOf } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { serveAgent } from 'hearsay/agent'
import type { Row, Rows, Scene } from './measure.ts'
import { Arrivals, fill, keyOf, recordOf, type Stage } from './stage.ts'

const MAIN = fileURLToPath(new URL('../../../dist/agent/main.js', import.meta.url))
const KEY = keyOf(5)
/** The API admits 100 changes at once, and 50 questions to other members. */
const LIMITED_CALLS = 6

const READS = [
  ...['live', 'ready', 'health', 'info', 'members', 'figures', 'metrics', `owners/${KEY}`],
  ...['state/maps', 'state/maps/users', 'state/maps/users?limit=10', `state/maps/users/${KEY}`],
  ...['state/keys?limit=10', `state/nodes/b/keys/${KEY}`, 'state/sets/blocked', 'state/stats'],
]
const QUESTIONS = ['members/b/why', 'views', 'checks', 'activity', 'keys']
const CHANGES = [
  [`PUT state/maps/users/${KEY}`, '42'],
  [`PUT state/sets/blocked/${KEY}`],
  ['PUT state/own/keys/role', '42'],
  ['POST state/counters/visits', '{"by":1}'],
  ['POST events', '{"name":"deploy"}'],
  ['POST messages', `{"topic":"${KEY}"}`],
  ['POST requests', '{"to":"b","name":"price"}'],
] as const
const COMMANDS = [
  ...[
    'members',
    'info',
    'why b',
    'views',
    'doctor',
    `topics ${KEY}`,
    'jobs',
    `owner ${KEY}`,
    'keys list',
  ],
  ...['event deploy', 'event deploy --wait', 'trace', `pub ${KEY} 42`, 'request b price'],
  ...[`kv get ${KEY} --map users`, `kv set ${KEY} 42 --map users`, 'kv ls --map users', 'kv maps'],
  ...['kv incr visits', 'kv members blocked', 'kv stats', `kv compare ${KEY} --map users`],
]
/** Each takes the number of nodes last. */
const LOCAL_COMMANDS = ['sim --nodes', 'plan --trials 1 --nodes']

async function serve(stage: Stage, size: number) {
  const [a, b, c] = await stage.trio()
  await fill(size, (at) => a.state.map('users').set(keyOf(at), { at }, { acks: 'all' }))
  await fill(size, (at) => b.state.own.set(keyOf(at), 'yes', { acks: 'all' }))
  await fill(size, (at) => c.state.set('blocked').add(keyOf(at), { acks: 'all' }))
  await fill(Math.min(size, 500), (at) => b.topic(keyOf(at)).subscribe(() => {}))
  await fill(Math.min(size, 500), (at) => b.acquire(keyOf(at)))
  b.onRequest('price', () => '42')
  const { url, token, close } = await serveAgent(a)
  const agent = new Agent({ keepAlive: true })
  stage.atEnd(close)
  stage.atEnd(() => agent.destroy())
  const open = async (line: string, body?: string) => {
    const [method, path] = line.split(' ')
    const headers = { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' }
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request(`${url}v1/${path}`, { agent, method, headers }, resolve)
        .on('error', reject)
        .end(body),
    )
    if (response.statusCode !== 200) throw new Error(`${line}: ${await textOf(response)}`)
    return response
  }
  const ask = async (line: string, body?: string) => textOf(await open(line, body))
  return { b, c, open, ask }
}

async function routes(stage: Stage, size: number): Promise<Rows> {
  const { c, ask } = await serve(stage, size)
  const limited = (line: string, body?: string): [string, Row] => [
    line,
    { own: () => ask(line, body), callsMax: LIMITED_CALLS },
  ]
  await c.state.counter('visits').add()
  return Object.fromEntries([
    ...READS.map((path) => [`GET ${path}`, () => ask(`GET ${path}`)]),
    ...QUESTIONS.map((path) => limited(`GET ${path}`)),
    ...CHANGES.map(([line, body]) => limited(line, body)),
  ])
}

async function bodies(stage: Stage, size: number): Promise<Rows> {
  const [{ b, open, ask }, arrivals] = [await serve(stage, 0), new Arrivals()]
  const payload = JSON.stringify(recordOf(size))
  const request = JSON.stringify({ to: 'b', name: 'price', payload })
  await ask('PUT state/maps/carts/ada', payload)
  const stream = await open('GET messages?topic=orders')
  stream.on('error', () => {}).on('data', (part) => `${part}`.endsWith('\n\n') && arrivals.arrive())
  return {
    'GET a key': () => ask('GET state/maps/carts/ada'),
    'PUT a key': { own: () => ask('PUT state/maps/carts/ada', payload), callsMax: 40 },
    'POST requests': { own: () => ask('POST requests', request), callsMax: 40 },
    'a message to a stream': arrivals.after(1, () => b.topic('orders').publish(payload)),
  }
}

/** Status 1 of `doctor` is an answer. */
function command(words: string): Row {
  const options = { maxBuffer: 2 ** 28 }
  const own = () =>
    promisify(execFile)(process.execPath, [MAIN, ...words.split(' ')], options).catch((error) => {
      if (words !== 'doctor' || error.stdout === '') throw error
    })
  return { own, callsMax: 1 }
}

async function commands(stage: Stage, size: number): Promise<Rows> {
  await serve(stage, size)
  return Object.fromEntries(COMMANDS.map((words) => [`hearsay ${words}`, command(words)]))
}

async function localCommands(_: Stage, size: number): Promise<Rows> {
  const peer = () => promisify(execFile)(process.execPath, ['--eval', '0'])
  return {
    'hearsay version, beside an empty program': { ...command('version'), peer },
    'hearsay --help': command('--help'),
    'hearsay keygen': command('keygen'),
    ...Object.fromEntries(
      LOCAL_COMMANDS.map((one) => [`hearsay ${one}`, command(`${one} ${size}`)]),
    ),
  }
}

export const AGENT_SCENES: readonly Scene[] = [
  { name: 'keys behind HTTP', sizes: [12, 7000], open: routes },
  { name: 'bytes over HTTP', sizes: [50, 45_000], open: bodies },
  { name: 'keys behind commands', sizes: [12, 7000], open: commands },
  { name: 'nodes of local commands', sizes: [3, 30], open: localCommands },
]
