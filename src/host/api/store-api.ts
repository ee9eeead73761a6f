// The public type of a database that keeps the state of a cluster.

/**
 * A database for the option `state.store`. Get one from `postgresStore` of `hearsay/postgres`, or from `virtualStore` of
 * `hearsay/testing`. Only hearsay calls its methods, and they may change with any release.
 */
export interface StateStore {
  /** The logs of a label, without those that have not grown beyond `known`. One that is merged meanwhile comes itself, or as part of its successor. */
  read(label: string, known: readonly LogEnd[], signal?: AbortSignal): Promise<readonly StoredLog[]>
  /** Begins a log with its snapshot. Only then does it delete those of `merged` that still have so many parts. */
  begin(
    label: string,
    log: StoredLog,
    merged: readonly LogEnd[],
    signal?: AbortSignal,
  ): Promise<void>
  /** Adds the last part to a log. Resolves with false if that log lacks an earlier part, or has been deleted. */
  append(label: string, part: StoredLog, signal?: AbortSignal): Promise<boolean>
  /** Whether a log has exactly so many parts. */
  has(label: string, end: LogEnd, signal?: AbortSignal): Promise<boolean>
  /** Keeps a short text for at least some minutes, in place of an earlier one with its id. */
  post(label: string, post: Post, signal?: AbortSignal): Promise<void>
  /** The posts that it still keeps. */
  posts(label: string, signal?: AbortSignal): Promise<readonly Post[]>
  /**
   * In one atomic step, keeps a row unless the key has one of the same or a higher rank. Resolves with the row that the
   * key has then. A row must last for 35 days after the last call for it.
   */
  settle(label: string, row: RankedRow, signal?: AbortSignal): Promise<RankedRow>
  /** Closes its connection once the calls so far have ended. A later call opens another one. */
  release?(): Promise<void>
}

/** What a member behind a partition tells the others. */
export interface Post {
  readonly id: number
  readonly text: string
}

/** A row by which the store names the half of the voters that goes on. */
export interface RankedRow {
  readonly key: string
  readonly rank: number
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
  /** Digests of its writer's encryption keys. A log without them belongs to any cluster with its label. */
  readonly keys?: readonly string[] | undefined
}
