// Tests health probes and scrapes as kubelet and Prometheus send them: to an IP address, from other
// machines, and without a token where none is needed.

import { request } from 'node:http'
import { expect, test } from 'vitest'
import { NodeSide } from '../../src/agent/http/node-side.ts'
import { startServer } from '../../src/agent/http/server.ts'
import { IS_LINUX } from '../systems.ts'
import { FakeWorld } from './support/fake-world.ts'
import { partsOf } from './support/terminal.ts'

const TOKEN = 'a-token-of-this-test'

/** An agent whose HTTP API listens on `address`, or on every address. */
async function start(address?: string) {
  const node = await partsOf(new FakeWorld()).createNode({ name: 'ann' })
  const side = new NodeSide({
    node,
    nowMs: () => 0,
    url: () => '',
    config: () => [],
    leave: () => undefined,
    logTrouble: () => ({ lostLines: 0, failure: undefined }),
    signal: new AbortController().signal,
  })
  const place = { host: address ?? '0.0.0.0', port: 0, fallForward: false, hostNames: [] }
  const server = await startServer({
    agent: side,
    openRead: false,
    token: TOKEN,
    onError: () => undefined,
    ...place,
  })
  const ask = async (path: string, headers: Record<string, string> = {}) =>
    await new Promise<{ status: number; challenge: string | undefined }>((resolve, reject) => {
      const host = `10.9.0.1:${server.port}`
      request(
        { host: address, port: server.port, path, headers: { host, ...headers } },
        (answer) => {
          answer.resume()
          const challenge = answer.headers['www-authenticate']
          resolve({ status: answer.statusCode ?? 0, challenge })
        },
      )
        .on('error', reject)
        .end()
    })
  const stop = async () => {
    side.close()
    await server.close()
  }
  return { side, ask, port: server.port, [Symbol.asyncDispose]: stop }
}

test('health probes need no token, a scrape from another machine does', async () => {
  await using agent = await start()
  for (const path of ['/v1/live', '/v1/ready', '/v1/health']) {
    expect([path, (await agent.ask(path)).status]).toEqual([path, 200])
  }
  expect(await agent.ask('/v1/metrics')).toEqual({
    status: 401,
    challenge: 'Bearer realm="hearsay"',
  })
  const authorization = `Bearer ${TOKEN}`
  expect((await agent.ask('/v1/metrics', { authorization })).status).toBe(200)
})

test('a leaving agent is live, but not ready', async () => {
  await using agent = await start()
  agent.side.beginLeaving()
  expect((await agent.ask('/v1/live')).status).toBe(200)
  expect((await agent.ask('/v1/ready')).status).toBe(503)
})

test.each(['10.9.0.1', '10.9.0.1:31980', '[fd00::9]:7980', '[fd00::9]'])(
  'the address %s is accepted as Host',
  async (host) => {
    await using agent = await start()
    expect((await agent.ask('/v1/live', { host })).status).toBe(200)
  },
)

test.each(['rebound.example', '10.9.0.1.rebound.example:7980', '10.9.0.1:7980:1', '0x0a.9.0.1'])(
  'a page under the name %s is rejected',
  async (host) => {
    await using agent = await start()
    expect((await agent.ask('/v1/health', { host })).status).toBe(421)
  },
)

test.runIf(IS_LINUX)('an API on 127.0.0.2 accepts that address, and no other', async () => {
  await using agent = await start('127.0.0.2')
  expect((await agent.ask('/v1/live', { host: `127.0.0.2:${agent.port}` })).status).toBe(200)
  expect((await agent.ask('/v1/live')).status).toBe(421)
})

test('requests from other sites are rejected, also with an IP address as host', async () => {
  await using agent = await start()
  const origin = 'http://10.9.0.66'
  expect((await agent.ask('/v1/health', { origin })).status).toBe(403)
})
