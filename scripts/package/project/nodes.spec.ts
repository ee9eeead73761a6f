// Real nodes under Jest, where the errors of Node's modules come from another realm.

import { mkdtempSync } from 'node:fs'
import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { expect, test } from '@jest/globals'
import { createNode, HearsayError } from 'hearsay'
import { serveAgent } from 'hearsay/agent'

test('a second node takes the next free port, and answers with the bytes of a buffer', async () => {
  const one = await createNode({ label: 'jest', bind: '127.0.0.1' })
  const other = await createNode({ label: 'jest', bind: '127.0.0.1', join: one.address })
  one.onRequest('greet', () => Buffer.from('hello'))
  expect((await other.request(one.name, 'greet')).text).toBe('hello')
  await Promise.all([one.close(), other.close()])
})

test('a node opens an empty data folder, and serves its dashboard and metrics', async () => {
  const state = { dataDir: mkdtempSync('data-') }
  const node = await createNode({ name: 'a', bind: '127.0.0.1:0', state })
  const { url, token, close } = await serveAgent(node)
  const headers = { Authorization: `Bearer ${token}` }
  for (const path of ['', 'v1/metrics'])
    expect((await fetch(url + path, { headers })).status).toBe(200)
  await close()
  await node.close()
})

test('an error of the required package is an instance of the imported class', async () => {
  const required = createRequire(resolve('package.json'))('hearsay')
  await expect(required.createNode({ probeIntervalMs: -1 })).rejects.toBeInstanceOf(HearsayError)
})
