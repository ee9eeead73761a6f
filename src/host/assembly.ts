// Builds the parts of a node in five layers. Each layer receives those before it, and nothing else:
//
//   base        the clock, the log, the driver of the core, and the events of the application
//   joining     the search for seeds, and what waits for it
//   network     tunnels, and the links on them
//   messaging   messages, events, and the checks of a join that need them
//   sharing     shared state and its storage, locks, jobs and presence
//
// Invariant: a part refers only to parts that exist when it is built. If it has news for a later part,
// that part listens to it. Nothing runs before `runtime.ts` starts the driver.

import { isLoopbackHost } from '../core/base/address.ts'
import { type Config, type Millis, probePhaseMs } from '../core/index.ts'
import { Commands } from './base/async/commands.ts'
import { EffectCalls } from './base/async/effect-calls.ts'
import { Sections } from './base/async/sections.ts'
import { Emitter } from './base/emitter.ts'
import type { Part } from './base/part.ts'
import { Coordination } from './coordination/coordination.ts'
import { problemOf } from './coordination/council/state.ts'
import { followCouncil } from './cut-off.ts'
import { Driver } from './driver.ts'
import { guardedClock } from './guarded-clock.ts'
import { FirstContact } from './members/first-contact.ts'
import { Founding } from './members/founding.ts'
import { MemberLog } from './members/member-log.ts'
import { Reader } from './members/member-reads.ts'
import { Readiness } from './members/readiness.ts'
import { Joining } from './members/seed-joiner.ts'
import { checkSeed, isAnonymous } from './members/seed-report.ts'
import { SeedSearch } from './members/seed-search.ts'
import { Broadcasting } from './messaging/events/broadcasting.ts'
import { Hub } from './messaging/events/hub.ts'
import { Separation } from './messaging/events/separation.ts'
import { JoinGate } from './messaging/messages/join-gate.ts'
import { Messenger } from './messaging/messenger.ts'
import { MESSAGE_LIMITS } from './network/links/limits.ts'
import { Links } from './network/links/links.ts'
import { PathLog } from './network/links/path-log.ts'
import { TunnelTransport } from './network/tunnels/tunnel-transport.ts'
import type { NodeParts } from './node-parts.ts'
import { Faults } from './reports/faults/faults.ts'
import { guardedLogger } from './reports/log/logging.ts'
import { StateOfNode } from './state/node-state.ts'
import { presenceOf } from './state/presence/presence.ts'
import { StateCommands } from './state/state-commands.ts'
import { storageOf } from './state/storage/node-storage.ts'
import type { Storage } from './state/storage/storage.ts'
import { StoredRows } from './state/storage/stored-rows.ts'
import { StoredTags } from './state/storage/stored-tags.ts'

/**
 * Alarms may come late by this part of the shortest interval, and at most by `GRID_MS_MAX`. A
 * process of 100 idle nodes then needs a quarter less processor time than with 10 ms.
 */
const GRID_PART = 10
const GRID_MS_MAX = 20

/** The parts of a node by name, beside what the platform has given. */
export type Assembly = ReturnType<typeof assemble>

export function assemble(given: NodeParts) {
  const parts = addSharing(addMessaging(addNetwork(addJoining(addBase(given)))))
  return { ...parts, inOrder: inOrder(parts) }
}

function addBase(given: NodeParts) {
  const { bindContext, config, machine, record, transport } = given
  const selfName = config.name
  /** Reports an internal error, which ends the node. */
  const failed = new Emitter<[error: unknown]>()
  const clock = guardedClock(given.clock, failed.emit, bindContext)
  const logger = guardedLogger(given.logger, selfName)
  const faults = new Faults(clock, () => ({ ...machine.counters(), ...transport.counters() }))
  const limits = { ...MESSAGE_LIMITS, ...given.limits, faults }
  const gridMs = gridOf(config)
  const phaseMs = probePhaseMs(config.advertise, config.probeIntervalMs)
  const driver = new Driver({ machine, clock, gridMs, phaseMs, record, onFailure: failed.emit })
  const commands = new Commands({
    clock,
    feed: (id, command) => driver.feed({ kind: 'command', id, command }),
  })
  const memberLog = new MemberLog({ clock, logger, selfName })
  const isLogged = given.logsMembers ?? given.logger !== undefined
  const unixMs = () => clock.now() + driver.wallOffsetMs
  const hub = new Hub({ clock, logger, faults, limits, unixMs, memberLog, isLogged, bindContext })
  const effects = new EffectCalls({ clock, logger, faults })
  const services = { clock, logger, faults, limits, failed, effects, sections: new Sections() }
  return { ...given, ...services, selfName, driver, commands, memberLog, hub }
}

function addJoining(parts: ReturnType<typeof addBase>) {
  const { clock, config, limits, machine, seeds, selfName } = parts
  const alive = () => machine.aliveCount
  const search = new SeedSearch(parts)
  const joining = new Joining({
    ...parts,
    hasOthers: () => alive() > 1,
    dialled: () => machine.dialled(),
    isSeed: () => search.isSelfSeed,
    hasLabel: config.label !== '',
    isAnonymous: isAnonymous(parts),
    isLocal: isLoopbackHost(config.advertise.host),
  })
  joining.resolved.on((targets, { isWhole }) => isWhole && search.seedsResolved(targets))
  const readiness = new Readiness({
    selfName,
    clock,
    alive,
    living: () => machine.size,
    hasSeeds: seeds.length > 0,
    awaitsStorage: parts.state?.store !== undefined || (parts.opened?.damaged?.length ?? 0) > 0,
    seedsText: () => joining.lateText,
  })
  joining.roundEnded.on((result) => readiness.roundEnded(result))
  const gate = new JoinGate({ clock, limits, lateText: () => readiness.lateText(undefined) })
  return { ...parts, search, joining, readiness, gate }
}

function addNetwork(parts: ReturnType<typeof addJoining>) {
  const { commands, failed, readiness, search } = parts
  const tunnels = new TunnelTransport({
    ...parts,
    onProblem: (problem) => readiness.problemChanged(problem),
    hasObstacle: () => readiness.obstacleText !== undefined,
    onFailure: failed.emit,
  })
  const links = new Links({ ...parts, transport: tunnels })
  links.lost.on((name, isWatched) => {
    if (!isWatched) return
    commands.tell({ kind: 'link-lost', name })
    search.connectionLost(name)
  })
  tunnels.forgotten.on((name) => links.reopen(name))
  // From here on, all traffic passes the tunnels.
  return { ...parts, transport: tunnels, tunnels, links }
}

function addMessaging(parts: ReturnType<typeof addNetwork>) {
  const { clock, commands, config, driver, hub, joining, limits, links, logger, machine } = parts
  const { bindContext, faults, gate, readiness, selfName, tunnels } = parts
  const steady = { now: () => clock.now(), wallOffset: () => driver.wallOffsetMs }
  const isBesideSerf = config.application === 'serf'
  const messenger = new Messenger({
    ...{ bindContext, clock, commands, faults, gate, limits, links, logger, selfName },
    waitUntilReady: parts.waitUntilReady,
    reads: machine.state,
    hasTree: !isBesideSerf && !config.strict,
    members: () => machine.memberViews(),
    memberView: (name) => machine.memberView(name),
    announceOffers: (offers) => commands.tell({ kind: 'set-offers', offers }),
    onRaw: (payload, member) =>
      hub.deliverMessage(payload, machine.memberView(member)?.address.toString() ?? '', member),
    onError: (error, subject) => hub.logError(error, subject),
  })
  links.listen(messenger)
  const reader = new Reader(machine, steady, selfName, links, messenger.slowMembers)
  messenger.gap.on((topics) => hub.emit({ kind: 'gap', atMs: reader.unixMs(), missed: 0, topics }))
  const onGap = () => hub.emitPossibleGap(messenger.topics.subscribed())
  messenger.writes.arrivedLate.on(onGap)
  const separation = new Separation({ ...parts, joinedMs: () => readiness.caughtUpMs, onGap })
  const broadcasting = new Broadcasting({
    ...parts,
    reader,
    isBesideSerf,
    large: messenger.largeEvents,
    headStart: messenger.topics.headStart,
  })
  const contact = new FirstContact({
    ...parts,
    onPingMissed: (name) => tunnels.pingMissed(name),
    onContact: () => readiness.memberChanged(),
  })
  const founding = new Founding({
    ...parts,
    requests: messenger.requests,
    hasValues: () => readiness.hasValues,
    onEnd: () => readiness.memberChanged(),
  })
  joining.resolved.on((targets, extent) => founding.seedsResolved(targets, extent))
  readiness.require(contact, founding)
  return { ...parts, messenger, reader, broadcasting, separation, contact, founding }
}

function addSharing(parts: ReturnType<typeof addMessaging>) {
  const { joining, links, messenger, readiness } = parts
  const rows = new StoredRows(parts.clock)
  const { request, onRequest } = messenger
  const { storage, memberSeen } = storageOf({ ...parts, rows, request, onRequest })
  messenger.activity.disk = () => storage.report()
  const coordination = new Coordination({
    ...parts,
    nextTurn: parts.driver.nextTurn,
    rows,
    isRestored: () => storage.isComplete,
    joined: (waiting) => readiness.wait({ isJoinEnough: true, ...waiting }, 'joining the cluster'),
    ready: (waiting) => readiness.wait(waiting, 'joining the cluster'),
    isReady: () => readiness.isReady,
    mayBeSought: () => joining.mayBeSought,
    isUnusedPort: (address) => joining.isUnusedPort(address),
    store: parts.state?.store,
    allowsSplit: parts.splitBrain === 'allow',
    seeds: parts.listedBy ?? parts.seeds,
  })
  links.lost.on((name) => coordination.connectionLost(name))
  messenger.sessionLost.on((name) => coordination.sessionLost(name))
  followCouncil({ ...parts, council: coordination.council, storage })
  const state = stateOf(parts, coordination, storage)
  const presence = presenceOf({ ...parts, state })
  const storedTags = new StoredTags({ clock: parts.clock, rows, request, onRequest })
  const stored = { storage, storageMemberSeen: memberSeen, storedTags }
  return { ...parts, ...stored, state, coordination, presence }
}

function stateOf(
  parts: ReturnType<typeof addMessaging>,
  { leases, locks }: Coordination,
  storage: Storage,
): StateOfNode {
  const { aloneAfterMs, clock, commands, driver, faults, joining, logger, machine } = parts
  const { gate, limits, messenger, reader, readiness, selfName } = parts
  const peerNames = (countMax?: number) => machine.peerNames(countMax)
  return new StateOfNode({
    ...new StateCommands({ ...parts, storage, peerNames }),
    mayVouch: () => storage.isComplete,
    hasStore: parts.state?.store !== undefined,
    ...{
      aloneAfterMs,
      clock,
      effects: parts.effects,
      faults,
      gate,
      limits,
      logger,
      peerNames,
      selfName,
    },
    joined: (waiting) => readiness.wait({ isJoinEnough: true, ...waiting }, 'joining the cluster'),
    ready: (waiting) => readiness.wait(waiting, 'joining the cluster'),
    isBlocked: async (address) => (await checkSeed(commands, address)) === 'silent',
    ...{ bindContext: parts.bindContext, config: parts.config, links: parts.links },
    writes: messenger.writes,
    lock: locks.lock,
    lockProblem: () => problemOf(leases.council.state),
    seesMajority: () => 2 * (peerNames().length + 1) > machine.clusterSize,
    reads: machine.state,
    request: messenger.request,
    onRequest: messenger.onRequest,
    memberView: (name) => machine.memberView(name),
    caughtUpMs: () => readiness.caughtUpMs,
    mayBeSought: () => joining.mayMissMembers || storage.mayBringValues === true,
    hasWaitedEnough: () => joining.hasWaitedEnough,
    wallOffsetMs: () => driver.wallOffsetMs,
    unixMs: () => reader.unixMs(),
    isDevelopment: parts.isDevelopment === true,
  })
}

/** The order of each step of the life cycle. A part reads what earlier ones have noted about a member. */
function inOrder(parts: ReturnType<typeof addSharing>): readonly Part[] {
  const { coordination, links, messenger, tunnels } = parts
  return [
    // A transport closes single streams. It shuts down last, after the disk.
    {
      memberChanged: (notice) => tunnels.memberChanged(notice),
      counters: () => tunnels.counters(),
    },
    parts.driver,
    parts.commands,
    parts.broadcasting,
    messenger,
    messenger.slowMembers,
    parts.separation,
    parts.contact,
    parts.founding,
    parts.joining,
    parts.search,
    messenger.largeEvents.fetcher,
    parts.readiness,
    coordination,
    coordination.schedules,
    parts.hub,
    parts.state,
    { memberChanged: ({ member }) => parts.storageMemberSeen(member) },
    parts.memberLog,
    new PathLog(parts, links.paths),
  ]
}

/** The grid to which alarms are delayed. */
function gridOf(config: Config): Millis {
  const { gossipIntervalMs, probeTimeoutMs, probeIntervalMs } = config
  const intervals = [gossipIntervalMs, probeTimeoutMs, probeIntervalMs].filter((one) => one > 0)
  const shortest = Math.min(...intervals, GRID_PART * GRID_MS_MAX)
  return Math.max(1, Math.floor(shortest / GRID_PART))
}
