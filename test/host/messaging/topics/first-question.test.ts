// The first question of a Socket.IO server, which does not know the other servers yet, in virtual time.

import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { TYPE } from '../../../../src/adapters/socketio/messages.ts'
import { OtherServers } from '../../../../src/adapters/socketio/other-servers.ts'
import { simCluster } from '../../../../src/testing/index.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }))
afterEach(() => void vi.useRealTimers())

/** n1 to n3 are servers, and n4 subscribes to something else. */
async function start(nodes = 4) {
  const cluster = await simCluster({ nodes })
  const serve = (name: string) =>
    new OtherServers(
      { node: cluster.node(name), key: 'io', timeoutMs: 5000 },
      { name: '/', server: {} },
      (_, reply) => reply(TYPE.sockets, {}),
    )
  const first = serve('n1')
  for (const name of ['n2', 'n3']) serve(name)
  void cluster
    .node('n4')
    .topic('other')
    .subscribe(() => {})
  await cluster.run(3000)
  const ask = async () => {
    const startMs = cluster.nowMs
    const calls = Promise.all([first.ask(TYPE.fetchSockets, {}), first.names()])
    const [{ answerByName, asked }, names] = await cluster.complete(calls)
    // Socket.IO waits for as many counts as there are servers.
    expect(asked).toBe(names.length)
    return { answers: answerByName.size, ms: cluster.nowMs - startMs }
  }
  return Object.assign(cluster, { ask })
}

test.each([4, 50])('among %i members, it waits for a blocked server', async (nodes) => {
  await using cluster = await start(nodes)
  cluster.freeze('n3', 3000)
  expect(await cluster.ask()).toMatchObject({ answers: 2 })
})

test.each([0, 40])(
  'it waits only a second for a blocked bystander with %i more topics',
  async (count) => {
    await using cluster = await start()
    for (let at = 0; at < count; at++)
      void cluster
        .node('n4')
        .topic(`t${at}`)
        .subscribe(() => {})
    await cluster.run(3000)
    cluster.freeze('n4', 4000)
    const { answers, ms } = await cluster.ask()
    expect(answers).toBe(2)
    expect(ms).toBeLessThan(1100)
  },
)

test.each(['kill', 'crash'] as const)('after a %s, it ends with the suspicion', async (fault) => {
  await using cluster = await start()
  let dueMs = cluster.nowMs + 1000
  cluster.node('n1').on('member-suspect', () => {
    dueMs = Math.max(dueMs, cluster.nowMs)
  })
  cluster[fault]('n3')
  expect(await cluster.ask()).toMatchObject({ answers: 1 })
  expect(cluster.nowMs).toBeLessThan(dueMs + 100)
})
