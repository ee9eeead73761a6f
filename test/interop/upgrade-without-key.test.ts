// The upgrade of a running cluster of the last release that runs in plaintext, and its move to encryption, with real agents.
// Each member is replaced by a new one, so only gossip carries the values along.

import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { LAST, TODAY } from './support/builds.ts'
import { loopback } from './support/place.ts'
import { Program, temporaryFolder } from './support/program.ts'
import { START_MS, until } from './support/waiting.ts'

const HOST = loopback(241, 1)
const TOKEN = randomBytes(32).toString('hex')
const folder = temporaryFolder()
const [tokenFile, keyFile] = [join(folder, 'token'), join(folder, 'keys')]
writeFileSync(tokenFile, TOKEN, { mode: 0o600 })
writeFileSync(keyFile, randomBytes(32).toString('base64'), { mode: 0o600 })

const started: Agent[] = []
afterAll(() => Promise.all(started.map(({ program }) => program.stop())))

class Agent {
  readonly name = `agent-${started.length}`
  readonly #http = `${HOST}:${8000 + started.length}`
  readonly program: Program

  /** A seed without a port stands for all default ports, as `localhost` does. */
  constructor(dist: string, flags: readonly string[]) {
    this.program = new Program(this.name, process.execPath, [
      ...[join(dist, 'agent/main.js'), 'agent', '--name', this.name, '--label', 'shop'],
      ...['--bind', HOST, '--join', HOST, '--http', this.#http, '--http-token-file', tokenFile],
      ...['--durability', 'none'],
      ...flags,
    ])
    started.push(this)
  }

  ask(path: string, method = 'GET', body?: string): Promise<Response> {
    const headers = { Authorization: `Bearer ${TOKEN}` }
    return fetch(`http://${this.#http}/v1/${path}`, { method, headers, body: body ?? null })
  }

  /** Waits until it has the key of each earlier member, and adds its own. */
  async enter(): Promise<Agent> {
    const hasStarted = async () => this.program.ended || (await this.ask('ready')).ok
    await until(`${this.name} is ready`, hasStarted, START_MS)
    expect(this.program.ended, this.program.lines.join('\n')).toBe(false)
    for (const key of written)
      await until(`${this.name} has ${key}`, async () => (await this.ask(key)).ok, START_MS)
    const key = `state/maps/members/${this.name}`
    expect((await this.ask(`${key}?acks=all`, 'PUT', '1')).status).toBe(200)
    written.push(key)
    return this
  }
}

const written: string[] = []
const running: Agent[] = []

async function replaceAll(flags: readonly string[]): Promise<void> {
  for (const old of running.splice(0)) {
    running.push(await new Agent(TODAY, flags).enter())
    await old.program.stop('SIGTERM')
    expect(old.program.grep(/ is FAILED /)).toEqual([])
  }
}

const exposures = () =>
  Promise.all(running.map(async (one) => Object(await (await one.ask('health')).json()).exposed))

test('with plaintext, new members replace the old ones and keep all values', async () => {
  for (const _ of [1, 2]) running.push(await new Agent(LAST, ['--plaintext']).enter())
  await replaceAll(['--plaintext'])
  expect(await exposures()).toEqual([['unencrypted'], ['unencrypted']])
})

test('three more rounds encrypt the cluster and keep all values', async () => {
  const keys = ['--keyring-file', keyFile]
  await replaceAll([...keys, '--no-verify-incoming', '--no-verify-outgoing'])
  await replaceAll([...keys, '--no-verify-incoming'])
  await replaceAll(keys)
  expect(await exposures()).toEqual([[], []])
  expect(written).toHaveLength(10)
})
