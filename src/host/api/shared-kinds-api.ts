// The kinds of shared values that applications hold (maps, sets, counters and others), and how they
// are written and watched. Types only; `shared-*.ts` implements them.

/** How a write is done. */
export interface WriteOptions {
  /**
   * Waits until so many members hold the write, this node included: a number, a majority of all members
   * that hold state, or `all` living members that this node can reach. Default: a second member, if there
   * is one. `1` does not wait.
   */
  readonly acks?: number | 'majority' | 'all' | undefined
  /**
   * How long to wait for them. Then the call rejects with `HEARSAY_TIMEOUT`, although the write stays and spreads.
   * Default: 30 s, which outlasts the detection of a failed member; 5 s for a number or a majority.
   */
  readonly timeoutMs?: number | undefined
}

/** How a key of this node is set. */
export interface OwnWriteOptions extends WriteOptions {
  /** How long the key lives. Default: for ever, or what its map says. */
  readonly ttlMs?: number | undefined
}

/** The result of a write. */
export interface Written {
  /** Members known to hold it, this node included. */
  readonly acked: number
  /** How many were needed. */
  readonly needed: number
}

/** Options of a watch. */
export interface SharedWatchOptions {
  /** Keys that begin with this. Default: all. */
  readonly prefix?: string | undefined
  /** Begins with the values that exist. */
  readonly initial?: boolean | undefined
  /** Aborting it ends the watch. */
  readonly signal?: AbortSignal | undefined
}

/** The reader was too slow, and `missed` changes were dropped: read everything again. */
export interface WatchGap {
  /** Tells it from a change. */
  readonly kind: 'gap'
  /** How many changes were dropped. */
  readonly missed: number
}

/** The last write of a key of a map. */
export interface MapMeta {
  /** The node that wrote it. */
  readonly writer: string
  /** Unix time of the write, by the clock that orders all writes. */
  readonly writtenMs: number
  /** Orders writes of one millisecond. */
  readonly counter: number
  /** Unix time at which it expires, if it does. */
  readonly expiresMs: number | undefined
  /** True if it can be read only while the node that wrote it lives. */
  readonly lease: boolean
  /** How many process runs of nodes have written the key: more than one until it is cleaned up. */
  readonly slots: number
}

/** A key of a map with its value. */
export interface MapEntry<T> extends MapMeta {
  /** Its name within the map. */
  readonly key: string
  /** Its value, as the codec decodes it. */
  readonly value: T
}

/**
 * A change of a key. Of several changes between two reads, only the last one is reported.
 */
export type MapChange<T> =
  | ({ readonly kind: 'set' } & MapEntry<T>)
  | { readonly kind: 'delete' | 'expire'; readonly key: string }
  | WatchGap

/** How a key of a map is set. */
export interface MapWriteOptions extends OwnWriteOptions {
  /** Makes an ephemeral key, which can be read only while this node lives: not after it left, failed or restarted. */
  readonly lease?: boolean | undefined
}

/**
 * Keys that all nodes write; of two writes of a key the later one wins, by a hybrid logical clock.
 * Writers give an `In`, and readers get a `T`; they differ if the schema transforms values.
 * @example
 * const flags = node.state.map<boolean>('flags')
 */
export interface SharedMap<In, T = In> {
  readonly name: string
  /** The number of keys, also of those whose value the schema refuses. */
  readonly size: number
  /**
   * Sets a key. Rejects with `HEARSAY_TOO_LARGE`, `HEARSAY_NO_ROOM`, `HEARSAY_NOT_SHARING`, or `HEARSAY_CLOCK_AHEAD` if
   * this machine's clock is over a minute behind the latest write, or ahead of most members.
   * @example
   * await flags.set('sale', true, { ttlMs: 3_600_000 })
   */
  readonly set: (key: string, value: In, options?: MapWriteOptions) => Promise<Written>
  /**
   * Deletes a key, also one whose write has not reached this node yet.
   * @example
   * await flags.delete('sale')
   */
  readonly delete: (key: string, options?: WriteOptions) => Promise<Written>
  /**
   * Sets a key to the result of a function of its value, and loses no concurrent update; undefined writes nothing. It
   * takes a lock on the key, so the function runs later, and only on one side of a partition. It keeps the key's expiry,
   * this node's `lease`, and the stored fields that the schema does not know.
   * @example
   * await flags.update('sale', (isSale) => !isSale)
   */
  readonly update: (
    key: string,
    next: (value: T | undefined) => In | undefined,
    options?: MapWriteOptions,
  ) => Promise<Written>
  /**
   * The value of a key. Reads memory and never waits. Throws `HEARSAY_CONFIG` if the schema or codec cannot read it,
   * as `values`, `entries` and the loop over `watch` do.
   * @example
   * console.log(flags.get('sale') ?? false) // false
   */
  readonly get: (key: string) => T | undefined
  /**
   * Whether a key exists. Throws if the schema refuses its value.
   * @example
   * console.log(flags.has('sale')) // false
   */
  readonly has: (key: string) => boolean
  /**
   * The last write of a key: which node, when, and how long it lives.
   * @example
   * await flags.set('sale', true)
   * console.log(flags.meta('sale')?.writer) // api-1
   */
  readonly meta: (key: string) => MapMeta | undefined
  /**
   * Keys that begin with `prefix`, by default all, sorted.
   * @example
   * for (const { key, value, writer } of flags.entries()) console.log(key, value, writer)
   */
  readonly entries: (prefix?: string) => readonly MapEntry<T>[]
  /**
   * The same keys without their values, which is much faster in a large map. It includes keys whose value the codec
   * cannot read.
   * @example
   * await flags.set('sale', true)
   * console.log(flags.keys().length) // 1
   */
  readonly keys: (prefix?: string) => readonly string[]
  /**
   * The values of `entries`, in the order of their keys.
   * @example
   * await flags.set('sale', true)
   * console.log(flags.values()) // [ true ]
   */
  readonly values: (prefix?: string) => readonly T[]
  /**
   * Changes to loop over. Up to 10 000 keys wait for a slow loop; a `gap` says how many changes were dropped.
   * @example
   * for await (const change of flags.watch({ initial: true })) {
   *   if (change.kind === 'set') console.log(change.key, change.value)
   * }
   */
  readonly watch: (options?: SharedWatchOptions) => AsyncIterableIterator<MapChange<T>>
}

/**
 * Keys whose values stay side by side if nodes write at the same time, until the next write.
 * @example
 * const titles = node.state.multi<string>('titles')
 */
export interface SharedMulti<T> {
  readonly name: string
  /**
   * Replaces all values that this node sees.
   * @example
   * await titles.set('page-1', 'Home')
   */
  readonly set: (key: string, value: T, options?: WriteOptions) => Promise<Written>
  /**
   * Deletes all earlier values of a key.
   * @example
   * await titles.delete('page-1')
   */
  readonly delete: (key: string, options?: WriteOptions) => Promise<Written>
  /**
   * The values of a key, in the same order on all nodes: none, one, or several if nodes wrote at the same time.
   * @example
   * await titles.set('page-1', 'Home')
   * console.log(titles.get('page-1')) // [ 'Home' ]
   */
  readonly get: (key: string) => readonly T[]
  /**
   * Keys that begin with `prefix`, by default all, sorted.
   * @example
   * for (const { key, values } of titles.entries('page-')) console.log(key, values)
   */
  readonly entries: (
    prefix?: string,
  ) => readonly { readonly key: string; readonly values: readonly T[] }[]
  /**
   * Changes to loop over, as in a map.
   * @example
   * for await (const change of titles.watch()) console.log(change.kind)
   */
  readonly watch: (options?: SharedWatchOptions) => AsyncIterableIterator<MultiChange<T>>
}

/** A change of a key whose values stay side by side. */
export type MultiChange<T> =
  | { readonly kind: 'set'; readonly key: string; readonly values: readonly T[] }
  | { readonly kind: 'delete'; readonly key: string }
  | WatchGap

/**
 * Keys whose values the application merges.
 * @example
 * const merge = (one: number[], other: number[]) => [...new Set([...one, ...other])].sort()
 * const versions = node.state.custom<number[]>('versions', { merge })
 */
export interface SharedCustom<T> {
  readonly name: string
  /**
   * Merges a value into a key.
   * @example
   * await versions.merge('api', [42])
   */
  readonly merge: (key: string, value: T, options?: WriteOptions) => Promise<Written>
  /**
   * The merged value of a key.
   * @example
   * await versions.merge('api', [42])
   * await versions.merge('api', [41])
   * console.log(versions.get('api')) // [ 41, 42 ]
   */
  readonly get: (key: string) => T | undefined
  /**
   * Keys that begin with `prefix`, by default all, sorted.
   * @example
   * for (const { key, value } of versions.entries()) console.log(key, value)
   */
  readonly entries: (prefix?: string) => readonly { readonly key: string; readonly value: T }[]
  /**
   * Changes to loop over, as in a map.
   * @example
   * for await (const change of versions.watch()) console.log(change.kind)
   */
  readonly watch: (options?: SharedWatchOptions) => AsyncIterableIterator<CustomChange<T>>
}

/** A change of a key that the application merges. `delete`: it can no longer be merged here. */
export type CustomChange<T> =
  | { readonly kind: 'set'; readonly key: string; readonly value: T }
  | { readonly kind: 'delete'; readonly key: string }
  | WatchGap

/**
 * A set of texts; adding wins over removing at the same time.
 * @example
 * const blocked = node.state.set('blocked')
 */
export interface SharedSet {
  readonly name: string
  /**
   * Adds an element.
   * @example
   * await blocked.add('10.0.0.9')
   */
  readonly add: (element: string, options?: WriteOptions) => Promise<Written>
  /**
   * Removes an element, also one whose `add` has not reached this node yet.
   * @example
   * await blocked.remove('10.0.0.9')
   */
  readonly remove: (element: string, options?: WriteOptions) => Promise<Written>
  /**
   * Removes all elements, and so frees the room of the set.
   * @example
   * await blocked.add('10.0.0.9')
   * await blocked.clear()
   * console.log(blocked.values()) // []
   */
  readonly clear: (options?: WriteOptions) => Promise<Written>
  /**
   * Whether the set has an element.
   * @example
   * console.log(blocked.has('10.0.0.9')) // false
   */
  readonly has: (element: string) => boolean
  /**
   * All elements, sorted.
   * @example
   * await blocked.add('10.0.0.9')
   * console.log(blocked.values()) // [ '10.0.0.9' ]
   */
  readonly values: () => readonly string[]
  /**
   * Elements that are added and removed, to loop over.
   * @example
   * for await (const change of blocked.watch()) console.log(change.kind)
   */
  readonly watch: (options?: SharedWatchOptions) => AsyncIterableIterator<SetChange>
}

/** An element was added to a set or removed from it. */
export type SetChange = { readonly kind: 'add' | 'remove'; readonly element: string } | WatchGap

/** Options of a watch over a value without keys. */
export type ValueWatchOptions = Omit<SharedWatchOptions, 'prefix'>

/** The new value of a counter, a flag, or a greatest or least number. */
export type ValueChange<T> = { readonly kind: 'set'; readonly value: T } | WatchGap

/**
 * A number that all nodes count up and down.
 * @example
 * const visits = node.state.counter('visits')
 */
export interface SharedCounter {
  readonly name: string
  /**
   * Adds a whole number, by default 1; a negative one counts down. Rejects with `HEARSAY_NO_ROOM` if this process run would
   * have added or taken more than 2⁵³−1 in all.
   * @example
   * await visits.add()
   * await visits.add(4)
   * console.log(visits.value) // 5
   */
  readonly add: (by?: number, options?: WriteOptions) => Promise<Written>
  /**
   * Sets it to 0, and frees its room. An `add` of another member at the same moment still counts.
   * @example
   * await visits.add(4)
   * await visits.delete()
   * console.log(visits.value) // 0
   */
  readonly delete: (options?: WriteOptions) => Promise<Written>
  /** The sum of all nodes; exact up to 2⁵³−1, then the nearest number. */
  readonly value: number
  /**
   * New values to loop over.
   * @example
   * for await (const change of visits.watch()) console.log(change.kind)
   */
  readonly watch: (options?: ValueWatchOptions) => AsyncIterableIterator<ValueChange<number>>
}

/**
 * Becomes true once and stays true.
 * @example
 * const migrated = node.state.flag('migrated')
 */
export interface SharedFlag {
  readonly name: string
  /**
   * Makes it true, for ever and for all nodes.
   * @example
   * await migrated.raise()
   * console.log(migrated.isRaised) // true
   */
  readonly raise: (options?: WriteOptions) => Promise<Written>
  /** True once a node has raised it. */
  readonly isRaised: boolean
  /**
   * Reports when it becomes true.
   * @example
   * for await (const _change of migrated.watch({ initial: true })) break
   */
  readonly watch: (options?: ValueWatchOptions) => AsyncIterableIterator<ValueChange<true>>
}

/**
 * The greatest, or the least, of all numbers that nodes offer.
 * @example
 * const schema = node.state.max('schema-version')
 */
export interface SharedExtreme {
  readonly name: string
  /**
   * Offers a finite number.
   * @example
   * await schema.offer(12)
   * await schema.offer(11)
   * console.log(schema.value) // 12
   */
  readonly offer: (value: number, options?: WriteOptions) => Promise<Written>
  /** The greatest or least number; undefined until one was offered. */
  readonly value: number | undefined
  /**
   * New values to loop over.
   * @example
   * for await (const change of schema.watch()) console.log(change.kind)
   */
  readonly watch: (options?: ValueWatchOptions) => AsyncIterableIterator<ValueChange<number>>
}
