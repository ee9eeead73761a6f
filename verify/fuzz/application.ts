// An application that uses every feature of a node, so that its members exchange every kind of message.

import type { Node } from 'hearsay'
import { graphqlPubSub } from 'hearsay/graphql'
import { expressStore } from 'hearsay/limits'
import { mqEmitter } from 'hearsay/mqemitter'
import { runOnce } from 'hearsay/once'
import { socketIoAdapter } from 'hearsay/socketio'
import type { SimCluster } from 'hearsay/testing'
import { Revalidations } from '../../src/adapters/next/revalidations.ts'
import { surveyOf } from '../../src/agent/activity/survey.ts'
import { AS_INTERNAL } from '../../src/host/base/reserved-names.ts'
import { PAYLOAD_ID as ID } from './rare-messages.ts'

/** Makes one round of calls. `peer` is another member. */
export type Act = (peer: string) => readonly Promise<unknown>[]

const LARGE = 'x'.repeat(20_000)
const ofCounts = (op: string, body: object) => ({
  status: ['gone', '1.1', 'owner', 1],
  op,
  number: 1,
  oldest: 1,
  body,
})
const RUN = { key: 'job', run: 'run', holder: 'gone', address: 'departed', ttlMs: 1000 }
const MARK = { name: 'gone', channel: 1, generation: 1, version: 2 }
const SEAT = { name: 'gone', process: '1.1', address: '10.0.9.9:7946', listedBy: 'a' }
/** Its id is below that of each real term. */
const TERM = { id: '0000000000 ', origin: '0000000000 ', seats: [SEAT] }

/** Requests that only large clusters or rare races cause. */
const RARE_REQUESTS = {
  'hearsay:payload': ID,
  'hearsay:holds': ID + ID,
  'hearsay:keep': ID,
  'hearsay:once-wait': { key: 'hearsay:lock lock' },
  'hearsay:once-turn': { key: 'hearsay:lock lock', isForAll: true },
  'hearsay:key-storage': '',
  'hearsay:run': { about: RUN, relays: true },
  'hearsay:once-trustee': { put: [RUN], free: [RUN] },
  'hearsay:once-connected': 'hearsay:departed run',
  'hearsay:holder': { name: 'lock', termId: '' },
  'hearsay:remove': 'gone',
  'hearsay:slots': ['rmap\0key'],
  'hearsay:leads': [{ slotKey: 'rmap\0key', write: MARK, agoMs: 1, before: MARK }],
  'hearsay:has-writes': [MARK],
  'hearsay:readable': 'map\0{}',
  'hearsay:stored-tags': { build: 'a', afterVersion: 0 },
  'hearsay:caught-up': '',
  'hearsay:founded': '',
  'hearsay:current-until': '',
  'hearsay:store-stand-in': '',
  'hearsay:store-outvoted': '',
  'hearsay:blocks': '',
  'hearsay:subscribes': 'narrow',
  'hearsay:subscribed': '',
  'hearsay:topic-hints': 'gone',
  'hearsay:counts': ofCounts('recall', { keys: [['client', 1000]] }),
  'hearsay:counts-detour': { to: 'gone', text: JSON.stringify(ofCounts('grant', {})) },
}

/** The steps of a change of the term, which a steady cluster takes only at its start. */
const COUNCIL_QUESTIONS = [
  { op: 'poll', doubts: true },
  { op: 'promise', id: TERM.id },
  { op: 'pull', since: 0 },
  { op: 'push', rows: [RUN] },
  { op: 'accept', next: TERM, token: 1 },
]

const ignore = () => {}

export function startApplication(node: Node, cluster: SimCluster): Act {
  const work = () => new Promise<string>((done) => cluster.after(300, () => done('done')))
  const parts = [messages, jobs, state, questions, adapters].map((start) => start(node, work))
  return (peer) => parts.flatMap((act) => act(peer))
}

function messages(node: Node, work: () => Promise<string>): Act {
  const channel = node.channel('channel')
  const topics = [node.topic('narrow'), node.topic('wide', { receipts: false })]
  channel.on(ignore)
  node.on('user', ignore)
  for (const topic of topics) topic.subscribe(ignore).catch(ignore)
  node.onRequest('work', work)
  node.onRequest('fail', () => Promise.reject(Object.assign(new Error('no'), { code: 'NO' })))
  return (peer) => [
    ...['small', 'next', LARGE].flatMap((text) => [
      node.broadcast('news', text),
      channel.sendAll(text),
      // Without receipts, the later ones travel as a burst.
      ...topics.flatMap((topic) => [text, 'tea', 'milk'].map((one) => topic.publish(one))),
    ]),
    channel.send(peer, '', { headers: { trace: '1' } }),
    node.broadcast('hearsay:trace', 'released run', AS_INTERNAL),
    node.send(peer, Uint8Array.of(0xe7)),
    node.send(peer, Uint8Array.of(1), { reliable: true }),
    node.request({}, 'work'),
    ...['a', 'b', 'c'].map((key) => node.request({ key }, 'work')),
    node.request(peer, 'fail'),
    ...Object.entries(RARE_REQUESTS).map(([name, payload]) => node.request(peer, name, payload)),
    ...COUNCIL_QUESTIONS.map((one) =>
      node.request(peer, 'hearsay:council', { term: TERM, ...one }),
    ),
  ]
}

function jobs(node: Node, work: () => Promise<string>): Act {
  const store = expressStore(node, 'limit')
  store.init({ windowMs: 60_000 })
  node.singleton('singleton', ignore)
  const scheduled = runOnce(node, 'scheduled', (_: object) => work(), { onSkip: ignore })
  // A second tick for one planned time would count for the real time, and a seed would not repeat its run.
  let ticks = 0
  const tick = (date: Date) => scheduled({ date, triggeredAt: date })
  return (peer) => [
    tick(new Date(1000 * ticks++)),
    node.once(`job ${peer}`, work, { ttlMs: 3_600_000, wait: true }),
    node.lock('lock', work, { timeoutMs: 5000 }),
    store.increment(peer),
  ]
}

function state(node: Node): Act {
  const { state } = node
  const custom = state.custom<number>('custom', {
    merge: (one, other) => (JSON.stringify(one) > JSON.stringify(other) ? one : other),
  })
  const room = node.presence('room')
  const track = async (user: string) => [room.track(user, { since: 1 }), room.list()]
  return (peer) => [
    track(peer),
    state.own.set(peer, 1, { ttlMs: 5000 }),
    state.map('map').set(peer, 1, { acks: 2 }),
    state.map('map').delete(node.name),
    state.multi('multi').set(peer, 1),
    state.set('set').add(peer),
    state.counter('counter').add(),
    state.flag('flag').raise(),
    state.max('max').offer(1),
    state.min('min').offer(1),
    custom.merge(peer, 1),
    state.compare('map', peer),
    state.sync(),
  ]
}

function adapters(node: Node, work: () => Promise<string>): Act {
  const pubSub = graphqlPubSub(node)
  pubSub.subscribe('news', ignore, {}).catch(ignore)
  pubSub.subscribe('n*', ignore, { pattern: true }).catch(ignore)
  const emitter = mqEmitter(node)
  const namespace = { name: '/', sockets: new Map(), server: { encoder: { encode: () => [] } } }
  const rooms = new (socketIoAdapter(node))(namespace)
  const clock = { now: () => 1, alarm: () => ({ set: ignore, clear: ignore }) }
  const next = new Revalidations({
    node: Promise.resolve(node),
    clock,
    build: 'a',
    endPages: async () => {},
  })
  const value = { topic: 'news', payload: Buffer.of(1), at: new Date(0) }
  // With pauses, each message travels in a small event of its own.
  const emit = async () => {
    await work()
    emitter.emit(value, ignore)
    await work()
    rooms.broadcast({ type: 2, data: ['news', value] }, { rooms: new Set(['room']) })
    rooms.addSockets({ rooms: new Set() }, ['room'])
    await work()
    await pubSub.publish('news', value)
  }
  return (peer) => [emit(), next.announce([peer], { expire: 1 })]
}

function questions(node: Node): Act {
  return (peer) => [
    node.setTags({ peer }),
    node.views(),
    node.investigate(peer),
    node.broadcast('traced').then(({ id }) => node.coverage(id)),
    node.keys.list(),
    surveyOf(node, '', {}),
  ]
}
