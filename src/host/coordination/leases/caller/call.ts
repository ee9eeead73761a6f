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

/** Begins each error of a call. */
export const titleOf = ({ kind, name }: Pick<Call, 'kind' | 'name'>) => `${kind} ${name}`

export const keyOf = (kind: 'lock' | 'singleton' | 'request', name: string) =>
  `hearsay:${kind} ${name}`

/** Whether `keyOf` can give this key. */
export const isKeyOfLock = (key: string) => /^hearsay:(lock|singleton|request) /.test(key)
