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
import { HAS_FILE_MODES } from '../systems.ts'
import { startAgent } from './support/running-agent.ts'
import { inFolder } from './support/terminal.ts'

const closed: ExposureFacts = {
  hasKey: true,
  acceptsPlaintext: false,
  sendsPlaintext: false,
  isKeyListed: false,
  isApiExposed: false,
  trustsProxy: false,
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
  ['api-trusts-proxy', { trustsProxy: true }],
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

describe('--http-token-for-reads', () => {
  test('rejects reads from this machine without the token; commands send it', async () => {
    await using agent = await startAgent(['--http-token-for-reads'])
    const Authorization = `Bearer ${agent.token}`
    const status = async (path: string, headers = {}) =>
      (await fetch(agent.url + path, { headers })).status
    for (const path of ['/v1/members', '/v1/metrics', '/v1/events', '/v1/info']) {
      expect([path, await status(path)]).toEqual([path, 401])
    }
    expect(await status('/v1/members', { Authorization })).toBe(200)
    expect((await agent.ask('members')).exit).toBe(0)
  })

  test('is recommended if the API serves a proxy', async () => {
    await using agent = await startAgent(['--http-name', 'gossip.example'])
    expect(await (await fetch(`${agent.url}/v1/health`)).json()).toMatchObject({
      exposed: ['api-trusts-proxy'],
    })
    const metrics = await (await fetch(`${agent.url}/v1/metrics`)).text()
    expect(metrics).toContain('hearsay_exposed{how="api-trusts-proxy"} 1')
    expect(metrics).toContain('hearsay_exposed{how="plaintext-accepted"} 0')
    const { out } = await agent.ask('doctor -o json')
    expect(out).toContain('restart with --http-token-for-reads')
  })
})
