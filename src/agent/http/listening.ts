// Opens the port of an HTTP server, or the next free one if that is allowed, and closes it.

import type { Server } from 'node:http'
import { PORT_MAX } from '../../core/base/limits.ts'

const PORTS_TO_TRY = 100

export interface ListenOptions {
  readonly host: string
  readonly port: number
  /** Tries the ports after it if it is taken. */
  readonly fallForward: boolean
}

/** Listens, and returns the port; rejects with the system's error if no port is free. */
export async function listen(server: Server, options: ListenOptions): Promise<number> {
  const last = options.fallForward ? Math.min(PORT_MAX, options.port + PORTS_TO_TRY) : options.port
  for (let port = options.port; ; port++) {
    const error = await tryListen(server, options.host, port)
    if (error === undefined) break
    const isTaken = 'code' in error && error.code === 'EADDRINUSE'
    if (!isTaken || port >= last) throw error
  }
  const address = server.address()
  return typeof address === 'object' && address !== null ? address.port : options.port
}

async function tryListen(server: Server, host: string, port: number): Promise<Error | undefined> {
  return await new Promise((resolve) => {
    const failed = (error: Error) => resolve(error)
    server.once('error', failed)
    server.listen({ host, port, exclusive: true }, () => {
      server.off('error', failed)
      resolve(undefined)
    })
  })
}

/** Closes a server; answers in progress get a moment to finish. */
export async function close(server: Server): Promise<void> {
  await new Promise<void>((resolve) => {
    server.close(() => resolve())
    server.closeIdleConnections()
    setTimeout(() => server.closeAllConnections(), 200).unref()
  })
}
