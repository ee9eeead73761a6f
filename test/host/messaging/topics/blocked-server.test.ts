// Questions of Socket.IO beside a server that is blocked or gone, in virtual time.

import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { TYPE } from '../../../../src/adapters/socketio/messages.ts'
import { OtherServers } from '../../../../src/adapters/socketio/other-servers.ts'
import { simCluster } from '../../../../src/testing/index.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }))
afterEach(() => void vi.useRealTimers())

async function start() {
  const cluster = await simCluster({ nodes: 3 })
  const [first] = cluster.nodes.map(
    (node) =>
      new OtherServers(
        { node, key: 'io', timeoutMs: 5000 },
        { name: '/', server: {} },
        (_, reply) => reply(TYPE.sockets, {}),
      ),
  )
  const ask = async (timeoutMs?: number) => {
    const outcome = await first?.ask(TYPE.fetchSockets, {}, { timeoutMs })
    return { result: outcome?.error?.message ?? outcome?.answerByName.size, atMs: cluster.nowMs }
  }
  const suspectedMs = new Promise<number>((done) =>
    cluster.node('n1').on('member-suspect', () => done(cluster.nowMs)),
  )
  await cluster.run(3000)
  await cluster.complete(ask())
  return Object.assign(cluster, { ask, suspectedMs })
}

test('questions wait for a blocked server, before and after the cluster suspects it', async () => {
  await using cluster = await start()
  cluster.freeze('n3', 4000)
  const outcomes = Promise.all([cluster.ask(), cluster.suspectedMs.then(() => cluster.ask())])
  expect(await cluster.complete(outcomes)).toMatchObject([{ result: 2 }, { result: 2 }])
})

test.each(['kill', 'crash'] as const)(
  'after a %s, they wait only until the suspicion',
  async (fault) => {
    await using cluster = await start()
    cluster[fault]('n3')
    const { result, atMs } = await cluster.complete(cluster.ask())
    expect(result).toBe(1)
    expect(atMs).toBeLessThan((await cluster.complete(cluster.suspectedMs)) + 15)
    const startMs = cluster.nowMs
    expect((await cluster.complete(cluster.ask())).atMs).toBeLessThan(startMs + 5)
  },
)

test('a short limit ends with an error, and so does a long one', async () => {
  await using cluster = await start()
  cluster.freeze('n3', 60_000)
  const outcomes = Promise.all([cluster.ask(4000), cluster.ask(5000)])
  await cluster.run(4000)
  vi.advanceTimersByTime(5000)
  expect(await outcomes).toMatchObject([
    { result: expect.stringMatching(/^timeout/) },
    { result: expect.stringMatching(/^timeout/) },
  ])
})
