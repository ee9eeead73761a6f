// The adapters for messages beside the adapters for Redis that they replace, and the cache of Next.js.

import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import type { AddressInfo } from 'node:net'
import { graphqlPubSub } from 'hearsay/graphql'
import { mqEmitter } from 'hearsay/mqemitter'
import { nextCacheHandler } from 'hearsay/next'
import { socketIoAdapter } from 'hearsay/socketio'
import type { Call, Rows, Scene } from './measure.ts'
import { Arrivals, fill, keyOf, recordOf, type Stage } from './stage.ts'

const PEERS = new URL('../../../bench/survey/peers/', import.meta.url)
const ROOMS_EACH = 20

type Calls = Readonly<Record<string, Call>>

function requirePeer(name: string) {
  if (!existsSync(new URL('node_modules', PEERS)))
    execFileSync('npm', ['ci', '--ignore-scripts', '--loglevel=error'], { cwd: PEERS })
  return createRequire(PEERS)(name)
}

function beside(own: Calls, peers: Calls): Rows {
  const rows = Object.entries(own).map(([name, call]) => [name, { own: call, peer: peers[name] }])
  return Object.fromEntries(rows)
}

type PubSub = ReturnType<typeof graphqlPubSub>
type Emitter = ReturnType<typeof mqEmitter>

/** How many listeners one topic has, how many further topics there are, and the size of an event. */
interface Load {
  readonly listeners: number
  readonly bytes: number
}

async function graphqlCalls([from, to]: readonly [PubSub, PubSub], { listeners, bytes }: Load) {
  const [record, arrivals] = [recordOf(bytes), new Arrivals()]
  await fill(listeners, () => to.subscribe('order', arrivals.arrive))
  await fill(listeners, (at) => to.subscribe(keyOf(at), () => {}))
  return {
    'graphql publish': arrivals.after(listeners, () => from.publish('order', record)),
    'graphql subscribe and unsubscribe': async (at: number) =>
      to.unsubscribe(await to.subscribe(`room:${at}`, () => {})),
  }
}

async function emitterCalls([from, to]: readonly [Emitter, Emitter], { listeners, bytes }: Load) {
  const [payload, arrivals] = [recordOf(bytes), new Arrivals()]
  const listenerOf = () => (_: unknown, done: () => void) => {
    arrivals.arrive()
    done()
  }
  const on = (topic: string, listener = listenerOf()) =>
    new Promise<void>((resolve) => to.on(topic, listener, resolve))
  await fill(listeners, () => on('mail'))
  await fill(listeners, (at) => on(`${keyOf(at)}/+`))
  return {
    'mqemitter emit': arrivals.after(listeners, () => from.emit({ topic: 'mail', payload })),
    'mqemitter on and removeListener': async (at: number) => {
      const listener = listenerOf()
      await on(`room/${at}`, listener)
      await new Promise<void>((resolve) => to.removeListener(`room/${at}`, listener, resolve))
    },
  }
}

async function engines(stage: Stage, load: Load): Promise<Rows> {
  const [[a, b], { options }] = [await stage.trio(), await stage.redis()]
  const { RedisPubSub } = requirePeer('graphql-redis-subscriptions')
  const pubSub = async () =>
    new RedisPubSub({ publisher: await stage.redis(), subscriber: await stage.redis() })
  const emitter = () => {
    const one = requirePeer('mqemitter-redis')({ host: options.host, port: options.port })
    stage.atEnd(() => new Promise((resolve) => one.close(resolve)))
    return one
  }
  return {
    ...beside(
      await graphqlCalls([graphqlPubSub(a), graphqlPubSub(b)], load),
      await graphqlCalls([await pubSub(), await pubSub()], load),
    ),
    ...beside(
      await emitterCalls([mqEmitter(a), mqEmitter(b)], load),
      await emitterCalls([emitter(), emitter()], load),
    ),
  }
}

/** Two servers. All clients are connected to the second, and the first makes the calls. */
async function socketCalls(stage: Stage, adapters: readonly unknown[], clients: number) {
  const { Server } = requirePeer('socket.io')
  const [from, to] = adapters.map((adapter) => new Server(createServer(), { adapter }))
  const [record, arrivals] = [recordOf(50), new Arrivals()]
  await once(to.httpServer.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(to.httpServer.address() as AddressInfo).port}`
  to.on('ask', (answer: (text: string) => void) => answer('yes'))
  stage.atEnd(() => to.httpServer.close())
  await fill(clients, async (at) => {
    const client = requirePeer('socket.io-client')(url, {
      transports: ['websocket'],
      forceNew: true,
    })
    client.on('news', arrivals.arrive).on('ask', (answer: () => void) => answer())
    stage.atEnd(() => client.close())
    await once(client, 'connect')
    const rooms = Array.from({ length: ROOMS_EACH }, (_, room) => keyOf(at * ROOMS_EACH + room))
    to.sockets.sockets.get(client.id).join(rooms)
  })
  return {
    'emit to all': arrivals.after(clients, () => from.emit('news', record)),
    'emit to one room': arrivals.after(1, () => from.to(keyOf(0)).emit('news', record)),
    'emitWithAck to one room': () => from.to(keyOf(0)).timeout(5000).emitWithAck('ask'),
    'fetchSockets of one room': () => from.in(keyOf(0)).fetchSockets(),
    'fetchSockets of all': () => from.fetchSockets(),
    serverSideEmitWithAck: () => from.serverSideEmitWithAck('ask'),
  }
}

async function sockets(stage: Stage, clients: number): Promise<Rows> {
  const [a, b] = await stage.trio()
  const { createAdapter } = requirePeer('@socket.io/redis-adapter')
  const original = async () => createAdapter(await stage.redis(), await stage.redis())
  return beside(
    await socketCalls(stage, [socketIoAdapter(a), socketIoAdapter(b)], clients),
    await socketCalls(stage, [await original(), await original()], clients),
  )
}

async function cache(stage: Stage, size: number): Promise<Rows> {
  const [a] = await stage.trio()
  const handler = nextCacheHandler(async () => a)
  // A process has one server, and the next scene needs its own.
  stage.atEnd(() => Reflect.deleteProperty(globalThis, Symbol.for('hearsay.next.server')))
  const times = { timestamp: Date.now(), stale: 600, expire: 600, revalidate: 600 }
  const set = (key: string) =>
    handler.set(key, Promise.resolve({ value: new Blob([key]).stream(), tags: [key], ...times }))
  await fill(size, (at) => set(keyOf(at)))
  await handler.updateTags(Array.from({ length: size }, (_, at) => `old:${at}`))
  return {
    get: (at) => handler.get(keyOf(at % size)),
    set: (at) => set(keyOf(at % size)),
    updateTags: (at) => handler.updateTags([`tag:${at}`]),
  }
}

export const ADAPTER_SCENES: readonly Scene[] = [
  {
    name: 'listeners of adapters',
    sizes: [1, 2000],
    open: (stage, listeners) => engines(stage, { listeners, bytes: 50 }),
  },
  {
    name: 'bytes through adapters',
    sizes: [50, 200_000],
    open: (stage, bytes) => engines(stage, { listeners: 1, bytes }),
  },
  { name: 'clients of Socket.IO', sizes: [2, 200], open: sockets },
  { name: 'entries of Next.js', sizes: [12, 5000], open: cache },
]
