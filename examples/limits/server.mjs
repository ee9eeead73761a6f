// One of several servers that together let each client pass 30 times a minute.

import express from 'express'
import { rateLimit } from 'express-rate-limit'
import { createNode } from 'hearsay'
import { expressStore } from 'hearsay/limits'

const { PORT = '3001', HOST = 'localhost' } = process.env

const node = await createNode({ label: 'limits', bind: 'localhost', join: 'localhost' })

const app = express()
app.use(rateLimit({ windowMs: 60_000, limit: 30, store: expressStore(node, 'api') }))
app.get('/', (_request, response) => response.send('welcome\n'))

const server = app.listen(Number(PORT), HOST, () => {
  console.log(`${node.name}: http://${HOST}:${server.address().port}`)
})

async function stop() {
  await new Promise((done) => server.close(done))
  await node.leave()
  process.exit()
}
process.on('SIGTERM', () => setTimeout(stop, 5000)) // until a load balancer has noticed
process.on('SIGINT', stop)
