// Runs an agent from start to exit. It starts the node, the HTTP API and the entry in the state
// folder, and goes on until a signal, a request or the node itself ends it. Then it leaves the
// cluster and cleans up.

import { HearsayError } from '../../core/index.ts'
import type { NodeEvent } from '../../host/api/event-api.ts'
import type { Logger, Node } from '../../host/api/node-api.ts'
import { LEAVE_TIMEOUT_MS } from '../../host/leaving.ts'
import { stateFolder } from '../../node/state-folder.ts'
import { eventKinds } from '../choices.ts'
import type { CommandContext } from '../command.ts'
import { CommandError, codeOf, type Exit, exits, reasonOf } from '../contract.ts'
import { note } from '../doctor/findings.ts'
import { type HostExposure, isListed } from '../exposure.ts'
import { isLoopback } from '../http/loopback.ts'
import { NodeSide } from '../http/node-side.ts'
import { readPages } from '../http/pages.ts'
import { type RunningServer, type ServerOptions, startServer } from '../http/server.ts'
import type { Finding } from '../http/shapes.ts'
import type { AgentLog } from '../log.ts'
import { enterAgent } from '../settings/agent-entries.ts'
import { isOn, nodeOptionsOf, numberOf, type Settings, textOf } from '../settings/settings.ts'
import { configRowsOf } from './config-rows.ts'
import { hasPages, httpAddressOf, httpHint, httpTokenOf, metricsAddressOf } from './http-address.ts'
import { KeyFile } from './key-file.ts'
import { startErrorOf } from './start-checks.ts'

const HOUR_MS = 3_600_000

export interface LifeOptions {
  readonly context: CommandContext
  readonly settings: Settings
  readonly log: AgentLog
  /** The logger of the node itself. */
  readonly nodeLog: Logger
  /** Takes the node's recording line by line, if one was asked for. */
  readonly record?: ((line: string) => void) | undefined
  /** Receives every event, for the log. */
  readonly onEvent: (event: NodeEvent, name: string) => void
}

export class AgentLife {
  readonly node: Node
  readonly token: string
  readonly #options: LifeOptions
  readonly #side: NodeSide
  readonly #keyFile: KeyFile
  readonly #cleanups: (() => void)[] = []
  #server: RunningServer | undefined
  #metricsServer: RunningServer | undefined
  #end: (how: 'leave' | 'close') => void = () => undefined
  readonly #ending: Promise<'leave' | 'close'>

  private constructor(node: Node, token: string, options: LifeOptions) {
    this.node = node
    this.token = token
    this.#options = options
    this.#keyFile = new KeyFile(node, options)
    this.#side = this.#sideOf(options)
    this.#ending = new Promise((resolve) => {
      this.#end = resolve
    })
  }

  /** Starts all parts or none: if one fails, those that run already are stopped. */
  static async start(options: LifeOptions): Promise<AgentLife> {
    const { context, settings, log } = options
    // Check the options before a socket is opened.
    const httpAddress = httpAddressOf(settings)
    const metricsAddress = metricsAddressOf(settings)
    const token = httpTokenOf(settings, context.io.platform)
    const node = await startNode(options)
    const life = new AgentLife(node, token, options)
    try {
      life.#followNode()
      const onError = (error: unknown) => log.error({ error: String(error) }, 'HTTP API')
      const common = { agent: life.#side, token, onError }
      if (metricsAddress !== undefined)
        life.#metricsServer = await startServer({ ...common, ...metricsAddress }).catch(
          metricsFailed,
        )
      if (httpAddress !== undefined) {
        life.#server = await startServer({
          ...common,
          ...httpAddress,
          pages: pagesFor(options),
          pagesMayWrite: isOn(settings.byKey, 'uiWrite'),
        }).catch(httpFailed)
        life.#register()
      }
      return life
    } catch (error) {
      await life.#finish()
      throw error
    }
  }

  /** The HTTP API's address; empty if it is off. */
  get url(): string {
    return this.#server?.url ?? ''
  }

  /** True if browsers find the dashboard at `url`. */
  get hasPages(): boolean {
    return this.#server !== undefined && hasPages(this.#options.settings)
  }

  /** All gossip is encrypted, in both directions. */
  get isEncrypted(): boolean {
    return this.#side.encrypted
  }

  /** The ways in which the agent is open to outsiders. */
  get exposures(): readonly Finding[] {
    return this.#side.exposureFindings()
  }

  get label(): string {
    return textOf(this.#options.settings.byKey, 'label') ?? ''
  }

  /** Ends the agent; `leave` tells the cluster first, `close` does not. */
  end(how: 'leave' | 'close'): void {
    this.#side.beginLeaving()
    this.#end(how)
  }

  /** Resolves with the exit code once the agent has ended. */
  async ended(): Promise<Exit> {
    const { log, settings } = this.#options
    const closed = this.node.closed.then((error) => error ?? ('close' as const))
    const how = await Promise.race([this.#ending, closed])
    if (how === 'leave') {
      const timeoutMs = numberOf(settings.byKey, 'leaveTimeout') ?? LEAVE_TIMEOUT_MS
      const left = this.node.leave({ timeoutMs }).catch((error: unknown) => {
        log.warn({ error: String(error) }, 'left, but no other member confirmed it')
      })
      // After a second request to end, do not wait until the members know.
      await Promise.race([left, this.#hurried])
    }
    await this.#finish()
    if (!(how instanceof Error)) return exits.done
    throw new CommandError(exits.failed, `the member stopped because of an error: ${how.message}`)
  }

  /** Ends at once, even while the agent is leaving the cluster. */
  hurry(): void {
    this.#hurry()
  }

  #hurry: () => void = () => undefined
  readonly #hurried = new Promise<void>((resolve) => {
    this.#hurry = resolve
  })

  #followNode(): void {
    const { log, onEvent } = this.#options
    const follow = (event: NodeEvent) => onEvent(event, this.node.name)
    for (const kind of eventKinds) this.#cleanups.push(this.node.on(kind, follow))
    this.#cleanups.push(this.#keyFile.stop)
    const remind = () => {
      for (const { message, fix } of this.exposures) log.warn({ next: fix }, message)
    }
    const timer = setInterval(remind, HOUR_MS)
    timer.unref()
    this.#cleanups.push(() => clearInterval(timer))
  }

  #register(): void {
    const { env, platform } = this.#options.context.io
    const entry = {
      name: this.node.name,
      url: this.url,
      pid: process.pid,
      startedMs: this.#side.startedMs,
      token: this.token,
    }
    try {
      this.#cleanups.push(enterAgent(stateFolder(env, platform), entry))
    } catch (error) {
      // An agent can run without a state folder.
      const text = 'cannot write the state folder, so commands need --addr and HEARSAY_TOKEN'
      this.#options.log.warn({ path: stateFolder(env, platform), error: String(error) }, text)
    }
  }

  #sideOf({ context, settings, log }: LifeOptions): NodeSide {
    return new NodeSide({
      node: this.node,
      nowMs: context.io.nowMs,
      url: () => this.url,
      config: () => configRowsOf(settings, { ...this.node.config(), http: this.url }),
      leave: () => this.end('leave'),
      logTrouble: log.trouble,
      signal: context.signal,
      exposure: this.#hostExposure(settings),
      findings: () => [...this.#keyFile.findings(), ...openMetrics(this.#metricsServer)],
      onDropped: (reason, count) => log.warn({ reason, count }, 'closed HTTP connections'),
    })
  }

  #hostExposure(settings: Settings): HostExposure {
    const httpAddress = httpAddressOf(settings)
    const isKeyListed = isListed(settings.keyring)
    const isApiExposed = httpAddress !== undefined && !isLoopback(httpAddress.host)
    return { isKeyListed, isApiExposed, hasOpenReads: httpAddress?.openRead === true }
  }

  async #finish(): Promise<void> {
    for (const cleanup of this.#cleanups.splice(0)) cleanup()
    this.#side.close()
    await Promise.all([this.#server?.close(), this.#metricsServer?.close()])
    await this.node.close().catch(() => undefined)
  }
}

async function startNode({ context, settings, nodeLog, record }: LifeOptions): Promise<Node> {
  try {
    // An agent answers probes and `doctor` while it joins.
    const options = { ...nodeOptionsOf(settings), logger: nodeLog, waitUntilReady: false }
    return await context.parts.createNode(options, record)
  } catch (error) {
    if (!(error instanceof HearsayError)) throw error
    throw startErrorOf(error)
  }
}

function httpFailed(error: unknown): never {
  const message = `the HTTP API cannot listen: ${reasonOf(error)}`
  throw new CommandError(exits.failed, message, httpHint(codeOf(error)), error)
}

function metricsFailed(error: unknown): never {
  const message = `--http-metrics cannot listen: ${reasonOf(error)}`
  throw new CommandError(exits.failed, message, 'give it a free port of this machine', error)
}

function openMetrics(server: RunningServer | undefined): readonly Finding[] {
  if (server === undefined) return []
  const message = `port ${server.port} serves the metrics without the token; they name jobs, locks and topics`
  return [note('http', message, 'open that port only to Prometheus and to probes')]
}

/** Returns the pages of the dashboard, if the options ask for them. */
function pagesFor({ context, settings }: LifeOptions): ServerOptions['pages'] {
  const { pagesUrl } = context.parts
  if (!hasPages(settings)) return undefined
  return pagesUrl === undefined ? new Map() : readPages(pagesUrl, 'dashboard.html')
}
