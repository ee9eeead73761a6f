// The types for the encryption keys of a running cluster. `keys.ts` implements them. docs/api is
// made from these comments.

/**
 * The encryption keys of all members, changed without a restart. To replace a key: install the new one, use it, remove
 * the old one. All calls need encrypted gossip, and take `timeoutMs` at most. Its default is 5 seconds, or ten times
 * `probeTimeoutMs` if that is longer.
 */
export interface NodeKeys {
  /**
   * Asks all members which keys they hold. Keys are named by ids, which do not reveal them.
   * @example
   * const { keys } = await node.keys.list()
   * console.log(keys[0]?.heldBy) // [ 'api-1', 'api-2', 'api-3' ]
   */
  readonly list: (options?: KeyWaiting) => Promise<KeyList>
  /**
   * Gives all members another key, to decrypt with. A member holds up to 8. It resolves even if some did not get the key;
   * the result names them.
   * @example
   * const key = crypto.getRandomValues(new Uint8Array(32))
   * const { done } = await node.keys.install(key)
   * console.log(done) // [ 'api-1', 'api-2', 'api-3' ]
   */
  readonly install: (key: string | Uint8Array, options?: KeyWaiting) => Promise<KeyChanged>
  /**
   * Lets all members encrypt with an installed key, given itself or by its id. Rejects with `HEARSAY_KEYS`, and changes
   * nothing, unless every living member confirms that it holds it; `force` changes those that do.
   * @example
   * const key = crypto.getRandomValues(new Uint8Array(32))
   * const { id } = await node.keys.install(key)
   * await node.keys.use(id)
   */
  readonly use: (key: string | Uint8Array, options?: KeyOptions) => Promise<KeyChanged>
  /**
   * Takes a key from all members. Rejects with `HEARSAY_KEYS`, and changes nothing, while a member may still encrypt with
   * it; `force` takes it from the others.
   * @example
   * const key = crypto.getRandomValues(new Uint8Array(32))
   * const { id } = await node.keys.install(key)
   * await node.keys.remove(id)
   */
  readonly remove: (key: string | Uint8Array, options?: KeyOptions) => Promise<KeyChanged>
  /**
   * Calls the listener with all keys of this node, the primary one first, when any member has changed them. Store them: a
   * restart with the old ones would cut the node off. Returns a function that ends it.
   * @example
   * const stop = node.keys.onChange((keyring) => console.log(keyring.length))
   * stop()
   */
  readonly onChange: (listener: (keyring: readonly Uint8Array[]) => void) => () => void
}

/** How long to wait for members. */
export interface KeyWaiting {
  /** Aborting it ends the wait. Changes that members have already made stay. */
  readonly signal?: AbortSignal | undefined
  /** The limit of the whole call. `list`, and the check before a change, name a member as silent after half of it. */
  readonly timeoutMs?: number | undefined
}

/** Options of a step with keys. */
export interface KeyOptions extends KeyWaiting {
  /** Takes the step even if members may be cut off. */
  readonly force?: boolean | undefined
}

/** Members that a step with keys did not reach. */
export interface KeyGaps {
  /** Living members that did not answer. */
  readonly silent: readonly string[]
  /** Living members that cannot answer: other memberlist programs. */
  readonly cannotSay: readonly string[]
  /** Members that refused, each with the reason. */
  readonly refused: readonly { readonly name: string; readonly reason: string }[]
  /** Members that have failed. If they return, they still have their old keys. */
  readonly away: readonly string[]
}

/** The keys of the cluster. */
export interface KeyList extends KeyGaps {
  /** The key that most members use comes first. */
  readonly keys: readonly KeyState[]
}

/** One key, and the members that have it. */
export interface KeyState {
  /** 16 hexadecimal digits. */
  readonly id: string
  /** Members that have it. */
  readonly heldBy: readonly string[]
  /** Members that encrypt with it. */
  readonly usedBy: readonly string[]
  /** Messages that these have encrypted with it since they started. A key is good for 2³². */
  readonly messages: number
}

/** The result of a step with keys. */
export interface KeyChanged extends KeyGaps {
  /** The id of the key, for other calls. */
  readonly id: string
  /** Members that are in the requested state, including those that already were. */
  readonly done: readonly string[]
}
