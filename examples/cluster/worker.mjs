// One worker: counts visits together with all others. It runs under main.mjs and under PM2.

import cluster from 'node:cluster'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { Server } from 'node:net'
import { createNode } from 'hearsay'

const { PORT = '3000' } = process.env

// Each worker takes a gossip port of its own, from 7946 on.
const node = await createNode({ label: 'visits', bind: 'localhost', join: 'localhost' })
node.on('member-failed', ({ why }) => console.log(`${node.name}: ${why.advice}`))
const visits = node.state.counter('visits')

const server = createServer(async (_request, response) => {
  await visits.add()
  // A reload could close a kept connection at the moment in which a client sends on it.
  response.setHeader('Connection', 'close')
  response.end(`visit ${visits.value}, answered by ${node.name}\n`)
})
server.listen(Number(PORT), 'localhost', () => {
  process.send?.('ready')
  console.log(`${node.name}: http://localhost:${server.address().port}`)
})

async function stop() {
  setTimeout(() => server.closeAllConnections(), 10_000) // for clients that never finish a request
  // `server.close()` would also reset a new connection whose request it has not read yet.
  await new Promise((done) => Server.prototype.close.call(server, done))
  await node.leave()
  // The primary may still be passing a connection to this worker. After an exit, that client would
  // wait forever. `disconnect()` returns the connection, and waits for the primary's answer.
  if (cluster.worker) await once(cluster.worker.disconnect(), 'disconnect')
  process.exit()
}
process.on('SIGTERM', stop)
process.on('SIGINT', stop)
