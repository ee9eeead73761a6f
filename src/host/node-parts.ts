// The parts that a platform gives to a node: the core, a way to the network, a clock, names and a
// log (`node/open-node.ts`, and `testing/` for virtual time).

import type { Address, Config, Input, Machine, Millis, Reads } from '../core/index.ts'
import type { Logger } from './api/node-api.ts'
import type { Tracing } from './api/tracing-api.ts'
import type { BindContext } from './base/async/listeners.ts'
import type { Clock } from './base/clock.ts'
import type { Transport } from './base/transport.ts'
import type { Remains } from './coordination/leases/trustees/lifeline.ts'
import type { ReadKey } from './members/keys/keys.ts'
import type { ResolveSeeds } from './members/resolver.ts'
import type { NodeLimits } from './network/links/limits.ts'
import type { OpenedDisk } from './state/storage/disk.ts'
import type { Unstored } from './state/storage/no-storage.ts'
import type { StatePlan } from './state/storage/state-options.ts'

/** The address that a node advertises. It may change while the node runs. */
export interface ToldAddress {
  /** Why this address is announced, and which others there are. */
  readonly reason: string
  /** Reports each new address, until `stop`. */
  start(moved: (address: Address) => void): void
  stop(): void
}

export interface NodeParts {
  /** A random number by which the members tell this process from an earlier one of its name. */
  readonly runId?: number | undefined
  readonly machine: Machine & Reads
  readonly config: Config
  readonly transport: Transport
  readonly clock: Clock
  /** Without it, a job that outlasts `leave()` keeps its key until its lease ends. */
  readonly remains?: (() => Remains) | undefined
  readonly resolve: ResolveSeeds
  readonly seeds: readonly string[]
  /** The seeds that list the instances for the council, if they are not those of the join. Only virtual clusters set it. */
  readonly listedBy?: readonly string[] | undefined
  readonly aloneAfterMs?: Millis | undefined
  /** The application gets the node only when it is ready. */
  readonly waitUntilReady?: boolean | undefined
  readonly splitBrain?: 'allow' | undefined
  /** The key is the user's automatic one, which other projects on this machine may lack. */
  readonly hasAutomaticKey?: boolean | undefined
  /** A sentence for failed joins, if this node could not take the default port. */
  readonly portAdvice?: string | undefined
  /** Left out if the address in the configuration never changes. */
  readonly told?: ToldAddress | undefined
  readonly leaveTimeoutMs: Millis
  /** Replaces some of the usual limits. */
  readonly limits?: Partial<NodeLimits> | undefined
  /** Nothing is logged if left out. */
  readonly logger?: Logger | undefined
  /** Whether changes of members are logged, too; by default wherever there is a logger. */
  readonly logsMembers?: boolean | undefined
  /** Reads a key from text. Without it, keys must be bytes. */
  readonly readKey?: ReadKey | undefined
  /** Aborting closes the node. */
  readonly signal?: AbortSignal | undefined
  readonly tracing?: Tracing | false | undefined
  readonly bindContext?: BindContext | undefined
  readonly state?: StatePlan | undefined
  /** The folder for its state, if it has one. */
  readonly opened?: OpenedDisk | undefined
  /** Present if a real node has neither a folder nor a store. */
  readonly unstored?: Unstored | undefined
  /** Checks the application's merge functions with the values that they meet. */
  readonly isDevelopment?: boolean | undefined
  /** Receives every input with its time, for replay. */
  readonly record?: ((now: Millis, input: Input) => void) | undefined
}
