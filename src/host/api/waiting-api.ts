// The options of everything that waits.

/** How long to wait for something. */
export interface Waiting {
  /** Aborting it ends the wait. */
  readonly signal?: AbortSignal | undefined
  /**
   * The time limit. Most calls then reject with `HEARSAY_TIMEOUT`. Calls that collect the answers of many members
   * resolve with those that they have, and `leave` resolves too. Calls that send messages wait for the join first, and
   * reject if the time ends there.
   */
  readonly timeoutMs?: number | undefined
}

/** The work that a node could not finish within the time limit of its leave. */
export interface Unfinished {
  /** Functions of `onRequest`, listeners and loops that were still at work. */
  readonly handlers: number
  /** Requests of this node without an answer. */
  readonly requests: number
  /** Messages without a receipt, counted once for each receiver. */
  readonly messages: number
  /** Events that were not sent, or whose payload no remaining member has confirmed. */
  readonly events: number
  /** Jobs, singletons and critical sections that had not stopped. Absent if there are none. */
  readonly jobs?: number
  /** Present if no remaining member has confirmed what this node knew of jobs and locks. */
  readonly hasJobKeys?: true
  /** Counts of rate limits that no remaining member has confirmed. Absent if there are none. */
  readonly rateLimitCounts?: number
  /** Writes of shared values that no remaining member has confirmed. Absent if there are none. */
  readonly writes?: number
}

/** The options of `leave`. */
export interface LeaveOptions extends Waiting {
  /** Called if work was left. `leave` then resolves, even if data was lost. Default: none. */
  readonly onUnfinished?: ((unfinished: Unfinished) => void) | undefined
}
