// Locks, jobs and rate limits among many others, and the calls about members among many members.

import { healthOf, metricsText } from 'hearsay/health'
import { expressStore } from 'hearsay/limits'
import { flexibleLimiter } from 'hearsay/limits/flexible'
import { jobHistory } from 'hearsay/once'
import { RateLimiterRedis } from 'rate-limiter-flexible'
import { serveAmong } from '../growth/served-node.ts'
import type { Rows, Scene } from './measure.ts'
import { fill, keyOf, type Stage } from './stage.ts'

const KEPT = { ttlMs: 600_000 }
const LIMIT = { points: 1e9, duration: 600 }

async function locks(stage: Stage, size: number): Promise<Rows> {
  const [[a, b], redis] = [await stage.trio(), await stage.redis()]
  await fill(size, (at) => b.acquire(keyOf(at)))
  await fill(size, (at) => b.claim(`done:${at}`, KEPT))
  const reserve = (key: string) => redis.set(key, 'a', 'PX', KEPT.ttlMs, 'NX')
  return {
    'node.lock': {
      own: (at) => a.lock(`order:${at}`, () => {}),
      peer: (at) => reserve(`order:${at}`).then(() => redis.del(`order:${at}`)),
    },
    'node.lock of one key by two': () => Promise.all([a, b].map((n) => n.lock('hot', () => {}))),
    'node.holder': { own: () => a.holder(keyOf(0)), peer: () => redis.get(keyOf(0)) },
    'node.claim': { own: (at) => a.claim(`mail:${at}`, KEPT), peer: (at) => reserve(`mail:${at}`) },
    'node.once': (at) => a.once(`bill:${at}`, () => {}, KEPT),
    'node.once, done before': () => a.once('done:0', () => {}, KEPT),
    'node.singleton until it runs, and its end': async (at) => {
      let stop = async () => {}
      await new Promise((resolve) => {
        stop = a.singleton(`loop:${at}`, resolve)
      })
      await stop()
    },
    jobHistory: () => jobHistory(a, 'report'),
    'node.metrics': () => b.metrics(),
  }
}

async function limits(stage: Stage, size: number): Promise<Rows> {
  const [nodes, storeClient] = [await stage.trio(), await stage.redis()]
  const [limiter] = nodes.map((node) => flexibleLimiter(node, LIMIT))
  const [store] = nodes.map((node) => expressStore(node, 'api'))
  const original = new RateLimiterRedis({ storeClient, ...LIMIT })
  store?.init({ windowMs: 600_000 })
  await fill(size, (at) => Promise.all([limiter?.consume(keyOf(at)), original.consume(keyOf(at))]))
  const beside = (method: 'consume' | 'get' | 'delete') => ({
    own: (at: number) => limiter?.[method](keyOf(at % size)),
    peer: (at: number) => original[method](keyOf(at % size)),
  })
  return {
    'flexibleLimiter consume': beside('consume'),
    'flexibleLimiter get': beside('get'),
    'flexibleLimiter delete': beside('delete'),
    'expressStore increment': (at) => store?.increment(keyOf(at % size)),
  }
}

/** The other members are simulated, so these figures are those of one node. */
async function members(stage: Stage, size: number): Promise<Rows> {
  const served = await serveAmong(size)
  stage.atEnd(() => served[Symbol.asyncDispose]())
  const { node, get } = served
  const name = node.members().at(-1)?.name ?? ''
  return {
    'node.members': () => node.members(),
    'node.members by name': () => node.members({ name }),
    'node.members by tag': () => node.members({ tags: { role: 'db' } }),
    'node.self': () => node.self(),
    'node.why': () => node.why(name),
    'node.ready': () => node.ready(),
    'node.owner': (at) => node.owner(keyOf(at)),
    'node.owners': (at) => node.owners(keyOf(at), 3),
    'node.metrics': () => node.metrics(),
    'node.config': () => node.config(),
    healthOf: () => healthOf(node),
    metricsText: () => metricsText(node),
    'GET /v1/ready': () => get('/v1/ready'),
    'GET /v1/members': () => get('/v1/members'),
    'GET /v1/members/:name': () => get(`/v1/members/${name}`),
  }
}

export const COORDINATION_SCENES: readonly Scene[] = [
  { name: 'held locks and finished jobs', sizes: [3, 3000], open: locks },
  { name: 'clients of a rate limit', sizes: [12, 15_000], open: limits },
  { name: 'members', sizes: [3, 900], open: members },
]
