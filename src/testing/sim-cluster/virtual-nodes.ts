// The nodes of a virtual cluster by name: starts them on virtual processes, and notes how they end.

import {
  type Address,
  Core,
  type CoreParts,
  HearsayError,
  type Millis,
  Random,
} from '../../core/index.ts'
import type { StateStore } from '../../host/api/store-api.ts'
import { bindContext } from '../../host/base/async/context.ts'
import { readKeyText } from '../../host/base/key-text.ts'
import { throwIfAborted } from '../../host/base/signals.ts'
import {
  isObject,
  loggerOf,
  type Node,
  type NodeParts,
  type ResolveSeeds,
  startNode,
} from '../../host/index.ts'
import { LEAVE_TIMEOUT_MS } from '../../host/leaving.ts'
import { type Resolved, setOwnResolver } from '../../host/members/resolver.ts'
import { type Network, toyCipher } from '../../sim/network/index.ts'
import type { ClusterLog } from './cluster-log.ts'
import { Machines } from './machines.ts'
import { configOf, errorsOnly, type SimNodeOptions, type SimPlan } from './options.ts'
import { VirtualProcess } from './virtual-process.ts'
import type { VirtualTime } from './virtual-time.ts'
import { WaitingCalls } from './waiting-calls.ts'

/** The latest run of a node. */
export interface NodeEntry {
  readonly name: string
  readonly address: Address
  readonly options: SimNodeOptions
  readonly node: Node
  readonly core: Core
  readonly process: VirtualProcess
  fate: 'runs' | 'ended' | 'crashed'
  frozenUntilMs: Millis
}

export interface VirtualNodesParts {
  readonly plan: SimPlan
  readonly random: Random
  readonly time: VirtualTime
  readonly network: Network
  readonly clusterLog: ClusterLog
}

/** The name by which a platform lists all instances, and the time for which a cache keeps an ended one. */
const SERVICE = 'dns:virtual'
const CACHE_MS = 30_000
const SEEDS = 3 // other nodes that each node joins

export class VirtualNodes {
  readonly #parts: VirtualNodesParts
  readonly #entries = new Map<string, NodeEntry>()
  #cached: { readonly address: Address; readonly untilMs: Millis }[] = []
  readonly #machines = new Machines()
  readonly #calls: WaitingCalls

  constructor(parts: VirtualNodesParts) {
    this.#parts = parts
    this.#calls = new WaitingCalls(parts.time)
  }

  start(
    name: string,
    options: SimNodeOptions | undefined,
    { newAddress = false, waitUntilReady = false },
  ): Node {
    const before = this.#entries.get(name)
    if (before?.fate === 'runs') {
      throw new HearsayError(
        'HEARSAY_CONFIG',
        `${name} is running: crash it, or complete its leave, before you start it again`,
      )
    }
    const own = options ?? before?.options ?? this.#parts.plan.optionsOf(name)
    const stays = before !== undefined && !newAddress && before.options.host === own.host
    const address = stays ? before.address : this.#machines.nextAddress(own.host)
    const config = configOf(name, address, own)
    throwIfAborted(own.signal)
    const seed = this.#parts.random.bits()
    const process = new VirtualProcess({ network: this.#parts.network, address, seed })
    const core = new Core(config, { random: new Random(seed), ...sealingBy(seed) })
    const isDevelopment = true
    const node = startNode({
      ...this.#partsOf(name, own),
      isDevelopment,
      bindContext,
      config,
      machine: core,
      runId: seed,
      limits: own.limits,
      aloneAfterMs: own.aloneAfterMs,
      waitUntilReady,
      splitBrain: own.splitBrain ?? this.#parts.plan.splitBrain,
      signal: own.signal,
      state: own.state && {
        durability: own.state.durability ?? 'async',
        store: own.state.store && untilCrash(own.state.store, () => entry.fate === 'crashed'),
      },
      tracing: own.tracing,
      readKey: readKeyText,
      clock: process.clock,
      transport: process.transport,
      remains: own.livesOn ? () => ({ clock: process.clock, dialler: process.dialler }) : undefined,
    })
    setOwnResolver(node, this.#resolve)
    const entry: NodeEntry = {
      name,
      address,
      options: own,
      node,
      core,
      process,
      fate: 'runs',
      frozenUntilMs: 0,
    }
    this.#entries.set(name, entry)
    this.#calls.watch(node, before === undefined && this.#parts.plan.names.includes(name))
    this.#parts.clusterLog.follow(node)
    void node.closed.then((error) => this.#ended(entry, error))
    return node
  }

  /** Ends a process at once. Afterwards its machine refuses connections, or is silent. */
  crash(name: string, machine: 'refuses' | 'silent'): void {
    const entry = this.entry(name)
    const { dialler, loop } = entry.process
    if (entry.fate === 'runs' || entry.options.livesOn) loop.kill()
    if (machine === 'refuses') void dialler.shutdown()
    if (entry.fate !== 'runs') return
    entry.fate = 'crashed'
    this.#delist(entry)
    this.#parts.network.detach(entry.address, machine)
    this.#parts.clusterLog.note(`${name} crashes`)
    void entry.node.close()
  }

  freeze(name: string, ms: Millis): void {
    const { time, clusterLog } = this.#parts
    const entry = this.entry(name)
    time.after(ms, () => {
      if (time.nowMs >= entry.frozenUntilMs) entry.process.loop.thaw()
    })
    entry.frozenUntilMs = Math.max(entry.frozenUntilMs, time.nowMs + ms)
    entry.process.loop.freeze()
    clusterLog.note(`${name} freezes for ${ms} ms`)
  }

  viewsAgree(names: readonly string[]): boolean {
    const isWanted = new Set(names)
    return names.every((name) => {
      const { core } = this.entry(name)
      if (core.size !== names.length) return false
      return core
        .memberViews()
        .every((view) => isWanted.has(view.name) === (view.status === 'alive'))
    })
  }

  /** The names of all nodes on the machine of this one. */
  onMachineOf(name: string): readonly string[] {
    const { host } = this.entry(name).options
    if (host === undefined) return [name]
    return this.all().flatMap((entry) => (entry.options.host === host ? entry.name : []))
  }

  all(): readonly NodeEntry[] {
    return [...this.#entries.values()]
  }

  running(): readonly NodeEntry[] {
    return this.all().filter(({ fate }) => fate === 'runs')
  }

  entry(name: string): NodeEntry {
    const entry = this.#entries.get(name)
    if (entry !== undefined) return entry
    const known = [...this.#entries.keys()].slice(0, 10).join(', ')
    throw new HearsayError(
      'HEARSAY_NO_SUCH_MEMBER',
      `${name}: no node of the cluster has this name; the nodes are ${known}`,
    )
  }

  #ended(entry: NodeEntry, error: Error | undefined): void {
    if (entry.fate === 'crashed') return
    entry.fate = 'ended'
    this.#delist(entry)
    this.#parts.clusterLog.note(`${entry.name} ends`)
    // An internal error of the core must reach the test; it is not a normal close.
    if (error !== undefined) this.#parts.time.fail(error)
  }

  /** Whether the name of the service has the address of this node. */
  isListed({ options }: NodeEntry): boolean {
    return options.outboundOnly !== true
  }

  #delist(entry: NodeEntry): void {
    const { nowMs } = this.#parts.time
    this.#cached = this.#cached.filter(({ untilMs }) => untilMs > nowMs)
    if (this.isListed(entry))
      this.#cached.push({ address: entry.address, untilMs: nowMs + CACHE_MS })
  }

  #list(): Resolved {
    const running = this.running().filter((entry) => this.isListed(entry))
    const cached = this.#cached.filter(({ untilMs }) => untilMs > this.#parts.time.nowMs)
    return {
      targets: [...running, ...cached].map(({ address }) => ({ seed: SERVICE, address })),
      failures: [],
    }
  }

  #partsOf(
    name: string,
    { logger, leaveTimeoutMs }: SimNodeOptions,
  ): Pick<
    NodeParts,
    'leaveTimeoutMs' | 'logger' | 'logsMembers' | 'resolve' | 'seeds' | 'listedBy'
  > {
    const { plan } = this.#parts
    return {
      logger: logger === undefined ? errorsOnly(name) : loggerOf(logger, () => name),
      logsMembers: isObject(logger),
      leaveTimeoutMs: leaveTimeoutMs ?? LEAVE_TIMEOUT_MS,
      seeds: this.#seedsOf(name),
      listedBy: plan.seeds === 'name' ? [SERVICE] : plan.names.slice(0, SEEDS),
      resolve: this.#resolve,
    }
  }

  /** A node that finds none running has seeds too, as in production. The first two join each other. */
  #seedsOf(name: string): readonly string[] {
    const { names, seeds } = this.#parts.plan
    const listed = this.running().filter((entry) => this.isListed(entry))
    if (listed.length > 0) return listed.slice(0, SEEDS).map((entry) => entry.name)
    if (this.#entries.size === 0) return [names[1] ?? name]
    return seeds === 'fixed' ? names.slice(0, SEEDS) : [name]
  }

  /** Resolves seeds, which are the names of nodes, whether these run or not. */
  readonly #resolve: ResolveSeeds = async (seeds) => {
    if (seeds[0] === SERVICE) return this.#list()
    // Nodes that start in the same moment get their addresses first.
    if (seeds.some((seed) => !this.#entries.has(seed))) await Promise.resolve()
    const known = seeds.map((seed) => ({ seed, entry: this.#entries.get(seed) }))
    return {
      targets: known.flatMap(({ seed, entry }) =>
        entry === undefined ? [] : [{ seed, address: entry.address }],
      ),
      failures: known
        .filter(({ entry }) => entry === undefined)
        .map(({ seed }) => ({
          seed,
          reason: 'name',
          detail: 'no node of the cluster has this name',
        })),
    }
  }
}

/** A crashed node is closed, which stores its last changes. A real process could not, so they go nowhere. */
function untilCrash(store: StateStore, hasCrashed: () => boolean): StateStore {
  return {
    read: (...given) => store.read(...given),
    begin: (...given) => (hasCrashed() ? Promise.resolve() : store.begin(...given)),
    append: (...given) => (hasCrashed() ? Promise.resolve(true) : store.append(...given)),
    has: (...given) => (hasCrashed() ? Promise.resolve(true) : store.has(...given)),
    post: (...given) => (hasCrashed() ? Promise.resolve() : store.post(...given)),
    posts: (...given) => store.posts(...given),
    settle: (...given) => (hasCrashed() ? new Promise(() => {}) : store.settle(...given)),
    ...(store.release && { release: store.release.bind(store) }),
  }
}

/** Cipher and nonces of a node with keys. Nonces have their own random source. */
function sealingBy(seed: number): Pick<CoreParts, 'cipher' | 'nonce'> {
  const random = new Random(seed + 1)
  const nonce = () => Uint8Array.from({ length: 12 }, () => random.below(256))
  return { cipher: toyCipher, nonce }
}
