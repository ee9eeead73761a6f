// Servers and clients of Socket.IO that end with their test. Both keep what they receive in `inbox`.

import { once } from 'node:events'
import { createServer } from 'node:http'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { Server } from 'socket.io'
import { io } from 'socket.io-client'

/** Starts a server, and returns one of its namespaces. */
export async function chatServer(t, options, path = '/') {
  const http = createServer()
  const space = Object.assign(new Server(http, options).of(path), { inbox: [] })
  t.after(() => space.server.close())
  space.on('connection', (socket) => Object.assign(socket.data, { since: new Date(7) }))
  space.on('echo', (value, answer) => (answer ? answer(value) : space.inbox.push(value)))
  await once(http.listen(0, '127.0.0.1'), 'listening')
  return space
}

export async function untilConnected(spaces) {
  for (const { adapter } of spaces) {
    while ((await adapter.serverCount()) < spaces.length) await nextTurn()
  }
}

export async function connect(t, { server, name }, number = 0) {
  const url = `http://127.0.0.1:${server.httpServer.address().port}${name}`
  const options = { transports: ['websocket'], forceNew: true, reconnection: false }
  const client = Object.assign(io(url, { ...options, auth: { number } }), { inbox: [] })
  t.after(() => client.disconnect())
  client.on('event', (...values) => client.inbox.push(values))
  client.on('ask', (value, answer) => answer([number, value]))
  await new Promise((resolve) => client.once('connect', resolve))
  return client
}

export function acknowledged(sockets, value) {
  return new Promise((resolve, reject) => {
    sockets.timeout(5000).emit('ask', value, (error, all) => (error ? reject(error) : resolve(all)))
  })
}

/** Empties the inboxes, once all that this server has sent has arrived. */
export async function received(space, receivers) {
  await acknowledged(space, 'last')
  return receivers.map(({ inbox }) => inbox.splice(0))
}
