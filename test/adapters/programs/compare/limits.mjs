// hearsay/limits beside the Redis stores of five packages. Windows last hours and are compared in
// hours, or they are so short that the test waits for their end. So the speed of the machine does not matter.

import 'reflect-metadata'
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { test } from 'node:test'
import { setTimeout as pause } from 'node:timers/promises'
import fastifyLimit from '@fastify/rate-limit'
import Fastify from 'fastify'
import { expressStore, fastifyStore, honoStore, nestStorage } from 'hearsay/limits'
import { flexibleLimiter } from 'hearsay/limits/flexible'
import { Redis as NestRedis, ThrottlerStorageRedisService } from 'held-back/throttler.mjs'
import { RedisStore } from 'rate-limit-redis'
import flexible from 'rate-limiter-flexible'
import { compare, LONG, nodes, redis } from './compare.mjs'

// The oldest version has no Redis store, so it comes from beside the other Redis packages.
const hono = createRequire(import.meta.resolve('rate-limit-redis'))('hono-rate-limiter')
const HOUR = 3_600_000
const SHORT_MS = 10
const KEYS = ['a', '::1', '__proto__', '\ud800', LONG]
const client = await redis()
// Nest's storage takes a client of another version for options, and connects to the default port.
const nestClient = await redis(NestRedis)
const hours = (ms) => Math.abs(Math.round(ms / HOUR))

for (const node of nodes) expressStore(node, 'start')
while (nodes.some((node) => node.owners('', 3).length < 3)) await pause(20)

const honoClient = {
  scriptLoad: (script) => client.script('LOAD', script),
  evalsha: (hash, keys, words) => client.evalsha(hash, keys.length, ...keys, ...words),
  del: (key) => client.del(key),
}
const onExpress = (prefix) =>
  new RedisStore({ prefix, sendCommand: (...words) => client.call(...words) })
const onHono = (prefix, options) => new hono.RedisStore({ prefix, client: honoClient, ...options })

for (const [title, ours, theirs, options] of [
  ['Express', expressStore, onExpress],
  ['Hono', honoStore, onHono],
  ['Hono with resetExpiryOnChange', honoStore, onHono, { resetExpiryOnChange: true }],
]) {
  compare(title, async ({ isRedis, name, pick, note }) => {
    const stores = nodes.map((node) =>
      isRedis ? theirs(name, options) : ours(node, name, options),
    )
    // Different lengths show which call began the window.
    for (const [i, store] of stores.entries()) await store.init({ windowMs: (i + 1) * HOUR })
    for (let step = 0; step < 200; step++) {
      const [store, key] = [pick(stores), pick(KEYS)]
      const method = pick(['increment', 'increment', 'increment', 'get', 'decrement', 'resetKey'])
      // Two documented differences: rate-limit-redis counts below zero, and reads NaN for a new key.
      if (method === 'decrement' && theirs === onExpress) await store.increment(key)
      const hits = await store[method](key)
      note(method, hits && [hits.totalHits || 0, hours(hits.resetTime - Date.now())])
    }
  })
}

for (const options of [{}, { continueExceeding: true }, { exponentialBackoff: true }, { ban: 2 }]) {
  compare(`Fastify with ${JSON.stringify(options)}`, async ({ isRedis, name, pick, note }) => {
    const appOf = async (node, i) => {
      const app = Fastify()
      const where = isRedis
        ? { redis: client, nameSpace: name }
        : { store: fastifyStore(node, { nameSpace: name }) }
      const keyGenerator = ({ query }) => KEYS[query.key]
      await app.register(fastifyLimit, {
        max: 3,
        timeWindow: (i + 1) * HOUR,
        keyGenerator,
        ...options,
        ...where,
      })
      const ok = async () => 'ok'
      app.get('/all', ok)
      app.get('/own', { config: { rateLimit: { max: () => 2, timeWindow: '5 hours' } } }, ok)
      app.get('/none', { config: { rateLimit: { max: 1, timeWindow: 0 } } }, () =>
        pause(SHORT_MS, 'ok'),
      )
      const check = app.createRateLimit?.()
      const calls = [{}, { increment: false }, { refund: true }]
      return app.get('/manual', { config: { rateLimit: false } }, async (request) => {
        const { remaining, ttl, isExceeded } = (await check?.(request, pick(calls))) ?? {}
        return [remaining, hours(ttl), isExceeded]
      })
    }
    const apps = await Promise.all(nodes.map(appOf))
    for (let step = 0; step < 100; step++) {
      const path = pick(['/all', '/all', '/own', '/own', '/manual', '/manual', '/none'])
      const { statusCode, headers, body } = await pick(apps).inject(
        `${path}?key=${pick([...KEYS.keys()])}`,
      )
      const leftMs = headers['x-ratelimit-reset'] * 1000
      note(
        path,
        statusCode,
        headers['x-ratelimit-remaining'],
        hours(leftMs),
        statusCode === 200 && body,
      )
    }
  })
}

compare('Nest', async ({ isRedis, name, pick, note }) => {
  const storages = nodes.map((node) =>
    isRedis ? new ThrottlerStorageRedisService(nestClient) : nestStorage(node),
  )
  const throttlers = [
    [HOUR, 2, HOUR],
    [HOUR, 2, 3 * HOUR],
    [3 * HOUR, 1, SHORT_MS],
    [SHORT_MS, 0, HOUR],
    [SHORT_MS, 1, HOUR],
  ]
  for (let step = 0; step < 70; step++) {
    const throttler = pick(throttlers)
    const hit = await pick(storages).increment(pick(KEYS), ...throttler, `${name} ${throttler}`)
    // A documented difference: with Redis, `Retry-After` leaves out the rest of a used-up window.
    const isSpent = hit.isBlocked && hit.totalHits >= throttler[1]
    const retryAfter = Math.max(hit.timeToBlockExpire, isRedis && isSpent ? hit.timeToExpire : 0)
    note(
      throttler,
      hit.totalHits,
      hit.isBlocked,
      hours(hit.timeToExpire * 1000),
      hours(retryAfter * 1000),
    )
    if (throttler.includes(SHORT_MS)) await pause(SHORT_MS + 5)
  }
})

const CALLS = [
  ['consume'],
  ['consume', 3],
  ['consume', 0],
  ['consume', '2'],
  ['penalty', 2],
  ['reward', 3],
  ['get'],
  ['set', 2, 5 * 3600],
  ['block', 6 * 3600],
  ['delete'],
  ['delete'],
]

for (const options of [
  {},
  { duration: 0 },
  { blockDuration: 7200 },
  { inMemoryBlockOnConsumed: 7, inMemoryBlockDuration: 7200 },
]) {
  compare(
    `rate-limiter-flexible with ${JSON.stringify(options)}`,
    async ({ isRedis, name, pick, note }) => {
      const all = { points: 5, duration: 3600, keyPrefix: name, ...options }
      const limiters = nodes.map((node) =>
        isRedis
          ? new flexible.RateLimiterRedis({ ...all, storeClient: client })
          : flexibleLimiter(node, all),
      )
      const shown = (result) => {
        // The Redis limiter of the oldest version reads NaN for a new key, where it documents null.
        if (isRedis && Number.isNaN(result?.consumedPoints)) return null
        return result?.toJSON
          ? { ...result.toJSON(), msBeforeNext: hours(result.msBeforeNext) }
          : result
      }
      // Keys with and without an end are not mixed; the next test shows that difference.
      const more = all.duration === 0 ? ['block', 0] : ['consume', 1, { customDuration: 4 * 3600 }]
      const calls = [...CALLS, more].filter(([method]) => method in limiters[0])
      for (let step = 0; step < 200; step++) {
        const [method, ...words] = pick(calls)
        const [{ status, value, reason }] = await Promise.allSettled([
          pick(limiters)[method](pick(KEYS), ...words),
        ])
        note(method, words, status, shown(reason ?? value))
      }
    },
  )
}

test('a permanent block stays permanent when the client tries again, unlike with Redis', async () => {
  const limiter = flexibleLimiter(nodes[0], { points: 5, duration: 1 })
  await limiter.block('banned', 0)
  await assert.rejects(limiter.consume('banned'), { msBeforeNext: -1 })
})

test('a Lua script is refused', () => {
  const options = { points: 5, duration: 1, customIncrTtlLuaScript: 'return 1' }
  assert.throws(() => flexibleLimiter(nodes[0], options), {
    code: 'HEARSAY_CONFIG',
    message: /customIncrTtlLuaScript/,
  })
})

test('points that are no number are an error', async () => {
  const limiter = flexibleLimiter(nodes[0], { points: 5, duration: 1 })
  for (const points of ['many', '-5', '', null, Number.NaN]) {
    await assert.rejects(limiter.consume('a', points), { code: 'HEARSAY_CONFIG' })
  }
})
