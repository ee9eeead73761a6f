// The types for jobs that run on one member alone. `once.ts` implements them.

import type { Waiting } from '../waiting-api.ts'

/** How many members must agree to a run. */
export interface ClaimOptions extends Waiting {
  /**
   * `majority`: more than half of the cluster size, so that at most one side of a partition runs it. A number: so many
   * members. Default: the members that can be reached.
   */
  readonly quorum?: number | 'majority' | undefined
  /**
   * How long the key stays taken: after the run with `once`, by default an hour; after the call with `claim`, by default 30
   * seconds. Up to 31 days.
   */
  readonly ttlMs?: number | undefined
}

/** Options of `once`. */
export interface OnceOptions extends ClaimOptions {
  /**
   * True: if another member runs the job, the call waits until it has ended. If that member fails, the next one runs the
   * job again from the start. Default false.
   */
  readonly wait?: boolean | undefined
}

/** The argument of a job that `once` runs. */
export interface OnceRun {
  /** Aborts when this node closes, and with a `quorum` also when too few members can be reached for 30 seconds. */
  readonly signal: AbortSignal
}

/** Whether the job ran here. */
export type OnceResult<T> =
  | { readonly ran: true; readonly by: string; readonly value: T }
  /** `by` is the member that ran it or still runs it; undefined if too few members could be reached. */
  | { readonly ran: false; readonly by: string | undefined }

/**
 * Runs a job on one member, although all of them ask to run it. **In a partition each side runs it once**, since neither can
 * ask the other. With `quorum: 'majority'` only a side with a majority runs it.
 *
 * The key names the job and the time it is for, such as `report 2026-12-22`. Three members remember who took it, and pass
 * that on when they leave. If all three fail within a second or two, the key is free again.
 *
 * A majority counts the same members as one for `acks`: the living ones, and each failed one until it returns, until a new
 * member takes its place, or for a day where most members live. It does not count members that left. So let each process call `leave()` before it ends. If the number of members
 * never changes, state it: `quorum: 3` of five.
 */
export interface NodeOnce {
  /**
   * Runs a job if no other member has taken the key. In a partition each side runs it, or with `quorum: 'majority'` only
   * the side with a majority. If this process fails during the run, the key is free again. A job that
   * throws has run: the call rejects, and the key stays taken. Rejects with `HEARSAY_TIMEOUT` if this node has not joined
   * within `timeoutMs` (10 seconds).
   * @example
   * const { ran, by } = await node.once('report 2026-12-22', () => console.log('writing the report'))
   * console.log(ran ? 'done' : `${by} does it`)
   */
  readonly once: <T>(
    key: string,
    job: (run: OnceRun) => T | Promise<T>,
    options?: OnceOptions,
  ) => Promise<OnceResult<T>>
  /**
   * Takes a key, without a job: true for one member, false for all others until `ttlMs` is over. It stays taken if this
   * member fails, so its job runs once or not at all.
   * @example
   * if (await node.claim('cleanup 12:00')) console.log('cleaning up')
   */
  readonly claim: (key: string, options?: ClaimOptions) => Promise<boolean>
}
