// One process of the shop: an Express service that caches prices.

import express from 'express'
import { createNode } from 'hearsay'
import { liveness, readiness } from 'hearsay/health'
import { readPrice, writePrice } from './database.mjs'
import { sharedCache } from './shared-cache.mjs'

const { PORT = '3000', HOST = 'localhost', HEARSAY_JOIN = 'localhost', HEARSAY_KEY } = process.env

const node = await createNode({
  label: 'shop',
  bind: HOST,
  join: HEARSAY_JOIN.split(','),
  keyring: HEARSAY_KEY?.trim().split(/[\s,]+/),
})
const prices = sharedCache(node, 'price-changed', readPrice)
node.on('user', ({ author, text }) => console.log(`${node.name}: ${author} changed ${text}`))

const app = express()
app.get('/livez', liveness(node))
app.get('/readyz', readiness(node))
app.get('/prices/:article', async ({ params: { article } }, response) => {
  const from = prices.has(article) ? 'cache' : 'database'
  response.json({ price: await prices.get(article), from })
})
app.put('/prices/:article/:price', async ({ params: { article, price } }, response) => {
  await writePrice(article, Number(price))
  await prices.drop(article)
  response.json({ price: Number(price) })
})

const server = app.listen(Number(PORT), HOST, () => {
  console.log(`${node.name}: http://${HOST}:${server.address().port}`)
})

async function stop() {
  await new Promise((done) => server.close(done))
  await node.leave()
  process.exit()
}
// A load balancer must stop routing first, as by the `preStop` in deploy/kubernetes/application.yaml.
process.on('SIGTERM', stop)
process.on('SIGINT', stop)
