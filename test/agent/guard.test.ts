// Tests the access rules of the HTTP API: hosts, origins, media types, tokens, scopes and rates, as
// functions and with a real server.

import { setMaxListeners } from 'node:events'
import { request } from 'node:http'
import { connect } from 'node:net'
import { describe, expect, test } from 'vitest'
import { AgentClient } from '../../src/agent/client.ts'
import { AccessGuard, allowedHosts, judgeHead } from '../../src/agent/http/guard.ts'
import { routes } from '../../src/agent/http/routes.ts'
import { TokenBucket } from '../../src/core/base/token-bucket.ts'
import { type RunningAgent, startAgent } from './support/running-agent.ts'

const hosts = allowedHosts(7980, ['gossip.example'])
const get = (...rawHeaders: readonly string[]) => judgeHead({ method: 'GET', rawHeaders }, hosts)
const post = (...rawHeaders: readonly string[]) => judgeHead({ method: 'POST', rawHeaders }, hosts)

describe('the Host header', () => {
  test.each(['127.0.0.1:7980', 'localhost:7980', 'LOCALHOST:7980', '[::1]:7980', 'gossip.example'])(
    '%s is allowed',
    (host) => {
      expect(get('Host', host)).toBeUndefined()
    },
  )

  test.each([
    'evil.example:7980',
    '0.0.0.0:7980',
    '127.0.0.1',
    '127.0.0.1:80',
    'localhost:7980.evil.example',
    '127.0.0.1:7980@evil.example',
    '',
  ])('%j gives status 421', (host) => {
    expect(get('Host', host)?.status).toBe(421)
  })

  test('a missing or repeated header gives status 421', () => {
    expect(get()?.status).toBe(421)
    expect(get('Host', '127.0.0.1:7980', 'host', '127.0.0.1:7980')?.status).toBe(421)
  })
})

describe('the origin of a request', () => {
  const host = ['Host', '127.0.0.1:7980'] as const

  test('requests from the same origin are allowed', () => {
    expect(get(...host, 'Origin', 'http://127.0.0.1:7980')).toBeUndefined()
  })

  test.each(['http://evil.example', 'null', 'http://localhost:7980', 'https://127.0.0.1:7980'])(
    'the origin %s is rejected with any method',
    (origin) => {
      expect(get(...host, 'Origin', origin)?.status).toBe(403)
      expect(post(...host, 'Origin', origin)?.status).toBe(403)
    },
  )

  test('requests from other sites are rejected, others are not', () => {
    expect(get(...host, 'Sec-Fetch-Site', 'cross-site')?.status).toBe(403)
    expect(get(...host, 'Sec-Fetch-Site', 'same-site')?.status).toBe(403)
    expect(get(...host, 'Sec-Fetch-Site', 'same-origin')).toBeUndefined()
    expect(get(...host, 'Sec-Fetch-Site', 'none')).toBeUndefined()
  })

  test('a PUT accepts text and bytes, and PUT and DELETE need no content type', () => {
    const judged = (method: string, ...type: readonly string[]) =>
      judgeHead({ method, rawHeaders: [...host, ...type] }, hosts)?.status
    expect(judged('PUT', 'Content-Type', 'text/plain')).toBeUndefined()
    expect(judged('PUT', 'Content-Type', 'text/plain; charset="UTF-8"')).toBeUndefined()
    expect(judged('PUT', 'Content-Type', 'application/json;charset="utf-8"')).toBeUndefined()
    expect(judged('PUT', 'Content-Type', 'application/octet-stream')).toBeUndefined()
    expect(judged('PUT', 'Content-Type', 'multipart/form-data')).toBe(415)
    expect(judged('PUT')).toBeUndefined()
    expect(judged('PUT', 'Origin', 'http://evil.example')).toBe(403)
    expect(judged('DELETE')).toBeUndefined()
    expect(judged('DELETE', 'Content-Type', 'text/plain')).toBe(415)
    expect(judged('DELETE', 'Origin', 'http://evil.example')).toBe(403)
  })

  test('an unsupported method is rejected later, whatever its content type', () => {
    const rawHeaders = [...host, 'Content-Type', 'text/plain']
    for (const method of ['PATCH', 'OPTIONS', 'TRACE']) {
      expect(judgeHead({ method, rawHeaders }, hosts)).toBeUndefined()
      const foreign = [...rawHeaders, 'Origin', 'http://evil.example']
      expect(judgeHead({ method, rawHeaders: foreign }, hosts)?.status).toBe(403)
    }
  })

  test('a compressed body is rejected, because it would be stored compressed', () => {
    const judged = (method: string, coding: string) =>
      judgeHead({ method, rawHeaders: [...host, 'content-encoding', coding] }, hosts)
    expect(judged('PUT', 'gzip')).toMatchObject({ status: 415, code: 'media-type' })
    expect(judged('PUT', 'gzip')?.message).toContain('send it without Content-Encoding')
    expect(judged('DELETE', 'identity, br')?.status).toBe(415)
    expect(judged('PUT', 'Identity')).toBeUndefined()
    expect(judged('PUT', '')).toBeUndefined()
  })

  test('a change must have the type JSON, which an HTML form cannot send', () => {
    expect(post(...host)?.status).toBe(415)
    expect(post(...host, 'Content-Type', 'text/plain')?.status).toBe(415)
    expect(post(...host, 'Content-Type', 'application/x-www-form-urlencoded')?.status).toBe(415)
    expect(post(...host, 'Content-Type', 'application/json')).toBeUndefined()
    expect(post(...host, 'Content-Type', 'application/json; charset=utf-8')).toBeUndefined()
  })
})

describe('access control', () => {
  const token = 'a-good-token-of-some-length'
  const newGuard = () => new AccessGuard({ token, openRead: true })

  test('reads need no token, changes do', () => {
    const guard = newGuard()
    expect(guard.judge('read', undefined, 0).kind).toBe('pass')
    expect(guard.judge('write', undefined, 0)).toMatchObject({ refusal: { status: 401 } })
    expect(guard.judge('admin', `Bearer ${token}`, 0).kind).toBe('pass')
    expect(guard.judge('admin', `bearer ${token}`, 0).kind).toBe('pass')
    expect(guard.judge('admin', `Basic ${token}`, 0).kind).toBe('refuse')
  })

  test('the error for a missing or wrong token names the page that describes it', () => {
    for (const sent of [undefined, 'Bearer guess']) {
      const verdict = newGuard().judge('write', sent, 0)
      const told = verdict.kind === 'refuse' ? verdict.refusal.message : ''
      expect(told).toContain('docs/http-api.md')
    }
  })

  test('reads from other machines need the token', () => {
    const guard = new AccessGuard({ token, openRead: false })
    expect(guard.judge('read', undefined, 0).kind).toBe('refuse')
    expect(guard.judge('read', `Bearer ${token}`, 0).kind).toBe('pass')
  })

  test('a wrong token is rejected even if none is needed', () => {
    expect(newGuard().judge('read', 'Bearer guess', 0).kind).toBe('refuse')
  })

  test('answers are delayed from the sixth wrong token on, until a minute passes without one', () => {
    const guard = newGuard()
    const guess = (nowMs: number) => guard.judge('admin', 'Bearer guess', nowMs)
    for (let i = 0; i < 5; i++) expect(guess(i)).toMatchObject({ slowly: false })
    expect(guess(6)).toMatchObject({ slowly: true })
    expect(guess(70_000)).toMatchObject({ slowly: false })
  })

  test('many wrong tokens in a row give status 429', () => {
    const guard = newGuard()
    const statuses = Array.from({ length: 40 }, () => guard.judge('admin', 'Bearer guess', 0))
    expect(statuses.at(-1)).toMatchObject({ refusal: { status: 429 } })
  })

  test('changes are limited to 50 per second, with bursts of 100', () => {
    const bucket = new TokenBucket(100, 50)
    const taken = Array.from({ length: 150 }, () => bucket.spend(0)).filter(Boolean)
    expect(taken).toHaveLength(100)
    expect(bucket.spend(19)).toBe(false)
    expect(bucket.spend(40)).toBe(true)
  })
})

describe('a real server', () => {
  test('sends the security headers and no CORS headers with every answer', async () => {
    await using agent = await startAgent()
    const answers = [
      await ask(agent, 'GET', '/v1/health'),
      await ask(agent, 'GET', '/nothing'),
      await ask(agent, 'GET', '/v1/health', { Host: 'evil.example' }),
      await ask(agent, 'POST', '/v1/leave', { 'Content-Type': 'application/json' }),
    ]
    expect(answers.map((one) => one.status)).toEqual([200, 404, 421, 401])
    for (const { headers } of answers) {
      expect(headers['content-security-policy']).toContain("default-src 'none'")
      expect(headers['x-content-type-options']).toBe('nosniff')
      expect(headers['cache-control']).toBe('no-store')
      expect(headers['access-control-allow-origin']).toBeUndefined()
    }
  })

  test('rejects requests with a rebound DNS name, event streams included', async () => {
    await using agent = await startAgent()
    for (const path of ['/v1/members', '/v1/events', '/nothing']) {
      const answer = await ask(agent, 'GET', path, { Host: 'rebound.example:7980' })
      expect(answer.status).toBe(421)
      expect(answer.body).not.toContain('ann')
    }
  })

  test('makes no change without the token', async () => {
    await using agent = await startAgent()
    for (const { method, path, scope } of Object.values(routes)) {
      if (method === 'GET') continue
      const json = { 'Content-Type': 'application/json' }
      const answer = await ask(agent, method, path.replaceAll(/:[a-z]+/g, 'ann'), json)
      expect([scope, answer.status]).toEqual([scope, 401])
    }
    expect(agent.world.calls).toEqual([])
  })

  test('rejects a CORS preflight request', async () => {
    await using agent = await startAgent()
    const answer = await ask(agent, 'OPTIONS', '/v1/leave', { Origin: 'http://evil.example' })
    expect(answer.status).toBe(403)
  })

  test('limits the size and depth of bodies, and checks their fields', async () => {
    await using agent = await startAgent()
    const send = async (body: string) => (await change(agent, '/v1/events', body)).status
    expect(await send(JSON.stringify({ name: 'x', payload: 'y'.repeat(70_000) }))).toBe(413)
    expect(await send(`${'['.repeat(40)}${']'.repeat(40)}`)).toBe(400)
    expect(await send('{"name":')).toBe(400)
    expect(await send('{"name":""}')).toBe(400)
    expect(await send('{"name":"x","surprise":1}')).toBe(400)
    expect(await send('{"name":"x","payload":"brackets in text are fine: [[[[{{{{"}')).toBe(200)
  })

  test('an error has a code and a message, and never a stack or a path', async () => {
    await using agent = await startAgent()
    const answer = await change(agent, '/v1/members/broken/remove', '{}')
    expect(answer.status).toBe(500)
    expect(answer.body).toBe(
      '{"error":{"code":"internal","message":"internal error of the agent; its log has the details"}}\n',
    )
  })
})

describe('invalid HTTP', () => {
  test.each([
    ['two Host headers', 421, ['GET /v1/health HTTP/1.1', 'Host: HOST', 'Host: HOST']],
    ['no Host header', 421, ['GET /v1/health HTTP/1.1']],
    ['no Host header in HTTP/1.0', 421, ['GET /v1/health HTTP/1.0']],
    [
      'an absolute address with a good Host',
      404,
      ['GET http://evil.example/x HTTP/1.1', 'Host: HOST'],
    ],
    ['headers beyond 8 KiB', 431, ['GET / HTTP/1.1', 'Host: HOST', `X: ${'x'.repeat(9000)}`]],
    ['nonsense', 400, ['\u0000\u0001\u0002']],
    [
      'a length and chunks at once',
      400,
      ['POST /v1/events HTTP/1.1', 'Host: HOST', 'Content-Length: 2', 'Transfer-Encoding: chunked'],
    ],
  ] as const)('%s: %d', async (_, status, lines) => {
    await using agent = await startAgent()
    const { host } = new URL(agent.url)
    const head = lines.map((line) => line.replace('HOST', host)).join('\r\n')
    expect(await statusOf(agent, `${head}\r\nConnection: close\r\n\r\n`)).toBe(status)
  })

  test('a client that disconnects in the middle of a body causes no error in the log', async () => {
    await using agent = await startAgent()
    const { host, hostname, port } = new URL(agent.url)
    const socket = connect({ host: hostname, port: Number(port) })
    const head = ['PUT /v1/state/own/keys/k HTTP/1.1', `Host: ${host}`, 'Content-Length: 9']
    socket.write([...head, `Authorization: Bearer ${agent.token}`, '', 'cut'].join('\r\n'))
    await ask(agent, 'GET', '/v1/health')
    socket.resetAndDestroy()
    for (let i = 0; i < 3; i++) await ask(agent, 'GET', '/v1/health')
    expect((await agent.read('/v1/state/own/keys/k')).status).toBe(404)
    expect(agent.terminal.log).not.toContain('HTTP API')
  })

  test('the 33rd event stream is rejected', async () => {
    await using agent = await startAgent()
    const place = { url: agent.url, token: agent.token, foundBy: 'flag' } as const
    const ending = new AbortController()
    setMaxListeners(0, ending.signal)
    const client = new AgentClient(place, { timeoutMs: 5000, signal: ending.signal })
    for (let i = 0; i < 32; i++) await client.events()
    await expect(client.events()).rejects.toMatchObject({
      message: 'the limit of 32 open event streams is reached',
    })
    ending.abort()
  })

  test('a HEAD request for an event stream does not use up a place', async () => {
    await using agent = await startAgent()
    for (let i = 0; i < 33; i++) {
      const { status, headers } = await agent.read('/v1/events', { method: 'HEAD' })
      expect([status, headers.get('content-type')]).toEqual([200, 'text/event-stream'])
    }
    const place = { url: agent.url, token: agent.token, foundBy: 'flag' } as const
    const client = new AgentClient(place, { timeoutMs: 5000, signal: new AbortController().signal })
    const items = await client.events()
    agent.world.broadcast('ann', 'hello', new Uint8Array())
    expect((await items.next()).value?.kind).toBe('user')
    await items.return()
  })
})

/** Sends bytes as they are and reads the status of the answer. */
async function statusOf({ url }: RunningAgent, bytes: string): Promise<number> {
  const { hostname, port } = new URL(url)
  return await new Promise((resolve, reject) => {
    const socket = connect({ host: hostname, port: Number(port) }, () => socket.write(bytes))
    let text = ''
    socket.setEncoding('latin1')
    socket.on('data', (part: string) => {
      text += part
    })
    socket.on('error', reject)
    socket.on('close', () => resolve(Number(/^HTTP\/1\.[01] (\d{3})/.exec(text)?.[1])))
  })
}

interface Answer {
  readonly status: number
  readonly headers: NodeJS.Dict<string | string[]>
  readonly body: string
}

async function change(agent: RunningAgent, path: string, body: string): Promise<Answer> {
  const headers = {
    'Content-Type': 'application/json',
    Authorization: `Bearer ${agent.token}`,
  }
  return await ask(agent, 'POST', path, headers, body)
}

async function ask(
  agent: RunningAgent,
  method: string,
  path: string,
  headers: Record<string, string> = {},
  body?: string,
): Promise<Answer> {
  return await new Promise((resolve, reject) => {
    const asked = request(
      new URL(path, agent.url),
      { method, headers, agent: false },
      (response) => {
        let text = ''
        response.setEncoding('utf8')
        response.on('data', (part: string) => {
          text += part
        })
        response.on('end', () => {
          resolve({ status: response.statusCode ?? 0, headers: response.headers, body: text })
        })
        response.on('error', reject)
      },
    )
    asked.on('error', reject)
    asked.end(body)
  })
}
