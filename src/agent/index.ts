// Makes a node inside an application visible to the commands of `hearsay` and to browsers: serves
// its HTTP API and dashboard on a port of this machine, and the dashboard also in the application's
// own HTTP server.

import { randomBytes } from 'node:crypto'
import type { Server } from 'node:http'
import { HearsayError } from '../core/index.ts'
import type { Node } from '../host/api/node-api.ts'
import { realClock } from '../host/base/clock.ts'
import { checkNode } from '../host/base/texts.ts'
import { visible } from '../host/base/visible.ts'
import { stateFolder } from '../node/state-folder.ts'
import { DEFAULT_HTTP_PORT } from './contract.ts'
import { EMBEDDED_PAGES } from './http/embedded-pages.ts'
import { mount } from './http/mount.ts'
import { NodeSide } from './http/node-side.ts'
import { pagesOf } from './http/pages.ts'
import { startServer } from './http/server.ts'
import { linkOf } from './http/sessions.ts'
import { configRowsOf } from './lifecycle/config-rows.ts'
import { enterAgent } from './settings/agent-entries.ts'

/** Options of `serveAgent`. */
export interface ServeOptions {
  /** The application's HTTP server, which then also serves the dashboard at `path`. */
  readonly server?: Server | undefined
  /** `/hearsay/` by default. */
  readonly path?: string | undefined
  /** The token that all requests but probes need. By default a new one, which commands here find. */
  readonly token?: string | undefined
  /** False lets all users of this machine, and all visitors of a proxy on it, read without the token. Default true. */
  readonly tokenForReads?: boolean | undefined
  /** Browsers that have sent the token may change things. */
  readonly write?: boolean | undefined
}

/** The running API of `serveAgent`. */
export interface Served {
  /** Address of the dashboard and the HTTP API on this machine. */
  readonly url: string
  /** Opens the dashboard without a question. It contains the token, so keep it out of logs. */
  readonly link: string
  /** The token that reads and changes need. */
  readonly token: string
  /** Stops serving; it also ends with the node. */
  readonly close: () => Promise<void>
}

const PATH = '/hearsay/'
const TOKEN = /^[A-Za-z0-9_-]{16,256}$/

/**
 * Serves a node to the commands of `hearsay` and to browsers. Rejects with the system's error if no
 * port of this machine is free. It does not keep the process running.
 */
export async function serveAgent(node: Node, options: ServeOptions = {}): Promise<Served> {
  const { server, path = PATH, write = false } = options
  const openRead = options.tokenForReads === false
  const token = options.token ?? randomBytes(32).toString('base64url')
  check(path, token)
  checkNode(node, 'config')
  const read = (name: string) => Buffer.from(EMBEDDED_PAGES[name] ?? '')
  const pages = pagesOf(Object.keys(EMBEDDED_PAGES), read, 'dashboard.html')
  const clock = realClock()
  const ending = new AbortController()
  const served = { url: '' }
  const onError = (error: unknown) =>
    process.emitWarning(visible(`hearsay: HTTP API: ${error}`, 2000))
  const agent = new NodeSide({
    node,
    nowMs: () => clock.now() + clock.wallOffset(),
    url: () => served.url,
    config: () => configRowsOf({ byKey: new Map() }, { ...node.config(), http: served.url }),
    leave: () => void node.leave().catch(onError),
    logTrouble: () => ({ lostLines: 0, failure: undefined }),
    signal: ending.signal,
    exposure: { isKeyListed: false, isApiExposed: false, hasOpenReads: openRead },
  })
  const shared = { agent, token, pages, pagesMayWrite: write, openRead, onError }
  const own = { host: '127.0.0.1', port: DEFAULT_HTTP_PORT, fallForward: true, hostNames: [] }
  const running = await startServer({ ...shared, ...own }).catch((error: unknown) => {
    ending.abort()
    agent.close()
    throw error
  })
  running.unref()
  served.url = running.url
  const unmount = server && mount(server, { ...shared, path })
  const withdraw = enter({ node, url: running.url, token, startedMs: agent.startedMs })
  const close = async (): Promise<void> => {
    ending.abort()
    withdraw()
    unmount?.()
    agent.close()
    await running.close()
  }
  node.closed.then(close, onError)
  return { url: `${running.url}/`, link: linkOf(running.url, token), token, close }
}

function check(path: string, token: string): void {
  const problems = [
    ...(/^\/([\w.-]+\/)+$/.test(path) ? [] : [`path: such as /hearsay/ expected, got ${path}`]),
    ...(TOKEN.test(token) ? [] : ['token: 16 to 256 letters, digits, - and _ expected']),
  ]
  if (problems.length > 0)
    throw new HearsayError('HEARSAY_CONFIG', problems.join('; '), { problems })
}

/** Adds the entry by which commands of this user find the node without --addr and a token. */
function enter(entry: {
  readonly node: Node
  readonly url: string
  readonly token: string
  readonly startedMs: number
}): () => void {
  const { node, ...rest } = entry
  try {
    const folder = stateFolder()
    return enterAgent(folder, { ...rest, name: node.name, pid: process.pid })
  } catch (error) {
    process.emitWarning(
      `hearsay: cannot write the state folder, so commands need --addr ${rest.url} and HEARSAY_TOKEN: ${visible(String(error), 2000)}`,
    )
    return () => undefined
  }
}
