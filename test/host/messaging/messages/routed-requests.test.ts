// Requests that find a member with their handler, in virtual time.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { filterOf, mayContain } from '../../../../src/host/messaging/requests/name-filter.ts'
import type { RequestTarget } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

const KEYS = Array.from({ length: 60 }, (_, at) => `room ${at}`)

/** n1 asks, and the members in `servers` answer. */
async function start(nodes: number, servers: readonly string[]) {
  const cluster = await simCluster({ nodes, options: { logger: false } })
  const caller = cluster.node('n1')
  const stops = servers.map((name) => cluster.node(name).onRequest('bid', () => name))
  await cluster.run(1000)
  const ask = (to: RequestTarget) => caller.request(to, 'bid').then(({ from }) => from)
  const askAll = (target: (key: string) => RequestTarget) =>
    cluster.complete(Promise.all(KEYS.map((key) => ask(target(key)))))
  const keyOf = (name: string) =>
    KEYS.find((key) => caller.owner(key, { handler: 'bid' }) === name) ?? ''
  return Object.assign(cluster, { caller, stops, ask, askAll, keyOf })
}

test('requests spread evenly over the members with the handler, and reach no other', async () => {
  await using cluster = await start(20, ['n2', 'n3', 'n4'])
  await cluster.run(10_000)
  const received = () =>
    cluster.nodes.slice(4).map((node) => node.metrics().link_messages_received_total)
  const before = received()
  const froms = await cluster.askAll(() => ({}))
  expect(['n2', 'n3', 'n4'].map((name) => froms.filter((from) => from === name).length)).toEqual([
    20, 20, 20,
  ])
  expect(received()).toEqual(before)
})

test('a key goes to the owner that every member computes, and tags narrow the choice', async () => {
  await using cluster = await start(4, ['n2', 'n3'])
  const froms = await cluster.askAll((key) => ({ key }))
  for (const node of cluster.nodes)
    expect(KEYS.map((key) => node.owner(key, { handler: 'bid' }))).toEqual(froms)
  expect(new Set(KEYS.map((key) => cluster.caller.owner(key))).size).toBe(4)
  await cluster.node('n3').setTags({ zone: 'b' })
  await cluster.run(500)
  expect(new Set(await cluster.askAll(() => ({ tags: { zone: 'b' } })))).toEqual(new Set(['n3']))
})

test('a new handler moves keys without a member-update, and a request waits for its news', async () => {
  await using cluster = await start(2, [])
  const heard: unknown[] = []
  cluster.caller.on('member-update', ({ kind }) => heard.push(kind))
  cluster.caller.onOwner('k', ({ owner }) => heard.push(owner), { handler: 'bid' })
  await expect(cluster.complete(cluster.ask({}), { withinMs: 2100 })).rejects.toMatchObject({
    reason: 'no-listener',
  })
  cluster.node('n2').onRequest('bid', () => '')
  expect(await cluster.complete(cluster.ask({}), { withinMs: 200 })).toBe('n2')
  expect(heard).toEqual(['n2'])
})

test.each(['stops its handler', 'is killed'])(
  'a request moves on from a member that %s',
  async (how) => {
    await using cluster = await start(3, ['n2', 'n3'])
    if (how === 'is killed') {
      cluster.kill('n2')
      await cluster.run(20)
    } else cluster.stops[0]?.()
    expect(new Set(await cluster.askAll((key) => ({ key })))).toEqual(new Set(['n3']))
  },
)

test('a request that may have run does not move on', async () => {
  await using cluster = await start(3, ['n2', 'n3'])
  cluster.node('n2').onRequest('last', () => void cluster.crash('n2'))
  cluster.node('n3').onRequest('last', () => '')
  await cluster.run(1000)
  const asking = cluster.caller.request({ key: cluster.keyOf('n2') }, 'last', '', {
    timeoutMs: 60_000,
  })
  await expect(cluster.complete(asking)).rejects.toMatchObject({ reason: 'gone' })
})

test('a member stops counting when it begins to leave', async () => {
  await using cluster = await start(3, ['n2', 'n3'])
  const leaver = cluster.node('n2')
  leaver.onRequest(
    'slow',
    () => new Promise<string>((resolve) => cluster.after(2000, () => resolve(''))),
  )
  const slow = cluster.caller.request('n2', 'slow')
  await cluster.run(100)
  const leaving = leaver.leave()
  await cluster.run(100)
  expect(cluster.caller.members({ status: 'alive' })).toHaveLength(3)
  expect(new Set(await cluster.askAll(() => ({})))).toEqual(new Set(['n3']))
  await cluster.complete(Promise.all([slow, leaving]))
})

test('tags keep all their room, and the handler is found beside them', async () => {
  await using cluster = await start(2, ['n2'])
  for (let length = 480; length <= 500; length++) {
    await cluster.node('n2').setTags({ a: 'x'.repeat(length) })
    await cluster.run(100)
    expect(await cluster.complete(cluster.ask({}), { withinMs: 50 })).toBe('n2')
  }
  await cluster.node('n2').setTags({})
  await cluster.run(1500)
  expect(['bid', 'other'].map((handler) => cluster.caller.owner('k', { handler }))).toEqual([
    'n2',
    undefined,
  ])
})

test('handlers that come all the time cause one announcement a second', async () => {
  await using cluster = await start(2, [])
  for (const key of KEYS) {
    cluster.node('n2').onRequest(key.repeat(99), () => '')
    await cluster.run(50)
  }
  await cluster.complete(cluster.caller.request({}, 'room 59'.repeat(99)))
  expect(cluster.caller.members({ name: 'n2' })[0]?.incarnation).toBeLessThan(12)
})

test('a wrong target is refused, and a closed node rejects', async () => {
  await using cluster = await start(2, [])
  await expect(cluster.ask({ key: undefined as never })).rejects.toThrow(
    'to.key: a string expected',
  )
  await expect(cluster.ask({ name: 'n2' } as never)).rejects.toThrow('an object with name')
  const waiting = cluster.ask({}).catch(({ code }) => code)
  await cluster.complete(cluster.caller.close())
  expect(await waiting).toBe('HEARSAY_CLOSED')
  await expect(cluster.ask({})).rejects.toMatchObject({ code: 'HEARSAY_CLOSED' })
})

test('a filter contains its names however it is cut, and any text can be read as one', async () => {
  const names = fc.array(fc.string(), { minLength: 1, maxLength: 60 })
  await fc.assert(
    fc.property(names, fc.integer({ min: 1, max: 300 }), fc.string(), (all, length, junk) => {
      mayContain(junk, 'name')
      return all.every((name) => mayContain(filterOf(all).slice(0, length), name))
    }),
  )
})

test('a filter of 40 names claims none of 10,000 others, and its bits never change', () => {
  const filter = filterOf(KEYS.slice(0, 40))
  expect(Array.from({ length: 10_000 }, (_, at) => mayContain(filter, `job ${at}`))).not.toContain(
    true,
  )
  expect(filterOf(['bid'])).toMatchInlineSnapshot(`"3B_HO@??G"`)
})

test.each([{}, { key: 'k' }])(
  'the error for a missing handler of %j shows its caller',
  async (to) => {
    await using cluster = await start(2, [])
    async function placeBid() {
      await cluster.caller.request(to, 'bid')
    }
    await expect(cluster.complete(placeBid())).rejects.toMatchObject({
      message: expect.stringMatching(/^request bid: no reachable member has a handler/),
      stack: expect.stringContaining('placeBid'),
    })
  },
)
