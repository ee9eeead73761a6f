// Tests that a connection does not keep the async context of the request that caused its dial.

import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, onTestFinished, test } from 'vitest'
import { realClock, type Transport } from '../../src/host/index.ts'
import { bindNodeTransport } from '../../src/node/transport.ts'

async function bind(): Promise<Transport> {
  const transport = await bindNodeTransport({ host: '127.0.0.1', port: 0, now: realClock().now })
  onTestFinished(() => transport.shutdown())
  return transport
}

test('the inputs of a dialled stream arrive outside the context of the caller', async () => {
  const storage = new AsyncLocalStorage<string>()
  const [client, server] = [await bind(), await bind()]
  server.listen((input) => {
    if (input.kind !== 'received') return
    server.write(input.stream, input.bytes)
    server.close(input.stream)
  })
  const seen: string[] = []
  await new Promise<void>((resolve) => {
    client.listen(({ kind }) => {
      seen.push(`${kind}: ${storage.getStore() ?? 'none'}`)
      if (kind === 'opened') storage.run('second request', () => client.write(1, Uint8Array.of(7)))
      if (kind === 'closed') resolve()
    })
    storage.run('first request', () => client.open(1, server.bound))
  })
  expect(seen).toEqual(['opened: none', 'received: none', 'closed: none'])
})
