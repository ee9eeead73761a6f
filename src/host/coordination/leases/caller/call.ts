// A call of `once`, `claim`, `singleton` or `lock`, or the bid for the shard of a `request`, in the form that all share.

import type { Millis } from '../../../../core/index.ts'
import type { ClaimOptions } from '../../../api/once-api.ts'
import type { Limits } from '../../../base/async/waiting.ts'

export interface Call extends Omit<ClaimOptions, 'ttlMs'>, Limits {
  readonly kind: 'once' | 'claim' | 'singleton' | 'lock' | 'request'
  /** The key as the application knows it. */
  readonly name: string
  /** The key as the voters know it: all but jobs have a prefix. */
  readonly key: string
  readonly leaseMs?: Millis | undefined
  /** Of a job or a claim: how long its key stays taken. */
  readonly ttlMs?: Millis | undefined
  /** No caller could handle a failure of the storage, so the call goes on. */
  readonly isScheduled?: boolean
  /** A try is a lock with `timeoutMs: 0`. It gives up if another run has the key. */
  readonly isTry?: boolean
  /** Locks whose `work` is the same as text are likely to be held for equally long. */
  readonly work?: unknown
}

interface Rules {
  /** The bid goes to the first seat before the others, since the calls of many members usually meet. */
  readonly isOrdered: boolean
  /** Whether and when the winner reports that its work begins. A `batched` report waits for the next event loop iteration. */
  readonly begin: 'unreported' | 'at-once' | 'batched'
  /** A leaving node admits the call for longer than jobs, since work that has begun may need it. */
  readonly outlastsJobs: boolean
  readonly logsLoss: boolean
}

const JOB: Rules = { isOrdered: true, begin: 'batched', outlastsJobs: false, logsLoss: true }

export const RULES: Readonly<Record<Call['kind'], Rules>> = {
  once: JOB,
  claim: JOB,
  singleton: JOB,
  // The rivals of a lock wait in line whether or not it has begun, so they need no report.
  lock: { isOrdered: false, begin: 'unreported', outlastsJobs: true, logsLoss: true },
  // Usually only the owner of a shard bids, while a request waits. Shards are lost by the hundred, and share one log line.
  request: { isOrdered: false, begin: 'at-once', outlastsJobs: true, logsLoss: false },
}

/** All members of a large cluster may offer a singleton. They wait in line first, or all would connect to its first voter. */
export function isCrowded({ kind }: Call, roster: { readonly isFew: boolean }): boolean {
  return kind === 'singleton' && !roster.isFew
}

/** Begins each error of a call. */
export const titleOf = ({ kind, name }: Pick<Call, 'kind' | 'name'>) => `${kind} ${name}`

export const keyOf = (kind: 'lock' | 'singleton' | 'request', name: string) =>
  `hearsay:${kind} ${name}`

/** Whether `keyOf` can give this key. */
export const isKeyOfLock = (key: string) => /^hearsay:(lock|singleton|request) /.test(key)
