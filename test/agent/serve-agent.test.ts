// Tests `serveAgent`: commands find the node of an application, whose HTTP server has the
// dashboard.

import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { createServer, Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { type Served, type ServeOptions, serveAgent } from '../../src/agent/index.ts'
import { runningAgents } from '../../src/agent/settings/agent-entries.ts'
import { createNode } from '../../src/index.ts'
import { stateFolder } from '../../src/node/state-folder.ts'
import { simCluster } from '../../src/testing/index.ts'
import { HAS_FILE_MODES, stateIn } from '../systems.ts'
import { FakeWorld } from './support/fake-world.ts'
import { partsOf } from './support/terminal.ts'

let folder = ''
const open: (() => unknown)[] = []

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'hearsay-serve-'))
  for (const [name, value] of Object.entries(stateIn(folder))) vi.stubEnv(name, value)
})
afterEach(async () => {
  for (const close of open.splice(0)) await close()
  vi.unstubAllEnvs()
  rmSync(folder, { recursive: true, force: true })
})

async function serve(name: string, options: ServeOptions = {}): Promise<Served> {
  const node = await partsOf(new FakeWorld()).createNode({ name })
  const served = await serveAgent(node, options)
  open.push(served.close)
  return served
}

/** A server of an application that answers everything itself. */
async function application(): Promise<{ readonly server: Server; readonly url: string }> {
  const server = createServer((_, response) => response.end('the application'))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  open.push(() => server.close())
  return { server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
}

const bearing = (token: string) => ({ headers: { Authorization: `Bearer ${token}` } })
const entries = () => runningAgents(stateFolder(process.env, process.platform), process.platform)

test('commands find every node that the process serves, until it stops', async () => {
  const api = await serve('api-1')
  await serve('api-2')
  expect(entries().map(({ name }) => name)).toEqual(['api-1', 'api-2'])
  await api.close()
  expect(entries().map(({ name }) => name)).toEqual(['api-2'])
})

test('the dashboard uses only one path of the application', async () => {
  const { server, url } = await application()
  const { token } = await serve('api-1', { server })
  const texts = ['/', '/hearsay-of-mine', '/v1/members'].map(async (path) => {
    return await (await fetch(url + path)).text()
  })
  expect(new Set(await Promise.all(texts))).toEqual(new Set(['the application']))
  const members = await fetch(`${url}/hearsay/v1/members`, bearing(token))
  expect(await members.json()).toMatchObject({ kind: 'MemberList', seenBy: 'api-1' })
  expect((await fetch(`${url}/hearsay`, { redirect: 'manual' })).headers.get('location')).toBe(
    '/hearsay/',
  )
})

test('reads need the token on both servers, which the link carries', async () => {
  const { server, url } = await application()
  const served = await serve('api-1', { server })
  for (const base of [`${url}/hearsay/`, served.url])
    expect((await fetch(`${base}v1/members`)).status).toBe(401)
  expect(served.link).toBe(`${served.url}#token=${served.token}`)
})

test('tokenForReads: false opens reads, except through a visible proxy, and doctor names it', async () => {
  const { server, url } = await application()
  const { token } = await serve('api-1', { server, tokenForReads: false })
  expect(await (await fetch(`${url}/hearsay/v1/checks`)).text()).toContain('without the token')
  const ask = async (headers: Readonly<Record<string, string>>) =>
    (await fetch(`${url}/hearsay/v1/members`, { headers })).status
  const proxied = { 'X-Forwarded-For': '203.0.113.9' }
  expect(await ask(proxied)).toBe(401)
  expect(await ask({ ...proxied, Authorization: `Bearer ${token}` })).toBe(200)
})

test('after closing, the application receives all requests again', async () => {
  const { server, url } = await application()
  const { close } = await serve('api-1', { server })
  await close()
  expect(await (await fetch(`${url}/hearsay/`)).text()).toBe('the application')
})

test.each([{ path: 'hearsay' }, { token: 'short' }])('%j is rejected', async (options) => {
  await expect(serve('api-1', options)).rejects.toMatchObject({ code: 'HEARSAY_CONFIG' })
})

test('a request that the application has answered first causes only a warning', async () => {
  using warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const { server, url } = await application()
  await serve('api-1', { server })
  server.prependListener('request', (_, response) => response.end('maintenance'))
  expect(await (await fetch(`${url}/hearsay/v1/members`)).text()).toBe('maintenance')
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('ERR_HTTP_HEADERS_SENT'))
})

test('a start that cannot listen leaves no timer behind', async () => {
  const node = await partsOf(new FakeWorld()).createNode({ name: 'api-1' })
  using _listen = vi.spyOn(Server.prototype, 'listen').mockImplementation(() => {
    throw new Error('EMFILE')
  })
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  open.push(() => vi.useRealTimers())
  await expect(serveAgent(node)).rejects.toThrow('EMFILE')
  expect(vi.getTimerCount()).toBe(0)
})

test.runIf(HAS_FILE_MODES)('doctor names a data folder that all users can write', async () => {
  const dataDir = join(folder, 'data')
  await using node = await createNode({ name: 'a', bind: '127.0.0.1:0', state: { dataDir } })
  const { url, token, close } = await serveAgent(node)
  open.push(close)
  const findings = async () => {
    const request = { headers: { Authorization: `Bearer ${token}` } }
    return await (await fetch(`${url}v1/checks`, request)).text()
  }
  expect(await findings()).not.toContain('other users')
  chmodSync(dataDir, 0o777)
  expect(await findings()).toContain(`other users can change the state in ${dataDir}`)
})

test('the API reports a leave that the application has begun', async () => {
  await using cluster = await simCluster({ nodes: 2 })
  const node = cluster.node('n2')
  const { url, close } = await serveAgent(node)
  open.push(close)
  await cluster.run(1)
  expect((await fetch(`${url}v1/ready`)).status).toBe(200)
  const leaving = node.leave()
  expect((await fetch(`${url}v1/ready`)).status).toBe(503)
  await cluster.complete(leaving)
})

test('an open event stream does not keep the server of the application from closing', async () => {
  const { server, url } = await application()
  const { token } = await serve('api-1', { server })
  const stream = (await fetch(`${url}/hearsay/v1/events`, bearing(token)))
    .text()
    .catch(() => 'ended')
  await new Promise((resolve) => server.close(resolve))
  expect(await stream).toBe('ended')
})

test('a browser that closes while the members are asked causes no warning', async () => {
  const node = await partsOf(new FakeWorld()).createNode({ name: 'web-1' })
  const served = await serveAgent(node, { token: 'a-token-of-some-length' })
  open.push(served.close)
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const closing = new AbortController()
  const ended = Promise.withResolvers<void>()
  vi.spyOn(node.state, 'sync').mockImplementation(async ({ signal } = {}) => {
    closing.abort()
    await once(signal as AbortSignal, 'abort')
    setImmediate(ended.resolve)
    throw signal?.reason
  })
  const init = { ...bearing('a-token-of-some-length'), signal: closing.signal }
  await expect(fetch(`${served.url}v1/state/maps/flags?sync=1`, init)).rejects.toThrow('aborted')
  await ended.promise
  expect(warn.mock.calls).toEqual([])
  warn.mockRestore()
})
