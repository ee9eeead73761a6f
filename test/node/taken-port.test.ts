// A failed join names the port that the node took in place of the default one.

import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { create } from './fast-nodes.ts'

/** Starts a program that closes each connection. Returns its address. */
async function otherProgram(port: number): Promise<string> {
  const server = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

test.for([
  ['127.0.0.1', true],
  ['127.0.0.1:0', false],
] as const)(
  'with bind %s, the errors of a join name the port: %s',
  async ([bind, namesPort], { skip }) => {
    await otherProgram(7946).catch(() =>
      skip('port 7946 is in use, and may become free during the test'),
    )
    const join = await otherProgram(0)
    const node = await create({ bind, join, waitUntilReady: false })
    const advice = `took port ${node.bound.split(':')[1]}, since 7946 was not free`
    const calls = [
      node.join(join),
      node.ready({ timeoutMs: 50 }),
      node.state.ready({ required: true, timeoutMs: 50 }),
    ]
    for (const text of await Promise.all(calls.map((call) => call.then(() => 'joined', String)))) {
      expect(text).not.toBe('joined')
      expect(text.includes(advice), text).toBe(namesPort)
    }
  },
)
