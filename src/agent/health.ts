// Liveness, readiness and the Prometheus page of a node, for the HTTP server of its application.

import type { Node } from '../host/api/node-api.ts'
import { ofProcess } from '../host/base/copies.ts'
import { isLeaving, isOutvoted } from '../host/base/is-leaving.ts'
import { checkNode } from '../host/base/texts.ts'
import { lazyModule } from './http/lazy-module.ts'
import { measureLoopLag } from './http/loop-lag.ts'
import { notReadyText } from './not-ready.ts'

/** Loaded at the first scrape, since it takes longer to load than everything else here. */
const loadMetrics = lazyModule(() => import('./http/metrics.ts'))

/** The part of a `ServerResponse` of Node.js that an answer needs; that of Express has it, too. */
export interface HealthResponse {
  readonly writeHead: (status: number, headers: Record<string, string>) => unknown
  readonly end: (text: string) => unknown
}

/** A request handler for `node:http`, Express, Connect, and others that pass on Node's objects. */
export type HealthHandler = (request: unknown, response: HealthResponse) => Promise<void>

/** Whether a node runs, and whether it is part of its cluster. */
export interface NodeHealth {
  /** False once the node has stopped: it does not start again by itself. */
  readonly live: boolean
  /** True from the moment the node has joined until it begins to leave, except while it knows that the others go on without it. */
  readonly ready: boolean
  /** `ok`, or why the node is not ready. */
  readonly reason: string
}

/** Answers 200 while the node runs, else 503: restart the process then. */
export function liveness(node: Node): HealthHandler {
  watch(node)
  return async (_, response) => {
    const { live, reason } = await healthOf(node)
    answer(response, live, live ? 'ok' : reason)
  }
}

/** Answers 200 while the node is part of the cluster, and the others do not go on without it, else 503: route no requests to it then. */
export function readiness(node: Node): HealthHandler {
  watch(node)
  return async (_, response) => {
    const { ready, reason } = await healthOf(node)
    answer(response, ready, reason)
  }
}

/** Answers with all counters and gauges of the node, in Prometheus' text format. */
export function metrics(node: Node): HealthHandler {
  watch(node)
  return async (_, response) => {
    let text: string
    try {
      text = await metricsText(node)
    } catch (error) {
      // node:http ignores the promise of a handler, so a rejection would end the process.
      return answer(response, false, `no metrics: ${error}`)
    }
    response.writeHead(200, { 'Content-Type': 'text/plain; version=0.0.4; charset=utf-8' })
    response.end(text)
  }
}

/** Returns the health of a node as a value, for frameworks whose handlers return a response. */
export async function healthOf(node: Node): Promise<NodeHealth> {
  const watched = watch(node)
  await watched.begun
  const { isClosed, hasJoined } = watched
  if (isClosed) return { live: false, ready: false, reason: 'the node has stopped' }
  if (isLeaving(node) || node.self().status === 'left')
    return { live: true, ready: false, reason: 'leaving' }
  const ready = hasJoined && !isOutvoted(node)
  return { live: true, ready, reason: ready ? 'ok' : notReadyText(node) }
}

/** The text of the Prometheus page; its media type is `text/plain; version=0.0.4`. */
export async function metricsText(node: Node): Promise<string> {
  const { lag } = watch(node)
  const { pageOf } = await loadMetrics()
  return pageOf(node, lag.read())
}

function answer(response: HealthResponse, isGood: boolean, text: string): void {
  response.writeHead(isGood ? 200 : 503, { 'Content-Type': 'text/plain; charset=utf-8' })
  response.end(`${text}\n`)
}

interface Watched {
  hasJoined: boolean
  isClosed: boolean
  /** Resolves when it is known whether the node had joined before it was watched. */
  readonly begun: Promise<unknown>
  readonly lag: ReturnType<typeof measureLoopLag>
}

/** By the given object, not by the node behind it: a wrapper or a fake may have its own `ready` or `closed`. */
const watchedByNode = ofProcess('health of nodes', () => new WeakMap<Node, Watched>())

/** Starts to watch a node at the first call for it. */
function watch(node: Node): Watched {
  checkNode(node, 'ready')
  const known = watchedByNode.get(node)
  if (known !== undefined) return known
  const joined = node.ready().then(
    () => {
      watched.hasJoined = true
    },
    () => undefined,
  )
  const begun = Promise.race([joined, new Promise((resolve) => setImmediate(resolve))])
  const watched: Watched = { hasJoined: false, isClosed: false, begun, lag: measureLoopLag() }
  watchedByNode.set(node, watched)
  node.closed.then(() => {
    watched.isClosed = true
    watched.lag.close()
  })
  return watched
}
