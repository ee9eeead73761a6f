// Implements the node that applications use: checks arguments, and turns calls into commands of the
// core. Makes no decisions about the protocol. `assembly.ts` builds the parts behind it.

import type { Member, MemberFilter, NodeEvent, NodeEventKind } from './api/event-api.ts'
import type { NodeKeys } from './api/keys-api.ts'
import type { Node } from './api/node-api.ts'
import type { NodeState } from './api/state-api.ts'
import type { LeaveOptions } from './api/waiting-api.ts'
import { type Assembly, assemble } from './assembly.ts'
import {
  checkAtLeast,
  checkEventOptions,
  checkFilter,
  checkFunction,
  checkKind,
  checkName,
  checkText,
  configError,
  copyBytes,
  readFlag,
  readSeeds,
  readTags,
  show,
} from './base/arguments.ts'
import { catchRejection, REPORT_ERROR } from './base/async/listeners.ts'
import { type Settle, wait } from './base/async/waiting.ts'
import { CallTable } from './base/call-table.ts'
import { HANDLE, ITSELF, itselfOf, VALUES, type Values } from './base/copies.ts'
import { IS_LEAVING, IS_OUTVOTED } from './base/is-leaving.ts'
import { trimList } from './base/lists.ts'
import { namedError } from './base/named-error.ts'
import { checkNames, checkOptions } from './base/option-names.ts'
import { payloadBytes } from './base/payload.ts'
import { isInternal, isInternalUse, reservedError } from './base/reserved-names.ts'
import { plainConfig } from './config-view.ts'
import { type CoordinationHost, HOST } from './coordination/base/host.ts'
import { COUNTS, type Counts } from './coordination/counts/counts.ts'
import { SCHEDULES, type Schedules } from './coordination/schedules/schedules.ts'
import { joinOnce } from './members/join-call.ts'
import { keysOf } from './members/keys/keys.ts'
import { questionsOf } from './members/queries.ts'
import { Removal } from './members/removal.ts'
import { INTERNAL_EVENTS } from './messaging/events/broadcasting.ts'
import { MESSAGE_LIMITS, tableBudget } from './network/links/limits.ts'
import type { NodeParts } from './node-parts.ts'
import { ACTIVITY, type Activity } from './reports/activity/activity.ts'
import { attachTracing } from './reports/activity/tracing.ts'
import { Runtime } from './runtime.ts'
import { STORED_TAGS, type StoredTags } from './state/storage/stored-tags.ts'

export type { NodeParts }

/** Starts a core on its transport. Returns at once; seeds are joined in the background. */
export function startNode(given: NodeParts): Node {
  const parts = assemble(given)
  const runtime = new Runtime(parts)
  const node = new Hearsay(given, parts, runtime)
  if (given.tracing) {
    const { clock, logger } = parts
    const budget = tableBudget({ ...MESSAGE_LIMITS, ...given.limits })
    attachTracing(given.tracing, node, { clock, logger, budget })
  }
  runtime.start()
  return node
}

function countedKeys(parts: Assembly): NodeKeys {
  const { clock, commands, config, hub, limits, messenger, reader, readKey } = parts
  const { onRequest } = messenger
  const roundMs = config.probeTimeoutMs
  const keys = keysOf({ commands, reader, clock, hub, onRequest, roundMs, readKey })
  const calls = new CallTable(limits, 'keys')
  return {
    ...keys,
    list: calls.counted(keys.list),
    install: calls.counted(keys.install),
    use: calls.counted(keys.use),
    remove: calls.counted(keys.remove),
  }
}

class Hearsay implements Node {
  readonly name: string
  readonly bound: string
  readonly state: NodeState
  readonly keys: NodeKeys
  readonly closed: Promise<Error | undefined>
  readonly investigate: Node['investigate']
  readonly ping: Node['ping']
  readonly views: Node['views']
  readonly coverage: Node['coverage']
  readonly owner: Node['owner']
  readonly owners: Node['owners']
  readonly onOwner: Node['onOwner']
  readonly once: Node['once']
  readonly claim: Node['claim']
  readonly singleton: Node['singleton']
  readonly lock: Node['lock']
  readonly acquire: Node['acquire']
  readonly holder: Node['holder']
  readonly presence: Node['presence']
  readonly [ITSELF] = (): this => this
  readonly [HANDLE] = { node: this[ITSELF] }
  readonly [VALUES]: Values = new Map()
  readonly [HOST]: CoordinationHost
  readonly [COUNTS]: Counts
  readonly [SCHEDULES]: Schedules
  readonly [STORED_TAGS]: StoredTags
  readonly [ACTIVITY]: Activity
  readonly [REPORT_ERROR]: (error: unknown, subject: string) => void
  readonly channel: Node['channel']
  readonly topic: Node['topic']
  readonly request: Node['request']
  readonly query: Node['query']
  readonly remove: Node['remove']
  readonly join: Node['join']
  readonly ready: Node['ready']
  readonly #given: NodeParts
  readonly #parts: Assembly
  readonly #runtime: Runtime
  /** A call of `leave` has ended, and has reported any loss. */
  #hasLeft = false

  constructor(given: NodeParts, parts: Assembly, runtime: Runtime) {
    const { clock, commands, config, hub, limits, logger, messenger, reader, transport } = parts
    const { probeTimeoutMs } = config
    this.#given = given
    this.#parts = parts
    this.#runtime = runtime
    this.name = config.name
    this.bound = transport.bound.toString()
    this.state = parts.state.state
    this.closed = runtime.closed
    this.channel = messenger.channel
    this.topic = messenger.topic
    this.request = messenger.request
    this.query = messenger.query
    this.remove = new Removal({
      onRequest: messenger.onRequest,
      now: () => clock.now(),
      remove: (name) => commands.ask({ kind: 'remove', name }, 'ok'),
      removeVoter: (name) => parts.coordination.council.remove(name),
    }).remove
    this.keys = countedKeys(parts)
    const protocolTo = (name: string) => parts.tunnels.protocolTo(name)
    const asking = questionsOf({ commands, protocolTo, reader, clock, logger, probeTimeoutMs })
    const { investigate, ping, views, coverage } = asking
    this.investigate = new CallTable(limits, 'investigate').counted(investigate)
    this.ping = new CallTable(limits, 'ping').counted(ping)
    this.views = new CallTable(limits, 'views').counted(views)
    this.coverage = new CallTable(limits, 'coverage').counted(coverage)
    const { holders, ownership, locks, once, singletons, host } = parts.coordination
    this.owner = (key, filter) => {
      parts.gate.checkRead('owner')
      return ownership.owner(key, filter)
    }
    this.owners = (key, count, filter) => {
      parts.gate.checkRead('owners')
      return ownership.owners(key, count, filter)
    }
    this.onOwner = ownership.onOwner
    this.once = once.once
    this.claim = once.claim
    this.singleton = new CallTable(limits, 'singleton').countedUntilStop(singletons.singleton)
    this.lock = locks.lock
    this.acquire = locks.acquire
    this.holder = new CallTable(limits, 'holder').counted(holders.holder)
    this[REPORT_ERROR] = (error, subject) => hub.countError(error, subject)
    this[HOST] = host
    this[COUNTS] = parts.coordination.counts
    this[SCHEDULES] = parts.coordination.schedules
    this[STORED_TAGS] = parts.storedTags
    this[ACTIVITY] = messenger.activity
    this.presence = parts.presence
    this.join = new CallTable(limits, 'join').counted(this.#join)
    this.ready = new CallTable(limits, 'ready').counted(this.#ready)
  }

  // In a getter, `this` may be a proxy, which has no private fields.
  get address(): string {
    return (itselfOf(this) ?? this).#parts.tunnels.advertised
  }

  // ---- reading ------------------------------------------------------------------------

  readonly members = (filter: MemberFilter = {}): readonly Member[] => {
    checkFilter(filter)
    return this.#parts.reader.members(filter)
  }

  readonly self = (): Member => this.#parts.reader.self()

  readonly why: Node['why'] = (name) => {
    checkText('name', name)
    return this.#parts.reader.why(name)
  }

  readonly metrics = (): Readonly<Record<string, number>> => this.#runtime.counters()

  readonly config = (): Readonly<Record<string, unknown>> => plainConfig(this.#given, this.address)

  // ---- listening ----------------------------------------------------------------------

  readonly on: Node['on'] = (kind, listener) => {
    checkKind(kind)
    checkFunction('listener', listener)
    if (kind === 'owners-change') this.#parts.coordination.ownership.begin()
    return this.#parts.hub.on(kind, listener)
  }

  readonly onMessage: Node['onMessage'] = (listener) => {
    checkFunction('listener', listener)
    return this.#parts.hub.onMessage(listener)
  }

  readonly events = (
    options: { readonly kinds?: readonly NodeEventKind[]; readonly signal?: AbortSignal } = {},
  ): AsyncIterableIterator<NodeEvent> => {
    checkEventOptions(options)
    checkNames('events', options)
    const kinds = options.kinds && trimList(options.kinds)
    if (kinds?.includes('owners-change')) this.#parts.coordination.ownership.begin()
    return this.#parts.hub.events({ kinds, signal: options.signal })
  }

  // ---- acting -------------------------------------------------------------------------

  readonly onRequest: Node['onRequest'] = (name, answer, type) => {
    if (typeof name === 'string' && isInternal(name) && !isInternalUse(type))
      throw reservedError('handler', name)
    return this.#parts.messenger.onRequest(name, answer, type)
  }

  readonly broadcast: Node['broadcast'] = (name, payload, options) =>
    this.#parts.effects.follow(
      typeof name === 'string' ? name : 'events',
      this.#broadcast(name, payload, options),
    )

  readonly #broadcast: Node['broadcast'] = async (name, payload, options = {}) => {
    checkName('name', name)
    const coalesce = readFlag('coalesce', options)
    checkNames('broadcast', options)
    const { acks } = options
    if (acks !== undefined && acks !== 1)
      throw configError(
        `acks: 1 expected, got ${show(acks)}; leave it out to wait for a second member`,
      )
    if (INTERNAL_EVENTS.includes(name) && !isInternalUse(options))
      throw reservedError('event', name)
    try {
      return await this.#parts.broadcasting.broadcast({
        name,
        payload: payloadBytes(payload),
        coalesce,
        waits: acks === undefined,
      })
    } catch (error) {
      throw namedError(error, 'broadcast', name)
    }
  }

  readonly gossip: Node['gossip'] = async (payload) => {
    const command = { kind: 'gossip', payload: copyBytes('payload', payload) } as const
    await this.#parts.commands.ask(command, 'ok')
  }

  readonly send: Node['send'] = async (name, payload, options = {}) => {
    checkName('name', name)
    const reliable = readFlag('reliable', options)
    checkNames('node.send', options)
    const bytes = copyBytes('payload', payload)
    const { commands, gate, links, messenger } = this.#parts
    await gate.pass<unknown>(bytes.length, {}, () => {
      if (reliable && links.isLivingPeer(name)) return messenger.sendRaw(name, bytes)
      return commands.ask({ kind: 'send', to: name, payload: bytes, reliable }, 'ok')
    })
  }

  readonly setMeta: Node['setMeta'] = async (meta) => {
    const command = { kind: 'set-meta', meta: copyBytes('meta', meta) } as const
    await this.#parts.commands.ask(command, 'ok')
  }

  readonly setTags: Node['setTags'] = async (tags) => {
    await this.#parts.commands.ask({ kind: 'set-tags', tags: readTags(tags) }, 'ok')
  }

  readonly #join: Node['join'] = async (seeds, waiting = {}) => {
    checkOptions('join', waiting)
    return await joinOnce(this.#parts, readSeeds(seeds), waiting)
  }

  readonly #ready: Node['ready'] = async (options = {}) => {
    checkOptions('node.ready', options)
    checkAtLeast(options.atLeast)
    return await this.#parts.readiness.wait({ ...options, isPrompt: true }, 'ready')
  }

  // ---- ending -------------------------------------------------------------------------

  readonly leave: Node['leave'] = async (given = {}) => {
    // As a listener of `process`, this gets the name of the signal.
    const waiting = (
      typeof given === 'string' && /^SIG[A-Z\d]+$/.test(given) ? {} : given
    ) as LeaveOptions
    checkOptions('leave', waiting)
    const { signal, timeoutMs, onUnfinished } = waiting
    if (onUnfinished !== undefined) checkFunction('onUnfinished', onUnfinished)
    const isOver = this.#hasLeft
    const leaving = this.#runtime.leave(timeoutMs).then((left) => {
      this.#hasLeft = true
      if (left === undefined) return
      const report = (error: unknown) => this[REPORT_ERROR](error, 'onUnfinished')
      if (onUnfinished !== undefined) catchRejection(onUnfinished(left.unfinished), report)
      else if (left.loss !== undefined && !isOver) throw left.loss
    })
    // With a signal that has aborted already, the wait adds no handler.
    leaving.catch(() => {})
    await wait({
      clock: this.#given.clock,
      waiting: { signal },
      what: 'leave',
      begin: (settle: Settle<void>) => void leaving.then(settle.resolve, settle.reject),
    })
  }

  get [IS_LEAVING](): boolean {
    return (itselfOf(this) ?? this).#runtime.isLeaving
  }

  get [IS_OUTVOTED](): boolean {
    return (itselfOf(this) ?? this).#parts.storage.isOutvoted === true
  }

  readonly close = (): Promise<void> => this.#runtime.close()

  readonly [Symbol.asyncDispose] = (): Promise<void> => this.leave()
}
