// A service as a new user writes it: each part is the first example of its page. The node has a key, a store, and no other
// option for safety. Charges and webhooks are not idempotent, so a second run shows as a second row.

import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { Cron } from 'croner'
import express from 'express'
import { rateLimit } from 'express-rate-limit'
import { createNode } from 'hearsay'
import { readiness } from 'hearsay/health'
import { expressStore } from 'hearsay/limits'
import { flexibleLimiter } from 'hearsay/limits/flexible'
import { runOnce } from 'hearsay/once'
import { postgresStore } from 'hearsay/postgres'
import pg from 'pg'
import { serveDocuments } from './serve-documents.mjs'

const { DATABASE_URL, HEARSAY_KEY = '', NIGHT_S, SOCKET } = process.env
const DAY = { ttlMs: 86_400_000 }

const db = new pg.Pool({ connectionString: DATABASE_URL })
const node = await createNode({
  label: 'shop',
  join: 'dns:shop',
  keyring: HEARSAY_KEY.trim().split(/[\s,]+/),
  state: { store: postgresStore(db) },
})
const app = express()
const route = (path, answer, ...before) =>
  app.get(path, ...before, async (request, response) =>
    response.json((await answer(request.params)) ?? null),
  )

// What a load balancer asks, and a lock that nobody holds.
app.get('/ready', readiness(node))
route('/lock/:id', ({ id }) => node.lock(id, () => true))

// Documents at their owners.
serveDocuments(node, db)
route(
  '/edit/:id/:line',
  async ({ id, line }) => (await node.request({ key: id }, 'edit', { id, line })).value,
)

// Nightly billing. The test can hold a run before its last step, which is the charge.
async function bill({ date }) {
  const [night, run] = [date.getTime(), randomUUID()]
  console.log(`begins ${night}`)
  await sleep(700)
  while ((await retried('SELECT pg_sleep(0.5) FROM holds WHERE since <= $1', [night])).rowCount);
  await retried('INSERT INTO charges VALUES ($1, $2) ON CONFLICT (run) DO NOTHING', [night, run])
  console.log(`charged ${night}`)
}
/** A job that throws is not repeated, so it waits for a database that is down. Other errors end it. */
async function retried(sql, values) {
  try {
    return await db.query(sql, values)
  } catch (error) {
    if (!error.code && !error.message.startsWith('Connection terminated')) throw error
    return sleep(1000).then(() => retried(sql, values))
  }
}
const job = runOnce(node, 'billing', bill, { withSignal: true })
const schedule = new Cron(`*/${NIGHT_S} * * * * *`, { catch: true }, job)

// A webhook may be delivered twice.
const pay = (id) => db.query('INSERT INTO payments VALUES ($1, $2)', [id, randomUUID()])
route('/once/:id', ({ id }) =>
  node.once(`payment ${id}`, () => pay(id), DAY).then(({ ran }) => ran),
)
route(
  '/claim/:id',
  async ({ id }) => (await node.claim(`payment ${id}`, DAY)) && Boolean(await pay(id)),
)

// Feature flags.
const flags = node.state.map('flags')
route('/flags/:name', ({ name }) => flags.set(name, true))
route('/flags', () => flags.keys())

// A cache of prices.
const prices = new Map()
node.on('user', ({ name, text }) => {
  if (name === 'price-changed') prices.delete(text)
})
node.on('gap', ({ topics }) => {
  if (topics === undefined) prices.clear()
})
route('/price/:item/:price', async ({ item, price }) => {
  await db.query('UPDATE prices SET price = $2 WHERE item = $1', [item, price])
  await node.broadcast('price-changed', item)
})
route('/price/:item', async ({ item }) => {
  if (!prices.has(item))
    prices.set(
      item,
      (await db.query('SELECT price FROM prices WHERE item = $1', [item])).rows[0].price,
    )
  return prices.get(item)
})

// Five logins an hour.
const logins = flexibleLimiter(node, { keyPrefix: 'login', points: 5, duration: 3600 })
app.get('/login/:user', async ({ params }, response) => {
  try {
    await logins.consume(params.user)
    response.json(true)
  } catch (refusal) {
    if (refusal instanceof Error) throw refusal
    response.sendStatus(429)
  }
})

// A monthly quota.
const store = expressStore(node, 'api')
const keyGenerator = ({ params }) => params.client
route(
  '/quota/:client',
  () => true,
  rateLimit({ windowMs: 30 * 86_400_000, limit: 100, keyGenerator, store }),
)

app.use((error, _request, response, _next) => response.status(503).end(`${error}`))
const server = app.listen(SOCKET, () => console.log('serves'))

// Graceful shutdown.
async function stop() {
  schedule.stop()
  await new Promise((done) => server.close(done))
  await node.leave().catch(console.error)
  await db.end()
  console.log('left')
  process.exit()
}
process.on('SIGTERM', () => sleep(5000).then(stop))
process.on('SIGINT', stop)
