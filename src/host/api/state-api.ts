// The types for replicated state: own keys of a node, reads of all members' keys, and a watch.
// Shared values are in shared-api.ts. `state.ts` implements the types.

import type { Laggard, StateStats } from '../../core/index.ts'
import type {
  KeyComparison,
  SharedKind,
  SharedSummary,
  SharedValues,
  StateExplanation,
  StateReady,
  StateReadyOptions,
  Synced,
  SyncOptions,
} from './shared-api.ts'
import type { OwnWriteOptions, WriteOptions, Written } from './shared-kinds-api.ts'
import type { Waiting } from './waiting-api.ts'

export type * from './shared-api.ts'

/** A value to write: bytes and text stay as they are, anything else becomes JSON. */
export type StateValue = Uint8Array | string | object | number | boolean | null

/** The payload of an event: a value, or nothing. */
export type Payload = StateValue | undefined

/** A key of a member, as it is now. */
export interface StateKey {
  /** The member that wrote it. */
  readonly node: string
  /** The name of the key. */
  readonly key: string
  /** A copy of its bytes. */
  readonly value: Uint8Array
  /** The value as text, if it is UTF-8; empty if not. */
  readonly text: string
  /** Rises with every write of its owner, until the owner restarts. */
  readonly version: number
  /** Unix time at which it expires, if it does. */
  readonly expiresMs: number | undefined
}

/** A change of a key. Of several changes between two reads, only the last one is reported. */
export type StateChange =
  | ({ readonly kind: 'set' } & StateKey)
  | { readonly kind: 'delete' | 'expire'; readonly node: string; readonly key: string }
  /** The reader was too slow, and changes were dropped: read everything again. */
  | { readonly kind: 'gap'; readonly missed: number }

/**
 * Keys that only this node writes, and all nodes read.
 * @example
 * const own = node.state.own
 */
export interface OwnKeys {
  /**
   * Sets a key; the other members have it a moment later. Rejects with `HEARSAY_CONFIG` for a value that JSON would
   * change, `HEARSAY_TOO_LARGE` (256 bytes of key, 64 KiB of value), `HEARSAY_NO_ROOM`, `HEARSAY_NOT_SHARING` or
   * `HEARSAY_CLOCK_AHEAD`.
   * @example
   * await own.set('load', { cpu: 0.4 }, { ttlMs: 30_000 })
   */
  readonly set: (key: string, value: StateValue, options?: OwnWriteOptions) => Promise<Written>
  /**
   * Deletes a key, if it exists.
   * @example
   * await own.delete('load')
   */
  readonly delete: (key: string, options?: WriteOptions) => Promise<Written>
  /**
   * Reads a key of this node.
   * @example
   * await own.set('role', 'search')
   * console.log(own.get('role')?.text) // search
   */
  readonly get: (key: string) => StateKey | undefined
  /**
   * Keys that begin with `prefix`, by default all, sorted.
   * @example
   * for (const { key, text } of own.entries()) console.log(key, text)
   */
  readonly entries: (prefix?: string) => readonly StateKey[]
  /**
   * The same keys without their values, which is much faster if there are many.
   * @example
   * await own.set('role', 'search')
   * console.log(own.keys().length) // 1
   */
  readonly keys: (prefix?: string) => readonly string[]
}

/** Reads the keys of one member, as it last wrote them. */
export type KeysOf = Pick<OwnKeys, 'get' | 'entries' | 'keys'>

/** Options of a watch. */
export interface StateWatchOptions {
  /** Keys that begin with this. Default: all. */
  readonly prefix?: string | undefined
  /** Only the keys of this member, also after it has failed or left. */
  readonly node?: string | undefined
  /** Begins with a `set` for each key that exists. */
  readonly initial?: boolean | undefined
  /** Aborting it ends the watch. */
  readonly signal?: AbortSignal | undefined
}

/** Small values that all members hold: keys of each node, and shared values of several kinds. */
export interface NodeState extends SharedValues {
  /** Keys that only this node writes. */
  readonly own: OwnKeys
  /**
   * Reads the keys of one member. After it has failed or left, they stay for a day, or until `node.remove`.
   * @example
   * console.log(node.state.of('api-2').get('role')?.text)
   */
  readonly of: (node: string) => KeysOf
  /**
   * Keys of all members that are alive or suspect, sorted by member, then key.
   * @example
   * await node.state.own.set('load', 0.4)
   * for (const { node: owner, text } of node.state.query('load')) console.log(owner, text) // api-1 0.4
   */
  readonly query: (prefix?: string) => readonly StateKey[]
  /**
   * Changes of members' own keys to loop over. Like `query`, it covers the alive and suspect members: one that fails or
   * leaves gets a `delete` for each key, and a `set` if it returns. Up to 10 000 keys wait for a slow loop; a `gap` says
   * how many changes were dropped.
   * @example
   * for await (const change of node.state.watch({ prefix: 'load', initial: true })) {
   *   if (change.kind === 'set') console.log(change.node, change.text)
   * }
   */
  readonly watch: (options?: StateWatchOptions) => AsyncIterableIterator<StateChange>
  /**
   * How much state this node holds, and how far others have it.
   * @example
   * console.log(node.state.stats().keys) // 0
   */
  readonly stats: () => StateStats
  /**
   * The shared maps, counters, sets and so on that have keys now, by kind and name.
   * @example
   * await node.state.map('flags').set('sale', true)
   * for (const { kind, name, keys } of node.state.list()) console.log(kind, name, keys) // map flags 1
   */
  readonly list: () => readonly SharedSummary[]
  /**
   * Members that are not known to hold all writes of this node, the furthest behind first. Members acknowledge
   * writes when they next compare their state with this node.
   * @example
   * for (const { name, writes } of node.state.laggards()) console.log(`${name} lacks ${writes} writes`)
   */
  readonly laggards: () => readonly Laggard[]
  /**
   * Fetches what other members hold, then resolves. Use it before a read that must see a write with
   * `acks: 'majority'`. Rejects with `HEARSAY_TIMEOUT` if too few members answer.
   * @example
   * await node.state.sync()
   */
  readonly sync: (options?: SyncOptions) => Promise<Synced>
  /**
   * Explains a shared key as this node sees it. The default kind is `map`. For a set, the key is the element; values
   * without keys have the empty one.
   * @example
   * await node.state.map('flags').set('sale', true)
   * console.log(node.state.explain('flags', 'sale').slots.length) // 1
   */
  readonly explain: (name: string, key?: string, kind?: SharedKind) => StateExplanation
  /**
   * Asks all members whether they hold the same version of a shared key; the first three arguments are those of
   * `explain`. Waits 2 s at most if `timeoutMs` is not given, and then lists the silent members in `unknown`.
   * @example
   * await node.state.map('flags').set('sale', true, { acks: 3 })
   * const { behind } = await node.state.compare('flags', 'sale')
   * console.log(behind) // []
   */
  readonly compare: (
    name: string,
    key?: string,
    kind?: SharedKind,
    options?: Waiting,
  ) => Promise<KeyComparison>
  /**
   * Resolves once this node has caught up with a few others, and has the `keys`. Rejects with `HEARSAY_TIMEOUT` and the cause.
   * `createNode` has waited for the values already, so you need this for `keys`, or after `node.join()`.
   * @example
   * await node.state.map('flags').set('sale', true)
   * await node.state.ready({ keys: ['flags/sale'] })
   */
  readonly ready: (options?: StateReadyOptions) => Promise<StateReady>
}
