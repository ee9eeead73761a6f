// hearsay/socketio beside @socket.io/redis-adapter, with three servers and real clients.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { createAdapter } from '@socket.io/redis-adapter'
import { socketIoAdapter } from 'hearsay/socketio'
import adapters from 'socket.io-adapter'
import { acknowledged, chatServer, connect, received, untilConnected } from '../chat.mjs'
import { CYCLE, compare, LONG, nodes, outcome, redis, TOO_LARGE, VALUES } from './compare.mjs'

const ROOMS = ['a', 'b', 7, LONG]
const PACKETS = [...VALUES, undefined, { deep: [Buffer.from('tea')] }, Uint8Array.of(1), 1n, CYCLE]
const sorted = (values) => values.map((value) => JSON.stringify(value)).sort()
const named = (rooms) => ROOMS.filter((room) => rooms.has(room))

/** `some` selects sockets of all servers, and `socket` is one of this server. */
const CALLS = {
  emit: ({ some, pick }) => some.emit('event', pick(PACKETS), pick(VALUES)),
  local: ({ some, pick }) => some.local.compress(false).emit('event', pick(VALUES)),
  toOthers: ({ socket, pick }) => socket.broadcast.emit('event', pick(PACKETS)),
  acknowledged: async ({ some, pick }) => sorted(await acknowledged(some, pick(VALUES))),
  join: ({ some, pick }) => some.socketsJoin([pick(ROOMS), pick(ROOMS)]),
  leave: ({ some, pick }) => some.socketsLeave(pick(ROOMS)),
  inOneTurn: ({ space, socket }) => {
    space.to('game').emit('event', 'before')
    socket.join('game')
    space.to('game').emit('event', 'during')
    socket.emit('event', 'to you')
    socket.leave('game')
  },
  fetch: async ({ some, pick }) => {
    const sockets = await pick([some, some.local]).fetchSockets()
    return sorted(sockets.map(({ data, handshake, rooms }) => [data, handshake.auth, named(rooms)]))
  },
  toFetched: async ({ some }) => {
    for (const socket of await some.fetchSockets()) socket.emit('event', 'fetched')
  },
  allRooms: async ({ space }) => named(await space.adapter.allRooms()),
  allSockets: async ({ some }) => (await some.allSockets()).size,
  serverCount: ({ space }) => space.adapter.serverCount(),
  toServers: ({ space, pick }) => space.serverSideEmit('echo', pick([...VALUES, 1n, CYCLE])),
  askServers: ({ space, pick }) => askServers(space, 'echo', pick([...VALUES, undefined])),
}

const askServers = (space, ...words) =>
  new Promise((resolve) => space.serverSideEmit(...words, (...answer) => resolve(answer)))

async function spacesOf(t, adapterOf, path = '/', options = {}) {
  const spaces = []
  for (const node of nodes)
    spaces.push(await chatServer(t, { adapter: await adapterOf(node), ...options }, path))
  await untilConnected(spaces)
  return spaces
}

const onHearsay = (t, settings, options) =>
  spacesOf(t, (node) => socketIoAdapter(node, { key: t.name, ...settings }), '/', options)

compare('rooms, broadcasts and questions', async ({ t, isRedis, name, pick, note }) => {
  const adapterOf = async (node) =>
    isRedis
      ? createAdapter(await redis(), await redis(), { key: name })
      : socketIoAdapter(node, { key: name })
  const spaces = await spacesOf(t, adapterOf, pick(['/', '/chat']))
  const clients = []
  for (const space of [...spaces, ...spaces]) clients.push(await connect(t, space, clients.length))
  for (let step = 0; step < 150; step++) {
    const [call, space] = [pick(Object.keys(CALLS)), pick(spaces)]
    const some = space.to(pick([[], pick(ROOMS), ['a', 'b']])).except(pick([[], pick(ROOMS)]))
    const socket = pick([...space.sockets.values()])
    note(call, await outcome(() => CALLS[call]({ space, some, socket, pick })))
    note(call, await received(space, [...clients, ...spaces]))
  }
  spaces[0].in(pick(ROOMS)).disconnectSockets(pick([true, false]))
  await spaces[0].fetchSockets()
  note(spaces.map(({ sockets }) => sockets.size))
})

test('a namespace may have any name', async (t) => {
  for (const path of [`/${LONG}`, '/\ud800']) {
    const [one] = await spacesOf(
      t,
      (node) => socketIoAdapter(node, { key: `${path.length}` }),
      path,
    )
    assert.deepEqual(await askServers(one, 'echo', 1), [null, [1, 1]])
  }
})

test('a value that cannot be sent is an error of the call, and reaches no client', async (t) => {
  const [one, other] = await onHearsay(t)
  const clients = [await connect(t, one), await connect(t, other)]
  assert.throws(() => one.emit('event', TOO_LARGE), { code: 'HEARSAY_TOO_LARGE' })
  await assert.rejects(askServers(one, 'echo', 1n), /BigInt/)
  other.sockets.get(clients[1].id).data = { id: 1n }
  await assert.rejects(one.fetchSockets(), /n2 cannot send its answer.*BigInt/)
  assert.deepEqual(await received(one, clients), [[], []])
})

test('a local broadcast waits only for the acknowledgements of local clients', async (t) => {
  const [one, other] = await onHearsay(t)
  await Promise.all([connect(t, one, 1), connect(t, other, 2)])
  assert.deepEqual(await acknowledged(one.local, 'tea'), [[1, 'tea']])
})

test('requestsTimeout ends a question that no server answers', async (t) => {
  const [one] = await onHearsay(t, { requestsTimeout: 50 })
  const asked = askServers(one, 'unknown')
  // Timers fire in order on any machine, and this one precedes the default of five seconds.
  const late = sleep(4000, [new Error('still waiting')], { ref: false })
  const [error] = await Promise.race([asked, late])
  assert.equal(error.message, 'timeout reached: only 0 responses received out of 2')
})

test('a client that returns receives what it missed', {
  skip: !adapters.SessionAwareAdapter,
}, async (t) => {
  const [one, other] = await onHearsay(t, {}, { connectionStateRecovery: {} })
  const client = await connect(t, one)
  other.emit('event', 'first')
  await received(other, [client])
  const gone = once(one.sockets.get(client.id), 'disconnect')
  client.io.engine.close()
  await gone
  other.emit('event', 'missed')
  await other.fetchSockets()
  await new Promise((resolve) => client.connect().once('connect', resolve))
  const [events] = await received(other, [client])
  assert.deepEqual([client.recovered, events.map(([text]) => text)], [true, ['missed']])
})

test('an option without effect is refused, and so is a second server on a node', async (t) => {
  const adapter = socketIoAdapter(nodes[0], { key: 'twice' })
  assert.throws(() => socketIoAdapter(nodes[0], { parser: {} }), /parser: unknown option/)
  await chatServer(t, { adapter })
  await assert.rejects(chatServer(t, { adapter }), /two adapters on one node/)
})
