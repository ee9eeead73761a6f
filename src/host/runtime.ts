// Builds the parts of a running node, and takes them through their life cycle (`base/part.ts`).
// `notices.ts` passes them the notices of the core; `hearsay.ts` has the methods for applications.

import { type Address, type Config, HearsayError, type Millis } from '../core/index.ts'
import type { Logger, Node, Ready } from './api/node-api.ts'
import type { Unfinished, Waiting } from './api/waiting-api.ts'
import { Commands } from './base/async/commands.ts'
import { ENDED, onAbort } from './base/async/on-abort.ts'
import { IGNORED, wait } from './base/async/waiting.ts'
import type { Clock } from './base/clock.ts'
import { Deadlines } from './base/deadline.ts'
import type { Part } from './base/part.ts'
import { isError } from './base/thrown.ts'
import { Coordination } from './coordination/coordination.ts'
import type { OpenRuns } from './coordination/schedules/open-runs.ts'
import { Driver } from './driver.ts'
import { guardedClock } from './guarded-clock.ts'
import { makeJoinParts } from './join-parts.ts'
import { type LeavingParts, leaveCluster } from './leaving.ts'
import { MemberLog } from './members/member-log.ts'
import { Reader } from './members/member-reads.ts'
import type { Readiness } from './members/readiness.ts'
import type { Joining } from './members/seed-joiner.ts'
import { Broadcasting } from './messaging/events/broadcasting.ts'
import { Hub } from './messaging/events/hub.ts'
import { JoinGate } from './messaging/messages/join-gate.ts'
import { Messenger } from './messaging/messenger.ts'
import { MESSAGE_LIMITS, type MessageLimits } from './network/links/limits.ts'
import { Links } from './network/links/links.ts'
import { PathLog } from './network/links/path-log.ts'
import { TunnelTransport } from './network/tunnels/tunnel-transport.ts'
import type { NodeParts } from './node-parts.ts'
import { passNotice } from './notices.ts'
import { Faults } from './reports/faults/faults.ts'
import { guardedLogger } from './reports/log/logging.ts'
import { StateOfNode } from './state/node-state.ts'
import { type Persistence, persistenceOf } from './state/persistence.ts'
import { presenceOf } from './state/presence/presence.ts'
import { StateCommands } from './state/state-commands.ts'

/**
 * Alarms may come late by this part of the shortest interval, and at most by `GRID_MS_MAX`. A
 * process of 100 idle nodes then needs a quarter less processor time than with 10 ms.
 */
const GRID_PART = 10
const GRID_MS_MAX = 20

export class Runtime {
  readonly parts: readonly Part[]
  readonly clock: Clock
  readonly commands: Commands
  readonly gate: JoinGate
  readonly hub: Hub
  readonly tunnels: TunnelTransport
  readonly reader: Reader
  readonly state: StateOfNode
  readonly coordination: Coordination
  readonly openRuns: OpenRuns
  readonly presence: Node['presence']
  readonly messenger: Messenger
  readonly logger: Logger
  readonly memberLog: MemberLog
  readonly readiness: Readiness
  readonly joining: Joining
  readonly links: Links
  readonly broadcasting: Broadcasting
  /**
   * Resolves when the node has ended: with undefined if that was requested, else with the error.
   */
  readonly closed: Promise<Error | undefined>
  /** The address that is announced to other members. */
  address: string
  readonly #platform: NodeParts
  readonly #driver: Driver
  readonly #faults: Faults
  readonly #persistence: Persistence
  readonly #join: ReturnType<typeof makeJoinParts>
  readonly #ended = new AbortController()
  #resolveClosed: (error: Error | undefined) => void = () => {}
  #ignoreSignal: (() => void) | undefined
  #leaving: Promise<Unfinished | undefined> | undefined
  #closing: Promise<void> | undefined

  constructor(given: NodeParts) {
    const clock = guardedClock(given.clock, (error) => this.#fail(error), given.bindContext)
    const logger = guardedLogger(given.logger, given.config.name)
    this.tunnels = this.#makeTunnels({ ...given, clock }, logger)
    const parts = { ...given, clock, transport: this.tunnels }
    const { config } = parts
    this.clock = clock
    this.#platform = parts
    this.address = config.advertise.toString()
    this.closed = new Promise((resolve) => {
      this.#resolveClosed = resolve
    })
    this.logger = logger
    const counters = () => ({ ...parts.machine.counters(), ...given.transport.counters() })
    const faults = new Faults(clock, counters)
    this.#faults = faults
    this.#driver = this.#makeDriver(parts)
    const commands = new Commands({
      clock,
      feed: (id, command) => this.#driver.feed({ kind: 'command', id, command }),
    })
    this.commands = commands
    this.memberLog = new MemberLog({ clock, logger, selfName: config.name })
    this.#persistence = persistenceOf({ opened: parts.opened, clock, logger, tell: commands.tell })
    this.hub = new Hub({
      clock,
      logger,
      faults,
      memberLog: this.memberLog,
      isLogged: parts.logsMembers ?? parts.logger !== undefined,
      bindContext: parts.bindContext,
    })
    const limits = { ...MESSAGE_LIMITS, ...parts.limits, faults }
    this.gate = this.#makeGate(limits)
    this.links = this.#makeLinks(limits)
    this.messenger = this.#makeMessenger(limits)
    const steady = { now: () => clock.now(), wallOffset: () => this.#driver.wallOffsetMs }
    const { hub, links, messenger } = this
    this.reader = new Reader(parts.machine, steady, config.name, links, messenger.slowMembers)
    this.broadcasting = this.#makeBroadcasting(limits)
    this.state = this.#stateOf(steady.wallOffset)
    const ready = (waiting: Waiting) => this.ready(waiting, 'joining the cluster')
    const shared = { ...parts, commands, faults, hub, logger }
    this.coordination = new Coordination({
      ...shared,
      limits,
      links,
      reader: this.reader,
      messenger,
      ready,
      mayBeSought: () => this.joining.mayBeSought,
    })
    this.openRuns = this.coordination.openRuns
    this.presence = presenceOf({ ...shared, state: this.state, selfName: config.name })
    this.#join = makeJoinParts({
      ...shared,
      requests: messenger.requests,
      alive: () => this.reader.alive(),
      onPingMissed: (name) => this.tunnels.pingMissed(name),
      onAllTried: () => this.gate.allSeedsTried(),
    })
    this.readiness = this.#join.readiness
    this.joining = this.#join.joining
    this.parts = this.#listParts()
  }

  /** The order matters: a part reads what earlier ones have noted about a member. */
  #listParts(): readonly Part[] {
    const { clock, logger, tunnels } = this
    const { config, machine } = this.#platform
    return [
      // A transport closes single streams. It shuts down last, after the disk.
      {
        memberChanged: (notice) => tunnels.memberChanged(notice),
        counters: () => tunnels.counters(),
      },
      this.#driver,
      this.commands,
      this.broadcasting,
      this.messenger,
      this.messenger.slowMembers,
      this.#join.contact,
      this.#join.founding,
      this.joining,
      this.#join.search,
      this.broadcasting.large.fetcher,
      this.readiness,
      this.coordination,
      this.openRuns,
      this.hub,
      this.state,
      this.memberLog,
      new PathLog({ clock, logger, machine, selfName: config.name }, this.links.paths),
    ]
  }

  #linkLost(name: string, isWatched: boolean): void {
    if (isWatched) {
      this.commands.tell({ kind: 'link-lost', name })
      this.#join.search.connectionLost(name)
    }
    this.coordination.connectionLost(name)
  }

  #makeDriver(parts: NodeParts): Driver {
    return new Driver({
      ...parts,
      gridMs: gridOf(parts.config),
      backlog: this.tunnels.backlog,
      onNotice: (notice) => passNotice(this, notice),
      onTick: (nowMs) => this.#faults.tick(nowMs),
      keep: (records) => this.#persistence.keep(records),
      take: (input) => this.links.take(input),
      onFailure: (error) => this.#fail(error),
    })
  }

  #makeTunnels(parts: NodeParts, logger: Logger): TunnelTransport {
    const isSilent = (name: string, timeoutMs: Millis) =>
      this.commands.outcome({ kind: 'ping', name, timeoutMs }).then(
        ({ kind }) => kind === 'timeout',
        () => false,
      )
    const move = (address: Address) => this.#move(address)
    const onProblem = (problem: string | undefined) => this.readiness.problemChanged(problem)
    const hasObstacle = () => this.readiness.obstacleText !== undefined
    return new TunnelTransport({
      ...parts,
      logger,
      isSilent,
      move,
      onProblem,
      hasObstacle,
      tell: (command) => this.commands.tell(command),
      onFailure: (error) => this.#fail(error),
    })
  }

  #makeLinks(limits: MessageLimits): Links {
    const timeoutMs = this.#platform.config.probeIntervalMs
    const onLinkLost = (name: string, isWatched: boolean) => this.#linkLost(name, isWatched)
    const ping = (name: string) =>
      this.commands.outcome({ kind: 'ping', name, timeoutMs }).then(
        ({ kind }) => kind === 'rtt',
        () => false,
      )
    return new Links({ ...this.#platform, limits, onLinkLost, ping, user: () => this.messenger })
  }

  #makeGate(limits: MessageLimits): JoinGate {
    const lateText = () => this.#lateText(undefined)
    const isJoining = () => this.readiness.isJoining
    return new JoinGate({ clock: this.clock, logger: this.logger, limits, lateText, isJoining })
  }

  #makeBroadcasting(limits: MessageLimits): Broadcasting {
    const { clock, commands, hub, reader, messenger } = this
    return new Broadcasting({
      clock,
      commands,
      hub,
      reader,
      limits,
      logger: this.logger,
      links: this.links,
      requests: messenger.requests,
      others: () => messenger.sender.others(),
      isBesideSerf: this.#platform.config.application === 'serf',
      headStart: messenger.topics.headStart,
    })
  }

  #makeMessenger(limits: MessageLimits): Messenger {
    const { bindContext, clock, config, machine } = this.#platform
    const messenger = new Messenger({
      clock,
      selfName: config.name,
      links: this.links,
      gate: this.gate,
      logger: this.logger,
      limits,
      faults: this.#faults,
      commands: this.commands,
      largeEvents: () => this.broadcasting.large,
      hasTree: config.application !== 'serf' && !config.strict,
      memberView: (name) => machine.memberView(name),
      onGap: (topics) =>
        this.hub.emit({ kind: 'gap', atMs: this.reader.unixMs(), missed: 0, topics }),
      onSessionLost: (name) => this.coordination.sessionLost(name),
      members: () => machine.memberViews(),
      announceOffers: (offers) => this.commands.tell({ kind: 'set-offers', offers }),
      onRaw: (payload, member) =>
        this.hub.emitMessage(payload, machine.memberView(member)?.address.toString() ?? '', member),
      onError: (error, subject) => this.hub.logError(error, subject),
      bindContext,
    })
    messenger.activity.disk = () => this.#persistence.report()
    return messenger
  }

  #stateOf(wallOffsetMs: () => Millis): StateOfNode {
    const { clock, config, machine, isDevelopment } = this.#platform
    const { commands } = this
    const peerNames = () => this.reader.peerNames()
    const settled = () => this.#persistence.settled()
    const isJoining = () => this.readiness.isJoining
    // Only `sync()` passes this timeout on to the application.
    const joined = (waiting: Waiting) => this.ready(waiting, 'sync: joining the cluster')
    const faults = this.#faults
    return new StateOfNode({
      ...new StateCommands({ commands, clock, faults, settled, peerNames, isJoining, joined }),
      clock,
      selfName: config.name,
      faults,
      reads: machine.state,
      request: this.messenger.request,
      onRequest: this.messenger.onRequest,
      memberView: (name) => machine.memberView(name),
      peerNames,
      joined,
      joinedMs: () => this.readiness.joinedMs,
      mayBeSought: () => this.joining.mayBeSought,
      wallOffsetMs,
      unixMs: () => this.reader.unixMs(),
      logger: this.logger,
      isDevelopment: isDevelopment === true,
      aloneAfterMs: this.#platform.aloneAfterMs,
    })
  }

  start(): void {
    this.#driver.start()
    this.#persistence.begin()
    this.commands.tell({ kind: 'start', runId: this.#platform.runId })
    if (this.readiness.isJoining) this.#openGateWhenReady()
    else this.gate.open()
    this.joining.run()
    this.coordination.start()
    this.#platform.told?.start((address) => this.#move(address))
    const { signal } = this.#platform
    this.#ignoreSignal = signal && onAbort(signal, () => void this.close())
  }

  #move(address: Address): void {
    this.address = address.toString()
    this.tunnels.endTunnels()
    this.commands.tell({ kind: 'move', address })
  }

  #openGateWhenReady(): void {
    const stop = this.readiness.await(undefined, {
      ...IGNORED,
      resolve: () => this.gate.nodeReady(),
    })
    void this.gate.opened.then(stop)
  }

  /** Waits until the node has joined, or `atLeast` members are alive. */
  ready(
    { atLeast, ...waiting }: Waiting & { readonly atLeast?: number } = {},
    what = 'ready',
  ): Promise<Ready> {
    return wait({
      clock: this.#platform.clock,
      waiting,
      what,
      late: () => this.#lateText(atLeast),
      begin: (settle) => this.readiness.await(atLeast, settle),
    })
  }

  #lateText(atLeast: number | undefined): string {
    const alive = this.reader.alive()
    const count = atLeast === undefined ? `${alive} alive` : `${alive} of ${atLeast} alive`
    return `${count}; ${this.readiness.obstacleText ?? this.joining.lateText}`
  }

  counters(): Readonly<Record<string, number>> {
    const { machine } = this.#platform
    const { membership, user } = machine.queued()
    return {
      ...machine.counters(),
      ...Object.assign({}, ...this.parts.map((part) => part.counters?.())),
      ...this.#persistence.counters(),
      invalid_messages_total: this.messenger.warnings.invalidCount,
      health_score: machine.health,
      members_alive: machine.size,
      leaving: Number(this.isLeaving),
      queue_membership: membership,
      queue_user: user,
    }
  }

  // ---- ending -------------------------------------------------------------------------

  /** Leaves the cluster once, even if called again, then closes the node. */
  leave(timeoutMs: Millis = this.#platform.leaveTimeoutMs): Promise<Unfinished | undefined> {
    this.#leaving ??= this.#leaveAndClose(timeoutMs)
    return this.#leaving
  }

  get isLeaving(): boolean {
    return this.#leaving !== undefined
  }

  close(): Promise<void> {
    this.broadcasting.flush()
    return this.#end(undefined)
  }

  async #leaveAndClose(timeoutMs: Millis): Promise<Unfinished | undefined> {
    const parts: LeavingParts = {
      ...this,
      config: this.#platform.config,
      machine: this.#platform.machine,
      signal: this.#ended.signal,
      endTunnels: () => this.tunnels.endTunnels(),
      needsJoin: () => this.#needsJoin(),
      drain: () => Object.assign({}, ...this.parts.map((part) => part.drain?.())),
    }
    const unfinished =
      this.#closing === undefined ? await leaveCluster(parts, timeoutMs) : undefined
    await this.close()
    return unfinished
  }

  /** Whether this node has made calls, written shared values or sent events before its join has ended. */
  #needsJoin(): boolean {
    const { machine } = this.#platform
    // Packets that were sent before any member has answered may have to be sent again by TCP.
    if (this.#join.contact.problem !== undefined && machine.counters().user_copies_sent_total)
      return true
    if (this.gate.isOpen && !this.readiness.isJoining) return false
    if (this.gate.waiting.messages > 0 || this.broadcasting.isBusy) return true
    return machine.state.stats().shared !== undefined || machine.queued().user > 0
  }

  #end(error: Error | undefined): Promise<void> {
    this.#closing ??= this.#shutdown(error)
    return this.#closing
  }

  async #shutdown(error: Error | undefined): Promise<void> {
    this.#ignoreSignal?.()
    this.#ended.abort(ENDED)
    this.#platform.told?.stop()
    for (const part of this.parts) part.stop?.()
    const why =
      this.#leaving === undefined
        ? new HearsayError('HEARSAY_CLOSED', 'this node has been closed', { cause: error })
        : new HearsayError('HEARSAY_LEFT', 'this node has left the cluster')
    for (const part of this.parts) part.close?.(why)
    await this.#persistence.close()
    await this.#platform.transport.shutdown()
    Deadlines.release(this.clock)
    this.#resolveClosed(error)
  }

  #fail(cause: unknown): void {
    const error = isError(cause) ? cause : new Error(String(cause))
    this.logger.error({ err: error }, 'internal error; this node has stopped')
    void this.#end(error)
  }
}

/** The grid to which alarms are delayed. */
function gridOf(config: Config): Millis {
  const { gossipIntervalMs, probeTimeoutMs, probeIntervalMs } = config
  const intervals = [gossipIntervalMs, probeTimeoutMs, probeIntervalMs].filter((one) => one > 0)
  const shortest = Math.min(...intervals, GRID_PART * GRID_MS_MAX)
  return Math.max(1, Math.floor(shortest / GRID_PART))
}
