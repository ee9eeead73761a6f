// Reads, writes and watches of replicated state and of presence, beside the commands of Redis.

import { z } from 'zod'
import { until } from '../growth/served-node.ts'
import type { Rows, Scene } from './measure.ts'
import { Arrivals, fill, keyOf, recordOf, type Stage } from './stage.ts'

const USER = { plan: 'team', seats: 12, regions: ['eu', 'us'] }
const USER_JSON = JSON.stringify(USER)
const schema = z.object({ plan: z.string(), seats: z.number(), regions: z.array(z.string()) })
const KEY = keyOf(5)
const BURST = 100

async function maps(stage: Stage, size: number): Promise<Rows> {
  const [[a, b, c], redis] = [await stage.trio(), await stage.redis()]
  const [map, typed] = [a.state.map('users'), a.state.map('users', { schema })]
  const [sessions, set] = [b.state.map('sessions'), c.state.set('blocked')]
  await fill(size, (at) => map.set(keyOf(at), USER, { acks: 'all' }))
  await fill(size, (at) => sessions.set(keyOf(at), USER, { ttlMs: 3_600_000, acks: 'all' }))
  await fill(size, (at) => set.add(keyOf(at), { acks: 'all' }))
  await fill(size, (at) => redis.hset('users', keyOf(at), USER_JSON))
  await fill(size, (at) => redis.sadd('blocked', keyOf(at)))
  await fill(size, (at) => redis.zadd('sorted', 0, keyOf(at)))
  const parse = (text: string | null) => JSON.parse(text ?? '')
  return {
    'state.map': () => a.state.map('users'),
    'map.get': { own: () => map.get(KEY), peer: () => redis.hget('users', KEY).then(parse) },
    'map.get, schema': () => typed.get(KEY),
    'map.has': { own: () => map.has(KEY), peer: () => redis.hexists('users', KEY) },
    'map.meta': () => map.meta(KEY),
    'map.size': { own: () => map.size, peer: () => redis.hlen('users') },
    'map.size, keys that expire': () => sessions.size,
    'map.size, schema': () => typed.size,
    'map.keys of one prefix': {
      own: () => map.keys(KEY),
      peer: () => redis.zrangebylex('sorted', `[${KEY}`, `[${KEY}~`),
    },
    'map.entries of one prefix': () => map.entries(KEY),
    'map.keys': { own: () => map.keys(), peer: () => redis.hkeys('users') },
    'map.values': {
      own: () => map.values(),
      peer: async () => (await redis.hvals('users')).map(parse),
    },
    'map.entries': () => map.entries(),
    'map.watch of one prefix, initial': () => map.watch({ prefix: KEY, initial: true }).return?.(),
    'set.has': { own: () => set.has(KEY), peer: () => redis.sismember('blocked', KEY) },
    'set.values': { own: () => set.values(), peer: () => redis.smembers('blocked') },
    'state.list': () => a.state.list(),
    'state.stats': () => a.state.stats(),
    'state.explain': () => a.state.explain('users', KEY),
    'state.compare': () => a.state.compare('users', KEY),
    'state.ready': () => a.state.ready(),
    'state.sync': () => a.state.sync(),
    'node.metrics': () => a.metrics(),
    'map.set': { own: () => map.set(KEY, USER), peer: () => redis.hset('users', KEY, USER_JSON) },
    'map.set and size': async () => (await map.set(KEY, USER, { acks: 1 })) && map.size,
    'map.update': () => map.update(KEY, () => USER),
    'map.set and delete': async () => (await map.set('gone', USER)) && map.delete('gone'),
    'set.add and remove': async () => (await set.add('gone')) && set.remove('gone'),
    'createNode and leave': { own: async () => (await stage.start()).leave(), callsMax: 2 },
  }
}

async function otherKinds(stage: Stage, size: number): Promise<Rows> {
  const [[a, b, c], redis] = [await stage.trio(), await stage.redis()]
  await fill(size, (at) => b.state.own.set(keyOf(at), USER_JSON, { acks: 'all' }))
  await fill(size, (at) => c.state.counter(keyOf(at)).add(1, { acks: 'all' }))
  const [counter, multi] = [a.state.counter(KEY), a.state.multi('drafts')]
  const custom = a.state.custom<number>('highest', { merge: Math.max })
  return {
    'state.of.get': () => a.state.of('b').get(KEY),
    'state.of.keys': () => a.state.of('b').keys(),
    'state.query of one prefix': () => a.state.query(KEY),
    'state.list': () => a.state.list(),
    'counter.value': { own: () => counter.value, peer: () => redis.get(KEY) },
    'own.set': (at) => b.state.own.set(KEY, `${at}`),
    'counter.add': { own: () => counter.add(), peer: () => redis.incr(KEY) },
    'flag.raise': () => a.state.flag('migrated').raise(),
    'max.offer': (at) => a.state.max('newest').offer(at),
    'multi.set': (at) => multi.set(KEY, at),
    'custom.merge': (at) => custom.merge(KEY, at),
  }
}

async function values(stage: Stage, size: number): Promise<Rows> {
  const [[a, b], redis] = [await stage.trio(), await stage.redis()]
  const [map, record, arrivals] = [a.state.map('carts'), recordOf(size), new Arrivals()]
  const store = () => redis.set(KEY, JSON.stringify(record))
  await Promise.all([map.set(KEY, record), store()])
  void arrivals.follow(b.state.map('watched').watch())
  return {
    'map.get': {
      own: () => map.get(KEY),
      peer: async () => JSON.parse((await redis.get(KEY)) ?? ''),
    },
    'map.meta': () => map.meta(KEY),
    'map.set': { own: () => map.set(KEY, record), peer: store },
    'map.set until a watch has it': arrivals.after(1, () =>
      a.state.map('watched').set(KEY, record),
    ),
  }
}

/** The peer of these rows is a topic of the same nodes. */
async function watches(stage: Stage, size: number): Promise<Rows> {
  const [a, b] = await stage.trio()
  const [map, topic, arrivals] = [a.state.map('flags'), a.topic('flags'), new Arrivals()]
  await fill(size, () => void arrivals.follow(b.state.map('flags').watch()))
  await fill(size, () => b.topic('flags').subscribe(({ value }) => value && arrivals.arrive()))
  await fill(size, (at) => void arrivals.follow(b.state.map('users').watch({ prefix: keyOf(at) })))
  await fill(size, () => void arrivals.follow(b.state.watch()))
  return {
    'a write to all watches, beside a topic': {
      own: arrivals.after(size, () => map.set(KEY, USER)),
      peer: arrivals.after(size, () => topic.publish(USER)),
    },
    [`${BURST} writes at once, beside a topic`]: {
      own: arrivals.after(size * BURST, () => fill(BURST, (at) => map.set(keyOf(at), USER))),
      peer: arrivals.after(size * BURST, () => fill(BURST, () => topic.publish(USER))),
    },
    'a write to one of the watches': arrivals.after(1, () => a.state.map('users').set(keyOf(0), 1)),
    'an own key to all watches': arrivals.after(size, (at) => a.state.own.set(KEY, `${at}`)),
  }
}

async function presence(stage: Stage, size: number): Promise<Rows> {
  const [[a, b], redis] = [await stage.trio(), await stage.redis()]
  const [here, there, arrivals] = [a.presence('lobby'), b.presence('lobby'), new Arrivals()]
  const own = here.track('ada', { at: -1 })
  await fill(size, (at) => void here.track(keyOf(at), { at }))
  await fill(size, (at) => redis.hset('lobby', keyOf(at), `{"at":${at}}`))
  await until(() => there.size > size)
  there.onChange(arrivals.arrive)
  return {
    'room.size': () => there.size,
    'room.get': () => there.get(KEY),
    'room.list': { own: () => there.list(), peer: () => redis.hgetall('lobby') },
    'update until another member has it': arrivals.after(1, (at) => own.update({ at })),
    'track and untrack': () => a.presence('hall').track('bob').untrack(),
  }
}

export const STATE_SCENES: readonly Scene[] = [
  { name: 'keys of a map', sizes: [12, 8000], open: maps },
  { name: 'own keys and counters', sizes: [12, 7000], open: otherKinds },
  { name: 'bytes of a value', sizes: [50, 45_000], open: values },
  { name: 'watches', sizes: [1, 700], open: watches },
  { name: 'present users', sizes: [12, 15_000], open: presence },
]
