// Tests the limits for clients of the HTTP API: many requests at once, unread answers, idle
// connections, and requests that ask other members.

import { EventEmitter, once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { connect, type Socket } from 'node:net'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { Throttle } from '../../src/agent/http/throttle.ts'
import { Traffic, UNREAD_BYTES_MAX } from '../../src/agent/http/traffic.ts'
import { type RunningAgent, startAgent } from './support/running-agent.ts'

afterEach(() => void vi.useRealTimers())

describe('turns', () => {
  test('the next task starts after a pause as long as the previous task', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'setImmediate'] })
    const clock = { ms: 0 }
    const throttle = new Throttle(() => clock.ms)
    const begun: string[] = []
    throttle.take(() => {
      begun.push('first')
      clock.ms += 80
    })
    throttle.take(() => begun.push('second'))
    await vi.advanceTimersByTimeAsync(79)
    expect(begun).toEqual(['first'])
    await vi.advanceTimersByTimeAsync(2)
    expect(begun).toEqual(['first', 'second'])
  })
})

describe('unread answers', () => {
  test('close the connection of a client that stops reading for ten seconds', () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'setTimeout', 'setImmediate'] })
    const traffic = new Traffic()
    const [idle, reader] = [new FakeSocket(1000), new FakeSocket(1000)]
    for (const socket of [idle, reader]) admit(traffic, socket)
    for (let second = 0; second < 13; second++) {
      reader.bytesWritten += 10
      vi.advanceTimersByTime(1000)
    }
    expect([idle.destroyed, reader.destroyed]).toEqual([true, false])
    expect(traffic.droppedCount).toBe(1)
  })

  test('close the fullest connections if all together use too much memory', () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'setTimeout', 'setImmediate'] })
    const traffic = new Traffic()
    const sockets = [0.2, 0.6, 0.3].map((part) => new FakeSocket(part * UNREAD_BYTES_MAX))
    for (const socket of sockets) admit(traffic, socket)
    vi.advanceTimersByTime(100)
    admit(traffic, new FakeSocket(0))
    vi.advanceTimersByTime(100)
    expect(sockets.map((one) => one.destroyed)).toEqual([false, true, false])
  })
})

describe('a real server', () => {
  test('a few requests sent at once are answered in order', async () => {
    await using agent = await startAgent()
    const socket = open(agent)
    socket.write(ask(agent, '/v1/members/ann') + ask(agent, '/nothing') + ask(agent, '/v1/info'))
    const text = await readUntil(socket, '"kind":"Info"')
    expect(text.match(/HTTP\/1\.1 \d+/g)).toEqual(['HTTP/1.1 200', 'HTTP/1.1 404', 'HTTP/1.1 200'])
    socket.destroy()
  })

  test('a connection with hundreds of waiting requests is closed, others are answered', async () => {
    await using agent = await startAgent()
    const socket = open(agent)
    socket.write(ask(agent, '/v1/members').repeat(300))
    await once(socket.resume(), 'close')
    const metrics = await (await agent.read('/v1/metrics')).text()
    expect(metrics).toContain('hearsay_http_dropped_total 1\n')
    expect(agent.terminal.log).toContain('too many requests were waiting')
  })

  test('300 idle connections do not prevent a new one', async () => {
    await using agent = await startAgent()
    const sockets = Array.from({ length: 300 }, () => open(agent))
    await Promise.all(sockets.map((socket) => once(socket, 'connect')))
    expect((await agent.ask('members')).exit).toBe(0)
    for (const socket of sockets) socket.destroy()
  })

  test('requests that ask other members are limited', async () => {
    await using agent = await startAgent()
    const statuses: number[] = []
    for (let i = 0; i < 60; i++) {
      const path = i % 2 === 0 ? '/v1/views' : '/v1/state/own/keys?sync=1'
      const answer = await agent.read(path)
      await answer.text()
      statuses.push(answer.status)
    }
    expect([statuses[0], statuses.at(-1)]).toEqual([200, 429])
  })

  test.each(['/v1/views', '/v1/state/own/keys?sync=1', '/v1/state/compare?name=kv&key=k'])(
    '%s asks other members, and is limited',
    async (path) => {
      await using agent = await startAgent()
      const statuses: number[] = []
      // The limit refills meanwhile, so a slow machine needs more requests to reach it.
      while (statuses.length < 300 && statuses.at(-1) !== 429) {
        const answer = await agent.read(path)
        await answer.text()
        statuses.push(answer.status)
      }
      expect([statuses[49], statuses.at(-1)]).toEqual([200, 429])
    },
  )
})

class FakeSocket extends EventEmitter {
  destroyed = false
  bytesWritten: number
  readonly writableLength: number

  constructor(unreadBytes: number) {
    super()
    this.writableLength = unreadBytes
    this.bytesWritten = unreadBytes
  }

  destroy(): void {
    this.destroyed = true
  }
}

function admit(traffic: Traffic, socket: FakeSocket): void {
  const [request, response] = [{ socket }, new EventEmitter()] as unknown[]
  traffic.admit(request as IncomingMessage, response as ServerResponse, () => undefined)
}

function open({ url }: RunningAgent): Socket {
  const { hostname, port } = new URL(url)
  return connect({ host: hostname, port: Number(port) }).on('error', () => undefined)
}

function ask({ url, token }: RunningAgent, path: string): string {
  return `GET ${path} HTTP/1.1\r\nHost: ${new URL(url).host}\r\nAuthorization: Bearer ${token}\r\n\r\n`
}

async function readUntil(socket: Socket, wanted: string): Promise<string> {
  let text = ''
  for await (const part of socket.iterator({ destroyOnReturn: false })) {
    text += String(part)
    if (text.includes(wanted)) break
  }
  return text
}
