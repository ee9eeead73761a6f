// A call of an adapter fails if it cannot reach all members that it concerns.

import { EventEmitter } from 'node:events'
import { expect, test, vi } from 'vitest'
import { graphqlPubSub } from '../../src/adapters/graphql.ts'
import { mqEmitter } from '../../src/adapters/mqemitter.ts'
import { socketIoAdapter } from '../../src/adapters/socketio.ts'
import type { Node } from '../../src/index.ts'
import { simCluster } from '../../src/testing/index.ts'

function adapterOn(node: Node, server: object = { encoder: {} }) {
  const Adapter = socketIoAdapter(node, { requestsTimeout: 30_000 })
  return new Adapter(Object.assign(new EventEmitter(), { name: '/', server }))
}

async function servers() {
  const cluster = await simCluster({ nodes: 3, options: { logger: false } })
  const first = adapterOn(cluster.node('n1'))
  for (const node of cluster.nodes.slice(1)) adapterOn(node)
  await cluster.run(2000)
  const fetch = () => first.fetchSockets({ rooms: new Set() })
  return Object.assign(cluster, { first, fetch })
}

test('Socket.IO waits for a blocked server although it has failed, until its clients give up', async () => {
  await using cluster = await servers()
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  using _ = { [Symbol.dispose]: () => void vi.useRealTimers() }
  cluster.freeze('n3', 120_000)
  const ended = vi.fn()
  cluster.fetch().then(ended, ended)
  await cluster.run(20_000)
  expect(cluster.node('n1').members({ status: 'failed' })).toHaveLength(1)
  cluster.fetch().then(ended, ended)
  await cluster.run(2000)
  expect(await cluster.complete(cluster.first.serverCount())).toBe(3)
  await vi.advanceTimersByTimeAsync(30_000)
  const error = new Error('timeout reached: only 1 responses received out of 2')
  expect(ended.mock.calls).toEqual([[error], [error]])
  await cluster.run(30_000)
  expect(await cluster.complete(cluster.fetch())).toEqual([])
})

test('Socket.IO does not wait for a blocked server that has then been killed', async () => {
  await using cluster = await servers()
  cluster.freeze('n3', 120_000)
  await cluster.run(20_000)
  const fetched = cluster.fetch()
  cluster.kill('n3')
  expect(await cluster.complete(fetched, { withinMs: 3000 })).toEqual([])
})

test('after the end of the node, each call with a promise or callback fails', async () => {
  await using cluster = await servers()
  const node = cluster.node('n1')
  const [pubSub, emitter] = [graphqlPubSub(node), mqEmitter(node)]
  await cluster.complete(node.leave())
  const left = { code: 'HEARSAY_LEFT' }
  await expect(cluster.complete(cluster.fetch())).rejects.toMatchObject(left)
  await expect(pubSub.publish('ORDER', 1)).rejects.toMatchObject(left)
  expect(await new Promise((done) => emitter.emit({ topic: 'order' }, done))).toMatchObject(left)
})

test('a node takes a second adapter only from the same server, or after the first has closed', async () => {
  await using cluster = await simCluster({ nodes: 1 })
  const [node, server] = [cluster.node('n1'), { encoder: {} }]
  adapterOn(node, server)
  const replacement = adapterOn(node, server)
  expect(() => adapterOn(node)).toThrow('two adapters on one node')
  replacement.close()
  adapterOn(node)
})
