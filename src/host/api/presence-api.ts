// The types for presence: which users are online in which room. `presence/presence.ts` implements them.

/** A user who is in a room. */
export interface PresentUser<Meta = unknown> {
  /** The name or id that `track` received. */
  readonly user: string
  /** Each connection with the member that tracks it, sorted by member, then by age. These objects are frozen. */
  readonly connections: readonly { readonly member: string; readonly meta: Meta }[]
}

/** A change of a room. It names a user at most once. */
export interface PresenceChange<Meta = unknown> {
  /** Users whose first connection has appeared. */
  readonly joins: readonly PresentUser<Meta>[]
  /** Users whose last connection has gone, as they were before. */
  readonly leaves: readonly PresentUser<Meta>[]
  /** Users who stay, with other connections or another `meta`. */
  readonly updates: readonly PresentUser<Meta>[]
}

/**
 * One connection of a user, which this node tracks.
 * @example
 * const tracked = node.presence('lobby').track('ann')
 */
export interface Tracked<Meta = unknown> {
  /**
   * Replaces its `meta`, and throws like `track`. Does nothing after `untrack`.
   * @example
   * tracked.update({ status: 'away' })
   */
  readonly update: (meta: Meta) => void
  /**
   * Removes the connection. Never throws, and does nothing the second time.
   * @example
   * tracked.untrack()
   */
  readonly untrack: () => void
}

/**
 * The users in one room, over all members. Reads come from memory and never wait.
 * @example
 * const room = node.presence('lobby')
 */
export interface Presence<Meta = unknown> {
  /**
   * Adds a connection of a user, until `untrack` or the end of this node. `meta` is any JSON value. Throws
   * `HEARSAY_TOO_LARGE` above 1 KiB for room, user and `meta`, and `HEARSAY_NO_ROOM` above 2 MiB for all connections of this node.
   * @example
   * const { untrack } = room.track('ann', { device: 'phone' })
   * untrack()
   */
  readonly track: (
    user: string,
    ...meta: undefined extends Meta ? [meta?: Meta] : [meta: Meta]
  ) => Tracked<Meta>
  /**
   * All users, sorted by name. Listeners first get the changes that still wait, so the list and all later changes add up.
   * Inside a listener, it leaves out users whose join is still to come, until a listener makes a change.
   * @example
   * for (const { user, connections } of room.list()) console.log(user, connections.length)
   */
  readonly list: () => readonly PresentUser<Meta>[]
  /**
   * One user; undefined if the user is not in the room.
   * @example
   * console.log(room.get('bob')) // undefined
   */
  readonly get: (user: string) => PresentUser<Meta> | undefined
  /** The number of users. */
  readonly size: number
  /**
   * Calls the listener for each change from now on, also for those of this node. Of a user's updates in quick succession,
   * it may get only the last. A listener that you add right after `createNode`, before any read, first gets the users who
   * are online as joins. Returns a function that ends it.
   * @example
   * const stop = room.onChange(({ joins, leaves }) => console.log(joins.length, leaves.length))
   * stop()
   */
  readonly onChange: (listener: (change: PresenceChange<Meta>) => void) => () => void
}

/** Tracks which users are online. A user stays in a room until the last connection goes, on whichever member. */
export interface NodePresence {
  /**
   * Returns a room. A room without users and listeners needs no memory.
   * @example
   * const room = node.presence<{ status: string }>('lobby')
   * room.track('ann', { status: 'busy' })
   * console.log(room.size) // 1
   */
  readonly presence: <Meta = unknown>(room: string) => Presence<Meta>
}
