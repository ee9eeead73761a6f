// Finds out whether a port of this machine is free, by binding it for a moment. Both functions
// resolve with the error of the system, or with undefined if the port is free.

import { createSocket } from 'node:dgram'
import { createServer } from 'node:net'

export function udpBindError(address: string, port: number): Promise<Error | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4')
    socket.once('error', (error) => socket.close(() => resolve(error)))
    socket.bind({ port, address, exclusive: true }, () => socket.close(() => resolve(undefined)))
  })
}

export function tcpBindError(host: string, port: number): Promise<Error | undefined> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', resolve)
    server.listen({ port, host, exclusive: true }, () => server.close(() => resolve(undefined)))
  })
}
