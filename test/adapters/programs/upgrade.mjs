// A member of the last release and one of today, each with the adapters of its release.

import assert from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import { after, test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { promisify } from 'node:util'
import { acknowledged, chatServer, connect, received, untilConnected } from './chat.mjs'

const members = []
for (const name of ['released', 'hearsay']) {
  const entries = ['', '/socketio', '/graphql', '/mqemitter', '/next']
  const all = Object.assign({}, ...(await Promise.all(entries.map((one) => import(name + one)))))
  const options = {
    name,
    keyring: [Buffer.alloc(32, 7)],
    bind: '127.0.0.1:0',
    join: members[0]?.node.address ?? [],
    logger: false,
  }
  members.push({ ...all, node: await all.createNode(options) })
}
await Promise.all(members.map(({ node }) => node.ready({ atLeast: 2 })))
after(() => Promise.all(members.map(({ node }) => node.close())))

const bothWays = (pair) => [pair, pair.toReversed()]
const SENT = { topic: 'a', bytes: Buffer.from('tea'), at: new Date(7) }
const ARRIVED = { ...SENT, at: SENT.at.toJSON() }

test('Socket.IO, in a namespace with the longest name that both accept', async (t) => {
  const spaceOf = ({ node, socketIoAdapter }) =>
    chatServer(t, { adapter: socketIoAdapter(node) }, '/'.padEnd(245, 'a'))
  const spaces = await Promise.all(members.map(spaceOf))
  await untilConnected(spaces)
  for (const [one, other] of bothWays(spaces)) {
    const client = await connect(t, other)
    one.socketsJoin(['a', 'b'])
    one.socketsLeave('b')
    one.to('a').emit('event', SENT)
    assert.deepEqual(await received(one, [client]), [[[ARRIVED]]])
    assert.deepEqual(await acknowledged(one, SENT), [[0, ARRIVED]])
    // Socket.IO 4.5 has no `serverSideEmitWithAck`.
    assert.deepEqual(await promisify(one.serverSideEmit).call(one, 'echo', SENT), [ARRIVED])
    assert.deepEqual((await one.fetchSockets())[0].rooms, new Set([client.id, 'a']))
    assert.deepEqual(await spaces[1].adapter.allRooms(), new Set([client.id, 'a']))
    one.disconnectSockets()
    assert.deepEqual(await one.fetchSockets(), [])
  }
})

test('GraphQL', async () => {
  for (const [one, other] of bothWays(
    members.map(({ node, graphqlPubSub }) => graphqlPubSub(node)),
  )) {
    const inbox = new EventEmitter()
    await other.subscribe('a', (value) => inbox.emit('value', value))
    const [[value]] = await Promise.all([once(inbox, 'value'), one.publish('a', SENT)])
    assert.deepEqual(value, ARRIVED)
  }
})

test('MQEmitter', async () => {
  for (const [one, other] of bothWays(members.map(({ node, mqEmitter }) => mqEmitter(node)))) {
    assert.deepEqual(
      await new Promise((resolve) =>
        other.on(
          'a',
          (message, done) => done(resolve(message)),
          () => one.emit(SENT),
        ),
      ),
      SENT,
    )
  }
})

test('Next.js', async () => {
  const handlers = members.map(({ node, nextCacheHandler }) => nextCacheHandler(async () => node))
  for (const [tag, [one, other]] of Object.entries(bothWays(handlers))) {
    await one.updateTags([tag])
    while ((await other.getExpiration([tag])) === 0) await nextTurn()
  }
})
