// A service as a new user writes it: each part is the first example of its page. The node has a key, a store, and no other
// option for safety. Charges and webhooks are not idempotent, so a second run shows as a second row.

import { setTimeout as sleep } from 'node:timers/promises'
import { Cron } from 'croner'
import express from 'express'
import { rateLimit } from 'express-rate-limit'
import { createNode } from 'hearsay'
import { healthOf } from 'hearsay/health'
import { expressStore } from 'hearsay/limits'
import { runOnce } from 'hearsay/once'
import { postgresStore } from 'hearsay/postgres'
import pg from 'pg'
import { serveDocuments } from './serve-documents.mjs'

const { HEARSAY_KEY, HEARSAY_JOIN, LIMIT, NIGHT_S, SOCKET } = process.env
const DAY = { ttlMs: 86_400_000 }

const db = new pg.Pool()
const node = await createNode({
  label: 'billing',
  keyring: [HEARSAY_KEY],
  join: HEARSAY_JOIN.split(','),
  state: { store: postgresStore(db) },
})
const app = express()
const route = (path, answer, ...before) =>
  app.get(path, ...before, async (request, response) =>
    response.json((await answer(request.params)) ?? null),
  )

// What a load balancer asks, and a lock that nobody holds.
route('/ready', async () => (await healthOf(node)).ready)
route('/lock/:id', ({ id }) => node.lock(id, () => true))

// Documents at their owners.
serveDocuments(node, db)
route(
  '/edit/:id/:line',
  async ({ id, line }) => (await node.request({ key: id }, 'edit', { id, line })).value,
)

// Nightly billing. The test can hold a run before its last step, which is the charge.
async function bill({ date }) {
  console.log(`begins ${date.getTime()}`)
  await sleep(700)
  while ((await db.query('SELECT FROM holds WHERE since <= $1', [date.getTime()])).rowCount > 0)
    await sleep(50)
  await db.query('INSERT INTO charges VALUES ($1)', [date.getTime()])
  console.log(`charged ${date.getTime()}`)
}
const job = runOnce(node, 'billing', bill, { withSignal: true })
const schedule = new Cron(`*/${NIGHT_S} * * * * *`, { catch: true }, job)

// A webhook may be delivered twice.
const pay = (id) => db.query('INSERT INTO payments VALUES ($1)', [id])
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

// Rate limits.
const store = expressStore(node, 'api')
const keyGenerator = ({ params }) => params.client
route(
  '/limited/:client',
  () => true,
  rateLimit({ windowMs: 3_600_000, limit: Number(LIMIT), keyGenerator, store }),
)

app.use((error, _request, response, _next) => response.status(503).end(`${error}`))
const server = app.listen(SOCKET, () => console.log('serves'))

async function stop() {
  schedule.stop()
  await new Promise((done) => server.close(done))
  await node.leave()
  await db.end()
  process.exit()
}
process.on('SIGTERM', stop)
