// The public type of a database that keeps the state of a cluster.

/**
 * A database for the option `state.store`. Get one from `postgresStore` of `hearsay/postgres`, or from `virtualStore` of
 * `hearsay/testing`. Only hearsay calls its methods, and they may change with any release.
 */
export interface StateStore {
  /** All logs of a cluster but one, as they were at one moment. */
  read(label: string, except: string): Promise<readonly StoredLog[]>
  /** Begins a log with its snapshot. In the same step, it deletes those of `merged` that still have so many parts. */
  begin(label: string, log: StoredLog, merged: readonly LogEnd[]): Promise<void>
  /** Adds the last part to a log. Resolves with false if that log has been deleted. */
  append(label: string, part: StoredLog): Promise<boolean>
  /** Keeps a short text for at least some minutes. */
  post(label: string, post: Post): Promise<void>
  /** The posts that it still keeps. */
  posts(label: string): Promise<readonly Post[]>
}

/** What a member behind a partition tells the others. */
export interface Post {
  readonly id: number
  readonly text: string
}

/** Names a log, and how far it was written. */
export interface LogEnd {
  readonly id: string
  readonly parts: number
}

/** A state file in a database, or its last part. */
export interface StoredLog extends LogEnd {
  readonly bytes: Uint8Array
}
