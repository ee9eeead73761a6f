// Serves the API and the dashboard below one path of an application's own HTTP server. Other
// machines may reach that server, so `openRead` applies only to requests from this one.

import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { isLoopback } from './loopback.ts'
import { type Handler, type HandlerOptions, handlerOf } from './server.ts'

export interface MountOptions extends Omit<HandlerOptions, 'schemes'> {
  /** Begins and ends with a slash. */
  readonly path: string
}

const LOOK_MS = 250

type Listener = (request: IncomingMessage, response: ServerResponse) => void

/**
 * Answers requests below the path; the application's own listeners get the others. The returned
 * function ends that, and the listeners get all requests again.
 */
export function mount(server: Server, { path, ...options }: MountOptions): () => void {
  const schemes = ['http', 'https']
  const guarded = handlerOf({ ...options, schemes, openRead: false })
  const local = options.openRead ? handlerOf({ ...options, schemes }) : guarded
  const others = server.listeners('request') as Listener[]
  server.removeAllListeners('request')
  let isMounted = true
  const isClosing = closingTest(server)
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    const { url = '/' } = request
    if (isMounted && url === path.slice(0, -1)) {
      response.writeHead(308, { Location: path }).end()
    } else if (isMounted && url.startsWith(path)) {
      request.url = url.slice(path.length - 1)
      endOnClose(response, isClosing)
      answer(isFromHere(request) ? local : guarded, request, response)
    } else for (const other of others) other.call(server, request, response)
  })
  return () => {
    isMounted = false
  }
}

/** A server emits no event when `close()` is called, only after its last connection. */
function closingTest(server: Server): () => boolean {
  let hasListened = server.listening
  server.once('listening', () => {
    hasListened = true
  })
  return () => hasListened && !server.listening
}

/** An open dashboard would keep `server.close()` waiting, by its stream and by its polls. */
function endOnClose(response: ServerResponse, isClosing: () => boolean): void {
  if (isClosing()) response.shouldKeepAlive = false
  const { socket } = response.req
  const timer = setInterval(() => {
    if (isClosing() && response.headersSent) socket.destroy()
    if (socket.destroyed) clearInterval(timer)
  }, LOOK_MS).unref()
  response.once('close', () => clearInterval(timer))
}

/** Accepts any Host header: the application knows its names, and foreign pages have no token. */
function answer(handle: Handler, request: IncomingMessage, response: ServerResponse): void {
  handle(request, response, new Set([(request.headers.host ?? '').toLowerCase()]))
}

/** True if a program of this machine sent the request to a loopback name, without any proxy. */
function isFromHere({ socket, headers }: IncomingMessage): boolean {
  const isForwarded = ['forwarded', 'via', 'x-real-ip'].some((name) => name in headers)
  const isProxied =
    isForwarded || Object.keys(headers).some((name) => name.startsWith('x-forwarded'))
  const from = (socket.remoteAddress ?? '').replace(/^::ffff:/, '')
  const host = (headers.host ?? '').replace(/:\d+$/, '')
  return !isProxied && isLoopback(from) && isLoopback(host)
}
