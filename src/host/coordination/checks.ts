// Checks the arguments of `once`, `claim`, `lock`, `acquire`, `holder` and `singleton`.

import type {
  ClaimOptions,
  LeaseOptions,
  LockOptions,
  OnceOptions,
  SingletonOptions,
} from '../api/once-api.ts'
import type { Waiting } from '../api/waiting-api.ts'
import {
  checkCount,
  checkFilter,
  checkFunction,
  checkName,
  checkNumber,
  checkWaiting,
  readFlag,
} from '../base/arguments.ts'
import { checkNames } from '../base/option-names.ts'
import { CLAIM_MS_MAX, KEY_LENGTH_MAX } from './leases/protocol/claim-messages.ts'

/** Leaves room for the prefix that keeps locks apart from jobs. */
const LOCK_LENGTH_MAX = 1000
const LEASE_MS_MIN = 1000
const LEASE_MS_MAX = 86_400_000

export function checkClaim(key: unknown, options: ClaimOptions): void {
  checkName('key', key, KEY_LENGTH_MAX)
  checkWaiting(options)
  const { quorum, ttlMs } = options
  checkCount('quorum', quorum)
  if (ttlMs !== undefined) checkTtl('ttlMs', ttlMs)
}

export function checkTtl(name: string, ttlMs: number): void {
  const fits = (ms: number) => ms > 0 && ms <= CLAIM_MS_MAX
  checkNumber(name, ttlMs, { fits, expected: `more than 0, up to ${CLAIM_MS_MAX} ms (31 days)` })
}

export function checkOnce(key: unknown, job: unknown, options: OnceOptions): void {
  checkFunction('job', job)
  checkClaim(key, options)
  checkLease(options)
  readFlag('wait', options)
}

export function checkLock(key: unknown, options: LockOptions): void {
  checkName('key', key, LOCK_LENGTH_MAX)
  checkWaiting(options)
  checkNames('lock', options)
  checkCount('quorum', options.quorum)
  checkLease(options)
  if (options.ttlMs !== undefined) checkTtl('ttlMs', options.ttlMs)
}

export function checkHolder(key: unknown, options: Waiting): void {
  checkName('key', key, LOCK_LENGTH_MAX)
  checkWaiting(options)
  checkNames('holder', options)
}

export function checkSingleton(name: unknown, run: unknown, options: SingletonOptions): void {
  checkName('name', name)
  checkFunction('run', run)
  checkWaiting(options)
  checkNames('singleton', options)
  const { quorum, leaseMs, tags } = options
  checkCount('quorum', quorum)
  checkLease({ leaseMs })
  if (tags !== undefined) checkFilter({ tags })
}

export function checkLease({ leaseMs }: LeaseOptions): void {
  if (leaseMs === undefined) return
  const fits = (ms: number) => ms >= LEASE_MS_MIN && ms <= LEASE_MS_MAX
  checkNumber('leaseMs', leaseMs, {
    fits,
    expected: `${LEASE_MS_MIN} to ${LEASE_MS_MAX} ms (a day)`,
  })
}
