// The types that applications use: the options of a node, the node, and its answers. `hearsay.ts`
// implements them on the core. Durations are numbers of milliseconds. docs/api is made from
// these comments, and a test runs the examples.

// For programs that are compiled without it: a node can be disposed of by `await using`.
/// <reference lib="esnext.disposable" preserve="true" />

import type { Application, Durability, Profile, Tunables } from '../../core/index.ts'
import type {
  EventOfKind,
  Member,
  MemberFilter,
  NodeEvent,
  NodeEventKind,
  Why,
} from './event-api.ts'
import type { NodeKeys } from './keys-api.ts'
import type { NodeMessages } from './messages-api.ts'
import type { NodeOnce } from './once-api.ts'
import type { NodeOwnership } from './ownership-api.ts'
import type { NodePresence } from './presence-api.ts'
import type { NodeState } from './state-api.ts'
import type { StateStore } from './store-api.ts'
import type { Tracing } from './tracing-api.ts'
import type { LeaveOptions, Waiting } from './waiting-api.ts'

export type * from './event-api.ts'
export type * from './keys-api.ts'
export type * from './messages-api.ts'
export type * from './once-api.ts'
export type * from './ownership-api.ts'
export type * from './state-api.ts'
export type * from './waiting-api.ts'

/** A logger with the methods of pino. */
export interface Logger {
  /** hearsay writes no lines at this level. */
  trace(fields: object, message: string): void
  /** Details that help to find a fault in a network. */
  debug(fields: object, message: string): void
  /** Normal changes, such as members that join, leave and return. */
  info(fields: object, message: string): void
  /** Problems that need attention while the node continues, such as suspected and failed members. */
  warn(fields: object, message: string): void
  /** Something to mend: a part of the node does not work. */
  error(fields: object, message: string): void
}

/**
 * Values of the option `logger`: a pino logger or one without `trace`, `console`, a winston logger,
 * Nest's `Logger`, or false for no log at all.
 */
export type LoggerOption =
  | (Omit<Logger, 'trace'> & Partial<Pick<Logger, 'trace'>>)
  | Record<'verbose' | 'debug' | 'log' | 'warn' | 'error', (message: string) => void>
  | false

/** Returns the members to join, in the forms of the option `join`. Its signal aborts after 5 s. */
export type FindSeeds = (options: {
  readonly signal: AbortSignal
}) => readonly string[] | PromiseLike<readonly string[]>

/** Options of `createNode`. All have defaults. */
export interface NodeOptions extends Partial<Tunables> {
  /** Unique in the cluster. Default: the host name, with the port if it is not 7946. With `outboundOnly` on a host called `localhost`, name and port are random. */
  readonly name?: string | undefined
  /** Where to listen: `host`, `host:port`, `[v6]:port` or the parts. Default 0.0.0.0:7946, or the next free port up to 7965. Without `keyring` or `plaintext`, only loopback. */
  readonly bind?: string | { readonly host?: string; readonly port?: number } | undefined
  /** The address that other members use. Default: the bound one, or for 0.0.0.0 and :: the one from which this machine reaches the seeds. */
  readonly advertise?: string | { readonly host?: string; readonly port?: number } | undefined
  /** Name of the cluster. Packets with another label are ignored. Needed to join without `keyring` or `plaintext`. Default: none. */
  readonly label?: string | undefined
  /** Encryption keys from `hearsay keygen`, as base64 text or 16, 24 or 32 bytes. The first encrypts, all decrypt. Default: the user's [automatic key](production/security.md#without-a-key), with which the node stays on this machine. */
  readonly keyring?: readonly (string | Uint8Array)[] | undefined
  /** In place of `keyring`: no encryption, so anyone who reaches the port can join. For a cluster that has no key, such as one of Serf. Default false. */
  readonly plaintext?: boolean | undefined
  /** Members to join: `host`, `host:port`, `[v6]:port`, `dns:name[:port]` or `srv:name`, or a function that returns such a list. Names are resolved again at each try, and tries never end. `undefined` is refused, since it comes from an unset variable: leave the option out, or pass `[]`. */
  readonly join?: string | readonly string[] | FindSeeds | undefined
  /** False: `createNode` resolves at once, such as to answer health probes during the start. Until `ready()` resolves, calls then wait, and reads throw `HEARSAY_NOT_READY`. Default true. */
  readonly waitUntilReady?: boolean | undefined
  /** For the first instance of a service: if `join` leads to no member for this long, the node becomes ready alone and keeps searching. Behind a partition, it can then [grant locks a second time](guarantees/partitions.md#what-no-design-can-tell-apart). Default: never. A node whose seeds are only itself, free ports on `localhost` and clusters with other labels needs no such time. */
  readonly aloneAfterMs?: number | undefined
  /** `'allow'` lets each side of a network partition grant locks and run jobs, so these can have two holders. Give all members the same value. Default: only one side does. */
  readonly splitBrain?: 'allow' | undefined
  /** Facts about this node that all members see, such as its role. */
  readonly tags?: Readonly<Record<string, string>> | undefined
  /**
   * Raw bytes in place of tags, for other memberlist programs. Members then treat the node as such a program: it shares
   * no state, owns no keys, and receives no requests or messages of channels and topics. Outside a Serf cluster it
   * receives no events.
   */
  readonly meta?: Uint8Array | undefined
  /** Set of protocol defaults: `lan`, `wan` or `local`. Default `lan`. */
  readonly profile?: Profile | undefined
  /** `serf` to be a member of a Serf cluster. Default `memberlist`. */
  readonly application?: Application | undefined
  /** Networks (CIDR) to accept; members and messages from elsewhere are ignored. Default: all. */
  readonly allow?: readonly string[] | undefined
  /**
   * Where log lines go: a pino logger, `console`, or false for nowhere. Default: warnings and errors to standard
   * error, at most 30 lines a minute for all nodes of the process. The default omits changes of members, even failures.
   */
  readonly logger?: LoggerOption | undefined
  /**
   * `{ store, dataDir, durability }`: where shared values, finished job keys and the history of jobs outlast a stop of all
   * members. Default: a folder of this project in the user's state folder. In containers, pass a `store`.
   */
  readonly state?: StateOptions | undefined
  /** With `openTelemetry()` from `hearsay/otel`, the node makes spans for requests, messages, locks and jobs. Default false. */
  readonly tracing?: Tracing | false | undefined
  /** How long `leave` may take. Default 5000. */
  readonly leaveTimeoutMs?: number | undefined
  /** Aborting it closes the node. */
  readonly signal?: AbortSignal | undefined
}

/** Where and how safely a node keeps its state. */
export interface StateOptions {
  /** A database in place of a folder: `postgresStore(pool)` from `hearsay/postgres`. */
  readonly store?: StateStore
  /** A folder for this node alone in place of the default one. It needs `name`, and also keeps the node's own keys. */
  readonly dataDir?: string
  /**
   * `fsync`: a write resolves once it is on the disk or in the database. `async`, the default: it is there within a second. A single
   * member waits for that, and any member waits for a `store` that works. `none`: nothing is stored.
   */
  readonly durability?: Durability | undefined
}

/** Which addresses answered to a `join`. */
export interface JoinResult {
  /** Seeds that answered. */
  readonly reached: readonly string[]
  /** Seeds that did not, each with the reason. */
  readonly failures: readonly {
    readonly seed: string
    readonly address: string
    readonly reason: string
    readonly detail: string
  }[]
}

/** How the members see the cluster. */
export interface ViewReport {
  /** The view of this node, as a checksum of its table. */
  readonly self: { readonly name: string; readonly checksum: string }
  /** Members with the same view stand in one group. */
  readonly groups: readonly {
    readonly checksum: string
    readonly members: readonly string[]
    readonly alive: number
  }[]
  /** Members that another node sees differently. An answer holds at most 64 members, so the list can be incomplete. */
  readonly disagreements: readonly {
    readonly at: string
    readonly about: string
    readonly ours: string
    readonly theirs: string
  }[]
  /** Members that did not answer. */
  readonly silent: readonly string[]
  /** Members that do not run hearsay and so cannot answer. */
  readonly cannotSay: readonly string[]
}

/** Which members received an event. */
export interface CoverageReport {
  /** The id of the event. */
  readonly id: string
  /**
   * The members that received it: from which member, when (Unix time there) and over how many hops,
   * if that is known.
   */
  readonly heard: readonly {
    readonly name: string
    readonly from: string
    readonly atMs: number
    readonly hops: number | undefined
  }[]
  /** Members that have not received it. */
  readonly missing: readonly string[]
  /** Members that did not answer. */
  readonly silent: readonly string[]
  /** Members that do not run hearsay and so cannot answer. */
  readonly cannotSay: readonly string[]
}

/** The result of `ready`. */
export interface Ready {
  /** Members that are `alive`, this node included; suspects do not count. */
  readonly size: number
  /** True if no other member is `alive`. */
  readonly alone: boolean
}

/** A running member of a cluster. You may pass its methods around without the object. */
export interface Node extends AsyncDisposable, NodeMessages, NodeOnce, NodeOwnership, NodePresence {
  /** Its name, unique in the cluster. */
  readonly name: string
  /** The address that other members use. */
  readonly address: string
  /** The address to which the sockets are bound. */
  readonly bound: string
  /**
   * Lists members, all or those that match. Members that failed or left stay in the list for a day. Reads memory and
   * never waits.
   * @example
   * const databases = node.members({ status: 'alive', tags: { role: 'db' } })
   * console.log(databases.map(({ name }) => name)) // [ 'api-2' ]
   */
  readonly members: (filter?: MemberFilter) => readonly Member[]
  /**
   * This node as a member.
   * @example
   * console.log(node.self().status) // alive
   */
  readonly self: () => Member
  /**
   * Calls the listener for each event of a kind. Returns a function that ends it.
   * @example
   * const stop = node.on('member-failed', ({ member, why }) => console.log(member.name, why.advice))
   * stop()
   */
  readonly on: <K extends NodeEventKind>(
    kind: K,
    listener: (event: EventOfKind<K>) => void,
  ) => () => void
  /**
   * Events to loop over, all or those of some kinds. The loop ends when the node closes or the signal aborts. Up to
   * 1024 events, or 64 MiB, wait for a slow loop; a `gap` says how many were dropped.
   * @example
   * for await (const event of node.events({ kinds: ['member-join', 'user'] })) {
   *   if (event.kind === 'user') console.log(event.name, event.text)
   * }
   */
  readonly events: (options?: {
    readonly signal?: AbortSignal
    readonly kinds?: readonly NodeEventKind[]
  }) => AsyncIterableIterator<NodeEvent>
  /**
   * Sends an event to every living member that runs hearsay, this node included, and with `application: 'serf'` to
   * Serf's agents. Each receives it once. Bytes and text arrive as they are, anything else as JSON.
   * Up to 512 bytes of name and payload travel by gossip. Larger payloads, of up to 32 MiB,
   * take longer, since members fetch them from each other; with `application: 'serf'` they are rejected. `coalesce`
   * affects only Serf agents, which may then merge events of one name. Resolves when a second member has the event,
   * if there is one. It rejects with `HEARSAY_TIMEOUT` after 30 s, or if this node is [cut off](guarantees/partitions.md#a-member-that-is-cut-off). With `acks: 1`, it does not wait for that.
   * Rejects with `HEARSAY_QUEUE_FULL` while 4096 events of this node wait to be sent. Waits
   * while members fetch 64 MiB of earlier ones.
   * @example
   * await node.broadcast('price-changed', { article: 'tea', price: 4 })
   */
  readonly broadcast: (
    name: string,
    payload?: Uint8Array | string | object | number | boolean | null,
    options?: { readonly coalesce?: boolean; readonly acks?: 1 },
  ) => Promise<{ readonly id: string }>
  /**
   * Sends a raw memberlist message to random members, up to 4 · ⌈log10(members + 1)⌉ copies in all. They do not pass it
   * on, so a member may receive none, or several. Use `broadcast` to reach all.
   * @example
   * await node.gossip(new TextEncoder().encode('hello'))
   */
  readonly gossip: (payload: Uint8Array) => Promise<void>
  /**
   * Sends raw bytes to one member, for its `onMessage`. They travel in one packet and can be lost. With `reliable` they
   * arrive in order and may have up to 32 MiB, and the promise resolves when the member has them. Other memberlist programs
   * receive them over TCP, and do not confirm them.
   * @example
   * await node.send('api-2', new TextEncoder().encode('hello'), { reliable: true })
   */
  readonly send: (
    name: string,
    payload: Uint8Array,
    options?: { readonly reliable?: boolean },
  ) => Promise<void>
  /**
   * Calls the listener for each raw message with its bytes, the sender's address, and the sender's name if it is known.
   * Returns a function that ends it.
   * @example
   * const stop = node.onMessage((payload, from, member) => console.log(member, payload.length))
   * stop()
   */
  readonly onMessage: (
    listener: (payload: Uint8Array, from: string, member?: string) => void,
  ) => () => void
  /**
   * Replaces the tags by up to 512 raw bytes, for other memberlist programs. The node then has the limits of the option
   * `meta`.
   * @example
   * await node.setMeta(new Uint8Array([1, 2, 3]))
   */
  readonly setMeta: (meta: Uint8Array) => Promise<void>
  /**
   * Replaces all tags of this node.
   * @example
   * await node.setTags({ role: 'api', version: '42' })
   */
  readonly setTags: (tags: Readonly<Record<string, string>>) => Promise<void>
  /**
   * Why a member has its status, from the checks of this node; undefined if this node does not know the member.
   * @example
   * console.log(node.why('api-4')?.advice)
   */
  readonly why: (name: string) => Why | undefined
  /**
   * Like `why`, and also asks up to eight members that have accused it for their checks. Waits `timeoutMs` (500) for
   * their answers.
   * @example
   * const why = await node.investigate('api-4')
   * for (const { text } of why?.evidence ?? []) console.log(text)
   */
  readonly investigate: (name: string, options?: Waiting) => Promise<Why | undefined>
  /** Values that all members hold. */
  readonly state: NodeState
  /** The encryption keys of the cluster. */
  readonly keys: NodeKeys
  /**
   * Joins these members now, in addition to the option `join`. Rejects with `HEARSAY_JOIN_FAILED` if none answers.
   * @example
   * const { reached, failures } = await node.join(['api-2', 'api-3'])
   * console.log(reached.length, failures.length) // 2 0
   */
  readonly join: (seeds: string | readonly string[], options?: Waiting) => Promise<JoinResult>
  /**
   * Resolves once this node has joined and has the shared values, and `atLeast` members are alive, this node included.
   * `createNode` has waited for the first two, unless you pass `waitUntilReady: false`. It has no time limit by default.
   * With `timeoutMs`, it rejects with `HEARSAY_TIMEOUT` and the cause.
   * @example
   * const { size } = await node.ready({ atLeast: 3, timeoutMs: 10_000 })
   * console.log(size) // 3
   */
  readonly ready: (options?: Waiting & { readonly atLeast?: number }) => Promise<Ready>
  /**
   * Removes a member that has failed or left from this node's table, if it will not come back. It then no longer counts
   * for this node's majorities, and this node drops that member's own keys. Rejects with `HEARSAY_MEMBER_ALIVE` or
   * `HEARSAY_NO_SUCH_MEMBER`.
   * @example
   * await node.remove('api-4')
   */
  readonly remove: (name: string) => Promise<void>
  /**
   * Measures the round trip to a member. `protocol` says how packets travel to it. Rejects with `HEARSAY_TIMEOUT` after
   * `timeoutMs`: by default the option `probeTimeoutMs`, or three times that over TCP, where it may have to connect.
   * @example
   * const { rttMs } = await node.ping('api-2')
   */
  readonly ping: (
    name: string,
    options?: Waiting,
  ) => Promise<{ readonly rttMs: number; readonly protocol?: 'udp' | 'tcp' }>
  /**
   * Asks all members how they see the cluster. Waits `timeoutMs` (2000) for their answers.
   * @example
   * const { groups } = await node.views()
   * console.log(groups.length) // 1
   */
  readonly views: (options?: Waiting) => Promise<ViewReport>
  /**
   * Asks all members whether they received an event, until all have it or `timeoutMs` (2000) is over. Each round waits
   * that long for silent members, so the call can take twice the time.
   * @example
   * const { id } = await node.broadcast('deploy', 'v42')
   * const { heard, missing } = await node.coverage(id)
   * console.log(heard.length, missing.length) // 3 0
   */
  readonly coverage: (id: string, options?: Waiting) => Promise<CoverageReport>
  /**
   * Counters and gauges of this node, as [metrics.md](metrics.md) explains them.
   * @example
   * console.log(Object.keys(node.metrics()).length > 10) // true
   */
  readonly metrics: () => Readonly<Record<string, number>>
  /**
   * The protocol options in use, defaults included, with the name, addresses, seeds and tags. It has the number of
   * encryption keys, never the keys.
   * @example
   * console.log(node.config().probeIntervalMs) // 1000
   */
  readonly config: () => Readonly<Record<string, unknown>>
  /**
   * Aborts the signals of jobs and singletons, and begins no further ones. Waits for running handlers, then aborts the
   * signals of locks, and waits for jobs and critical sections; all these can still lock, write, publish and ask. Passes on
   * waiting messages, events and writes, announces that the node leaves, then closes it. Takes at most `timeoutMs`, by
   * default the option `leaveTimeoutMs`, and the last write to a data folder. It logs the work that it could not
   * finish. If that includes writes, events, messages or counts, it rejects with `HEARSAY_TIMEOUT`, after the node has closed.
   * A second call waits for the first. It may also be the listener of a signal itself.
   * @example
   * process.on('SIGTERM', () => node.leave().then(() => process.exit()))
   */
  readonly leave: (options?: LeaveOptions) => Promise<void>
  /**
   * Closes the sockets without announcing it. Other members see a crash.
   * @example
   * await node.close()
   */
  readonly close: () => Promise<void>
  /** Resolves when the node has ended: with undefined after `leave` and `close`, else with the error. */
  readonly closed: Promise<Error | undefined>
}
