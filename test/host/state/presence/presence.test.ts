// Presence in a virtual cluster: joins and leaves, faults, and limits.

import { expect, onTestFinished, test, vi } from 'vitest'
import { codecs, type Presence, type Tracked } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

async function start(nodes = 3) {
  const logger = { debug() {}, info() {}, warn: vi.fn(), error: vi.fn() }
  const cluster = await simCluster({ nodes, seed: 1, options: { logger } })
  onTestFinished(() => cluster.close())
  const lobby = (name: string) => cluster.node(name).presence('lobby')
  const stored = (name: string) =>
    cluster.node(name).state.map('hearsay.presence', { codec: codecs.text() })
  const warnings = () =>
    logger.warn.mock.calls.map(([, text]) => text).filter((text) => /presence/.test(text))
  return { cluster, lobby, stored, logger, warnings }
}

function changesOf(room: Presence): string[] {
  const lines: string[] = []
  room.onChange((change) => {
    for (const kind of ['joins', 'updates', 'leaves'] as const)
      lines.push(...change[kind].map(({ user }) => `${user} ${kind}`))
  })
  return lines
}

const usersOf = (room: Presence) => room.list().map(({ user }) => user)
const errorOf = (code: string, text = '') =>
  expect.objectContaining({ code, message: expect.stringContaining(text) })

test('a user with connections on two members stays until the last one goes', async () => {
  const { cluster, lobby } = await start()
  const changes = changesOf(lobby('n3'))
  const phone = lobby('n2').track('ann', 'phone')
  const laptop = lobby('n1').track('ann', 'laptop')
  cluster.node('n1').presence('kitchen').track('bob')
  await cluster.run(100)
  const connections = [
    { member: 'n1', meta: 'laptop' },
    { member: 'n2', meta: 'phone' },
  ]
  for (const name of cluster.names)
    expect(lobby(name).list()).toEqual([{ user: 'ann', connections }])
  phone.untrack()
  await cluster.run(100)
  expect(lobby('n3').size).toBe(1)
  laptop.untrack()
  await cluster.run(100)
  expect(changes).toEqual(['ann joins', 'ann updates', 'ann updates', 'ann leaves'])
})

async function startBesideAnn() {
  const started = await start()
  started.lobby('n1').track('ann')
  await started.cluster.run(100)
  return { ...started, node: await started.cluster.add('new') }
}

test('listeners from right after the start get the users that were online before', async () => {
  const { cluster, lobby } = await startBesideAnn()
  const both = [changesOf(lobby('new')), changesOf(lobby('new'))]
  lobby('new').track('bob')
  await cluster.run(100)
  expect(both).toEqual(Array(2).fill(['bob joins', 'ann joins']))
})

test('so does a listener that follows a further ready()', async () => {
  const { cluster, lobby, node } = await startBesideAnn()
  const listening = node.ready().then(() => changesOf(lobby('new')))
  await cluster.run(100)
  expect(await listening).toEqual(['ann joins'])
})

test('a listener from right after the start gets no user that a list has shown', async () => {
  const { cluster, lobby } = await startBesideAnn()
  const [users, changes] = [usersOf(lobby('new')), changesOf(lobby('new'))]
  await cluster.run(100)
  expect([users, changes]).toEqual([['ann'], []])
})

test('a later listener gets only later changes', async () => {
  const { cluster, lobby } = await startBesideAnn()
  await cluster.run(100)
  const changes = changesOf(lobby('new'))
  await cluster.run(100)
  expect([usersOf(lobby('new')), changes]).toEqual([['ann'], []])
})

test('an update is neither a join nor a leave, and does nothing after untrack', async () => {
  const { cluster, lobby } = await start(1)
  const changes = changesOf(lobby('n1'))
  const { update, untrack } = lobby('n1').track('ann', 'here')
  update('away\nfor lunch')
  expect(lobby('n1').get('ann')?.connections[0]?.meta).toBe('away\nfor lunch')
  untrack()
  untrack()
  update('back')
  await cluster.run(100)
  expect(changes).toEqual(['ann joins', 'ann updates', 'ann leaves'])
})

test('the users of a member leave when it leaves, restarts or crashes', async () => {
  const { cluster, lobby } = await start(4)
  for (const name of ['n2', 'n3', 'n4']) lobby(name).track(name)
  await cluster.run(100)
  const changes = changesOf(lobby('n1'))
  await cluster.complete(cluster.node('n2').leave())
  expect(changes).toEqual(['n2 leaves'])
  cluster.kill('n3')
  cluster.start('n3')
  await cluster.run(3000)
  expect(usersOf(lobby('n1'))).toEqual(['n4'])
  cluster.crash('n4')
  await cluster.run(20_000)
  expect(changes).toEqual(['n2 leaves', 'n3 leaves', 'n4 leaves'])
})

test('each side of a partition keeps its own users, and the others return when it heals', async () => {
  const { cluster, lobby } = await start()
  lobby('n1').track('ann')
  lobby('n2').track('bob')
  await cluster.run(100)
  const changes = changesOf(lobby('n3'))
  cluster.partition(['n1'])
  await cluster.run(60_000)
  expect([usersOf(lobby('n1')), usersOf(lobby('n3'))]).toEqual([['ann'], ['bob']])
  cluster.heal()
  await cluster.run(60_000)
  expect(usersOf(lobby('n1'))).toEqual(['ann', 'bob'])
  expect(changes).toEqual(['ann leaves', 'ann joins'])
})

test('a process that restarts with an earlier clock replaces the users of its predecessor', async () => {
  const { cluster, lobby } = await start()
  for (const name of cluster.names) cluster.skewClock(name, 3_600_000)
  lobby('n1').track('cy')
  await cluster.run(120_000)
  lobby('n2').track('ann')
  await cluster.run(100)
  cluster.kill('n2')
  cluster.start('n2')
  cluster.partition(['n2'])
  lobby('n2').track('bob')
  await cluster.run(1000)
  cluster.heal()
  await cluster.run(60_000)
  expect(usersOf(lobby('n1'))).toEqual(['bob', 'cy'])
})

test('a member repairs its deleted page, and warns once of foreign values', async () => {
  const { cluster, lobby, stored, warnings } = await start(2)
  lobby('n1').track('ann')
  await cluster.run(100)
  await stored('n2').delete(stored('n2').keys()[0] ?? '')
  await stored('n2').set('mine', '{\nnull\n[1]')
  await cluster.run(100)
  expect(warnings()).toEqual([expect.stringContaining('invalid values')])
  expect(usersOf(lobby('n2'))).toEqual(['ann'])
})

test('a listener that throws is logged, and one that was stopped gets no waiting change', async () => {
  const { cluster, lobby, logger } = await start(1)
  const stopped = vi.fn()
  lobby('n1').onChange(() => Promise.reject(new Error('mine')))
  const stop = lobby('n1').onChange(stopped)
  lobby('n1').track('ann')
  stop()
  await cluster.run(100)
  expect(logger.error).toHaveBeenCalledOnce()
  expect(stopped).not.toHaveBeenCalled()
})

test('users share keys, and those who come and go need no new ones', async () => {
  const { cluster, lobby, stored } = await start(1)
  for (let round = 0; round < 5; round++) {
    const all = Array.from({ length: 200 }, (_, at) => lobby('n1').track(`user ${at}`))
    await cluster.run(100)
    for (const { untrack } of all) untrack()
  }
  expect(stored('n1').keys().length).toBeLessThanOrEqual(10)
})

test('track refuses invalid and large values, and a closed node', async () => {
  const { cluster, lobby } = await start(1)
  const room = lobby('n1')
  const { update, untrack } = room.track('ann', 1)
  expect(() => room.track('')).toThrow(errorOf('HEARSAY_CONFIG', 'user'))
  expect(() => room.track('bob', new Map())).toThrow(errorOf('HEARSAY_CONFIG', 'meta'))
  expect(() => update('é'.repeat(510))).toThrow(errorOf('HEARSAY_TOO_LARGE', '1040 bytes'))
  expect(room.list()).toEqual([{ user: 'ann', connections: [{ member: 'n1', meta: 1 }] }])
  await cluster.complete(cluster.node('n1').close())
  expect(() => room.track('bob')).toThrow(errorOf('HEARSAY_CLOSED'))
  expect(untrack).not.toThrow()
})

test('track refuses connections above 2 MiB, until others go', async () => {
  const { lobby } = await start(1)
  const track = () => lobby('n1').track('ann', 'x'.repeat(1000))
  const first = [track(), track()]
  for (let count = 2; count < 2051; count++) track()
  expect(track).toThrow(errorOf('HEARSAY_NO_ROOM', 'the limit is 2097152'))
  for (const { untrack } of first) untrack()
  expect(track).not.toThrow()
})

test('with its room full, a connection waits with a warning, and further ones are refused', async () => {
  const { cluster, lobby, stored, warnings } = await start(1)
  const filler = cluster.node('n1').state.map('hearsay.presence', { codec: codecs.bytes() })
  const sizes = [...Array(128).fill(65_536), ...Array(200).fill(400)]
  await Promise.allSettled(sizes.map((size, at) => filler.set(`${at}`, new Uint8Array(size))))
  lobby('n1').track('ann', 'x'.repeat(900))
  await cluster.run(3000)
  expect(warnings()).toContainEqual(expect.stringContaining('retries'))
  expect(() => lobby('n1').track('bob')).toThrow(errorOf('HEARSAY_NO_ROOM', '8 MiB'))
  await cluster.node('n1').state.map('flags').set('sale', 'x'.repeat(2000))
  await filler.delete('0')
  await cluster.run(2000)
  expect(
    stored('n1')
      .keys()
      .filter((key) => key.includes('/')),
  ).toHaveLength(1)
  expect(() => lobby('n1').track('bob')).not.toThrow()
})

test('a list and the changes after it add up, also inside a listener', async () => {
  const { cluster, lobby } = await start(1)
  const room = lobby('n1')
  const clients: string[][] = []
  room.onChange(({ joins }) => {
    for (const online of clients) online.push(...joins.map(({ user }) => user))
    clients.push(usersOf(room))
  })
  for (const user of ['ann', 'bob']) room.track(user)
  clients.push(usersOf(room))
  room.track('cy')
  await cluster.run(100)
  expect(clients).toEqual(Array(4).fill(['ann', 'bob', 'cy']))
})

test.each([0, 100])(
  'a listener that allows two connections a user sees its own untrack, with %i ms between them',
  async (pauseMs) => {
    const { cluster, lobby } = await start(2)
    const room = lobby('n1')
    const open: Tracked[] = []
    let turns = 0
    room.onChange(() => {
      while ((room.get('ann')?.connections.length ?? 0) > 2 && ++turns < 100)
        open.shift()?.untrack()
    })
    for (const device of ['phone', 'tablet', 'laptop', 'watch']) {
      open.push(room.track('ann', device))
      if (pauseMs > 0) await cluster.run(pauseMs)
    }
    await cluster.run(100)
    expect(turns).toBe(2)
    const devices = lobby('n2')
      .get('ann')
      ?.connections.map(({ meta }) => meta)
    expect(devices).toEqual(['laptop', 'watch'])
  },
)

test('a listener sees the own changes that follow its change, and receives them in order', async () => {
  const { cluster, lobby } = await start(1)
  const room = lobby('n1')
  const sizes: number[] = []
  room.onChange(({ joins }) => {
    if (joins[0]?.user === 'ann') room.track('bot')
    sizes.push(room.size)
  })
  const changes = changesOf(room)
  room.track('ann').untrack()
  await cluster.run(100)
  expect(sizes).toEqual([1, 1, 1])
  expect(changes).toEqual(['ann joins', 'ann leaves', 'bot joins'])
})

test('a listener that another one adds receives only the changes after its list', async () => {
  const { cluster, lobby } = await start(1)
  const room = lobby('n1')
  let changes: string[] = []
  const stop = room.onChange(() => {
    stop()
    room.track('bob')
    changes = changesOf(room)
    room.track('cy')
  })
  room.track('ann')
  await cluster.run(100)
  expect(changes).toEqual(['cy joins'])
})

test('a read returns beside a listener that answers each change with another', async () => {
  const { cluster, lobby } = await start(1)
  const room = lobby('n1')
  const { update } = room.track('ann', 0)
  let count = 0
  room.onChange(() => count < 1000 && update(++count))
  update(-1)
  expect(room.size).toBe(1)
  expect(count).toBeLessThan(1000)
  await cluster.run(100)
  expect(count).toBe(1000)
})

test('a further connection of a user reuses the others, and leaves earlier lists as they were', async () => {
  const room = (await start(1)).lobby('n1')
  room.track('guest', 1)
  const before = room.get('guest')?.connections
  room.track('guest', 2)
  expect(room.get('guest')?.connections[0]).toBe(before?.[0])
  expect(before).toHaveLength(1)
})

test('users who left during a partition do not join after it', async () => {
  const { cluster, lobby } = await start()
  const gone = lobby('n1').track('ann')
  lobby('n1').track('bob')
  await cluster.run(1000)
  cluster.partition(['n1'])
  await cluster.run(40_000)
  gone.untrack()
  await cluster.run(10_000)
  const changes = [changesOf(lobby('n2')), changesOf(lobby('n3'))]
  cluster.heal()
  await cluster.run(40_000)
  expect(changes).toEqual([['bob joins'], ['bob joins']])
})

test.each([2, 4])('users come and go after half of %i clocks went back an hour', async (nodes) => {
  const { cluster, lobby } = await start(nodes)
  const first = cluster.names.map((name) => lobby(name).track('ann'))
  for (const node of cluster.nodes) await node.state.map('flags').set('sale', true)
  await cluster.run(5000)
  for (const name of cluster.names.slice(nodes / 2)) cluster.skewClock(name, -3_600_000)
  await cluster.run(70_000)
  for (const { untrack } of first) untrack()
  await cluster.run(1000)
  expect(cluster.names.flatMap((name) => usersOf(lobby(name)))).toEqual([])
  if (nodes === 4) await cluster.node('n4').state.map('flags').set('sale', false)
})
