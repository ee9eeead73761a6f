// A call of `once`, `claim`, `singleton` or `lock`, in the form that all four share.

import type { Millis } from '../../../../core/index.ts'
import type { ClaimOptions } from '../../../api/once-api.ts'
import type { Limits } from '../../../base/async/waiting.ts'

export interface Call extends Omit<ClaimOptions, 'ttlMs'>, Limits {
  readonly kind: 'once' | 'claim' | 'singleton' | 'lock'
  /** The key as the application knows it. */
  readonly name: string
  /** The key as the voters know it: locks and singletons have a prefix. */
  readonly key: string
  readonly leaseMs?: Millis | undefined
  /** A try is a lock with `timeoutMs: 0`. It gives up if another run has the key. */
  readonly isTry?: boolean
  /** Locks whose `work` is the same as text are likely to be held for equally long. */
  readonly work?: unknown
}

/** Begins each error of a call. */
export const titleOf = ({ kind, name }: Pick<Call, 'kind' | 'name'>) => `${kind} ${name}`

export const keyOf = (kind: 'lock' | 'singleton', name: string) => `hearsay:${kind} ${name}`

/** Whether `keyOf` can give this key. */
export const isKeyOfLock = (key: string) => /^hearsay:(lock|singleton) /.test(key)
