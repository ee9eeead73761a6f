// Tests that a browser sends the token once and then uses a cookie.

import { describe, expect, test } from 'vitest'
import { Sessions } from '../../src/agent/http/sessions.ts'
import { type RunningAgent, startAgent } from './support/running-agent.ts'

const open = async (agent: RunningAgent, token: string): Promise<Response> =>
  await post(agent, '/session', { Authorization: `Bearer ${token}` })

async function post(
  agent: RunningAgent,
  path: string,
  headers: Readonly<Record<string, string>>,
): Promise<Response> {
  const all = { 'Content-Type': 'application/json', ...headers }
  return await fetch(new URL(path, agent.url), { method: 'POST', headers: all, body: '{}' })
}

const cookieOf = (response: Response): string =>
  (response.headers.get('set-cookie') ?? '').split(';')[0] ?? ''

test('the cookie is hidden from scripts and other sites, and does not hold the token', async () => {
  await using agent = await startAgent(['--ui'])
  const answer = await open(agent, agent.token)
  const cookie = answer.headers.get('set-cookie')
  expect(answer.status).toBe(204)
  expect(cookie).toMatch(/^hearsay-\d+=[\w-]+; HttpOnly; SameSite=Strict$/)
  expect(cookie).not.toContain(agent.token)
})

test('the cookie of a new token replaces the old one of its port, and no other', () => {
  const nameOf = (token: string, host: string) =>
    new Sessions({ token, mayWrite: false }).cookie(host).split('=')[0]
  expect(nameOf('new', 'localhost:7980')).toBe(nameOf('old', 'localhost:7980'))
  expect(nameOf('old', 'localhost:7981')).not.toBe(nameOf('old', 'localhost:7980'))
})

test('only the cookie of another token for this port is outdated', () => {
  const cookieOf = (token: string, host: string) =>
    new Sessions({ token, mayWrite: false }).cookie(host).split(';')[0]
  const sessions = new Sessions({ token: 'new', mayWrite: false })
  const cookies = [
    cookieOf('old', 'a:7980'),
    cookieOf('old', 'a:7981'),
    cookieOf('new', 'a:7980'),
    undefined,
  ]
  expect(cookies.map((one) => sessions.isOutdated(one, 'a:7980'))).toEqual([
    true,
    false,
    false,
    false,
  ])
})

test('a wrong token opens no session', async () => {
  await using agent = await startAgent(['--ui'])
  const answer = await open(agent, 'guess')
  expect([answer.status, answer.headers.get('set-cookie')]).toEqual([401, null])
})

test('an agent without web pages has no sessions', async () => {
  await using agent = await startAgent()
  expect((await open(agent, agent.token)).status).toBe(404)
})

describe('a browser with the cookie', () => {
  test.each([
    ['--ui', 401],
    ['--ui-write', 200],
  ])('can make changes only with --ui-write: %s', async (flag, status) => {
    await using agent = await startAgent([flag])
    const cookie = cookieOf(await open(agent, agent.token))
    const crossSite = { Cookie: cookie, 'Sec-Fetch-Site': 'same-site' }
    expect((await post(agent, '/v1/leave', crossSite)).status).toBe(403)
    expect((await post(agent, '/v1/leave', { Cookie: cookie })).status).toBe(status)
  })

  test('can read if reads need the token', () => {
    const sessions = new Sessions({ token: 'secret', mayWrite: false })
    const cookie = sessions.cookie('localhost:7980').split(';')[0]
    const admits = (header: string | undefined) => sessions.admits(header, 'read')
    expect(admits(`theme=dark; ${cookie}`)).toBe(true)
    expect(
      [undefined, '', 'theme=dark', `${cookie}x`, `${cookie?.split('=')[0]}=`].some(admits),
    ).toBe(false)
    expect(new Sessions({ token: 'other', mayWrite: true }).admits(cookie, 'read')).toBe(false)
  })
})
