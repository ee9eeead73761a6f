// Calls wait while a node joins, and `leave()` finishes the work that has begun.

import { describe, expect, test, vi } from 'vitest'
import { type SimCluster, simCluster } from '../../../../src/testing/index.ts'

const work = (cluster: SimCluster, ms: number) =>
  new Promise<string>((resolve) => cluster.after(ms, () => resolve('done')))
const spyLogger = () => ({ debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() })

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'a script that calls and leaves without waiting loses nothing (seed %i)',
  async (seed) => {
    await using cluster = await simCluster({ nodes: 3, seed, delayMs: 20 })
    const server = cluster.node('n3')
    const heard: string[] = []
    server.on('user', ({ name }) => heard.push(name))
    server.channel('x').on(({ text }) => heard.push(text))
    await cluster.complete(server.topic('x').subscribe(({ text }) => heard.push(text)))
    const script = cluster.start('script')
    void script.channel('x').send('n3', 'send')
    void script.channel('x').sendAll('sendAll')
    void script.topic('x').publish('publish')
    void script.broadcast('small')
    void script.broadcast('large', new Uint8Array(5000))
    await cluster.complete(script.leave())
    await cluster.run(5000)
    expect(heard.sort()).toEqual(['large', 'publish', 'send', 'sendAll', 'small'])
  },
)

describe('a call of a node that cannot join', () => {
  test('rejects after ten seconds, with the cause', async () => {
    await using cluster = await simCluster({ nodes: 1 })
    cluster.partition(['n1'])
    const publishing = cluster.start('n2').topic('x').publish('')
    await expect(cluster.complete(publishing, { withinMs: 10_001 })).rejects.toThrow(
      /^publish x: joining the cluster: not within 10000 ms.*10\.0\.0\.1/,
    )
  })

  test('keeps its own time limit, and is refused if too many wait', async () => {
    await using cluster = await simCluster({ nodes: 1 })
    cluster.partition(['n1'])
    const node = cluster.start('n2', { limits: { waitingMessages: 1 } })
    const first = node.request('n1', 'x', '', { timeoutMs: 100 })
    await expect(node.request('n1', 'x')).rejects.toThrow('wait for the join, which is the limit')
    await expect(cluster.complete(first)).rejects.toThrow('joining the cluster: not within 100 ms')
  })
})

describe('a node that leaves', () => {
  test('answers a request that takes most of its time limit', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    cluster.node('n2').onRequest('work', () => work(cluster, 4500))
    const asking = cluster.node('n1').request('n2', 'work')
    await cluster.run(100)
    await cluster.complete(cluster.node('n2').leave())
    expect((await asking).text).toBe('done')
  })

  test('under steady load answers every request that was made while it counted as alive', async () => {
    await using cluster = await simCluster({ nodes: 3 })
    const client = cluster.node('n1')
    cluster.node('n2').onRequest('work', () => work(cluster, 300))
    cluster.after(500, () => void cluster.node('n2').leave())
    const asking = []
    while (client.members({ status: 'alive' }).length === 3) {
      asking.push(client.request('n2', 'work').then(({ text }) => text, String))
      await cluster.run(10)
    }
    expect(new Set(await cluster.complete(Promise.all(asking)))).toEqual(new Set(['done']))
    expect(asking.length).toBeLessThan(150)
  })

  test('keeps its time limit, and reports the work that was left', async () => {
    const [logger, onUnfinished] = [spyLogger(), vi.fn()]
    await using cluster = await simCluster({ nodes: 2, options: { logger } })
    const node = cluster.node('n2')
    node.onRequest('work', () => work(cluster, 60_000))
    cluster
      .node('n1')
      .request('n2', 'work')
      .catch(() => {})
    await cluster.run(100)
    cluster.freeze('n1', 3000)
    const sending = node
      .channel('x')
      .send('n1', '')
      .catch(({ code }) => code)
    void node.broadcast('large', new Uint8Array(5000), { acks: 1 })
    await cluster.complete(node.leave({ timeoutMs: 1000, onUnfinished }), { withinMs: 1020 })
    // The hand-over of the payload is a request.
    const left = { handlers: 1, requests: 1, messages: 1, events: 1 }
    expect(onUnfinished.mock.calls).toEqual([[left]])
    expect(logger.warn).toHaveBeenCalledWith(
      expect.objectContaining(left),
      expect.stringContaining('unfinished work'),
    )
    expect(await sending).toBe('HEARSAY_LEFT')
  })

  test('together with all others waits for no member to take its payloads', async () => {
    await using cluster = await simCluster({ nodes: 4 })
    const onUnfinished = vi.fn()
    await cluster.complete(cluster.node('n1').broadcast('large', new Uint8Array(5000)))
    await cluster.complete(Promise.all(cluster.nodes.map((node) => node.leave({ onUnfinished }))), {
      withinMs: 2000,
    })
    expect(onUnfinished).not.toHaveBeenCalled()
  })
})
