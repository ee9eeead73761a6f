// On real sockets, listeners and handlers run in the async context of their registration.

import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, test } from 'vitest'
import { createNode } from '../../src/index.ts'

test('no listener runs in the context of the request that opened the connection', async () => {
  const context = new AsyncLocalStorage<string>()
  await using a = await createNode({ name: 'a', label: 'test', bind: '127.0.0.1:0', logger: false })
  await using b = await createNode({
    name: 'b',
    label: 'test',
    bind: '127.0.0.1:0',
    join: a.address,
    logger: false,
  })
  await a.ready({ atLeast: 2 })
  const seen: unknown[] = []
  const note = () => void seen.push(context.getStore())
  b.onRequest('x', () => '')
  await context.run('request', () => a.request('b', 'x'))
  await context.run('registration', () => {
    a.onRequest('x', note)
    a.channel('x').on(note)
    return a.topic('x').subscribe(note)
  })
  await context.run('request', async () => {
    await a.request('a', 'x')
    await b.request('a', 'x')
    await b.channel('x').send('a', '')
    await b.topic('x').publish('')
  })
  expect(seen).toEqual(Array(4).fill('registration'))
})
