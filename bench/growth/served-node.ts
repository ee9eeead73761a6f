// A real node among pretended members, with the HTTP API that applications serve, and the commands
// of `hearsay` that ask it.

import { execFile } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { mkdtempSync, rmSync } from 'node:fs'
import { get as httpGet, type IncomingMessage } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text as textOf } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import type { Node, NodeOptions } from 'hearsay'
import { serveAgent } from 'hearsay/agent'
import { Core, withStep } from '#internal/core'
import { openNode } from '#internal/node'
import { encodeSerfMessage } from '#internal/wire'
import { sleep } from '../support/lines.ts'
import { addressOf, Crowd } from './fake-members.ts'

const MAIN = fileURLToPath(new URL('../../../dist/agent/main.js', import.meta.url))
const WAIT_MS = 60_000
/** Events that arrive in one packet train; a member may send about 8000 packets a second. */
const EVENTS_AT_ONCE = 50

export interface Served extends AsyncDisposable {
  readonly node: Node
  readonly crowd: Crowd
  readonly url: string
  /** Asks the HTTP API; throws if the answer is no success. */
  readonly get: (path: string) => Promise<string>
  /** Runs a command of `hearsay` that asks this node. */
  readonly command: (...words: readonly string[]) => Promise<void>
  /** Lets a member send this many events, and waits until the node has delivered them. */
  readonly hearEvents: (count: number) => Promise<void>
}

const TAGS: ReadonlyMap<string, string> = new Map([['role', 'api']])

/** Opens a node for which `members` others exist; it knows none of them before it joins. */
export async function openAmong(
  members: number,
  options: NodeOptions = {},
  tags = TAGS,
): Promise<OpenNode> {
  let crowd: Crowd | undefined
  const given = {
    name: 'me',
    bind: '127.0.0.1:0',
    plaintext: true,
    logger: false,
    membersMax: 100_000,
    ...options,
  }
  const node = await openNode(given as NodeOptions, (config, parts) => {
    const core = new Core(config, parts)
    const around = new Crowd(core)
    around.grow(1, members, tags)
    crowd = around
    return withStep(core, (now, input) => around.step(now, input))
  })
  if (crowd === undefined) throw new Error('a node has a core')
  return { node, crowd }
}

interface OpenNode {
  readonly node: Node
  readonly crowd: Crowd
}

/** Opens a node that has joined `members` others, and serves its API. */
export async function serveAmong(
  members: number,
  options: NodeOptions = {},
  tags = TAGS,
): Promise<Served> {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-growth-'))
  process.env.XDG_STATE_HOME = folder
  const { node, crowd } = await openAmong(members, options, tags)
  const { url: page, token, close } = await serveAgent(node)
  const url = page.replace(/\/$/, '')
  await node.join([String(addressOf(1))])
  await until(() => node.members().length > members)
  const events = eventMaker(node, crowd)
  return {
    node,
    crowd,
    url,
    get: async (path) => {
      const response = await openUrl(url + path, token)
      const text = await textOf(response)
      if (response.statusCode !== 200) throw new Error(`${path}: ${response.statusCode} ${text}`)
      return text
    },
    command: (...words) => runCommand(words),
    hearEvents: events.hear,
    [Symbol.asyncDispose]: async () => {
      events.close()
      await close()
      await node.close()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

/** Each on a connection of its own: the next node may have the same port. */
export async function openUrl(url: string, token = ''): Promise<IncomingMessage> {
  const headers = token === '' ? {} : { Authorization: `Bearer ${token}` }
  return await new Promise((resolve, reject) => {
    httpGet(url, { agent: false, headers }, resolve).on('error', reject)
  })
}

function eventMaker(node: Node, crowd: Crowd) {
  const socket = createSocket('udp4').unref()
  const port = Number(node.bound.split(':').at(-1))
  let [ltime, heard] = [1n, 0]
  const stop = node.on('user', () => {
    heard++
  })
  const hear = async (count: number): Promise<void> => {
    const wanted = heard + count
    for (let sent = 0; sent < count; sent += EVENTS_AT_ONCE) {
      const messages = Array.from({ length: Math.min(EVENTS_AT_ONCE, count - sent) }, () => {
        const event = { name: 'deploy', payload: new Uint8Array(50), coalesce: false }
        const payload = encodeSerfMessage({ kind: 'event', ltime: ++ltime, ...event })
        return { kind: 'user', payload } as const
      })
      crowd.say(1, messages)
      // Any packet makes the core take a step, in which it receives the events as well.
      socket.send(Buffer.of(255), port, '127.0.0.1')
      await until(() => heard >= wanted - count + Math.min(count, sent + EVENTS_AT_ONCE))
    }
  }
  return {
    hear,
    close: () => {
      stop()
      socket.close()
    },
  }
}

async function runCommand(words: readonly string[]): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    execFile(process.execPath, [MAIN, ...words], { maxBuffer: 2 ** 28 }, (error, _, text) => {
      // Status 1 to 9 is an answer, such as a finding of `doctor`.
      if (error === null || typeof error.code === 'number') resolve()
      else reject(new Error(`hearsay ${words.join(' ')}: ${text}`))
    })
  })
}

/** Resolves when `isSo`; rejects after a minute. */
export async function until(isSo: () => boolean): Promise<void> {
  const endMs = performance.now() + WAIT_MS
  while (!isSo()) {
    if (performance.now() > endMs) throw new Error('something did not happen within a minute')
    await sleep(1)
  }
}
