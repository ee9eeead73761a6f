// Tests the findings about interfaces of an agent that outsiders can reach.

import { chmodSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import {
  type ExposureFacts,
  exposureFindings,
  exposuresOf,
  isListed,
  openFolder,
} from '../../src/agent/exposure.ts'
import { routes } from '../../src/agent/http/routes.ts'
import { HAS_FILE_MODES } from '../systems.ts'
import { startAgent } from './support/running-agent.ts'
import { inFolder } from './support/terminal.ts'

const closed: ExposureFacts = {
  hasKey: true,
  acceptsPlaintext: false,
  sendsPlaintext: false,
  isKeyListed: false,
  isApiExposed: false,
  hasOpenReads: false,
  openDataFolder: undefined,
}

test('an agent that outsiders cannot reach has no findings', () => {
  expect(exposuresOf(closed)).toEqual([])
})

test.each<[string, Partial<ExposureFacts>]>([
  ['unencrypted', { hasKey: false }],
  ['plaintext-accepted', { acceptsPlaintext: true }],
  ['plaintext-sent', { sendsPlaintext: true }],
  ['key-listed', { isKeyListed: true }],
  ['api-exposed', { isApiExposed: true }],
  ['api-open-reads', { hasOpenReads: true }],
  ['data-folder-open', { openDataFolder: '/data' }],
])('the finding "%s" has a fix', (name, facts) => {
  expect(exposuresOf({ ...closed, ...facts })).toEqual([name])
  const findings = exposureFindings({ ...closed, ...facts })
  expect(findings).toHaveLength(1)
  for (const { fix, severity } of findings) {
    expect([fix === '', severity === 'ok' || severity === 'note']).toEqual([false, false])
  }
})

test('doctor names plaintext, also on loopback', async () => {
  await using agent = await startAgent(['--plaintext'])
  expect((await agent.ask('doctor')).out).toContain('plaintext is set')
})

test('a key in the command line is found with and without base64 padding', () => {
  const key = Buffer.alloc(32, 251).toString('base64')
  expect(isListed([key], ['node', 'agent', `--key=${key}`])).toBe(true)
  expect(isListed([key], ['node', 'agent', '--key', key.slice(0, -1)])).toBe(true)
  expect(isListed([key], ['node', 'agent'])).toBe(false)
  expect(isListed([], ['node', 'agent'])).toBe(false)
})

test.runIf(HAS_FILE_MODES)('a folder that others can write is open', async () => {
  await inFolder(async (root) => {
    const folder = join(root, 'data')
    mkdirSync(folder, { mode: 0o700 })
    expect(openFolder(folder)).toBeUndefined()
    chmodSync(folder, 0o770)
    expect(openFolder(folder)).toBe(folder)
    expect(openFolder(undefined)).toBeUndefined()
  })
})

describe('the HTTP API', () => {
  const reads = Object.values(routes).filter(({ scope }) => scope === 'read')

  test('refuses every read without the token, also from this machine; commands send it', async () => {
    await using agent = await startAgent()
    const answers = await Promise.all(reads.map(({ path }) => fetch(agent.url + path)))
    // Many requests without the token are also slowed down.
    for (const { status } of answers) expect([401, 429]).toContain(status)
    expect((await agent.read('/v1/members')).status).toBe(200)
    expect((await agent.ask('members')).exit).toBe(0)
  })

  test('tells a probe only the status', async () => {
    await using agent = await startAgent()
    const ask = async (path: string, headers = {}) =>
      await (await fetch(agent.url + path, { headers })).json()
    const probe = { apiVersion: 'hearsay/v1', kind: 'Probe', status: 'ok' }
    expect([await ask('/v1/live'), await ask('/v1/ready')]).toEqual([probe, probe])
    for (const headers of [{}, { Authorization: 'Bearer wrong' }])
      expect(await ask('/v1/health', headers)).toEqual({ ...probe, kind: 'Health', ready: true })
    expect(await (await agent.read('/v1/health')).json()).toMatchObject({ name: 'ann' })
  })

  test('opens reads with --no-http-token-for-reads, which doctor and the metrics name', async () => {
    await using agent = await startAgent(['--no-http-token-for-reads'])
    expect(await (await fetch(`${agent.url}/v1/health`)).json()).toMatchObject({
      exposed: ['api-open-reads'],
    })
    const metrics = await (await fetch(`${agent.url}/v1/metrics`)).text()
    expect(metrics).toContain('hearsay_exposed{how="api-open-reads"} 1')
    expect(metrics).toContain('hearsay_exposed{how="plaintext-accepted"} 0')
    expect((await agent.ask('doctor')).out).toContain('remove --no-http-token-for-reads')
  })

  test('serves only probes and metrics at --http-metrics, which doctor notes', async () => {
    await using agent = await startAgent(['--http-metrics', '127.0.0.1:0'])
    const [, port] = /port (\d+) serves the metrics/.exec((await agent.ask('doctor')).out) ?? []
    const served: string[] = []
    for (const { method, path } of Object.values(routes)) {
      const headers = { 'Content-Type': 'application/json' }
      const { status } = await fetch(`http://127.0.0.1:${port}${path}`, { method, headers })
      if (status !== 404) served.push(`${path} ${status}`)
    }
    expect(served).toEqual(['/v1/live 200', '/v1/ready 200', '/v1/metrics 200'])
  })

  test('keeps the link with the token, and payloads, out of the log', async () => {
    await using agent = await startAgent(['--ui', '--log-format', 'text'])
    expect(agent.terminal.log).toContain(`${agent.url}/`)
    expect(agent.terminal.log).not.toContain(agent.token)
    await agent.ask('event signed-up horse')
    await agent.terminal.until(({ log }) => log.includes('signed-up'))
    expect(agent.terminal.log).not.toContain('horse')
  })
})
