// Connects a node to the HTTP API: keeps its last events, watches its state for readers, and runs
// the checks of `doctor`. The agent uses it, and so do applications that serve their own node.

import type { NodeEvent } from '../../host/api/event-api.ts'
import type { Node } from '../../host/api/node-api.ts'
import { isLeaving, isOutvoted } from '../../host/base/is-leaving.ts'
import { eventKinds } from '../choices.ts'
import type { LogTrouble } from '../contract.ts'
import {
  type Exposure,
  type ExposureFacts,
  encryptionOf,
  exposureFactsOf,
  exposureFindings,
  exposuresOf,
  type HostExposure,
  isGossipExposed,
} from '../exposure.ts'
import { packageVersion } from '../version.ts'
import type { AgentSide } from './agent-side.ts'
import { Cases } from './cases.ts'
import { EventLog } from './event-log.ts'
import { Figures } from './figures.ts'
import { lazyModule } from './lazy-module.ts'
import { type LoopLag, measureLoopLag } from './loop-lag.ts'
import type { Finding } from './shapes.ts'
import { StateLogs } from './state-log.ts'
import { Traffic } from './traffic.ts'
import { eventJson } from './views.ts'

const loadAgentChecks = lazyModule(() => import('../doctor/agent-checks.ts'))
const loadLogCheck = lazyModule(() => import('../doctor/log-check.ts'))

export interface NodeSideOptions {
  readonly node: Node
  /** Unix time in milliseconds. */
  readonly nowMs: () => number
  readonly url: AgentSide['url']
  readonly config: AgentSide['config']
  readonly leave: AgentSide['leave']
  readonly logTrouble: () => LogTrouble
  readonly signal: AbortSignal
  readonly onDropped?: ConstructorParameters<typeof Traffic>[0]
  /** Exposure facts from the program that runs the node. */
  readonly exposure?: HostExposure | undefined
  /** Further findings of that program, for `doctor`. */
  readonly findings?: (() => readonly Finding[]) | undefined
}

export class NodeSide implements AgentSide {
  readonly node: Node
  readonly nowMs: () => number
  readonly startedMs: number
  readonly url: AgentSide['url']
  readonly config: AgentSide['config']
  readonly leave: AgentSide['leave']
  readonly logTrouble: () => LogTrouble
  readonly version = packageVersion()
  readonly label: string
  readonly events: EventLog
  readonly stateLogs: StateLogs
  readonly cases = new Cases()
  readonly figures: Figures
  readonly traffic: Traffic
  readonly #hostExposure: HostExposure | undefined
  readonly #hostFindings: () => readonly Finding[]
  readonly #lag: LoopLag = measureLoopLag()
  readonly #cleanups: (() => void)[] = []
  #isReady = false
  #isLeaving = false
  #checking: Promise<readonly Finding[]> | undefined

  constructor(options: NodeSideOptions) {
    const { node, nowMs, url, config, leave, logTrouble, signal } = options
    this.traffic = new Traffic(options.onDropped)
    this.node = node
    this.nowMs = nowMs
    this.url = url
    this.config = config
    this.leave = leave
    this.logTrouble = logTrouble
    this.startedMs = nowMs()
    const inForce = node.config()
    this.#hostExposure = options.exposure
    this.#hostFindings = options.findings ?? (() => [])
    this.label = typeof inForce.label === 'string' ? inForce.label : ''
    this.events = new EventLog(node.name, nowMs)
    this.figures = new Figures(node, nowMs)
    this.stateLogs = new StateLogs({ state: node.state, name: node.name, nowMs })
    for (const kind of eventKinds) {
      const follow = (event: NodeEvent) => {
        this.events.add(eventJson(event, node.name))
        this.cases.update(event)
      }
      this.#cleanups.push(node.on(kind, follow))
    }
    node.ready({ signal }).then(
      () => {
        this.#isReady = true
      },
      () => undefined,
    )
  }

  /** Gossip can be reached from other machines. */
  get isExposed(): boolean {
    return isGossipExposed(this.node)
  }

  /** All gossip is encrypted, in both directions. */
  get encrypted(): boolean {
    return encryptionOf(this.node).isWhole
  }

  exposures = (): readonly Exposure[] => exposuresOf(this.#exposureFacts())
  exposureFindings = (): readonly Finding[] => exposureFindings(this.#exposureFacts())

  #exposureFacts(): ExposureFacts {
    return exposureFactsOf(this.node, this.#hostExposure)
  }

  isReady = (): boolean => this.#isReady && !isOutvoted(this.node)
  isLeaving = (): boolean => this.#isLeaving || isLeaving(this.node)
  lag = (): ReturnType<AgentSide['lag']> => this.#lag.read()

  /** Runs the checks. They send packets, so callers that ask during a run share its result. */
  check = (): Promise<readonly Finding[]> => {
    this.#checking ??= this.#check().finally(() => {
      this.#checking = undefined
    })
    return this.#checking
  }

  async #check(): Promise<readonly Finding[]> {
    const { checkAgent } = await loadAgentChecks()
    const { logFinding } = await loadLogCheck()
    const { join } = this.node.config()
    const findings = await checkAgent({
      node: this.node,
      lag: this.lag(),
      isEncrypted: this.encrypted,
      isExposed: this.isExposed,
      label: this.label,
      seeds: Array.isArray(join) ? join.map(String) : undefined,
    })
    const open = this.exposureFindings()
    return [...findings, ...open, ...this.#hostFindings(), logFinding(this.logTrouble())]
  }

  /** Makes the API report that this node is leaving. */
  beginLeaving(): void {
    this.#isLeaving = true
  }

  /** Stops following the node and ends the streams of all readers. */
  close(): void {
    this.#isLeaving = true
    for (const cleanup of this.#cleanups.splice(0)) cleanup()
    this.events.close()
    this.stateLogs.close()
    this.figures.close()
    this.#lag.close()
  }
}
