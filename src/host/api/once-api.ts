// The types for jobs that run on one member alone. The folder `coordination` implements them.

import type { Waiting } from './waiting-api.ts'

/** Options of `claim`. */
export interface ClaimOptions extends Waiting {
  /**
   * A further minimum: so many members must agree, beside the voters. Outbound-only members do not count. `majority` adds nothing, except
   * [with `splitBrain: 'allow'`](guarantees/partitions.md#let-both-sides-go-on). Default: none.
   */
  readonly quorum?: number | 'majority' | undefined
  /**
   * Required. How long the key stays taken: after the run with `once`, and after the call with `claim`. A later call
   * takes it again. Up to 31 days.
   */
  readonly ttlMs: number
}

/** How a job keeps its key while it runs. */
export interface LeaseOptions extends Pick<ClaimOptions, 'quorum'> {
  /**
   * How long the key stays taken without a renewal: 1 second to a day, by default 30 seconds. A blocked or
   * silent process keeps its key for at least half of this time.
   */
  readonly leaseMs?: number | undefined
}

/** Options of `singleton`. */
export interface SingletonOptions extends LeaseOptions {
  /** This node runs the task only while it has these tags, with these values. Default: none. */
  readonly tags?: Readonly<Record<string, string>> | undefined
}

/** Options of `lock` and `acquire`. */
export interface LockOptions extends LeaseOptions {
  /** Ends the wait for the lock. A callback that has begun goes on. */
  readonly signal?: AbortSignal | undefined
  /** How long to wait for the lock. With 0, the call only tries: of several tries at a free lock, one wins. Default 60 seconds. */
  readonly timeoutMs?: number | undefined
  /**
   * The lock ends this long after it was granted, even if its holder goes on. A blocked or silent holder keeps it for this
   * whole time, unless you set a shorter `leaseMs`. Up to 31 days. Default: no expiry.
   */
  readonly ttlMs?: number | undefined
}

/** A lock that `acquire` has taken. With `await using`, the end of the block releases it. */
export interface LockHandle extends AsyncDisposable {
  /** The [fencing token](guide/locks.md#fencing-tokens) of this grant: an integer that is higher than that of each earlier grant of the key. It needs a `bigint` column. */
  readonly token: number
  /** Aborts when the lock expires or is lost, and when this node leaves or closes. */
  readonly signal: AbortSignal
  /**
   * Frees the lock. Does nothing if it has ended already. If this process has written shared values while it held the lock,
   * it first [waits for the voters](guarantees/locks.md#locks-around-shared-values), and may reject.
   * @example
   * const lock = await node.acquire('import')
   * await lock.release()
   */
  readonly release: () => Promise<void>
  /**
   * Lets the lock end `ms` from now, with the lease that this `ttlMs` would give. It waits for the members only if the present
   * lease is too short. Rejects with `HEARSAY_TIMEOUT` and the `reason` `lost` if the lock has ended, or is lost during that wait.
   * A heartbeat that stops at `signal` and before `release` need not await it.
   * @example
   * const lock = await node.acquire('export', { ttlMs: 5000 })
   * await lock.extend(10_000)
   * await lock.release()
   */
  readonly extend: (ms: number) => Promise<void>
}

/** Options of `once`. */
export interface OnceOptions extends ClaimOptions, LeaseOptions {
  /**
   * True: the call resolves only after some member has finished the job without an error. After a crash, an abort or an
   * error, a waiting member runs it again from the start. The call rejects if its own run throws, or aborts three
   * times. It also waits while too few
   * members vote, for ever unless `timeoutMs` is given. Default false.
   */
  readonly wait?: boolean | undefined
}

/** The argument of a job that `once`, `singleton` or `lock` runs. */
export interface OnceRun {
  /** The [fencing token](guide/locks.md#fencing-tokens) of this grant: an integer that is higher than that of each earlier grant of the key. It needs a `bigint` column. */
  readonly token: number
  /**
   * Aborts when this node leaves or closes, or loses the key. If a job has taken the signal and ends after it has aborted,
   * the job counts as unfinished, and its key is free again.
   */
  readonly signal: AbortSignal
}

/** Whether the job ran here. `by` is the member that ran it, or still runs it. */
export type OnceResult<T> =
  | { readonly ran: true; readonly by: string; readonly value: T }
  /** `by` is the member that ran it or still runs it. */
  | { readonly ran: false; readonly by: string | undefined }

/**
 * Runs a job on one member, although all of them ask to run it. That holds [in a partition](guarantees/partitions.md) too:
 * the side without the voters waits or rejects. A second run needs [a crash, or a holder that loses its lease](guarantees/jobs.md).
 *
 * The key names the job and the time it is for, such as `report 2026-12-22`. Up to five voters remember who took it.
 * They pass that on when members join, leave or restart.
 */
export interface NodeOnce {
  /**
   * Runs a job unless another call, on any member, has taken the key. If this process fails during the run, the key
   * becomes free again.
   * If the job throws, the call rejects, and without `wait` the key stays taken: later calls reject with `HEARSAY_JOB_FAILED`.
   * Rejects with `HEARSAY_NO_QUORUM` if
   * too few members vote. Rejects with `HEARSAY_TIMEOUT` if this node has not joined within 10 seconds, or
   * [the vote stays undecided](guarantees/jobs.md). `timeoutMs` and `signal` end the wait for the key, and leave it free.
   * A job that has begun goes on. A key has up to 1024 characters.
   * @example
   * const { ran, by } = await node.once('report 2026-12-22', () => console.log('writing the report'), { ttlMs: 86_400_000 })
   * console.log(ran ? 'done' : `${by} does it`)
   */
  readonly once: <T>(
    key: string,
    job: (run: OnceRun) => T | Promise<T>,
    options: OnceOptions,
  ) => Promise<OnceResult<T>>
  /**
   * Takes a key, without a job. One call gets true. All others, also on this member, get false until `ttlMs` is over.
   * The key stays taken if this member fails, so its job runs once or not at all. Rejects as `once` does, also if
   * its key [cannot be stored](guarantees/jobs.md#when-the-storage-fails).
   * @example
   * if (await node.claim('cleanup 12:00', { ttlMs: 3_600_000 })) console.log('cleaning up')
   */
  readonly claim: (key: string, options: ClaimOptions) => Promise<boolean>
  /**
   * Keeps a task running on one of the members that make this call. The task stays here until its signal aborts, even if
   * `run` returns earlier. If `run` throws, the error is logged, and the task starts again after 1 to 30 seconds. Returns a
   * function that stops it on this node, and resolves when `run` has ended, or at once if `run` awaits it.
   * @example
   * const stop = node.singleton('poller', ({ signal }) => {
   *   const timer = setInterval(() => console.log('polling'), 1000)
   *   signal.addEventListener('abort', () => clearInterval(timer))
   * })
   * await stop()
   */
  readonly singleton: (
    name: string,
    run: (run: OnceRun) => unknown,
    options?: SingletonOptions,
  ) => () => Promise<void>
  /**
   * A distributed lock. Waits until no other critical section with this key runs, runs the callback, and resolves with its result.
   * The calls of one process run in their order. Rejects with `HEARSAY_TIMEOUT`: its `reason` is `busy` or `silent` if
   * the callback did not run, `lost` if the lock was lost or expired while it ran, and `unconfirmed` if
   * [its shared values](guarantees/locks.md#locks-around-shared-values) may not reach the next holder. It is not reentrant. A key has up to
   * 1000 characters. [In a partition](guarantees/partitions.md), only one side gets it.
   * @example
   * const rate = await node.lock('refresh rate', async () => 1.08, { timeoutMs: 5000 })
   * console.log(rate)
   */
  readonly lock: <T>(
    key: string,
    section: (run: OnceRun) => T | Promise<T>,
    options?: LockOptions,
  ) => Promise<T>
  /**
   * Takes the same lock as `lock`, for code that releases it in another place. It waits and rejects as `lock` does. The lock
   * ends at its release, after `ttlMs`, or with this process.
   * @example
   * const lock = await node.acquire('page 7', { ttlMs: 5000 })
   * console.log('saving the page')
   * await lock.release()
   */
  readonly acquire: (key: string, options?: LockOptions) => Promise<LockHandle>
  /**
   * Names the member that holds this lock or runs this singleton; undefined if none does. It takes nothing, so the answer
   * may be outdated at once. Rejects with `HEARSAY_TIMEOUT` if too few members answer within `timeoutMs` (10 seconds).
   * @example
   * console.log((await node.holder('poller')) ?? 'nobody')
   */
  readonly holder: (key: string, options?: Waiting) => Promise<string | undefined>
}
