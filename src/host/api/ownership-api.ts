// The types for keys that are owned by members. `ownership.ts` implements them.

/** Which members may own a key. */
export interface OwnerFilter {
  /** Tags that the member must have, with these values. Default: none. */
  readonly tags?: Readonly<Record<string, string>>
  /** The name of a request that the member must answer, as for `request({ key }, name)`. Keys then move without a delay. */
  readonly handler?: string
}

/** One unbroken time in which this member owns a key. Its handlers share the object, and other keys may. */
export interface KeyOwnership {
  /** Aborts when this member loses the key. At a join or a leave, that is after its running handlers have ended. */
  readonly signal: AbortSignal
  /** A [fencing token](guide/sharding.md#keep-a-document-in-memory): higher than that of each earlier ownership of the key. */
  readonly token: number
}

/** A key has another owner. */
export interface OwnerChange {
  /** The present owner; undefined if no member matches the filter. */
  readonly owner: string | undefined
  /** The owner before. */
  readonly previous: string | undefined
}

/**
 * Divides keys among the members: each key belongs to one of them, and all members know to which. A key is any text, such as
 * the name of a job or the number of a user. Only members that run hearsay own keys.
 *
 * Keys move when a member joins, leaves or fails; a `suspect` member keeps them. These calls only compute the owner.
 * For work that [one member must do at a time](guarantees/sharding.md), use `request({ key })`.
 */
export interface NodeOwnership {
  /**
   * The name of the member that owns a key; undefined if no member matches. Reads memory and never waits.
   * @example
   * const owner = node.owner('user:42')
   * console.log(owner === node.name ? 'mine' : `ask ${owner}`)
   */
  readonly owner: (key: string, filter?: OwnerFilter) => string | undefined
  /**
   * The `count` members that are nearest to a key, the owner first. If it fails, the next one becomes the owner.
   * @example
   * const [owner, next] = node.owners('user:42', 2)
   */
  readonly owners: (key: string, count: number, filter?: OwnerFilter) => readonly string[]
  /**
   * Calls the listener when a key gets another owner, but not for the present one. Returns a function that ends it. The event
   * `owners-change` reports changes for all keys. For a leader, or a task that one member runs, use `node.singleton`.
   * @example
   * const stop = node.onOwner('user:42', ({ owner, previous }) => console.log(`moved from ${previous} to ${owner}`))
   * stop()
   */
  readonly onOwner: (
    key: string,
    listener: (change: OwnerChange) => void,
    filter?: OwnerFilter,
  ) => () => void
}
