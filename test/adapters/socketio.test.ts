// Three Socket.IO servers as one, also while one of them is killed or frozen.

import { createRequire } from 'node:module'
import { expect, test, vi } from 'vitest'
import { Servers } from './support/servers.ts'

interface Client {
  readonly connected: boolean
  on(event: string, listener: (value: unknown) => void): void
  disconnect(): void
}
const { io } = createRequire(import.meta.url)('socket.io-client') as {
  io: (url: string, options: object) => Client
}

interface Fetched {
  readonly sockets: number
  readonly ms: number
}

const isOver = { timeout: 20_000, interval: 20 }

test('three servers reach all clients, no answer waits for one that is killed, and none leaves out a frozen one', async () => {
  await using servers = await Servers.start('socketio')
  const [one, other, last] = servers.all
  const clients = servers.all.map(({ url }) => io(url, { transports: ['websocket'] }))
  const heard: unknown[] = []
  for (const client of clients) client.on('bytes', (value) => heard.push(value))
  const fetched = () => one.get<Fetched>('/fetch')
  /** The fastest of five answers, since other processes may keep the processor from one of them. */
  const fastestMs = async () => {
    const answers = []
    for (let i = 0; i < 5; i++) answers.push((await fetched()).ms)
    return Math.min(...answers)
  }
  try {
    await vi.waitFor(async () => expect((await fetched()).sockets).toBe(3), isOver)
    await one.get('/emit')
    await vi.waitFor(() => expect(heard).toHaveLength(3), isOver)
    expect(heard).toEqual(Array(3).fill({ deep: [Buffer.from('tea')] }))

    // The limit grows with the time that this machine needs while all servers run.
    const limitMs = Math.max(50, 5 * (await fastestMs()))
    await last.kill()
    expect((await fetched()).sockets).toBe(2)
    expect(await fastestMs()).toBeLessThan(limitMs)

    other.freeze()
    await expect(fetched()).rejects.toThrow('timeout reached')

    other.thaw()
    await vi.waitFor(async () => expect((await fetched()).sockets).toBe(2), isOver)
  } finally {
    for (const client of clients) client.disconnect()
  }
})
