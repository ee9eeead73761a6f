// The listening side of the HTTP API: Node's server with limits on headers, time and connections.
// The guard checks each request before hono receives it.

import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { getRequestListener } from '@hono/node-server'
import type { AgentSide } from './agent-side.ts'
import { type AppOptions, createApp } from './app.ts'
import { connectionLimit } from './connections.ts'
import { readThrottled } from './gated-socket.ts'
import {
  AccessGuard,
  allowedHosts,
  type HostNames,
  judgeHead,
  orAnyAddress,
  type Refusal,
  securityHeaders,
} from './guard.ts'
import { close, listen } from './listening.ts'
import { isLoopback } from './loopback.ts'
import { answerPage, type Page, pathOf } from './pages.ts'
import { Sessions } from './sessions.ts'

export interface HandlerOptions {
  readonly agent: AgentSide
  readonly token: string
  /** Reads need no token. */
  readonly openRead: boolean
  /** The routes to serve; all by default. */
  readonly only?: AppOptions['only']
  /** Pages served beside the API, by path; none by default. */
  readonly pages?: ReadonlyMap<string, Page> | undefined
  /** Browsers with a session may also change things. */
  readonly pagesMayWrite?: boolean | undefined
  /** The schemes of our own pages in the Origin header; behind a TLS proxy it is `https`. */
  readonly schemes?: readonly string[] | undefined
  readonly onError: (error: unknown) => void
}

export interface ServerOptions extends Omit<HandlerOptions, 'schemes'> {
  readonly host: string
  readonly port: number
  /** Tries the ports after it if it is taken. */
  readonly fallForward: boolean
  /** Further values of the Host header. */
  readonly hostNames: readonly string[]
}

export interface RunningServer {
  readonly url: string
  readonly port: number
  /** Lets the process exit while the server listens. */
  readonly unref: () => void
  /** Ends streams and connections. */
  readonly close: () => Promise<void>
}

/** Answers a request that was sent to one of `hosts`. */
export type Handler = (request: IncomingMessage, response: ServerResponse, hosts: HostNames) => void

/** Builds the handler of the API, and of its pages if there are any. */
export function handlerOf(options: HandlerOptions): Handler {
  const { agent, token, openRead, pages, pagesMayWrite = false, schemes, onError } = options
  const accessGuard = new AccessGuard({ token, openRead })
  const sessions = pages && new Sessions({ token, mayWrite: pagesMayWrite })
  const app = createApp({ agent, accessGuard, sessions, onError, only: options.only })
  const listener = getRequestListener(app.fetch, { overrideGlobalObjects: false })
  const answer: Handler = (request, response, hosts) => {
    if (pages?.has(pathOf(request)) === true) return answerPage(request, response, hosts, pages)
    for (const [name, value] of Object.entries(securityHeaders)) response.setHeader(name, value)
    const head = { method: request.method ?? '', rawHeaders: request.rawHeaders }
    const refusal = judgeHead(head, hosts, schemes)
    if (refusal !== undefined) sendRefusal(response, refusal)
    else listener(request, response).catch(() => response.destroy())
  }
  return (request, response, hosts) =>
    agent.traffic.admit(request, response, () => {
      try {
        answer(request, response, hosts)
      } catch (error) {
        // For example, a listener of the application has answered while the request waited.
        onError(error)
        if (!response.headersSent) response.destroy()
      }
    })
}

/** Starts the API. Rejects with the system's error if no port is free. */
export async function startServer(options: ServerOptions): Promise<RunningServer> {
  const { host, onError } = options
  const handle = handlerOf(options)
  let hosts: HostNames = new Set()
  const server = createServer(limits, (request, response) => handle(request, response, hosts))
  server.maxHeadersCount = 64
  const { traffic } = options.agent
  readThrottled(server, traffic.throttle, connectionLimit(isLoopback(host), traffic))
  const port = await listen(server, options)
  // An error such as too many open files concerns one connection, so the server goes on.
  server.on('error', onError)
  const ownNames =
    host === '0.0.0.0' || host === '::' ? [] : [isLoopback(host) ? `${host}:${port}` : host]
  const names = allowedHosts(port, [...ownNames, ...options.hostNames])
  hosts = isLoopback(host) ? names : orAnyAddress(names)
  const shownHost = host.includes(':') ? `[${host}]` : host === '0.0.0.0' ? '127.0.0.1' : host
  const url = `http://${shownHost}:${port}`
  return { url, port, unref: () => void server.unref(), close: () => close(server) }
}

const limits = {
  headersTimeout: 10_000,
  requestTimeout: 30_000,
  keepAliveTimeout: 5000,
  connectionsCheckingInterval: 2000,
  maxHeaderSize: 8192,
  insecureHTTPParser: false,
  // A missing Host is refused by the guard, with the same answer as a wrong one.
  requireHostHeader: false,
}

function sendRefusal(response: ServerResponse, { status, code, message }: Refusal): void {
  response.writeHead(status, {
    'Content-Type': 'application/json; charset=utf-8',
    Connection: 'close',
  })
  response.end(`${JSON.stringify({ error: { code, message } })}\n`)
}
