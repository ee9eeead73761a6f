// The handlers and calls of an ordinary service, one call for each feature. Orders, clients and sessions
// have new names each time, and the service keeps none of them, so that all growth is hearsay's.

import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Node } from 'hearsay'
import { graphqlPubSub } from 'hearsay/graphql'
import { expressStore } from 'hearsay/limits'
import { mqEmitter } from 'hearsay/mqemitter'
import { runOnce } from 'hearsay/once'
import { socketIoAdapter } from 'hearsay/socketio'
import { LASTING, type Note } from './record.ts'

export type Calls = Readonly<Record<string, (id: string) => Promise<unknown>>>

const TEXT = 'x'.repeat(100)
const SETTINGS = 200
const USERS = 20
const JOB_EVERY_MS = 5000
const JOB_MS = 1000
const ignore = () => {}

export async function startFeatures(node: Node, note: Note): Promise<Calls> {
  return {
    ...(await values(node, note)),
    ...(await messages(node, note)),
    ...keys(node, note),
    ...(await adapters(node)),
  }
}

async function values(node: Node, note: Note): Promise<Calls> {
  const { state } = node
  const settings = state.map('settings')
  const names = Array.from({ length: SETTINGS }, (_, at) => `setting ${at}`)
  if (node.name === LASTING) await Promise.all(names.map((name) => settings.set(name, TEXT)))
  const missing = names.filter((name) => settings.get(name) !== TEXT).length
  if (missing > 0) note({ kind: 'wrong', text: `${missing} settings are missing after the start` })
  await state.map('hosts').set(node.name, TEXT, { lease: true })
  const lobby = node.presence('lobby')
  lobby.onChange(ignore)
  const users = Array.from({ length: USERS }, (_, at) => lobby.track(`user ${at}`, TEXT))
  return {
    session: (id) => state.map('sessions').set(id, TEXT, { ttlMs: 60_000 }),
    counter: () => state.counter('visits').add(),
    async cart(id) {
      await state.map('carts').set(id, TEXT)
      await state.map('carts').delete(id)
    },
    async set(id) {
      await state.set('busy').add(id)
      await state.set('busy').remove(id)
    },
    async acks(id) {
      await state.map('flags').set('sale', id, { acks: 'majority' })
    },
    async presence(id) {
      users.shift()?.untrack()
      users.push(lobby.track(id, TEXT))
    },
  }
}

async function messages(node: Node, note: Note): Promise<Calls> {
  const expect = (call: string, got: unknown, wanted: unknown) => {
    if (got !== wanted) note({ kind: 'wrong', text: `${call} gives ${got} instead of ${wanted}` })
  }
  const news = node.topic<number>('news', { receipts: false })
  const lastByPublisher = new Map<string, number>()
  let published = 0
  node.onRequest('echo', ({ text }) => text)
  node.channel('notes').on(ignore)
  node.on('user', ignore)
  node.on('gap', (gap) => note({ kind: 'warning', text: `gap ${JSON.stringify(gap)}` }))
  await node.topic('orders').subscribe(ignore)
  await news.subscribe(({ from, value }) => {
    const last = lastByPublisher.get(from)
    // A process that restarts under its name begins with 1 again.
    if (last !== undefined && value > 1) expect(`the topic of ${from}`, value, last + 1)
    lastByPublisher.set(from, value)
  })
  return {
    request: async (id) => expect('request', (await node.request({}, 'echo', id)).text, id),
    owner: async (id) => expect('owner', (await node.request({ key: id }, 'echo', id)).text, id),
    async query(id) {
      const { answers } = await node.query('echo', id)
      expect('query', answers.find(({ from }) => from === LASTING)?.text, id)
    },
    publish: () => news.publish(++published),
    receipts: (id) => node.topic('orders').publish(id),
    subscribe: async (id) => (await node.topic(id).subscribe(ignore))(),
    channel: (id) => node.channel('notes').sendAll(id),
    event: (id) => node.broadcast('changed', id),
    largeEvent: (id) => node.broadcast('page', id + TEXT.repeat(20)),
  }
}

function keys(node: Node, note: Note): Calls {
  const limits = expressStore(node, 'api')
  limits.init({ windowMs: 60_000 })
  // The lasting process would keep the task for ever.
  if (node.name !== LASTING)
    node.singleton('poller', ({ signal }) => hold(note, 'poller', () => once(signal, 'abort')))
  return {
    lock: () => node.lock('token', () => hold(note, 'token', () => sleep(50))),
    acquire: async (id) => (await node.acquire(id, { ttlMs: 30_000 })).release(),
    async claim(id) {
      if (!(await node.claim(id, { ttlMs: 60_000 })))
        note({ kind: 'wrong', text: `the only claim of ${id} is false` })
    },
    async limit(id) {
      const { totalHits } = await limits.increment(id)
      if (totalHits !== 1) note({ kind: 'wrong', text: `one hit counts as ${totalHits}` })
    },
  }
}

/** Calls the adapters as their libraries do. The Socket.IO namespace has no clients. */
async function adapters(node: Node): Promise<Calls> {
  const pubSub = graphqlPubSub(node)
  await pubSub.subscribe('comments', ignore, {})
  const emitter = mqEmitter(node)
  emitter.on('sensors/+', (_, done) => done())
  const namespace = { name: '/', sockets: new Map(), server: { encoder: { encode: () => [] } } }
  const rooms = new (socketIoAdapter(node))(namespace)
  return {
    graphql: (id) => pubSub.publish('comments', { id }),
    mqtt: (id) =>
      new Promise((resolve, reject) => {
        const topic = `sensors/${encodeURIComponent(id)}`
        emitter.emit({ topic, payload: TEXT }, (error) => (error ? reject(error) : resolve(id)))
      }),
    room: async (id) => rooms.broadcast({ type: 2, data: ['news', id] }, { rooms: new Set([id]) }),
  }
}

/** Plans a job as node-cron does. Returns the function that stops the schedule. */
export function startSchedule(node: Node, note: Note): () => void {
  const keyOf = (date: Date) => `report ${date.toISOString()}`
  const report = ({ date }: { date: Date; triggeredAt: Date }) =>
    hold(note, keyOf(date), () => sleep(JOB_MS))
  const job = runOnce(node, 'report', report, { takeOver: true })
  let timer: NodeJS.Timeout
  const plan = (date: Date) => {
    timer = setTimeout(tick, Math.max(0, date.getTime() - Date.now()), date)
  }
  const tick = (date: Date) => {
    plan(new Date(date.getTime() + JOB_EVERY_MS))
    note({ kind: 'due', key: keyOf(date) })
    void job({ date, triggeredAt: new Date() })
  }
  plan(new Date(Math.ceil(Date.now() / JOB_EVERY_MS) * JOB_EVERY_MS))
  return () => clearTimeout(timer)
}

async function hold(note: Note, key: string, work: () => Promise<unknown>): Promise<void> {
  note({ kind: 'begin', key })
  await work()
  note({ kind: 'end', key })
}
