// Opens a node on Node.js: checks the options, binds the sockets, chooses name and address,
// starts a core, and waits until the node is ready.

import { hostname } from 'node:os'
import {
  type Address,
  type Config,
  type CoreOptions,
  ipv4,
  type Machine,
  makeConfig,
  Random,
  type Reads,
} from '../core/index.ts'
import type { Cipher } from '../core/wire/index.ts'
import { bindContext } from '../host/base/async/context.ts'
import { ofProcess } from '../host/base/copies.ts'
import { throwIfAborted } from '../host/base/signals.ts'
import {
  awaitStart,
  type Clock,
  isObject,
  type Logger,
  loggerOf,
  type Node,
  type NodeOptions,
  type NodeParts,
  startNode,
} from '../host/index.ts'
import { findAddress } from './address-watch.ts'
import { NodeCipher, nonceSource } from './cipher.ts'
import { openDataFolder } from './data-folder.ts'
import { openDefaultFolder } from './default-folder.ts'
import { defaultName, withOwnIdentity } from './default-name.ts'
import { nodeBudget } from './heap.ts'
import { readKeyText } from './key-text.ts'
import { nodeClock } from './node-clock.ts'
import { readOptions } from './options.ts'
import type { Plan } from './plan.ts'
import { projectOf } from './project.ts'
import { seedRefusal, withProtection } from './protected-mode.ts'
import { seedResolver } from './resolve.ts'
import { checkRuntime } from './runtime.ts'
import { Tcp } from './tcp.ts'
import { bindNodeTransport, DEFAULT_PORT } from './transport.ts'

export { defaultName }

/** A placeholder for the node's address, for when only the other options matter. */
const NOWHERE = ipv4(127, 0, 0, 1, 1)

/** Creates the core of a node. */
export type MakeMachine = (
  config: Config,
  parts: {
    readonly random: Random
    readonly cipher: Cipher
    readonly nonce: () => Uint8Array
  },
) => Machine & Reads

/** Options for tools, which applications do not need. */
export interface OpenExtras {
  /** Receives every input with its time, for replay. */
  readonly record?: NodeParts['record']
  /** The seed of the core's random choices; by default the system gives one. */
  readonly seed?: number | undefined
}

/** Binds and starts a node. Rejects with `HEARSAY_CONFIG`, `HEARSAY_BIND_FAILED`, `HEARSAY_DATA_DIR` or `HEARSAY_TIMEOUT`. */
export async function openNode(
  options: NodeOptions,
  makeMachine: MakeMachine,
  extras: OpenExtras = {},
): Promise<Node> {
  checkRuntime(process.versions)
  const given = withOwnIdentity(readOptions(options), hostname())
  const self = { name: given.name }
  const logger = loggerOf(given.logger, () => self.name)
  const plan = await withProtection(given, logger)
  throwIfAborted(plan.signal)
  const clock = nodeClock()
  const opening: Opening = { plan, self, logger, clock, makeMachine, extras }
  // Before the sockets: the new generation must be stored before other members can see it.
  const place = await openPlace(opening)
  const node = await openOn(place, opening).catch(async (error) => {
    await place.opened?.disk.close()
    throw error
  })
  if (plan.waitUntilReady) await awaitStart(node, plan)
  return node
}

interface Opening {
  readonly plan: Plan
  /** The name is set once the socket is bound. */
  readonly self: { name: string | undefined }
  readonly logger: Logger
  readonly clock: Clock
  readonly makeMachine: MakeMachine
  readonly extras: OpenExtras
}

type Place = Pick<NodeParts, 'opened' | 'unstored'>

async function openPlace({ plan, logger, clock }: Opening): Promise<Place> {
  const { core, hasAutomaticKey, name = '' } = plan
  const { dataDir, durability, store } = plan.state
  const { label = '', keyring = [] } = core
  const wallMs = () => clock.now() + clock.wallOffset()
  const shared = { durability, logger }
  if (store !== undefined) return {}
  if (dataDir !== undefined) {
    const own = { folder: dataDir, owner: { label, name }, wallMs: wallMs() }
    return { opened: await openDataFolder({ ...own, ...shared }) }
  }
  if (durability === 'none') return { unstored: {} }
  return await openDefaultFolder({
    project: projectOf(label, hasAutomaticKey ? [] : keyring),
    wallMs,
    ...shared,
  })
}

async function openOn(place: Place, opening: Opening): Promise<Node> {
  const { plan, logger, clock, makeMachine, extras } = opening
  const dialTimeoutMs = makeConfig({ ...plan.core, name: 'x', advertise: NOWHERE }).tcpTimeoutMs
  const { bind } = plan
  const transport = await bindNodeTransport({ ...bind, dialTimeoutMs, logger, now: clock.now })
  try {
    const { bound, families } = transport
    const told = await findAddress({ ...plan.advertise, bound, families, clock, logger })
    const config = configFor(opening, told.address, bound.port)
    const machine = makeMachine(config, {
      random: new Random(extras.seed ?? clock.seed()),
      cipher: new NodeCipher(),
      nonce: nonceSource(),
    })
    throwIfAborted(plan.signal)
    const resolve = seedResolver({
      ...families,
      logger,
      refusal: plan.hasAutomaticKey ? (address) => seedRefusal(plan, address) : undefined,
      findSeeds: plan.findSeeds && bindContext(plan.findSeeds),
      onAddresses: async (seed, addresses) => {
        // A later call of `join` must not move a node that members reach already.
        if (machine.size <= 1 || plan.seeds.includes(seed)) await told.followRoute(addresses)
      },
      // Members have one address each, so a name with two families would reach a member twice.
      preferred: bind.host === undefined ? () => familyOf(told.address) : undefined,
      ourselves: (address) => (told.leadsHere(address) ? told.address : undefined),
    })
    logMissingSeeds(plan, logger)
    const isDevelopment = process.env.NODE_ENV !== 'production'
    const readKey = readKeyText
    const budget = nodeBudget()
    const parts = {
      ...plan,
      readKey,
      runId: clock.seed(),
      machine,
      config,
      transport,
      clock,
      remains: () => ({
        clock: nodeClock({ isIdle: true }),
        dialler: new Tcp([], { dialTimeoutMs, isIdle: true }),
        onExit,
      }),
      resolve,
      told,
      portAdvice: portAdvice(plan, bound),
      bindContext,
      limits: { budget },
      ...place,
    }
    // Changes of members are normal events, so they are no warnings on standard error.
    const logsMembers = isObject(plan.logger)
    const node = startNode({ ...parts, logger, logsMembers, isDevelopment, record: extras.record })
    void node.closed.then(() => budget.close())
    return node
  } catch (error) {
    await transport.shutdown()
    throw error
  }
}

const familyOf = ({ isIpv4 }: Address) => (isIpv4 ? 'ipv4' : 'ipv6')

function configFor({ plan, self }: Opening, advertise: Address, boundPort: number): Config {
  const name = plan.name ?? defaultName(hostname(), boundPort, advertise)
  self.name = name
  const core: CoreOptions = { ...plan.core, name, advertise }
  return makeConfig(core)
}

/** Another program on the default port rejects a join just as a member with another key does. */
function portAdvice({ bind }: Plan, { port }: Address): string | undefined {
  if (bind.port !== undefined || port === DEFAULT_PORT) return undefined
  return `This node took port ${port}, since ${DEFAULT_PORT} was not free; if another program has that port, name a free one in bind and join on all members`
}

/** `aloneAfterMs` shows that a cluster was meant, so `join` probably comes from an unset variable. */
function logMissingSeeds({ seeds, aloneAfterMs }: Plan, logger: Logger): void {
  if (aloneAfterMs === undefined || seeds.length > 0) return
  logger.warn(
    { aloneAfterMs },
    'aloneAfterMs is set, but join is empty: this node looks for no other member, and runs every job itself; check the variable that join comes from',
  )
}

/** All nodes share one listener, since Node.js warns of more than ten. */
const { exitListeners, callExitListeners } = ofProcess('exit listeners', () => ({
  exitListeners: new Set<() => void>(),
  callExitListeners: (): void => {
    for (const listener of exitListeners) listener()
  },
}))

function onExit(listener: () => void): () => void {
  if (exitListeners.add(listener).size === 1) process.on('exit', callExitListeners)
  return () => {
    if (exitListeners.delete(listener) && exitListeners.size === 0)
      process.off('exit', callExitListeners)
  }
}
