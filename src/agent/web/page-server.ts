// Serves pages to browsers of this machine, with the same headers as the HTTP API. Links from other
// sites may open a page, but requests with a foreign Host header are refused.

import { createServer } from 'node:http'
import { allowedHosts, type HostNames } from '../http/guard.ts'
import { close, listen } from '../http/listening.ts'
import { answerPage, type Page } from '../http/pages.ts'

export interface PageServerOptions {
  readonly pages: ReadonlyMap<string, Page>
  readonly host: string
  readonly port: number
  /** Tries the ports after it if it is taken. */
  readonly fallForward: boolean
}

export interface PageServer {
  readonly url: string
  readonly close: () => Promise<void>
}

/** Starts serving. Rejects with the system's error if no port is free. */
export async function servePages({
  pages,
  ...listenOptions
}: PageServerOptions): Promise<PageServer> {
  let hosts: HostNames = new Set()
  const server = createServer((request, response) => answerPage(request, response, hosts, pages))
  const port = await listen(server, listenOptions)
  // A failed accept concerns one connection, so the server goes on.
  server.on('error', (error) => process.emitWarning(`hearsay: pages: ${error}`))
  hosts = allowedHosts(port, [])
  return { url: `http://${listenOptions.host}:${port}/`, close: () => close(server) }
}
